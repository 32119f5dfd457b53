/**
 * B5: copies a stopped validator's Ethereum chain into the folder of a new gateway. A snapshot has only the newest state, but
 * an escape needs the state of the portal's last output, which the validators keep. The copy has no keys and no votes.
 */
import { existsSync, readdirSync } from "node:fs";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { MARK, NETWORK_ID, PROGRESS } from "@/extras/ethereum/chain/records";
import { isEmpty } from "@/extras/ethereum/chain/storedTip";
import { openSqlStorage } from "@/extras/ethereum/host/sqlStorage";
import { isLoading } from "@/extras/ethereum/snapshot/store";
import { SnapshotError } from "@/extras/ethereum/snapshotFile/error";
import { openChainFile } from "@/extras/ethereum/thread/chainFile";
import { chainFileIn } from "@/extras/ethereum/thread/plan";
import { acquireLock } from "@/extras/headless/fileLock";
import { makeFile, makeFolder } from "@/lib/base/files/privateFiles";
import { sqliteFileAt } from "@/lib/base/files/sqliteFile";
import { createWhole } from "@/lib/cli/wholeFile";
import { StorageError } from "@/lib/validator/storage/store";

export interface CopyOptions {
  /** The validator's data folder. */
  readonly from: string;
  /** The gateway's data folder. */
  readonly data: string;
  readonly roomCode: string;
  readonly networkId: string;
  /** The Ethereum block whose state the copy must have. */
  readonly block: number;
}

/** The first and the last Ethereum block whose state the copy has. */
interface States {
  readonly oldestState: number;
  readonly head: number;
}

const BUSY_MS = 2_000;

/** @throws SnapshotError, and the errors of the file system */
export async function copyChain(wanted: CopyOptions): Promise<States & { readonly file: string }> {
  const { from, data, roomCode, networkId } = wanted;
  const [source, folder] = [chainFileIn(from, networkId), join(data, roomCode)];
  if (!existsSync(source)) throw new SnapshotError(whyMissing(wanted));
  // A failed copy leaves the table's empty folder.
  if (namesIn(data).some((name) => name !== roomCode) || namesIn(folder).length > 0)
    throw new SnapshotError(`${data} is not empty. Pass a new folder as --data, and start a gateway with it.`);
  const lock = await acquireLock(join(from, "lock")).catch((error) => {
    if (!(error instanceof StorageError)) throw error;
    throw new SnapshotError(`A running process uses ${from}. Stop that validator, and start it again after the copy.`);
  });
  try {
    const file = chainFileIn(folder, networkId);
    makeFolder(folder);
    const states = await createWhole(file, async (partial) => {
      makeFile(partial);
      const found = checkedCopy(source, partial, wanted);
      const written = await open(partial, "r+");
      await written.sync().finally(() => written.close());
      return found;
    });
    return { ...states, file };
  } finally {
    await lock.release();
  }
}

const namesIn = (folder: string): readonly string[] => (existsSync(folder) ? readdirSync(folder) : []);

function whyMissing({ from, networkId }: CopyOptions): string {
  const [other] = namesIn(from).flatMap((name) => /^evm-([0-9a-f]{64})\.db$/.exec(name)?.[1] ?? []);
  return other === undefined
    ? `${from} has no Ethereum chain. Pass the folder that the validator has as --data.`
    : `${from} has the Ethereum chain of network ${other}, but --room names network ${networkId}.`;
}

function checkedCopy(source: string, target: string, { from, networkId, block }: CopyOptions): States {
  let found: ReturnType<typeof readChain>;
  try {
    copyDatabase(source, target);
    // Opening a storage can upgrade it, so the validator's own file is not opened as one.
    found = readChain(target);
  } catch (error) {
    throw new SnapshotError(`Cannot copy ${source}: ${error instanceof Error ? error.message : error}.`);
  }
  if (found === null) throw new SnapshotError(`${from} has not loaded the Ethereum chain yet. Use another validator.`);
  if (found.networkId !== networkId)
    throw new SnapshotError(`${source} belongs to network ${found.networkId}, but --room names network ${networkId}.`);
  const { oldestState, head } = found;
  if (block < oldestState || block > head)
    throw new SnapshotError(
      `${from} has the states of Ethereum blocks ${oldestState} to ${head}, but not of block ${block}. Check that this is the block of the portal's last output, or use another validator.`,
    );
  return { oldestState, head };
}

/** Includes the write-ahead log, in which a killed validator has left its newest blocks. */
function copyDatabase(source: string, target: string): void {
  const database = sqliteFileAt(source, BUSY_MS);
  try {
    database.exec(`vacuum file into '${target.replaceAll("'", "''")}'`);
  } finally {
    database.close();
  }
}

/** Null if the file holds no whole chain. */
function readChain(path: string) {
  const database = openChainFile(path);
  try {
    const storage = openSqlStorage(database, () => {});
    if (isEmpty(storage) || isLoading(storage)) return null;
    const networkId = NETWORK_ID.decode(storage.get("marks", MARK.networkId));
    return { networkId, ...PROGRESS.decode(storage.get("marks", MARK.progress)) };
  } finally {
    database.close();
  }
}
