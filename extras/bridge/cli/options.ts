import { httpCall } from "@/extras/bridge/l1/call";
import { FEE_GWEI_MAX, type RelayerOptions } from "@/extras/bridge/relayer/relayer";
import { addressIn, serverIn, tableLinkIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { type OptionSpec, type Options, parseOptions, usage } from "@/lib/cli/arguments";
import { type MonitorAddress, readMonitorAddress } from "@/lib/cli/monitorAddress";
import { PASSPHRASE_VARIABLES } from "@/lib/cli/passphrase";
import { ALLOW_UNKNOWN, readClientTable, TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { variableRows } from "@/lib/server/settings/read";
import { GATEWAY, LOG, MONITOR } from "@/lib/server/settings/variables";
import { type RelayerKey, readKey } from "./key";

const OPTIONS = {
  ...TABLE_OPTIONS,
  room: { ...TABLE_OPTIONS.room, default: "" },
  "l2-url": { type: "text", what: "JSON-RPC URL of the table's Ethereum chain, instead of --room", default: "" },
  "l1-url": { type: "text", what: "JSON-RPC URL of the Layer 1 (default: L1_URL)", default: "" },
  "key-file": {
    type: "text",
    what: "file with the key of an account that pays on the L1: a keystore of geth or cast, or hex",
    default: "",
  },
  "poll-ms": { type: "integer", what: "pause between looks at the L2", min: 100, max: 600_000, default: 4_000 },
  "output-seconds": {
    type: "integer",
    what: "time between outputs while nothing crosses the bridge; an escape can undo this much",
    min: 0,
    max: 86_400,
    default: 3_600,
  },
  "max-fee-gwei": {
    type: "integer",
    what: "most that a unit of gas may cost",
    min: 1,
    max: 1e6,
    default: FEE_GWEI_MAX,
  },
} as const satisfies Record<string, OptionSpec>;

export const USAGE = usage("relay", OPTIONS, [
  ["L1_URL", "the default of --l1-url, for a URL that contains a secret"],
  ["RELAYER_KEY", "the relayer's private key in hex, instead of --key-file"],
  ["ROUNDTABLE_KEY", "API key, if the gateway requires one"],
  ...PASSPHRASE_VARIABLES,
  ...variableRows(MONITOR, LOG),
]);

export interface CommandOptions {
  readonly relayer: Omit<RelayerOptions, "privateKey">;
  readonly key: RelayerKey;
  readonly monitor: MonitorAddress | null;
  /** True if `--room` has no network ID, and no flag has allowed that. */
  readonly isNetworkUnknown: boolean;
}

/** With the default pause, a transaction waits for three blocks of a public L1. */
const TIMEOUT_POLLS = 9;

export function readOptions(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>> = process.env,
): Result<CommandOptions, string> {
  if (args.some((arg) => /^(?:--key[\w-]*=)?(?:0x)?[\da-f]{64}$/i.test(arg)))
    return err("got what looks like a private key as an argument, want it in RELAYER_KEY or in the file of --key-file");
  const parsed = parseOptions(OPTIONS, args);
  if (!parsed.ok) return parsed;
  const { room, "poll-ms": pollMs, ...given } = parsed.value;
  if ((room === "") === (given["l2-url"] === "")) return err("want either --room or --l2-url");
  const l2 = room === "" ? ok(given["l2-url"]) : rpcUrlOf(parsed.value);
  if (!l2.ok) return l2;
  const urls = {
    "--l1-url": given["l1-url"] || GATEWAY.L1_URL.schema.safeParse(env.L1_URL).data || "",
    "--l2-url": l2.value,
  };
  const [bad] = Object.entries(urls).find(([, url]) => !/^https?:\/\//i.test(url) || !URL.canParse(url)) ?? [];
  if (bad !== undefined) return err(`want ${bad} with http://… or https://…`);
  const key = readKey(given["key-file"], env.RELAYER_KEY);
  if (!key.ok) return key;
  const monitor = readMonitorAddress(env);
  if (!monitor.ok) return monitor;
  const terms = { pollMs, timeoutMs: TIMEOUT_POLLS * pollMs, feeMax: BigInt(given["max-fee-gwei"]) * 10n ** 9n };
  const calls = { l1: httpCall(urls["--l1-url"]), l2: httpCall(l2.value, undefined, env.ROUNDTABLE_KEY?.trim()) };
  const isNetworkUnknown = tableLinkIn(room)?.identity === "" && !given[ALLOW_UNKNOWN];
  return ok({
    relayer: { ...calls, ...terms, outputMs: 1_000 * given["output-seconds"] },
    key: key.value,
    monitor: monitor.value,
    isNetworkUnknown,
  });
}

/** The URL keeps the user, the password and the path prefix of the link. */
function rpcUrlOf(options: Options<typeof TABLE_OPTIONS>): Result<string, string> {
  const { room, server } = options;
  const table = readClientTable(options);
  if (!table.ok) return table;
  const { networkId, roomCode, origin } = table.value;
  const address = new URL(serverIn(server || room) ?? addressIn(server || origin));
  const prefix = address.pathname.replace(/\/api\/v1(\/.*)?$|\/+$/, "");
  address.pathname = `${prefix}/`;
  return ok(new URL(`api/v1/tables/${networkId ?? roomCode}/rpc`, address).href);
}
