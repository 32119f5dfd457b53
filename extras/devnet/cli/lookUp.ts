/** What one validator of a devnet knows of a transaction. */
import { MESSAGE_TAG } from "@/extras/bridge/format/messages";
import type { Outcome } from "@/extras/devnet/protocol";
import { controlIn } from "@/extras/ethereum/chain/controls";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Controlled } from "@/lib/validator/session/ownSeats";

export async function lookUp(
  { node, store }: Controlled,
  txId: TxId,
): Promise<Pick<Outcome, "transaction" | "isRoutine">> {
  const { status } = await node().ask({ type: "transaction", txId });
  const namespace = store.getState().view.table?.params.evm?.namespace;
  const tx = namespace === undefined ? undefined : (await node().ask({ type: "content", txId })).content?.tx;
  const isRoutine =
    tx !== undefined &&
    tx.namespace === namespace &&
    (tx.payload[0] === MESSAGE_TAG || controlIn(tx.payload)?.type === "mine");
  return { transaction: status, isRoutine };
}
