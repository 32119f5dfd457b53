/** Makes the chain file of a gateway or a validator from a snapshot file. The node continues with the table block after the snapshot. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { openSqlStorage } from "@/lib/evm/host/sqlStorage";
import { install, writePieces } from "@/lib/evm/snapshot/store";
import { openChainFile } from "@/lib/gateway/evm/chainFile";
import { chainFileIn } from "@/lib/gateway/evm/plan";
import { tableFolder } from "@/lib/gateway/tableFolder";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { readPieces, SnapshotError } from "./file";
import { type Snapshot, type VerifiedHead, withSnapshot } from "./verify";
import { createWhole } from "./wholeFile";

/** @param data the node's data folder @throws SnapshotError, and the errors of the file system */
export const restoreSnapshot = (path: string, network: LinkIdentity | null, data: string): Promise<Snapshot> =>
  withSnapshot(path, network, (file, head) => {
    const { networkId, genesis } = head.table;
    const known = tableFolder(data, genesis.roomCode, () => {}).signedGenesis();
    if (known !== null && networkIdOf(known.genesis) !== networkId)
      throw new SnapshotError(
        `In ${data}, the code ${genesis.roomCode} belongs to another network than the snapshot's.`,
      );
    // A gateway has a folder for each table, which looks like a validator's whole folder.
    const folder = existsSync(join(data, "memory.json")) ? data : join(data, genesis.roomCode);
    return createWhole(chainFileIn(folder, networkId), async (partial) => fill(partial, file, head));
  });

function fill(path: string, file: number, { certificate, table }: VerifiedHead) {
  const database = openChainFile(path);
  try {
    const storage = openSqlStorage(database, () => {});
    const walk = readPieces(file, certificate, (pieces) =>
      writePieces(
        storage,
        certificate.state.blockNumber,
        pieces.map(({ key, value }) => [key, value]),
      ),
    );
    Array.from(install(storage, table.networkId, { certificate, hasQuorum: true, remainder: walk.remainder() }, false));
    // Only the file is renamed, and `close` would not report a disk that is too full for its write-ahead log.
    database.exec("pragma wal_checkpoint(TRUNCATE)");
    return walk;
  } finally {
    database.close();
  }
}
