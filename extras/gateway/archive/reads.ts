/**
 * Reads a table's blocks and transactions from the archive. What is read was checked before it was written, but the
 * database may have lost rows since. A read therefore returns whole blocks at consecutive heights, or fails.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { certificateCodec, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { type Header, headerCodec } from "@/lib/protocol/chain/header";
import type { BlockId, Height, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, transactionCodec } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import type { TxPlace } from "@/lib/validator/records/blocks";
import type { TileSource } from "@/lib/validator/runtime/proofs";
import { type ArchiveTables, bytesOf, type Database, ID_BYTES, intact, query, type Stored } from "./database";
import { type NamespacePart, readNamespace } from "./namespaceReads";

export interface ArchivedHead {
  readonly header: Header;
  readonly blockId: BlockId;
  /** Checked; null where only a later block's certificate proves this one. */
  readonly certificate: FinalityCertificate | null;
}

export interface ArchivedBlock extends ArchivedHead {
  readonly txIds: readonly TxId[];
  /** Null where it was not asked for. */
  readonly body: readonly Transaction[] | null;
}

export interface Reads extends TileSource {
  /** Consecutive heads from `from`, at most `count`; none beyond the last block. */
  heads(from: Height, count: number): Promise<readonly ArchivedHead[]>;
  /** As {@link heads}, ended early after {@link LIST_BYTES} of bodies; at least one block if there is one. */
  blocks(from: Height, count: number, withBodies: boolean): Promise<readonly ArchivedBlock[]>;
  /** As {@link blocks}, with the transactions of one namespace. Those of others are not read. */
  namespaceBlocks(namespace: number, from: Height, count: number): Promise<readonly NamespaceBlock[]>;
  /** The first entry with this ID, so that the response stays the same if the ID is ordered again. */
  find(id: TxId): Promise<TxPlace | null>;
  /** The transaction at a place that {@link find} has returned. The rest of its block is not read. */
  transactionAt(place: TxPlace): Promise<Transaction>;
  /** Those of the IDs that the archive has. */
  among(ids: readonly TxId[]): Promise<ReadonlySet<string>>;
}

/** Of a network whose headers say what its blocks have of each namespace (P27). */
export type NamespaceBlock = ArchivedHead & NamespacePart;

/** A list of blocks ends at about this size of bodies. */
const LIST_BYTES = 1.5 * 1024 * 1024;

export interface Extent {
  /** The height from which the database should have every block. */
  first(): Height;
  /** The height up to which the database should have every block. */
  height(): Height;
  /** Called if it does not. Resolves to the error for the read that found out. */
  lost(height: Height): Promise<Error>;
}

