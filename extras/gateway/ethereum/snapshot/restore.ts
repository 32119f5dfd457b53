/** `snapshot restore`: finds the node that owns a data folder, and makes its chain file from a snapshot file. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { firstStateOf } from "@/extras/ethereum/snapshotFile/carry";
import { SnapshotError } from "@/extras/ethereum/snapshotFile/error";
import { createChainFile, lacksChain } from "@/extras/ethereum/snapshotFile/install";
import { type Snapshot, withSnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import { serverFoldersIn } from "@/extras/gateway/cli/gatewayFolder";
import { tableFolder } from "@/extras/gateway/tableFolder";
import { acquireLock } from "@/extras/headless/fileLock";
import { textOfFile } from "@/lib/base/savedText";
import { removeWithLog } from "@/lib/cli/wholeFile";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
import { parseSaved } from "@/lib/protocol/lightClient/savedJson";
import { StorageError } from "@/lib/validator/storage/store";

export interface Restored extends Snapshot {
  /** The chain's file, and the node that will read it. */
  readonly restored: { readonly file: string; readonly node: string };
}

/**
 * @param data the node's data folder
 * @param successor the genesis of a table that has taken this snapshot over (E21)
 * @throws SnapshotError, and the errors of the file system
 */
export async function restoreSnapshot(
  path: string,
  network: LinkIdentity | null,
  data: string,
  successor?: Genesis,
): Promise<Restored> {
  let restored = { file: "", node: "" };
  const snapshot = await withSnapshot(path, network, async (file, head) => {
    const genesis = successor ?? head.table.genesis;
    const { folder, node, locks } = placeIn(data, genesis);
    for (const lock of locks) await refuseRunning(lock);
    restored = { file: chainFileIn(folder, networkIdOf(genesis)), node };
    if (successor) firstStateOf(successor, head);
    // A node that found no snapshot among its peers has left such a file.
    if (existsSync(restored.file) && lacksChain(restored.file)) removeWithLog(restored.file);
    return createChainFile(folder, file, head, successor);
  });
  return { ...snapshot, restored };
}

/** A running node would not notice the new file. */
async function refuseRunning(lock: string): Promise<void> {
  if (!existsSync(lock)) return;
  const held = await acquireLock(lock).catch((error) => {
    if (!(error instanceof StorageError)) throw error;
    throw new SnapshotError(`A running process holds ${lock}. Stop that node before you restore its chain.`);
  });
  await held.release();
}

// Finds the folder in which the node that owns a data folder reads a table's Ethereum chain.

interface Place {
  readonly folder: string;
  /** Completes the words "The chain is for". */
  readonly node: string;
  /** The lock files that the node holds while it runs. */
  readonly locks: readonly string[];
}

const DEVNET_FILE = "devnet.json";
const DEVNET_BYTES_MAX = 64 * 1024;

/** @throws SnapshotError if no node would read the chain from this data folder */
function placeIn(data: string, genesis: Genesis): Place {
  const names = existsSync(data) ? readdirSync(data) : [];
  if (names.includes(DEVNET_FILE)) return ofDevnet(data, genesis);
  const devnet = dirname(dirname(resolve(data)));
  if (basename(dirname(resolve(data))) === "validators" && existsSync(join(devnet, DEVNET_FILE)))
    throw new SnapshotError(`A devnet's validators use the chain of its gateway. Use --data ${devnet}.`);
  const rooms = names.flatMap((name) => /^([0-9A-Z]{8})-[0-9a-f]{64}(\.db)?$/.exec(name)?.[1] ?? []);
  if (rooms.length > 0 && !rooms.includes(genesis.roomCode))
    throw new SnapshotError(`${data} belongs to the table ${rooms[0]}, not to ${genesis.roomCode}.`);
  if (rooms.length > 0 || names.includes("memory.json") || names.includes("binding.json"))
    return { folder: data, node: `the validator or observer of ${data}`, locks: [join(data, "lock")] };
  if (names.includes("archive.db")) return ofGateway(data, genesis, `the gateway of ${data}`);
  const servers = serverFoldersIn(data);
  const [server] = servers;
  if (servers.length > 1)
    throw new SnapshotError(
      `${data} has the folders of several web servers. Use ${servers.map((path) => `--data ${path}`).join(" or ")}.`,
    );
  if (server !== undefined) return ofGateway(server, genesis, "the web server's gateway", `${server}.lock`);
  // A validator and a web server move the file from here (restored.ts).
  const node = `the next gateway, validator or observer that starts with ${data}`;
  return ofGateway(data, genesis, node, join(data, "server.lock"));
}

function ofDevnet(data: string, genesis: Genesis): Place {
  const kept = parseSaved(textOfFile(readFileSync(join(data, DEVNET_FILE))), DEVNET_BYTES_MAX, "a devnet's table");
  if (!kept.ok) throw new SnapshotError(`${join(data, DEVNET_FILE)} cannot be read: ${kept.error}.`);
  if (Object(kept.value).networkId !== networkIdOf(genesis))
    throw new SnapshotError(`The devnet in ${data} has another network than the snapshot's.`);
  return ofGateway(join(data, "gateway"), genesis, `the devnet of ${data}`, join(data, "devnet.lock"));
}

/** A gateway names a table's folder after the network if another network had the room code. */
function ofGateway(root: string, genesis: Genesis, node: string, ...locks: readonly string[]): Place {
  const networkId = networkIdOf(genesis);
  const table = tableFolder(root, existsSync(join(root, networkId)) ? networkId : genesis.roomCode, () => {});
  const known = table.signedGenesis();
  if (known !== null && networkIdOf(known.genesis) !== networkId)
    throw new SnapshotError(`In ${root}, the code ${genesis.roomCode} belongs to another network than the snapshot's.`);
  return { folder: table.path, node, locks: [...locks, join(table.path, "lock")] };
}
