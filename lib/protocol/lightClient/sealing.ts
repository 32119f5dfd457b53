/**
 * P40: decides from a receipt whether sealing was enabled at the transaction's block. The genesis alone cannot always
 * tell, because an amendment may have enabled sealing later.
 */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Params } from "@/lib/protocol/chain/params";
import type { Receipt, SeatStep } from "@/lib/protocol/chain/proof";
import { isStamped } from "@/lib/protocol/chain/stamp";

export type Placed = Pick<Receipt, "sealed" | "steps" | "height" | "tx">;

/**
 * Returns the parameters to pass to `isEnvelope`, to tell whether the receipt's transaction is sealed. Use these
 * parameters for nothing else: their `sealedMax` may differ from the value that applied at the transaction's block,
 * although never in a way that changes the result of `isEnvelope`.
 */
export const sealingOf = (receipt: Placed): Pick<Params, "sealedMax"> =>
  sealingStep(receipt)?.params ?? receipt.sealed.genesis.params;

/**
 * Finds the parameters that tell whether sealing was enabled for the transaction. Returns the last validator set change
 * before the transaction's block, which carries those parameters if the table was amended by then. Returns undefined if
 * the genesis parameters are enough.
 */
export function sealingStep({ sealed: { genesis }, steps, height, tx }: Placed): SeatStep | undefined {
  // The genesis parameters suffice in two cases: they enable sealing, which no amendment can turn off again, or the
  // transaction would not be an envelope even with sealing enabled.
  if (genesis.params.sealedMax || !isEnvelope({ sealedMax: 1 }, tx)) return undefined;
  const step = steps.findLast(({ header }) => header.height < height);
  return step && isStamped(step.header.seedAfter) ? step : undefined;
}
