/** What the operator of a gateway decides by environment variables: where it listens, who may write, which sites. */

import { readTarget } from "@/extras/postgres/client/target";
import { err, ok, type Result } from "@/lib/base/result";
import { PORT_MAX } from "@/lib/server/settings/kinds";
import { type Environment, readVariables, type Values, type Warn } from "@/lib/server/settings/read";
import { GATEWAY } from "@/lib/server/settings/variables";

export interface Settings {
  readonly host: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** Whether the operator has chosen the port, so that no other may replace it. */
  readonly isPortChosen: boolean;
  /** The key file of a submitter; empty for none. */
  readonly keyFile: string;
  /** Secret → name. */
  readonly keys: ReadonlyMap<string, string>;
  /** Whether only holders of a key may submit. */
  readonly writesNeedKey: boolean;
  /** Sites whose pages may call, or `*` for all. */
  readonly origins: readonly string[] | "*";
  /** By which the web server in front proves that it is the one; null where there is none. */
  readonly frontPass: string | null;
  /** Whether a reverse proxy in front of a gateway without a web server sets X-Forwarded-For. */
  readonly trustsProxy: boolean;
  /** How often the web server in front has had to start this process again. */
  readonly restarts: number;
  /** The bounds of the Ethereum chains; undefined for the defaults of ethereum/capacity.ts. */
  readonly evmChains: number | undefined;
  readonly evmDiskMib: number | undefined;
  /** How long a replaced state of an Ethereum chain stays readable; undefined for the chain's default. */
  readonly evmStateSeconds: number | undefined;
  /** A table is deleted after it has been deserted for this long; 0 for never. */
  readonly expireDays: number;
  /** Set by a devnet, whose gateway is a development node: how it logs each Ethereum transaction. */
  readonly devnet: (typeof DEVNET_LOGS)[number] | undefined;
  /** The JSON-RPC endpoint from which tabs read the Layer 1; undefined for the practice L1. It may hold a secret. */
  readonly l1Url: string | undefined;
  /** A Postgres database in place of the SQLite file. */
  readonly databaseUrl: string | undefined;
}

/** The name of whoever holds the key that a request brings; null without one, or with one that nobody has. */
export function holderOf({ keys }: Pick<Settings, "keys">, authorization: string | undefined): string | null {
  const secret = /^Bearer +(\S+)$/i.exec(authorization ?? "")?.[1];
  return (secret !== undefined && keys.get(secret)) || null;
}

const DEVNET_LOGS = ["text", "json", "quiet"] as const;

/** The settings, or a sentence about what is wrong with them. @param portDefault one above the web server's */
export function readSettings(env: Environment, portDefault: number, warn?: Warn): Result<Settings, string> {
  const values = readVariables(GATEWAY, env, warn);
  return values.ok ? settingsOf(values.value, env, portDefault) : values;
}

/** Checks that the values fit together. @param env has the variables of Postgres, and those that a parent process sets */
export function settingsOf(
  values: Values<typeof GATEWAY>,
  env: Environment,
  portDefault: number,
): Result<Settings, string> {
  if (values.API_WRITE === "keys" && values.API_KEYS.size === 0)
    return err("API_WRITE=keys requires at least one key in API_KEYS");
  const target = values.DATABASE_URL === undefined ? undefined : readTarget(values.DATABASE_URL, env);
  if (target?.ok === false) return target;
  return ok({
    host: values.GATEWAY_HOST,
    port: values.GATEWAY_PORT ?? (portDefault > PORT_MAX ? 0 : portDefault),
    isPortChosen: values.GATEWAY_PORT !== undefined,
    keyFile: values.GATEWAY_KEY_FILE,
    keys: values.API_KEYS,
    writesNeedKey: values.API_WRITE === "keys",
    origins: values.API_ORIGINS,
    frontPass: env.ROUNDTABLE_FRONT_PASS || null,
    // A web server's gateway inherits the variable, but the proxy is in front of the web server.
    trustsProxy: values.TRUST_PROXY && !env.ROUNDTABLE_FRONT_PASS,
    restarts: Number(env.ROUNDTABLE_GATEWAY_RESTARTS || 0),
    evmChains: values.GATEWAY_EVM_CHAINS,
    evmDiskMib: values.GATEWAY_EVM_DISK_MIB,
    evmStateSeconds: values.GATEWAY_EVM_STATE_SECONDS,
    expireDays: values.GATEWAY_EXPIRE_DAYS,
    devnet: DEVNET_LOGS.find((log) => log === env.ROUNDTABLE_DEVNET),
    l1Url: values.L1_URL,
    databaseUrl: values.DATABASE_URL,
  });
}
