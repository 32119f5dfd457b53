/**
 * Writes a block into the archive, in one database transaction. The transaction commits only if the database has the
 * block before, so that no hole can be written; only the block of an anchor needs none. Writing a block again changes nothing.
 */
import { sql } from "kysely";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { certificateCodec } from "@/lib/protocol/chain/certificate";
import { headerCodec } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { transactionCodec } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { TileWrite } from "@/lib/validator/records/writes";
import { writeAnchor } from "./anchors";
import { bytesOf, type Database } from "./database";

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

/** Six columns each: far below the parameters that one statement may have. */
const ROWS_AT_ONCE = 1_000;

/**
 * `present`: the database had the block already. `no-parent`: it lacks the block before, and nothing was written.
 * @param tiles those of the log that the block changes
 * @param earlier makes the block an anchor: the changes of the validator set below it
 * @throws Contradiction if the database has another block of this height or the height before
 */
export async function writeBlock(
  database: Database,
  network_id: Bytes,
  block: ArchivableBlock,
  tiles: readonly TileWrite[],
  earlier?: readonly SeatStep[],
): Promise<"written" | "present" | "no-parent"> {
  const { header, blockId, certificate, txIds, body } = block;
  const rows = body.map((tx, at) => ({
    network_id,
    log_index: header.logSize - header.txCount + at,
    tx_id: fromHex(txIds[at] ?? ""),
    height: header.height,
    namespace: tx.namespace,
    tx: transactionCodec.encode(tx),
  }));
  const written = database.transaction().execute(async (write) => {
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
        body_bytes: rows.reduce((sum, { tx }) => sum + tx.length, 0),
      })
      .onConflict((conflict) => conflict.columns(["network_id", "height"]).doNothing())
      .executeTakeFirstOrThrow();
    if (earlier !== undefined) await writeAnchor(write, network_id, header.height, earlier);
    else if (header.height > 1 && !(await hasBlock(write, network_id, header.height - 1, header.parentId)))
      throw new NoParent();
    if (numInsertedOrUpdatedRows === 0n && (await hasBlock(write, network_id, header.height, blockId)))
      return "present";
    for (let at = 0; at < rows.length; at += ROWS_AT_ONCE)
      await write
        .insertInto("transactions")
        .values(rows.slice(at, at + ROWS_AT_ONCE))
        .onConflict((conflict) => conflict.columns(["network_id", "log_index"]).doNothing())
        .execute();
    for (const tile of tiles) await writeTile(write, network_id, tile);
    return "written";
  });
  return written.catch((fault) => (fault instanceof NoParent ? "no-parent" : Promise.reject(fault)));
}

/** @throws Contradiction if the database has another block of this height */
export async function hasBlock(database: Database, network_id: Bytes, height: Height, id: string): Promise<boolean> {
  const there = await database
    .selectFrom("blocks")
    .select("block_id")
    .where("network_id", "=", network_id)
    .where("height", "=", height)
    .executeTakeFirst();
  if (there === undefined) return false;
  const other = toHex(bytesOf(there.block_id));
  if (other !== id) throw new Contradiction(`got block ${id} at height ${height}, the archive has ${other}`);
  return true;
}

/** A tile only grows at its end. While a hole is filled, the stored tile may be the longer one, and then stays. */
async function writeTile(database: Database, network_id: Bytes, { tier, column, bytes }: TileWrite): Promise<void> {
  await database
    .insertInto("tiles")
    .values({ network_id, level: tier, idx: column, bytes })
    .onConflict((conflict) =>
      conflict
        .columns(["network_id", "level", "idx"])
        .doUpdateSet({ bytes })
        .where(sql<boolean>`length(tiles.bytes) < length(excluded.bytes)`),
    )
    .execute();
}
