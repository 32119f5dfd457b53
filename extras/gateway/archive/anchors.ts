/**
 * An archive starts at an anchor if no peer has the table's older blocks. A database row marks that height, so that the
 * missing blocks are not mistaken for a loss. The row also keeps the earlier changes of the validator set, which receipts
 * and clients need (P30), with the parameters of an amended table (P40).
 */
import type { Bytes } from "@/lib/base/bytes";
import { codec } from "@/lib/protocol/chain/codec";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { seatStepsPart } from "@/lib/protocol/chain/seatStep";
import { bytesOf, type Database, intact } from "./database";

const stepsCodec = codec("changes of the validator set", seatStepsPart);

/** The changes of the validator set below an anchor; null if there is no anchor at this height. */
export async function readAnchor(
  database: Database,
  network_id: Bytes,
  height: Height,
): Promise<readonly SeatStep[] | null> {
  const row = await database
    .selectFrom("anchors")
    .select("steps")
    .where("network_id", "=", network_id)
    .where("height", "=", height)
    .executeTakeFirst();
  return row === undefined ? null : intact(stepsCodec.decode(bytesOf(row.steps)));
}

/** Gateways that share a database may each write an anchor. The archive starts at the lowest one. */
export async function writeAnchor(
  database: Database,
  network_id: Bytes,
  height: Height,
  steps: readonly SeatStep[],
): Promise<void> {
  await database
    .insertInto("anchors")
    .values({ network_id, height, steps: stepsCodec.encode(steps) })
    .onConflict((conflict) => conflict.columns(["network_id", "height"]).doNothing())
    .execute();
}
