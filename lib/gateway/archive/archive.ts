/**
 * The archive: every final block of the tables that a gateway serves, with the Merkle log over their transactions. Each
 * block is one database transaction, so a crash leaves whole blocks, and the gateway goes on behind the last one.
 * Gateways may share a database: whoever comes second finds the block there, and it has to be the same one.
 */
import { resolve } from "node:path";
import { present } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { certificateCodec } from "@/lib/protocol/chain/certificate";
import { type ChainConfig, networkIdOf } from "@/lib/protocol/chain/genesis";
import { headerCodec } from "@/lib/protocol/chain/header";
import type { Height, NetworkId } from "@/lib/protocol/chain/ids";
import { openSignedGenesis, type SignedGenesis, sealedRecordCodec } from "@/lib/protocol/chain/sealing";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { transactionCodec } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { growLog, type Log, readLog } from "@/lib/validator/runtime/log";
import type { FinalBlock } from "@/lib/validator/storage/store";
import { bytesOf, type Database, openPostgres, openSqlite } from "./database";
import { createReads, type Reads } from "./reads";
import { readSets, type Sets, setsAfter } from "./sets";

export interface Archive {
  /**
   * A room's table, null if there is none. Should it have been sealed more than once, the newest.
   * @param networkId the only one that counts; null for any
   */
  find(room: string, networkId: NetworkId | null): Promise<TableArchive | null>;
  /** The sealed records of a room code or a network id, the newest first. No table is opened. */
  records(of: { readonly room: string } | { readonly networkId: NetworkId }): Promise<readonly SignedGenesis[]>;
  /** The table of this record, made if it is new. The caller has checked the record's signatures. */
  open(sealed: SignedGenesis): Promise<TableArchive>;
  /** Whether it has no table at all. */
  isEmpty(): Promise<boolean>;
  close(): Promise<void>;
}

export interface TableArchive extends Reads {
  readonly sealed: SignedGenesis;
  readonly config: ChainConfig;
  /** The last block's height, and the transactions up to it; 0 before the first. */
  readonly tip: { readonly height: Height; readonly logSize: number };
  /** The validators that decide the next block, and the changes that led to them. */
  readonly sets: Sets;
  /**
   * Adds the next block, whose certificate was checked or is null.
   * @throws Contradiction if the archive has another block of this height, or the log is not the header's
   */
  append(block: ArchivableBlock): Promise<void>;
}

/** With its transactions. */
export type ArchivableBlock = Omit<FinalBlock, "certified" | "body"> & {
  readonly body: NonNullable<FinalBlock["body"]>;
};

/** Two final blocks of one height: nothing can be added to this table any more (P24). */
export class Contradiction extends Error {
  override readonly name = "Contradiction";
}

/** @param folder for the SQLite file @param url of a Postgres database that takes its place */
export async function openArchive(folder: string, url: string | undefined): Promise<Archive> {
  const database = url === undefined ? await openSqlite(resolve(folder, "archive.db")) : await openPostgres(url);
  return {
    async find(room, networkId) {
      const records = await readRecords(database, { room });
      const newest = records.find(({ genesis }) => networkId === null || networkIdOf(genesis) === networkId);
      return newest === undefined ? null : openTable(database, newest);
    },
    records: (of) => readRecords(database, of),
    open: (sealed) => openTable(database, sealed),
    isEmpty: async () => (await database.selectFrom("tables").select("room").limit(1).executeTakeFirst()) === undefined,
    close: () => database.destroy(),
  };
}

async function readRecords(database: Database, of: Parameters<Archive["records"]>[0]): Promise<SignedGenesis[]> {
  const all = database.selectFrom("tables").select("sealed");
  const wanted = "room" in of ? all.where("room", "=", of.room) : all.where("network_id", "=", fromHex(of.networkId));
  return (await wanted.execute())
    .flatMap(({ sealed }) => {
      const record = sealedRecordCodec.decode(bytesOf(sealed));
      return record.ok ? [record.value] : [];
    })
    .toSorted((a, b) => b.genesis.genesisTimeMs - a.genesis.genesisTimeMs);
}