export function createReads(database: Database, config: ChainConfig, extent: Extent): Reads {
  const network_id = fromHex(config.networkId);
  const certificates = certificateCodec(SEATS_MAX);
  const headOf = (row: { block_id: Stored; header: Stored; certificate: Stored | null }): ArchivedHead => ({
    header: intact(headerCodec.decode(bytesOf(row.header))),
    blockId: toHex(bytesOf(row.block_id)) as BlockId,
    certificate:
      row.certificate === null ? null : (intact(certificates.decode(bytesOf(row.certificate))) as FinalityCertificate),
  });

  async function rowsFrom(from: Height, count: number) {
    const [first, expected] = [Math.max(extent.first(), from), extent.height()];
    const text = "select * from blocks where network_id = $1 and height >= $2 and height < $3 order by height";
    const { rows } = await query<ArchiveTables["blocks"]>(database, text, [network_id, from, from + count]);
    const gap = rows.findIndex(({ height }, at) => height !== first + at);
    const consecutive = gap < 0 ? rows : rows.slice(0, gap);
    const next = first + consecutive.length;
    if (next < from + count && next <= expected) throw await extent.lost(next);
    return consecutive;
  }

  /** Ids and, on request, transactions at the places [from, until) of the log. */
  async function entries(from: number, until: number, withBodies: boolean) {
    const text = `select ${withBodies ? "tx_id, tx" : "tx_id"} from transactions
      where network_id = $1 and log_index >= $2 and log_index < $3 order by log_index`;
    const { rows } = await query<{ tx_id: Stored; tx?: Stored }>(database, text, [network_id, from, until]);
    return rows.map(({ tx_id, tx }) => ({
      id: toHex(bytesOf(tx_id)) as TxId,
      tx: tx === undefined ? null : intact(transactionCodec.decode(bytesOf(tx))),
    }));
  }

  return {
    heads: async (from, count) => (await rowsFrom(from, count)).map(headOf),
    async blocks(from, count, withBodies) {
      const rows = await rowsFrom(from, count);
      const fitting = inOneList(rows, ({ body_bytes, tx_count }) => (withBodies ? body_bytes : ID_BYTES * tx_count));
      const [first, last] = [fitting[0], fitting.at(-1)];
      if (first === undefined || last === undefined) return [];
      const start = first.log_size - first.tx_count;
      const all = await entries(start, last.log_size, withBodies);
      if (all.length !== last.log_size - start) throw await extent.lost(first.height);
      return fitting.map((row) => {
        const own = all.slice(row.log_size - row.tx_count - start, row.log_size - start);
        const body = withBodies ? own.map(({ tx }) => present(tx, "a transaction that was asked for")) : null;
        return { ...headOf(row), txIds: own.map(({ id }) => id), body };
      });
    },
    async namespaceBlocks(namespace, from, count) {
      const heads = (await rowsFrom(from, count)).map(headOf);
      const parts = await readNamespace(database, network_id, namespace, heads, inOneList);
      if (parts === null) throw await extent.lost(from);
      return parts.map((part, at) => ({ ...present(heads[at], "the head of each part"), ...part }));
    },
    find: (id) => findIn(database, network_id, id),
    async transactionAt({ height, index }) {
      const [entry] = await entries(index, index + 1, true);
      if (!entry?.tx) throw await extent.lost(height);
      return entry.tx;
    },
    among: (ids) => idsAmong(database, network_id, ids),
    tile: (tier, column) => tileIn(database, network_id, tier, column),
  };
}

/** The first blocks, up to {@link LIST_BYTES}, and one of any size. */
function inOneList<T>(blocks: readonly T[], bytesOfOne: (block: T) => number): readonly T[] {
  let bytes = 0;
  const tooMuch = blocks.findIndex((block, at) => {
    bytes += bytesOfOne(block);
    return at > 0 && bytes > LIST_BYTES;
  });
  return tooMuch < 0 ? blocks : blocks.slice(0, tooMuch);
}

async function findIn(database: Database, network_id: Bytes, id: TxId): Promise<TxPlace | null> {
  // With `order by` a query planner may prefer the primary key, and scan the whole log.
  const text = "select height, log_index from transactions where network_id = $1 and tx_id = $2";
  const { rows } = await query<{ height: Height; log_index: number }>(database, text, [network_id, fromHex(id)]);
  const [row] = rows.toSorted((a, b) => a.log_index - b.log_index);
  return row === undefined ? null : { height: row.height, index: row.log_index };
}

/** SQLite allows 32,766 parameters in a statement, and Postgres 65,535. */
const IDS_PER_QUERY = 2_048;

async function idsAmong(database: Database, network_id: Bytes, ids: readonly TxId[]): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  for (let at = 0; at < ids.length; at += IDS_PER_QUERY)
    for (const id of await selectIds(database, network_id, ids.slice(at, at + IDS_PER_QUERY))) found.add(id);
  return found;
}

async function selectIds(database: Database, network_id: Bytes, ids: readonly TxId[]): Promise<string[]> {
  // IDs are repeated up to a power of two, so that SQLite prepares few statements.
  const length = 2 ** Math.ceil(Math.log2(ids.length));
  const wanted = Array.from({ length }, (_, at) => Buffer.from(ids[at % ids.length] ?? "", "hex"));
  const text = `select tx_id from transactions where network_id = $1 and tx_id in (${wanted.map((_, at) => `$${at + 2}`)})`;
  const { rows } = await query<{ tx_id: Stored }>(database, text, [network_id, ...wanted]);
  return rows.map(({ tx_id }) => toHex(bytesOf(tx_id)));
}

async function tileIn(database: Database, network_id: Bytes, tier: number, column: number): Promise<Bytes | null> {
  const text = "select bytes from tiles where network_id = $1 and level = $2 and idx = $3";
  const [row] = (await query<{ bytes: Stored }>(database, text, [network_id, tier, column])).rows;
  return row === undefined ? null : bytesOf(row.bytes);
}
