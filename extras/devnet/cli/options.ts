/** The options and environment variables of `roundtable devnet`. */
import { hostname as machineName } from "node:os";
import { DEVNET_CHAIN_ID } from "@/extras/devnet/ethereum/ethereum";
import { type Faults, parseFaults } from "@/extras/gateway/devnet/faults";
import { readSettings, type Settings } from "@/extras/gateway/settings";
import { LOOPBACK_ORIGINS } from "@/lib/base/loopback";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { type OptionSpec, parseOptions, usage } from "@/lib/cli/arguments";
import { defaultRules, EVM_RULES_RANGES, L1_RANGES } from "@/lib/protocol/chain/evmParams";
import { PRESET_NAMES } from "@/lib/protocol/chain/params";
import { listenAddress } from "@/lib/server/http/reach";
import { withoutBrackets } from "@/lib/server/settings/kinds";
import { readVariables, type Values, variableRows } from "@/lib/server/settings/read";
import { LOG, SERVER, WEBRTC } from "@/lib/server/settings/variables";

/** All validators share one thread, and the number of their links grows with the square. */
export const SEATS_MAX = 16;

const BLOCK_MS_MIN = 100;
const [, CHAIN_ID_MAX] = EVM_RULES_RANGES.chainId;
const [WORK_MIN, WORK_MAX] = EVM_RULES_RANGES.workPerSecond;

/** The options that a kept table records. */
const KEPT = { seats: "seats", preset: "preset", "chain-id": "chainId", "work-per-second": "workPerSecond" } as const;

const OPTIONS = {
  seats: { type: "integer", what: "number of validators", min: 1, max: SEATS_MAX, default: 4 },
  preset: { type: "choice", what: "timing of the table", of: PRESET_NAMES, default: "live" },
  data: { type: "text", what: "folder in which the table is kept and resumed (default: nothing is kept)", default: "" },
  host: {
    type: "text",
    what: "address to listen on, in place of HOSTNAME; with --evm, the only way to listen beyond loopback",
    default: "",
  },
  port: {
    type: "integer",
    what: "TCP port to listen on, in place of PORT; 0 for a free one",
    min: 0,
    max: 65_535,
    default: 3_000,
  },
  evm: {
    type: "flag",
    what: "add an Ethereum chain with JSON-RPC and funded accounts; the default preset is then fast",
  },
  "chain-id": {
    type: "integer",
    what: "with --evm: the chain ID",
    min: 1,
    max: CHAIN_ID_MAX,
    default: DEVNET_CHAIN_ID,
  },
  "work-per-second": {
    type: "integer",
    what: "with --evm: the chain's allowance, in gas with surcharges",
    min: WORK_MIN,
    max: WORK_MAX,
    default: defaultRules().workPerSecond,
  },
  "block-ms": {
    type: "integer",
    what: "with --evm: milliseconds between extra blocks, at least 100, or 0 for no extra blocks; an idle chain makes empty blocks anyway",
    min: 0,
    max: 3_600_000,
    default: 0,
  },
  faults: { type: "text", what: "faults to start with, as the JSON that roundtable_faults returns", default: "" },
  l1: { type: "flag", what: "with --evm: settle on a practice Layer 1, through a committee bridge for test networks" },
  "l1-url": { type: "text", what: "as --l1, but on the Layer 1 with this JSON-RPC URL, such as anvil", default: "" },
  "l1-deadline": {
    type: "integer",
    what: "with a Layer 1: seconds for which a deposit may wait before the portal can be frozen",
    min: L1_RANGES.deadlineSeconds[0],
    max: L1_RANGES.deadlineSeconds[1],
    default: 600,
  },
  "no-sealing": { type: "flag", what: "make a new table that takes no sealed transactions" },
  "no-webrtc": { type: "flag", what: "open no UDP socket; links to browser tabs are then relayed" },
  json: { type: "flag", what: "print one line of JSON when the table is ready, and log to standard error" },
} as const satisfies Record<string, OptionSpec>;

const { PORT, HOSTNAME, RELAY, ICE_SERVERS, STUN_PORT, TRUST_PROXY } = SERVER;
const LISTED = {
  PORT,
  HOSTNAME: { ...HOSTNAME, what: "address to listen on (default 127.0.0.1, reachable only from this machine)" },
  RELAY,
  ...LOG,
};
const VARIABLES = { ...LISTED, ICE_SERVERS, STUN_PORT, TRUST_PROXY };

export const USAGE = usage("devnet", OPTIONS, variableRows(LISTED));

export interface CommandOptions {
  readonly seats: number;
  readonly preset: string;
  /** The options that the command line has, as opposed to defaults. A resumed table must agree with them. */
  readonly given: readonly { readonly option: string; readonly field: (typeof KEPT)[keyof typeof KEPT] }[];
  /** Null for a temporary folder. */
  readonly folder: string | null;
  /** Null leaves the address to HOSTNAME. */
  readonly host: string | null;
  /** Null leaves the port to PORT. */
  readonly port: number | null;
  readonly evm: boolean;
  readonly chainId: number;
  readonly workPerSecond: number;
  /** 0 for no regular blocks. */
  readonly blockMs: number;
  readonly faults: Faults;
  /** `url` is null for the practice L1, and `hasDeadline` false if the deadline is the default. */
  readonly l1: { readonly url: string | null; readonly deadlineSeconds: number; readonly hasDeadline: boolean } | null;
  /** Whether a new table of 4 to 16 seats takes sealed transactions. */
  readonly sealing: boolean;
  readonly isTcpOnly: boolean;
  readonly json: boolean;
}