async function openTable(database: Database, sealed: SignedGenesis): Promise<TableArchive> {
  const opened = openSignedGenesis(sealed);
  if (!opened.ok) throw new Error(opened.error.detail);
  const config = opened.value.table;
  const network_id = fromHex(config.networkId);
  const record = { network_id, room: sealed.genesis.roomCode, sealed: sealedRecordCodec.encode(sealed) };
  await database
    .insertInto("tables")
    .values(record)
    .onConflict((conflict) => conflict.doNothing())
    .execute();
  const reads = createReads(database, config);
  let tip = await readTip(database, config.networkId);
  let log = await readLog(reads, tip.logSize);
  if (log === undefined) throw new Error(`the archive is damaged: its log does not reach ${tip.logSize} entries`);
  let sets = await readSets(config, await changeHeights(database, config.networkId), async (height) =>
    present((await reads.blocks(height, 1, true))[0], "a block of the archive"),
  );
  const inTurn = createSerialQueue();
  return {
    ...reads,
    sealed,
    config,
    get tip() {
      return tip;
    },
    get sets() {
      return sets;
    },
    append: (block) =>
      inTurn(async () => {
        log = await writeBlock(database, config, present(log, "a log that was read"), block);
        tip = { height: block.header.height, logSize: block.header.logSize };
        sets = setsAfter(sets, block);
      }),
  };
}

async function readTip(database: Database, networkId: NetworkId): Promise<TableArchive["tip"]> {
  const last = await database
    .selectFrom("blocks")
    .select(["height", "log_size"])
    .where("network_id", "=", fromHex(networkId))
    .orderBy("height", "desc")
    .limit(1)
    .executeTakeFirst();
  return { height: last?.height ?? 0, logSize: last?.log_size ?? 0 };
}

/** Of the blocks with transactions that may change the set of validators. */
async function changeHeights(database: Database, networkId: NetworkId): Promise<readonly Height[]> {
  const rows = await database
    .selectFrom("transactions")
    .select("height")
    .distinct()
    .where("network_id", "=", fromHex(networkId))
    .where("namespace", "=", CHANGES_NAMESPACE)
    .orderBy("height")
    .execute();
  return rows.map(({ height }) => height);
}

/** Six columns each: far below the parameters that one statement may have. */
const ROWS_AT_ONCE = 1_000;

/** Returns the log after the block. */
async function writeBlock(
  database: Database,
  { networkId }: ChainConfig,
  log: Log,
  { header, blockId, certificate, txIds, body }: ArchivableBlock,
): Promise<Log> {
  const grown = growLog(log, txIds);
  if (grown.root !== header.logRoot)
    throw new Contradiction(`got log root ${header.logRoot} at height ${header.height}, want ${grown.root}`);
  const network_id = fromHex(networkId);
  const encoded = body.map((tx) => transactionCodec.encode(tx));
  const rows = body.map((tx, at) => ({
    network_id,
    log_index: log.range.size + at,
    tx_id: fromHex(txIds[at] ?? ""),
    height: header.height,
    namespace: tx.namespace,
    tx: encoded[at] as Uint8Array,
  }));
  await database.transaction().execute(async (write) => {
    const { numInsertedOrUpdatedRows } = await write
      .insertInto("blocks")
      .values({
        network_id,
        height: header.height,
        block_id: fromHex(blockId),
        header: headerCodec.encode(header),
        certificate: certificate === null ? null : certificateCodec(SEATS_MAX).encode(certificate),
        tx_count: header.txCount,
        log_size: header.logSize,
        body_bytes: encoded.reduce((sum, { length }) => sum + length, 0),
      })
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirstOrThrow();
    if (numInsertedOrUpdatedRows === 0n) return expectSame(write, networkId, header.height, blockId);
    for (let at = 0; at < rows.length; at += ROWS_AT_ONCE)
      await write
        .insertInto("transactions")
        .values(rows.slice(at, at + ROWS_AT_ONCE))
        .execute();
    for (const { tier, column, bytes } of grown.tiles)
      await write
        .insertInto("tiles")
        .values({ network_id, level: tier, idx: column, bytes })
        .onConflict((conflict) => conflict.columns(["network_id", "level", "idx"]).doUpdateSet({ bytes }))
        .execute();
  });
  return grown.log;
}

/** Another gateway has written this height. */
async function expectSame(database: Database, networkId: NetworkId, height: Height, blockId: string): Promise<void> {
  const there = await database
    .selectFrom("blocks")
    .select("block_id")
    .where("network_id", "=", fromHex(networkId))
    .where("height", "=", height)
    .executeTakeFirstOrThrow();
  const other = toHex(bytesOf(there.block_id));
  if (other !== blockId) throw new Contradiction(`got block ${blockId} at height ${height}, the archive has ${other}`);
}
