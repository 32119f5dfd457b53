/** The options and environment variables of `roundtable devnet`. */
import { hostname as machineName } from "node:os";
import { err, ok, type Result } from "@/lib/base/result";
import { parsePort } from "@/lib/cli/address";
import { type OptionSpec, parseOptions, usage } from "@/lib/cli/arguments";
import { LOG_VARIABLES } from "@/lib/cli/log";
import { readTcpOnly } from "@/lib/cli/peerOptions";
import { readSettings, type Settings } from "@/lib/gateway/settings";
import { listenAddress } from "@/lib/network/http/reach";
import { readStunPort } from "@/lib/network/server/stun/stunSocket";
import { readIceServers } from "@/lib/network/signaling/ice";
import { PRESETS } from "@/lib/protocol/chain/params";

/** All validators share one thread, and the number of their links grows with the square. */
export const SEATS_MAX = 16;

const OPTIONS = {
  seats: { type: "integer", what: "number of validators", min: 1, max: SEATS_MAX, default: 4 },
  preset: { type: "choice", what: "timing of the table", of: Object.keys(PRESETS), default: "live" },
  data: { type: "text", what: "folder in which the table is kept and resumed (default: nothing is kept)", default: "" },
  evm: {
    type: "flag",
    what: "add an Ethereum chain with JSON-RPC and funded accounts; the default preset is then fast",
  },
  "no-sealing": { type: "flag", what: "make a new table that takes no sealed transactions" },
  "no-webrtc": { type: "flag", what: "open no UDP socket; browser tabs cannot follow the table then" },
  json: { type: "flag", what: "print one line of JSON when the table is ready, and log to standard error" },
} as const satisfies Record<string, OptionSpec>;

export const USAGE = usage("devnet", OPTIONS, [
  ["PORT", "TCP port to listen on (0 to 65535; default 3000)"],
  ["HOSTNAME", "address to listen on (default 127.0.0.1, reachable only from this machine)"],
  ...LOG_VARIABLES,
]);

export interface Wanted {
  readonly seats: number;
  readonly preset: string;
  /** The options that the command line has, as opposed to defaults. A resumed table must agree with them. */
  readonly given: readonly ("seats" | "preset")[];
  /** Null for a temporary folder. */
  readonly folder: string | null;
  readonly evm: boolean;
  /** Whether a new table of 4 to 16 seats takes sealed transactions. */
  readonly sealing: boolean;
  readonly isTcpOnly: boolean;
  readonly json: boolean;
}

export function readWanted(args: readonly string[]): Result<Wanted, string> {
  const parsed = parseOptions(OPTIONS, args);
  if (!parsed.ok) return parsed;
  const tcpOnly = readTcpOnly(process.env);
  if (!tcpOnly.ok) return tcpOnly;
  const { data, "no-sealing": noSealing, "no-webrtc": noWebRtc, ...options } = parsed.value;
  const given = (["seats", "preset"] as const).filter((name) => args.some((arg) => arg.split("=")[0] === `--${name}`));
  const preset = options.evm && !given.includes("preset") ? "fast" : options.preset;
  return ok({
    ...options,
    preset,
    given,
    sealing: !noSealing,
    isTcpOnly: noWebRtc || tcpOnly.value,
    folder: data === "" ? null : data,
  });
}

export interface Environment {
  readonly hostname: string;
  readonly port: number;
  readonly stunPort: number | null;
  readonly settings: Settings;
  /** The variables of the gateway's process. */
  readonly gatewayEnv: NodeJS.ProcessEnv;
}

export function readEnvironment(env: NodeJS.ProcessEnv): Result<Environment, string> {
  const port = parsePort(env.PORT);
  if (!port.ok) return port;
  const iceServers = readIceServers(env.ICE_SERVERS);
  if (!iceServers.ok) return err(iceServers.error.detail);
  // The system chooses the ports of STUN and of the gateway, so that several devnets can run on one machine.
  const stunPort = readStunPort(env.ICE_SERVERS, env.STUN_PORT || "0");
  if (!stunPort.ok) return stunPort;
  const hostname = listenAddress(env.HOSTNAME, machineName(), "127.0.0.1");
  const gatewayEnv = {
    ...env,
    // Programs reach the gateway through the web server.
    GATEWAY_HOST: "127.0.0.1",
    GATEWAY_PORT: "0",
    // A devnet must not write into a database that the shell names for another purpose.
    DATABASE_URL: "",
    // The printed curl line has no API key.
    API_WRITE: "",
    // The gateway's progress would bury the printed link.
    LOG_LEVEL: /^\s*(info)?\s*$/i.test(env.LOG_LEVEL ?? "") ? "warn" : env.LOG_LEVEL,
  };
  const settings = readSettings(gatewayEnv, 0);
  if (!settings.ok) return settings;
  return ok({ hostname, port: port.value, stunPort: stunPort.value, settings: settings.value, gatewayEnv });
}
