/** P40: what a receipt proves about sealing, on a table where an amendment may have turned sealing on. */
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Params } from "@/lib/protocol/chain/params";
import type { Receipt, SeatStep } from "@/lib/protocol/chain/proof";
import { isStamped } from "@/lib/protocol/chain/stamp";

export type Placed = Pick<Receipt, "sealed" | "steps" | "height" | "tx">;

/** Parameters that tell whether the receipt's transaction is an envelope. They need not have the exact `sealedMax`. */
export const sealingOf = (receipt: Placed): Pick<Params, "sealedMax"> =>
  sealingStep(receipt)?.params ?? receipt.sealed.genesis.params;

/** The step whose parameters decide whether the transaction is an envelope; undefined if the genesis decides that. */
export function sealingStep({ sealed: { genesis }, steps, height, tx }: Placed): SeatStep | undefined {
  // The genesis decides if it enables sealing, which no amendment can undo, or if the transaction cannot be an envelope.
  if (genesis.params.sealedMax || !isEnvelope({ sealedMax: 1 }, tx)) return undefined;
  const step = steps.findLast(({ header }) => header.height < height);
  return step && isStamped(step.header.seedAfter) ? step : undefined;
}
