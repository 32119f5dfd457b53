/** `snapshot restore`: finds the node that owns a data folder, and makes its chain file from a snapshot file. */
import { existsSync } from "node:fs";
import { firstStateOf } from "@/extras/ethereum/snapshotFile/carry";
import { SnapshotError } from "@/extras/ethereum/snapshotFile/error";
import { createChainFile, lacksChain } from "@/extras/ethereum/snapshotFile/install";
import { type Snapshot, withSnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import { placeIn } from "@/extras/gateway/ethereum/snapshot/place";
import { acquireLock } from "@/extras/headless/fileLock";
import { removeWithLog } from "@/lib/cli/wholeFile";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";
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
