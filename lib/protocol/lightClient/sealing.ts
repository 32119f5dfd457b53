/**
 * P40: tells from a receipt whether the table allowed sealed (encrypted) transactions at the transaction's block. The
 * genesis is not always enough, because an amendment (a change of the table's parameters) may have allowed them later.
 */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Params } from "@/lib/protocol/chain/params";
import type { Receipt, SeatStep } from "@/lib/protocol/chain/proof";
import { isStamped } from "@/lib/protocol/chain/stamp";

export type Placed = Pick<Receipt, "sealed" | "steps" | "height" | "tx">;

/**
 * Returns parameters with one field, `sealedMax`: the maximum number of sealed transactions (envelopes) in a block.
 *
 * Use the result only to call `isEnvelope` on the receipt's transaction, because the number may differ from the limit
 * at the transaction's block. If the transaction is not an envelope, the number may even be 0 although sealing was
 * enabled.
 */
export const sealingOf = (receipt: Placed): Pick<Params, "sealedMax"> =>
  sealingStep(receipt)?.params ?? receipt.sealed.genesis.params;

/**
 * Returns the last step before the transaction's block. A step is a change of the validator set or of the table's
 * parameters. The step's parameters tell whether the block could contain sealed transactions. Returns undefined if the
 * genesis is enough to tell, for example because the parameters had never changed.
 */
export function sealingStep({ sealed: { genesis }, steps, height, tx }: Placed): SeatStep | undefined {
  // No step is needed in two cases. Either the genesis already enables sealing, which can never be turned off again. Or
  // the transaction does not look like a sealed transaction (an envelope), so the parameters make no difference.
  if (genesis.params.sealedMax || !isEnvelope({ sealedMax: 1 }, tx)) return undefined;
  const step = steps.findLast(({ header }) => header.height < height);
  return step && isStamped(step.header.seedAfter) ? step : undefined;
}
