/** The table of format versions. Each version is read from the constant that defines it. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";
import { code, table } from "./markdown";

/** The format, its file and the constant there, and what a reader does with another version. */
const FORMATS = [
  [
    "Genesis with an unbounded log",
    "lib/protocol/chain/genesis.ts UNBOUNDED_LOG_VERSION",
    "An unknown version is rejected.",
  ],
  ["Genesis with a bounded log", "lib/protocol/chain/genesis.ts CHANGING_SET_VERSION", "Still supported."],
  ["Genesis with a fixed validator set", "lib/protocol/chain/genesis.ts FIXED_SET_VERSION", "Still supported."],
  ["Transaction", "lib/protocol/chain/transaction.ts TRANSACTION_VERSION", "The transaction is rejected."],
  ["Move of `replicate`", "lib/protocol/chain/move.ts MOVE_FORMAT", "Every tab drops the transaction."],
  ["Message between validators", "lib/protocol/wire/codec.ts WIRE_VERSION", "The message is rejected."],
  ["Link frame", "lib/network/links/frames.ts LINK_VERSION", "The two peers do not connect."],
  [
    "`peers.json` of a headless peer",
    "extras/headless/peersFile.ts PEERS_FILE_VERSION",
    "The file is ignored with a warning, and replaced.",
  ],
  ["Signaling", "lib/network/signaling/presence.ts SIGNAL_VERSION", "The page asks the user to reload."],
  ["Receipt", "lib/protocol/lightClient/receipt.ts RECEIPT_FORMAT", "The file is rejected."],
  [
    "Receipt with genesis version 3",
    "lib/protocol/lightClient/receipt.ts WIDE_RECEIPT_FORMAT",
    "The file is rejected.",
  ],
  [
    "Receipt with an opened payload",
    "lib/protocol/lightClient/openedReceipt.ts OPENED_RECEIPT_FORMAT",
    "The file is rejected.",
  ],
  [
    "Proof file with genesis version 3",
    "lib/protocol/lightClient/bundle.ts WIDE_BUNDLE_FORMAT",
    "The file is rejected.",
  ],
  ["Proof file", "lib/protocol/lightClient/bundle.ts BUNDLE_FORMAT", "The file is rejected."],
  [
    "Seat database and journal in a browser",
    "lib/base/storeNames.ts SCHEMA",
    "The version is part of their names, so a release does not see those of another version.",
  ],
  [
    "Content of a seat's store (in SQLite, `user_version`)",
    "lib/validator/storage/format.ts STORE_FORMAT",
    "A store has the lowest version that its content needs. A later version stays unchanged: a validator exits with code 1, and a tab continues without the store.",
  ],
  [
    "`archive.db` of a gateway (`user_version`)",
    "extras/gateway/archive/database.ts ARCHIVE_FORMAT",
    "The gateway does not start, and leaves the file unchanged.",
  ],
  [
    "`devnet.json` in the folder of a devnet",
    "extras/devnet/cli/keptTable.ts DEVNET_VERSION",
    "Version 1 is read too. At a later version, the devnet exits with code 1 and leaves the file unchanged.",
  ],
  [
    "Storage of an Ethereum chain",
    "extras/ethereum/chain/records.ts EVM_STORAGE_VERSION",
    "Version 1 is upgraded. A later version stays unchanged, and the node does not execute the chain.",
  ],
  ["Snapshot file", "extras/ethereum/snapshotFile/file.ts SNAPSHOT_VERSION", "The file is rejected."],
  ["Trace file of a tab", "lib/trace/traceFile.ts FILE_VERSION", "The file is rejected, with the line and the reason."],
  [
    "Trace file of a simulation",
    "extras/simulator/traces/traceLines.ts TRACE_VERSION",
    "The file is rejected, with the line and the reason.",
  ],
  ["Rules", "lib/trace/rules.ts RULES_VERSION", "The trace opens, but replay does not check its decisions."],
  [
    "Sandbox link (parameter `x`)",
    "lib/validator/port/sandboxLink.ts LINK_VERSION",
    "The sandbox starts a new run with the link's settings and shows a notice.",
  ],
] as const;

export const formatTable = (): string =>
  table(
    ["Format", "Version", "If the version differs"],
    FORMATS.map(([format, constant, mismatch]) => [format, code(versionIn(constant)), mismatch]),
  );

/** Reads the source text, because most of these constants are private to their file. */
function versionIn(constant: string): string {
  const [file = "", name] = constant.split(" ");
  const source = readFileSync(resolve(ROOT, file), "utf8");
  return present(new RegExp(`\\bconst ${name} = "?([^";]+)`).exec(source)?.[1], constant);
}
