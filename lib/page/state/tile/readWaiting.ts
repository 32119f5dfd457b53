/** Reads the line of one transaction from the tab's own validator. */
import { type TxLine, txLine } from "@/lib/page/selectors/blockRow";
import { sealingAt } from "@/lib/page/selectors/envelopeWords";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Session } from "@/lib/validator/session/session";

/** Undefined if the transaction is neither in the validator's mempool nor in its chain, or if no validator runs. */
export async function readWaiting(session: Session, txId: TxId): Promise<TxLine | undefined> {
  try {
    const { content } = await session.node().ask({ type: "content", txId });
    return content ? txLine(sealingAt(session.store.getState().view, content.height), content.tx) : undefined;
  } catch {
    return undefined;
  }
}
