/** Makes the chain file of a gateway or a validator from a snapshot file. The node continues with the table block after the snapshot. */
import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { isEmpty } from "@/extras/ethereum/chain/storedTip";
import { openSqlStorage } from "@/extras/ethereum/host/sqlStorage";
import { type Certified, install, isLoading, writePieces } from "@/extras/ethereum/snapshot/store";
import { firstStateOf } from "@/extras/ethereum/snapshotFile/carry";
import { readPieces } from "@/extras/ethereum/snapshotFile/file";
import { type Snapshot, type VerifiedHead, withSnapshot } from "@/extras/ethereum/snapshotFile/verify";
import { openChainFile } from "@/extras/ethereum/thread/chainFile";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import type { Bytes } from "@/lib/base/bytes";
import { createWhole, removeWithLog } from "@/lib/cli/wholeFile";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";

/**
 * E21: gives a validator the first state of its table. Reads the snapshot only if the validator has no chain yet.
 * @param folder the caller has its lock
 * @param onStep called before each write; it may throw to cancel the import
 * @throws SnapshotError, and the errors of the file system
 */
export async function seedValidator(
  path: string,
  folder: string,
  genesis: Genesis,
  onStep = (): void => {},
): Promise<Snapshot | null> {
  const chainFile = chainFileIn(folder, networkIdOf(genesis));
  if (existsSync(chainFile) && !lacksChain(chainFile)) return null;
  return withSnapshot(path, null, (file, head) => {
    // The wrong snapshot must not cost the pieces that the validator has downloaded.
    firstStateOf(genesis, head);
    removeWithLog(chainFile);
    return createChainFile(folder, file, head, genesis, onStep);
  });
}

/** False also for a damaged file, which the executor sets aside. */
export function lacksChain(path: string): boolean {
  try {
    const database = openChainFile(path);
    try {
      const storage = openSqlStorage(database, () => {});
      return isEmpty(storage) || isLoading(storage);
    } finally {
      database.close();
    }
  } catch {
    return false;
  }
}

export function createChainFile(
  folder: string,
  file: number,
  head: VerifiedHead,
  successor: Genesis | undefined,
  onStep = (): void => {},
) {
  const { certificate, table } = head;
  const networkId = successor ? networkIdOf(successor) : table.networkId;
  const certifiedOf = successor
    ? firstStateOf(successor, head)
    : (remainder: Bytes): Certified => ({ certificate, hasQuorum: true, remainder });
  return createWhole(chainFileIn(folder, networkId), async (partial) => {
    const database = openChainFile(partial);
    // An interrupted command removes the file at its exit, which Windows refuses for an open file.
    process.prependOnceListener("exit", database.close);
    try {
      const storage = openSqlStorage(database, () => {});
      const traversal = await readPieces(file, certificate, (pieces) => {
        onStep();
        writePieces(
          storage,
          certificate.state.blockNumber,
          pieces.map(({ key, value }) => [key, value]),
        );
      });
      for (const _ of install(storage, networkId, certifiedOf(traversal.remainder()), false))
        await setImmediate().then(onStep);
      // Only the file is renamed, and `close` would not report a disk that is too full for its write-ahead log.
      database.exec("pragma wal_checkpoint(TRUNCATE)");
      return traversal;
    } finally {
      process.off("exit", database.close);
      database.close();
    }
  });
}
