/** What the operator of a gateway decides by environment variables: where it listens, who may write, which sites. */
import { err, ok, type Result } from "@/lib/base/result";
import { readTarget } from "@/lib/network/postgres/target";

export interface Settings {
  readonly host: string;
  /** 0 lets the system choose. */
  readonly port: number;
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
  /** The bounds of the Ethereum chains; undefined for the defaults of evm/capacity.ts. */
  readonly evmChains: number | undefined;
  readonly evmDiskMib: number | undefined;
  /** How long a replaced state of an Ethereum chain stays readable; undefined for the chain's default. */
  readonly evmStateSeconds: number | undefined;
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

type Environment = Readonly<Record<string, string | undefined>>;

const DEVNET_LOGS = ["text", "json", "quiet"] as const;
const KEY_CHARS_MIN = 16;
const PORT_MAX = 65_535;

/** The settings, or a sentence about what is wrong with them. @param portDefault one above the web server's */
export function readSettings(env: Environment, portDefault: number): Result<Settings, string> {
  const port = Number(env.GATEWAY_PORT || (portDefault > PORT_MAX ? 0 : portDefault));
  if (!Number.isInteger(port) || port < 0 || port > PORT_MAX)
    return err(`got GATEWAY_PORT ${env.GATEWAY_PORT}, want a number from 0 to ${PORT_MAX}`);
  const keys = readKeys(env.API_KEYS ?? "");
  if (!keys.ok) return keys;
  const write = env.API_WRITE || "all";
  if (write !== "all" && write !== "keys")
    return err(`got API_WRITE ${write}, want "keys", or leave it unset to let all clients submit`);
  if (write === "keys" && keys.value.size === 0) return err("API_WRITE=keys requires at least one key in API_KEYS");
  const origins = readOrigins(env.API_ORIGINS ?? "");
  if (!origins.ok) return origins;
  const evmChains = readCount("GATEWAY_EVM_CHAINS", env.GATEWAY_EVM_CHAINS, 0);
  if (!evmChains.ok) return evmChains;
  const evmDiskMib = readCount("GATEWAY_EVM_DISK_MIB", env.GATEWAY_EVM_DISK_MIB, 1);
  if (!evmDiskMib.ok) return evmDiskMib;
  const evmStateSeconds = readStateSeconds(env.GATEWAY_EVM_STATE_SECONDS);
  if (!evmStateSeconds.ok) return evmStateSeconds;
  const l1Url = env.L1_URL?.trim() || undefined;
  if (l1Url !== undefined && !(URL.canParse(l1Url) && /^https?:/.test(l1Url)))
    return err("L1_URL must be a URL that begins with http:// or https://");
  const databaseUrl = env.DATABASE_URL || undefined;
  const target = databaseUrl === undefined ? undefined : readTarget(databaseUrl, env);
  if (target?.ok === false) return target;
  return ok({
    host: env.GATEWAY_HOST || "127.0.0.1",
    port,
    keys: keys.value,
    writesNeedKey: write === "keys",
    origins: origins.value,
    frontPass: env.ROUNDTABLE_FRONT_PASS || null,
    // A web server's gateway inherits the variable, but the proxy is in front of the web server.
    trustsProxy: env.TRUST_PROXY === "1" && !env.ROUNDTABLE_FRONT_PASS,
    restarts: Number(env.ROUNDTABLE_GATEWAY_RESTARTS || 0),
    evmChains: evmChains.value,
    evmDiskMib: evmDiskMib.value,
    evmStateSeconds: evmStateSeconds.value,
    devnet: DEVNET_LOGS.find((log) => log === env.ROUNDTABLE_DEVNET),
    l1Url,
    databaseUrl,
  });
}

function readCount(name: string, given: string | undefined, min: number): Result<number | undefined, string> {
  const text = given?.trim();
  if (!text) return ok(undefined);
  return /^\d+$/.test(text) && Number(text) >= min
    ? ok(Number(text))
    : err(`got ${name} ${text}, want an integer of at least ${min}`);
}

function readStateSeconds(given: string | undefined): Result<number | undefined, string> {
  if (given?.trim().toLowerCase() === "forever") return ok(Number.POSITIVE_INFINITY);
  const seconds = readCount("GATEWAY_EVM_STATE_SECONDS", given, 0);
  return seconds.ok ? seconds : err(`${seconds.error}, or "forever"`);
}

const partsOf = (list: string): string[] =>
  list
    .split(",")
    .map((part) => part.trim())
    .filter((part) => part !== "");

/** `name=secret,…`. A fault names no secret: it ends up in logs. */
function readKeys(list: string): Result<ReadonlyMap<string, string>, string> {
  const keys = new Map<string, string>();
  for (const [at, part] of partsOf(list).entries()) {
    const [, name, secret] = /^([\w.-]{1,40})=(\S+)$/.exec(part) ?? [];
    if (name === undefined || secret === undefined)
      return err(`entry ${at + 1} of API_KEYS does not have the form name=secret`);
    if (secret.length < KEY_CHARS_MIN)
      return err(`got a secret of ${secret.length} characters for ${name} in API_KEYS, want at least ${KEY_CHARS_MIN}`);
    if (keys.has(secret))
      return err(`${keys.get(secret)} and ${name} have the same secret in API_KEYS; each needs its own`);
    keys.set(secret, name);
  }
  return ok(keys);
}

function readOrigins(list: string): Result<readonly string[] | "*", string> {
  const origins = partsOf(list);
  if (origins.includes("*"))
    return origins.length === 1 ? ok("*") : err(`got API_ORIGINS ${list}, want either * or a list of origins`);
  const wrong = origins.find((origin) => !URL.canParse(origin) || new URL(origin).origin !== origin);
  if (wrong !== undefined) return err(`got ${wrong} in API_ORIGINS, want an origin such as https://app.example.org`);
  return ok(origins);
}
