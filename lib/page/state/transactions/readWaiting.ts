/** Reads the line of one transaction from the tab's own validator, or from a recording. */

import { lineParams, type TxLine, txLine } from "@/lib/page/selectors/blockRow";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";

interface Recorded {
  transactionOf(id: TxId): Promise<Transaction | undefined>;
}

/** Undefined if the transaction is neither in the validator's mempool nor in its chain, or if no validator runs. */
export async function readWaiting(session: Session, txId: TxId, replay?: Recorded): Promise<TxLine | undefined> {
  const { view } = session.store.getState();
  try {
    const tx = await replay?.transactionOf(txId);
    if (tx !== undefined) return txLine(lineParams(view, view.height), tx);
    const content = await inspect(session).content(txId);
    return content ? txLine(lineParams(view, content.height), content.tx) : undefined;
  } catch {
    return undefined;
  }
}
