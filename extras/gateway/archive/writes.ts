/**
 * Writes consecutive blocks into the archive, in one database transaction. The transaction commits only if the database has
 * the block before, so that no hole can be written; only the block of an anchor needs none. Writing a block again changes
 * nothing.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { certificateCodec } from "@/lib/protocol/chain/certificate";
import { headerCodec } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { encodedTxBytes, transactionPart } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { TileWrite } from "@/lib/validator/records/writes";
import { writeAnchor } from "./anchors";
import { bytesOf, type Database, ID_BYTES, query, type Stored } from "./database";

/** With its transactions. */
export type ArchivableBlock = Omit<FinalBlock, "certified" | "body"> & {
  readonly body: NonNullable<FinalBlock["body"]>;
};

/** Two final blocks of one height: nothing can be added to this table any more (P24). */
export class Contradiction extends Error {
  override readonly name = "Contradiction";
}

/** Rolls the transaction back. */
class NoParent extends Error {}

/**
 * `present`: the database had the blocks already. `no-parent`: it lacks the block before, and nothing was written.
 * @param tiles those of the log that the blocks change
 * @param earlier makes the first block an anchor: the changes of the validator set below it
 * @throws Contradiction if the database has another block of one of these heights or the height before
 */
export async function writeBlocks(
  database: Database,
  network_id: Bytes,
  blocks: readonly ArchivableBlock[],
  tiles: Iterable<TileWrite>,
  earlier?: readonly SeatStep[],
): Promise<"written" | "present" | "no-parent"> {
  const { height, parentId } = present(blocks[0], "a block to write").header;
  const written = database.transaction().execute(async (write) => {
    const inserted = await insertBlocks(write, network_id, blocks.flatMap(blockRow));
    if (earlier !== undefined) await writeAnchor(write, network_id, height, earlier);
    else if (height > 1 && !(await hasBlock(write, network_id, height - 1, parentId))) throw new NoParent();
    if (inserted < blocks.length)
      for (const { header, blockId } of blocks) await hasBlock(write, network_id, header.height, blockId);
    if (inserted === 0) return "present";
    await insertTransactions(write, network_id, transactionRows(blocks));
    for (const { tier, column, bytes } of tiles) await query(write, WRITE_TILE, [network_id, tier, column, bytes]);
    return "written";
  });
  return written.catch((error) => (error instanceof NoParent ? "no-parent" : Promise.reject(error)));
}

/** @throws Contradiction if the database has another block of this height */
export async function hasBlock(database: Database, network_id: Bytes, height: Height, id: string): Promise<boolean> {
  const text = "select block_id from blocks where network_id = $1 and height = $2";
  const [there] = (await query<{ readonly block_id: Stored }>(database, text, [network_id, height])).rows;
  if (there === undefined) return false;
  const other = toHex(bytesOf(there.block_id));
  if (other !== id) throw new Contradiction(`got block ${id} at height ${height}, the archive has ${other}`);
  return true;
}

export const bodyBytes = ({ body }: ArchivableBlock): number => body.reduce((sum, tx) => sum + encodedTxBytes(tx), 0);

const certificates = certificateCodec(SEATS_MAX);

const insertBlocks = inserter("blocks", [
  "height",
  "block_id",
  "header",
  "certificate",
  "tx_count",
  "log_size",
  "body_bytes",
]);

function blockRow(block: ArchivableBlock): unknown[] {
  const { header, blockId, certificate } = block;
  return [
    header.height,
    Buffer.from(blockId, "hex"),
    headerCodec.encode(header),
    certificate === null ? null : certificates.encode(certificate),
    header.txCount,
    header.logSize,
    bodyBytes(block),
  ];
}

const insertTransactions = inserter("transactions", ["log_index", "tx_id", "height", "namespace", "tx"]);

/** The rows of a block are views of two buffers, which cost less than two buffers for each row. */
function transactionRows(blocks: readonly ArchivableBlock[]): unknown[] {
  const values: unknown[] = [];
  for (const block of blocks) {
    const { height, logSize, txCount } = block.header;
    const ids = new Uint8Array(Buffer.from(block.txIds.join(""), "hex"));
    const writer = { bytes: new Uint8Array(bodyBytes(block)), at: 0 };
    block.body.forEach((tx, at) => {
      const from = writer.at;
      transactionPart.write(writer, tx);
      const id = ids.subarray(at * ID_BYTES, (at + 1) * ID_BYTES);
      values.push(logSize - txCount + at, id, height, tx.namespace, writer.bytes.subarray(from, writer.at));
    });
  }
  return values;
}

/** A tile only grows at its end. While a hole is filled, the stored tile may be the longer one, and then stays. */
const WRITE_TILE = `insert into tiles (network_id, level, idx, bytes) values ($1, $2, $3, $4)
  on conflict (network_id, level, idx) do update set bytes = excluded.bytes
  where length(tiles.bytes) < length(excluded.bytes)`;

const ROWS_AT_ONCE = 256;

/**
 * Returns a function that inserts the rows that a database table lacks, and resolves to their number. It takes the values
 * of all rows in one list. The number of rows in a statement is a power of two, so that SQLite prepares few statements.
 * @param columns those after `network_id`; the first one completes the primary key
 */
export function inserter(table: string, columns: readonly string[]) {
  const texts = new Map<number, string>();
  function textOf(count: number): string {
    const row = (at: number) => `($1, ${columns.map((_, column) => `$${2 + at * columns.length + column}`)})`;
    const rows = Array.from({ length: count }, (_, at) => row(at));
    const text = `insert into ${table} (network_id, ${columns}) values ${rows} on conflict (network_id, ${columns[0]}) do nothing`;
    texts.set(count, text);
    return text;
  }
  return async (database: Database, network_id: Bytes, values: readonly unknown[]): Promise<number> => {
    let inserted = 0;
    for (let at = 0, count = ROWS_AT_ONCE; at < values.length; at += count * columns.length) {
      while (at + count * columns.length > values.length) count /= 2;
      const parameters = [network_id, ...values.slice(at, at + count * columns.length)];
      inserted += Number((await query(database, texts.get(count) ?? textOf(count), parameters)).numAffectedRows);
    }
    return inserted;
  };
}
