/** The options of `npm run validator`: table, server, data folder and name. */

import type { L1Endpoint } from "@/extras/bridge/format/view";
import { PEER_OPTIONS, readPeerAddresses } from "@/extras/headless/cli/peerOptions";
import { L1_OPTIONS, L1_VARIABLE, missingL1, readL1 } from "@/extras/headless/ethereum/l1";
import type { HeadlessOptions } from "@/extras/headless/headless";
import { err, ok, type Result } from "@/lib/base/result";
import { type OptionSpec, type Options, parseOptions, usage } from "@/lib/cli/arguments";
import { PASSPHRASE_VARIABLES } from "@/lib/cli/passphrase";
import { ALLOW_UNKNOWN, requireNetwork, TABLE_OPTIONS } from "@/lib/cli/tableOptions";
import { tidyName, validateName } from "@/lib/protocol/chain/names";
import { variableRows } from "@/lib/server/settings/read";
import { LOG, MONITOR, SUPERVISE, VOLUME, WEBRTC } from "@/lib/server/settings/variables";
import { KEEP_OPTIONS, readKeep } from "./keep";
import { KNOWN_OPTIONS, type KnownTable, readFoundBy, readKnownTable } from "./known";

const OPTIONS = {
  room: { type: "text", what: "room code or link of the table (required without --genesis)", default: "" },
  server: TABLE_OPTIONS.server,
  [ALLOW_UNKNOWN]: TABLE_OPTIONS[ALLOW_UNKNOWN],
  ...KNOWN_OPTIONS,
  data: { type: "text", what: "folder for the validator's keys and blocks (default .data/<room>)", default: "" },
  name: { type: "text", what: "public name, which receipts contain (default: a random name)", default: "" },
  watch: { type: "flag", what: "join as an observer and never take a seat" },
  ...PEER_OPTIONS,
  ...KEEP_OPTIONS,
  ...L1_OPTIONS,
  stdin: { type: "flag", what: "submit each line of standard input as a transaction" },
  resume: { type: "flag", what: "with --stdin: finish an earlier run of this input" },
  salt: { type: "text", what: "with --stdin: a name for the input; with a new name, every line is new", default: "" },
  "from-line": { type: "integer", what: "with --stdin: skip the lines before this one", min: 1, max: 1e15, default: 1 },
  json: { type: "flag", what: "print each event as one line of JSON" },
} as const satisfies Record<string, OptionSpec>;

export const USAGE = usage("validator", OPTIONS, [
  ...PASSPHRASE_VARIABLES,
  L1_VARIABLE,
  ...variableRows(MONITOR, LOG, SUPERVISE, WEBRTC, VOLUME),
]);

export type CommandOptions = HeadlessOptions & {
  readonly keyPath?: string;
  readonly genesisPath?: string;
  readonly foundAgain?: boolean;
  readonly foundByMs?: number;
  readonly from?: string;
  readonly l1?: L1Endpoint;
} & Pick<KnownTable, "alloc" | "authorization" | "isServerOptional"> &
  Pick<Options<typeof OPTIONS>, "stdin" | "resume" | "salt" | "from-line" | "json">;

export function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = parseOptions(OPTIONS, args);
  if (!parsed.ok) return parsed;
  const {
    room,
    server,
    genesis,
    from,
    key,
    "stand-in": standIn,
    "found-again": foundAgain,
    "found-by": foundBy,
    data,
    name,
    watch,
    listen,
    advertise,
    peer,
    "no-webrtc": noWebRtc,
    keep: entries,
    "keep-for": age,
    "l1-url": _url,
    "l1-depth": _depth,
    ...flags
  } = parsed.value;
  if (!flags.stdin && (flags.resume || flags.salt !== "" || flags["from-line"] > 1))
    return err("got --resume, --salt or --from-line, want --stdin with it");
  if (watch && standIn) return err("got --watch and --stand-in, want at most one of them");
  if ((foundAgain || foundBy !== "") && (genesis === "" || key === ""))
    return err(`got --found-${foundAgain ? "again" : "by"}, want --genesis and --key with it`);
  const foundByMs = foundBy === "" ? null : readFoundBy(foundBy);
  if (foundByMs?.ok === false) return foundByMs;
  const table = readKnownTable(genesis, { room, server });
  if (!table.ok) return table;
  const { query, ...place } = table.value;
  if (from !== "" && place.genesis?.genesis.params.evm?.carriedFrom === undefined)
    return err("got --from, want it only with --genesis and a file that `genesis --from` has written");
  const addresses = readPeerAddresses({ listen, advertise, peer, "no-webrtc": noWebRtc });
  if (!addresses.ok) return addresses;
  const keep = readKeep(entries, age);
  if (!keep.ok) return keep;
  const params = place.genesis?.genesis.params;
  const l1 = readL1(parsed.value, params);
  if (!l1.ok) return l1;
  const isObserver = watch || new URLSearchParams(query).has("watch");
  // A founder cannot have the network ID, because it has yet to sign the genesis.
  const named = isObserver || standIn ? requireNetwork(table.value, flags[ALLOW_UNKNOWN]) : table;
  if (!named.ok) return named;
  if (params?.evm?.l1 && !l1.value && !isObserver) return err(missingL1(params.evm.l1));
  const shown = tidyName(name);
  const error = name === "" ? undefined : validateName(shown === "" ? name : shown);
  if (error !== undefined) return err(`--name: ${error}`);
  return ok({
    ...place,
    folder: data === "" ? `.data/${place.roomCode}` : data,
    name: shown,
    watch: isObserver,
    addresses: addresses.value,
    keep: keep.value,
    ...(key !== "" && { keyPath: key }),
    ...(genesis !== "" && { genesisPath: genesis }),
    ...(foundAgain && { foundAgain }),
    ...(foundByMs && { foundByMs: foundByMs.value }),
    ...(from !== "" && { from }),
    ...(l1.value && { l1: l1.value }),
    ...(standIn && { standIn }),
    ...flags,
  });
}
