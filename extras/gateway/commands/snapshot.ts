/**
 * `roundtable snapshot`: saves the certified state of an Ethereum chain, verifies such a file, or restores a gateway from it.
 * It also copies a validator's chain for a gateway.
 */
import { parseArgs } from "node:util";
import { type Snapshot, verifySnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { type CopyOptions, copyChain } from "@/extras/gateway/ethereum/snapshot/copy";
import { laterWarning } from "@/extras/gateway/ethereum/snapshot/later";
import { type Restored, restoreSnapshot } from "@/extras/gateway/ethereum/snapshot/restore";
import { type Written, writeSnapshot } from "@/extras/gateway/ethereum/snapshot/write";
import { readGenesisFile } from "@/extras/headless/keys/genesisFile";
import { clientOptionsOf, KEY_VARIABLE } from "@/extras/sdk/cli/options";
import { connect, TIMEOUT_MS } from "@/extras/sdk/connection";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { interrupted, runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { ALLOW_UNKNOWN, readNetwork, readTable } from "@/lib/cli/tableOptions";

const DATA = ".data/gateway";

const USAGE = helpText(
  "snapshot",
  "write|verify|restore FILE [options], or copy FOLDER [options]",
  [
    [
      "write FILE",
      "save a gateway's newest certified state, and warn of final transactions that it lacks; never overwrites a file",
    ],
    ["verify FILE", "check the certificate and every piece, without a server"],
    [
      "restore FILE",
      "verify the file, and make it the chain of a stopped gateway, validator, observer or devnet that has none",
    ],
    [
      "copy FOLDER",
      "copy the chain in a stopped validator's data folder for a new gateway, which can then prove escapes from the bridge",
    ],
    ["--room <text>", "with write: room code or link of the table; with copy: its link (required)"],
    ["--block <number>", "with copy: the Ethereum block whose state the copy must have (required)"],
    ["--server <url>", "with write: URL of the gateway (default: the link's server, or http://localhost:3000)"],
    [
      "--network <id>",
      "with verify and restore: network that the file must belong to; a link, or the part after its # (required, except with --genesis)",
    ],
    [`--${ALLOW_UNKNOWN}`, "instead of a network ID: accept any network, even an attacker's; not with copy"],
    ["--data <text>", `with restore: the data folder of that node; with copy: a new folder (default ${DATA})`],
    ["--genesis <file>", "with restore: restore for the table that `genesis --from` has made of this snapshot"],
    ["--json", "print the result as JSON"],
    ...KEY_VARIABLE,
  ],
  "Exit codes: 0 success, 1 invalid snapshot or other error, 64 invalid arguments.",
);

const ACTIONS = {
  write: { options: ["room", "server", ALLOW_UNKNOWN], done: "Saved" },
  verify: { options: ["network", ALLOW_UNKNOWN], done: "Verified" },
  restore: { options: ["network", ALLOW_UNKNOWN, "data", "genesis"], done: "Restored" },
  copy: { options: ["room", "block", "data"], done: "Copied" },
};

interface CommandOptions {
  readonly action: keyof typeof ACTIONS;
  readonly json: boolean;
  work(): Promise<Snapshot & Partial<Written & Restored>>;
}

type CopyCommand = CopyOptions & Pick<CommandOptions, "json">;

process.exitCode = await runCommand({
  usage: USAGE,
  read,
  run: (options) => ("work" in options ? run(options) : runCopy(options)),
});

function read(args: readonly string[]): Result<CommandOptions | CopyCommand, string> {
  const text = { type: "string" } as const;
  const options = {
    room: text,
    server: text,
    network: text,
    data: text,
    genesis: text,
    block: text,
    [ALLOW_UNKNOWN]: { type: "boolean" },
    json: { type: "boolean" },
  } as const;
  const parsed = attemptParse(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { json = false, ...values } = parsed.value.values;
  const [action = "no action", path, ...rest] = parsed.value.positionals;
  if (action !== "write" && action !== "verify" && action !== "restore" && action !== "copy")
    return err(`got ${action}, want write, verify, restore or copy`);
  if (!path || rest.length > 0)
    return err(`got ${path ? rest.length + 1 : "no"} ${action === "copy" ? "folders" : "files"}, want one`);
  const foreign = Object.keys(values).find((name) => !ACTIONS[action].options.includes(name));
  if (foreign !== undefined) return err(`got --${foreign}, which is no option of ${action}`);
  const { room, server = "", data = DATA, [ALLOW_UNKNOWN]: allowsUnknown = false } = values;
  if (action === "copy") return readCopy({ from: path, data, json }, room, values.block);
  if (action === "write") {
    if (room === undefined) return err("missing required option --room: room code or link of the table");
    const client = clientOptionsOf(
      { room, server, [ALLOW_UNKNOWN]: allowsUnknown },
      process.env.ROUNDTABLE_KEY,
      createWaitLog(),
    );
    if (!client.ok) return client;
    return ok({ action, json, work: () => writeSnapshot(path, connect({ ...client.value, timeoutMs: TIMEOUT_MS })) });
  }
  // E21: the genesis names the snapshot's state.
  const network = readNetwork(values.network, allowsUnknown || values.genesis !== undefined);
  if (!network.ok) return network;
  const successor = values.genesis === undefined ? ok(undefined) : readGenesisFile(values.genesis);
  if (!successor.ok) return successor;
  const work = () =>
    action === "verify"
      ? verifySnapshot(path, network.value)
      : restoreSnapshot(path, network.value, data, successor.value?.genesis);
  return ok({ action, json, work });
}

function readCopy(
  given: Pick<CopyCommand, "from" | "data" | "json">,
  room: string | undefined,
  block: string | undefined,
): Result<CopyCommand, string> {
  if (room === undefined) return err("missing required option --room: link of the table");
  const table = readTable({ room, server: "" });
  if (!table.ok) return table;
  const { roomCode, networkId } = table.value;
  if (networkId === null) return err("got --room without a network ID, want the table's whole link, in quotes");
  if (block === undefined) return err("missing required option --block: the L2 block of the portal's last output");
  if (!/^\d{1,15}$/.test(block)) return err(`got --block ${block}, want a whole number`);
  return ok({ ...given, roomCode, networkId, block: Number(block) });
}

async function runCopy(wanted: CopyCommand): Promise<number> {
  const { json, networkId, data } = wanted;
  const { oldestState, head, file } = await copyChain(wanted);
  const lines = [
    `${ACTIONS.copy.done} the states of Ethereum blocks ${oldestState} to ${head} into ${file}.`,
    `Start the validator again, and then a gateway with the same --room and with --data ${data}.`,
  ];
  console.log(json ? JSON.stringify({ networkId, oldestState, blockNumber: head, file }) : lines.join("\n"));
  return 0;
}

/** Prints each new reason for a retry. */
function createWaitLog(): (error: Error) => void {
  let last = "";
  return ({ message }) => {
    if (message !== last) console.error(`Waiting: ${message}`);
    last = message;
  };
}

async function run({ action, json, work }: CommandOptions): Promise<number> {
  // An exit, unlike a signal, removes the partial file.
  if (action === "write") void interrupted().then((code) => process.exit(code));
  const { table, certificate, progress, later, restored } = await work();
  const { networkId, validators, n } = table;
  const { state, votes } = certificate;
  const { pieces, bytes } = progress;
  const signers = votes.map(({ signingKey }) => signingKey);
  const names = validators.filter(({ signingKey }) => signers.includes(signingKey)).map(({ name }) => name);
  const lines = [
    `${ACTIONS[action].done} Ethereum block ${state.blockNumber} (${state.blockHash}): ${countOf(pieces, "piece")}, ${countOf(bytes, "byte")}.`,
    `It is the state after table block ${state.tableHeight} of network ${networkId}, at ${new Date(state.timestampMs).toJSON()}.`,
    `Signed by ${names.length} of ${countOf(n, "validator")}: ${names.join(", ")}.`,
    ...(restored ? [`The chain is in ${restored.file}, for ${restored.node}.`] : []),
  ];
  const more = { later: later ?? undefined, file: restored?.file };
  console.log(json ? JSON.stringify({ networkId, ...state, signers, pieces, bytes, ...more }) : lines.join("\n"));
  if (later) console.error(laterWarning(later));
  return 0;
}
