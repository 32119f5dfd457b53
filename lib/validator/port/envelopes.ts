/** What a page needs to seal and open transactions. A live tab and a sandbox each implement it. */
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Plain } from "@/lib/protocol/envelope/envelope";
import type { Opening } from "@/lib/protocol/envelope/opener";

export type EnvelopeStatus =
  /** The envelope is not final, or this tab does not have its block yet. */
  | { readonly type: "pending" }
  /** `shares` of the `needed` f + 1 are final, and `answered` seats have answered. */
  | { readonly type: "waiting"; readonly shares: number; readonly needed: number; readonly answered: number }
  /** The block at `height` decided the outcome. */
  | { readonly type: "resolved"; readonly opening: Opening; readonly height: Height };

export interface EnvelopeReader {
  seal(plain: Plain): Promise<Transaction>;
  /** The status as of the validator's newest block. @param height of the envelope's block, if the caller knows it */
  look(txId: TxId, height?: Height): Promise<EnvelopeStatus>;
}
