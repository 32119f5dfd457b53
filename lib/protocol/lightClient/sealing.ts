/** P40: what a receipt proves about sealing, on a table where an amendment may have turned sealing on. */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Params } from "@/lib/protocol/chain/params";
import type { Receipt, SeatStep } from "@/lib/protocol/chain/proof";
import { isStamped } from "@/lib/protocol/chain/stamp";

export type Placed = Pick<Receipt, "sealed" | "steps" | "height" | "tx">;

/**
 * Returns the parameters to pass to `isEnvelope` for the receipt's transaction. Their `sealedMax` may differ from the
 * value in effect at that block, but gives the same result.
 */
export const sealingOf = (receipt: Placed): Pick<Params, "sealedMax"> =>
  sealingStep(receipt)?.params ?? receipt.sealed.genesis.params;

/**
 * The validator set change whose parameters decide whether the transaction is an envelope. Undefined if the genesis
 * parameters decide.
 */
export function sealingStep({ sealed: { genesis }, steps, height, tx }: Placed): SeatStep | undefined {
  // The genesis parameters suffice in two cases: they enable sealing, which no amendment can turn off again, or the
  // transaction would not be an envelope even with sealing enabled.
  if (genesis.params.sealedMax || !isEnvelope({ sealedMax: 1 }, tx)) return undefined;
  const step = steps.findLast(({ header }) => header.height < height);
  return step && isStamped(step.header.seedAfter) ? step : undefined;
}