export function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = parseOptions(OPTIONS, args);
  if (!parsed.ok) return parsed;
  const values = readVariables(WEBRTC, process.env);
  if (!values.ok) return values;
  const { data, host, "no-sealing": noSealing, "no-webrtc": noWebRtc, ...rest } = parsed.value;
  const {
    "chain-id": chainId,
    "block-ms": blockMs,
    "work-per-second": workPerSecond,
    l1,
    "l1-url": url,
    "l1-deadline": deadlineSeconds,
    ...options
  } = rest;
  const has = (option: string): boolean => args.some((arg) => arg.split("=")[0] === `--${option}`);
  if (!options.evm && (has("chain-id") || has("work-per-second")))
    return err("--chain-id and --work-per-second need --evm");
  if (blockMs > 0 && !options.evm) return err("--block-ms needs --evm");
  if (blockMs > 0 && blockMs < BLOCK_MS_MIN) return err(`--block-ms must be 0, or at least ${BLOCK_MS_MIN}`);
  const faults = readFaults(options.faults);
  if (!faults.ok) return faults;
  const hasL1 = l1 || has("l1-url");
  if (hasL1 && !options.evm) return err("--l1 and --l1-url need --evm");
  if (!hasL1 && has("l1-deadline")) return err("--l1-deadline needs --l1 or --l1-url");
  if (has("l1-url") && !(URL.canParse(url) && /^https?:/.test(url)))
    return err("--l1-url must be a URL that begins with http:// or https://");
  const given = Object.entries(KEPT).flatMap(([option, field]) => (has(option) ? [{ option, field }] : []));
  const preset = options.evm && !has("preset") ? "fast" : options.preset;
  return ok({
    ...options,
    preset,
    given,
    blockMs,
    faults: faults.value,
    chainId,
    workPerSecond,
    l1: hasL1 ? { url: url || null, deadlineSeconds, hasDeadline: has("l1-deadline") } : null,
    sealing: !noSealing,
    isTcpOnly: noWebRtc || !values.value.ROUNDTABLE_WEBRTC,
    host: host === "" ? null : withoutBrackets(host),
    port: has("port") ? options.port : null,
    folder: data === "" ? null : data,
  });
}

function readFaults(json: string): Result<Faults, string> {
  try {
    return ok(parseFaults(JSON.parse(json || "{}")));
  } catch (error) {
    return err(`--faults: ${messageOf(error)}`);
  }
}

export interface Environment {
  readonly hostname: string;
  readonly port: number;
  readonly stunPort: number | null;
  readonly values: Values<typeof VARIABLES>;
  readonly settings: Settings;
  /** The variables of the gateway's process. */
  readonly gatewayEnv: NodeJS.ProcessEnv;
}

/** The options `--host` and `--port` take precedence over their variables. */
export function readEnvironment(
  env: NodeJS.ProcessEnv,
  host: string | null = null,
  givenPort: number | null = null,
): Result<Environment, string> {
  const given = givenPort === null ? env : { ...env, PORT: String(givenPort) };
  const read = readVariables(VARIABLES, given, (sentence) => console.warn(sentence));
  if (!read.ok) return read;
  const values = read.value;
  // The system chooses the ports of STUN and of the gateway, so that several devnets can run on one machine.
  const stunPort = values.ICE_SERVERS ? null : (values.STUN_PORT ?? 0);
  const hostname = host ?? listenAddress(values.HOSTNAME, machineName(), "127.0.0.1");
  const gatewayEnv = {
    ...env,
    // Programs reach the gateway through the web server.
    GATEWAY_HOST: "127.0.0.1",
    GATEWAY_PORT: "0",
    // A devnet must not write into a database that the shell names for another purpose.
    DATABASE_URL: "",
    L1_URL: "",
    GATEWAY_EXPIRE_DAYS: "",
    // The printed curl line has no API key.
    API_WRITE: "",
    // The page that a developer is working on has a port of its own.
    API_ORIGINS: env.API_ORIGINS || LOOPBACK_ORIGINS,
    // How the gateway logs the Ethereum chain's transactions.
    ROUNDTABLE_DEVNET: ["warn", "error"].includes(values.LOG_LEVEL) ? "quiet" : values.LOG_FORMAT,
    GATEWAY_EVM_STATE_SECONDS: env.GATEWAY_EVM_STATE_SECONDS || "forever",
    // The gateway's progress would bury the printed link.
    LOG_LEVEL: values.LOG_LEVEL === "info" ? "warn" : values.LOG_LEVEL,
  };
  const settings = readSettings(gatewayEnv, 0);
  if (!settings.ok) return settings;
  return ok({
    hostname,
    port: values.PORT,
    stunPort,
    values,
    settings: settings.value,
    gatewayEnv,
  });
}
