/** Receipts from this tab's validator. The receipt of an opened envelope also proves the payload. */

import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Receipt } from "@/lib/protocol/chain/proof";
import type { OpenedReceipt } from "@/lib/protocol/lightClient/openedReceipt";
import { sealingOf } from "@/lib/protocol/lightClient/sealing";
import { envelopeStatusOf, type SealingSession } from "./envelopes";

/** Null if the transaction is not final. An envelope that is void or still sealed gets an ordinary receipt. */
export async function receiptOf(session: SealingSession, txId: TxId): Promise<Receipt | OpenedReceipt | null> {
  const ask = async (id: TxId) => (await session.node().ask({ type: "receipt", txId: id })).receipt;
  const receipt = await ask(txId);
  if (receipt === null || !isEnvelope(sealingOf(receipt), receipt.tx)) return receipt;
  const status = await envelopeStatusOf(session, txId, receipt.height);
  if (status.type !== "resolved" || status.opening.state !== "opened") return receipt;
  const answers = await Promise.all(status.opening.answers.map(ask));
  return answers.every((answer) => answer !== null)
    ? { ...receipt, opening: { payload: status.opening.payload, answers } }
    : receipt;
}
