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
 * Returns the receipt's last step (a change of the validator set or an amendment) before the transaction's block. That
 * step's parameters tell whether sealing was enabled at the block. Returns undefined if the genesis parameters are
 * enough to tell, for example because the table had not been amended before the block.
 */
export function sealingStep({ sealed: { genesis }, steps, height, tx }: Placed): SeatStep | undefined {
  // The genesis parameters suffice if they already enable sealing, because no amendment can turn sealing off. They also
  // suffice if the transaction would not be an envelope even with sealing enabled.
  if (genesis.params.sealedMax || !isEnvelope({ sealedMax: 1 }, tx)) return undefined;
  const step = steps.findLast(({ header }) => header.height < height);
  return step && isStamped(step.header.seedAfter) ? step : undefined;
}
