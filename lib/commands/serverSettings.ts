/** The settings of `roundtable start`. Flags take precedence over the environment, and the environment over .env files. */
import { parseArgs } from "node:util";
import { type Settings, settingsOf } from "@/extras/gateway/settings";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { helpText } from "@/lib/cli/help";
import type { EnvFiles } from "@/lib/cli/server/envFiles";
import { withVariable } from "@/lib/cli/shellHints";
import { typed } from "@/lib/cli/tools";
import { pathWarnings, unquoted } from "@/lib/server/settings/kinds";
import { type Environment, readVariables, type Values, variableRows } from "@/lib/server/settings/read";
import { FILES, GATEWAY, LOG, SERVER, VOLUME, WEBRTC } from "@/lib/server/settings/variables";
import { STUN_PORT_DEFAULT } from "@/lib/server/stun/stunSocket";

export const USAGE = helpText(
  "start",
  "[options]",
  [
    ["--hostname <text>", "address to listen on, in place of HOSTNAME; also -H or --host"],
    ["--port <n>", "TCP port to listen on, in place of PORT; also -p"],
    ...variableRows(SERVER, LOG, FILES, VOLUME),
  ],
  `Upper-case names are environment variables. Example:${withVariable("PORT", 8080, typed("start"))}\nThe variables listed by \`${typed("gateway", "--help")}\` also apply.`,
);

const VARIABLES = { ...LOG, ...SERVER, ...GATEWAY, ...WEBRTC, ...VOLUME };
/** The variables of Postgres, of Next.js, of a proxy and of the gateway's key file, which a .env file may set too. */
const READ_ELSEWHERE = /^(PG|NEXT_|NODE_ENV$|(HTTPS?|NO)_PROXY$|(https?|no)_proxy$|ROUNDTABLE_PASSPHRASE(_FILE)?$)/;
const PATHS = ["GATEWAY_DATA", "GATEWAY_KEY_FILE", "ROUNDTABLE_PASSPHRASE_FILE", "PGPASSFILE"];

export interface ServerSettings {
  readonly values: Values<typeof VARIABLES>;
  readonly gateway: Settings;
  /** Null if the built-in STUN server is off. */
  readonly stunPort: number | null;
  readonly hasPortFlag: boolean;
  /** All sources merged, without the ports that Kubernetes has set. */
  readonly env: Environment;
  readonly warnings: readonly string[];
}

/** @param flags from {@link readFlags} */
export function readServerSettings(flags: Environment, files: EnvFiles): Result<ServerSettings, string> {
  const warnings = [...files.warnings];
  const env = { ...files.env, ...flags };
  function drop(sentence: string, name: string): void {
    warnings.push(sentence);
    env[name] = "";
  }
  const read = readVariables(VARIABLES, env, drop, files.fileOf);
  if (!read.ok) return read;
  const values = read.value;
  const gateway = settingsOf(values, env, values.PORT + 1);
  if (!gateway.ok) return gateway;
  for (const [name, file] of Object.entries(files.fileOf))
    if (!(name in VARIABLES || READ_ELSEWHERE.test(name)))
      warnings.push(`${file}: ${name} is not a setting of the server.`);
  warnings.push(...PATHS.flatMap((name) => pathWarnings(name, env[name])));
  if (values.ICE_SERVERS && values.STUN_PORT) warnings.push("STUN_PORT has no effect, because ICE_SERVERS is set.");
  const stunPort = values.ICE_SERVERS ? null : (values.STUN_PORT ?? STUN_PORT_DEFAULT);
  return ok({ values, gateway: gateway.value, stunPort, hasPortFlag: "PORT" in flags, env, warnings });
}

const FLAGS = {
  hostname: { type: "string", short: "H" },
  host: { type: "string" },
  port: { type: "string", short: "p" },
} as const;

/** Returns the variables that the flags replace. */
export function readFlags(args: readonly string[], env: Environment = process.env): Result<Environment, string> {
  const flags = parseFlags(args);
  // A script may have passed the value on.
  const isLost = (flag: string) => env[`npm_config_${flag}`] && !(flags.ok && variableOf(flag) in flags.value);
  const taken = Object.keys(FLAGS).find(isLost);
  return taken ? err(`npm has taken --${taken} for itself (npm_config_${taken}). Put -- before the options.`) : flags;
}

const variableOf = (flag: string) => (flag === "port" ? "PORT" : "HOSTNAME");

function parseFlags(args: readonly string[]): Result<Environment, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: FLAGS, strict: true, tokens: true }));
  if (!parsed.ok) return parsed;
  const flags: Record<string, string> = {};
  for (const token of parsed.value.tokens) {
    if (token.kind !== "option") continue;
    const name = variableOf(token.name);
    const value = unquoted(token.value);
    // An empty value, as from an unset variable of the shell, would mean the default: for an address, all interfaces.
    if (value === "") return err(`got an empty ${token.rawName}, want a value`);
    const error = SERVER[name].schema.safeParse(value).error?.issues[0]?.message;
    if (error !== undefined) return err(`got ${token.rawName} ${value}, ${error}`);
    flags[name] = value;
  }
  return ok(flags);
}
