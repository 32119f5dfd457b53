/**
 * Gives their texts back to the transactions that the validator had stored before it started, as after a reload. The page
 * reads them from the validator, so it stores nothing itself.
 */
import { toHex } from "@/lib/base/bytes";
import { sealingAt } from "@/lib/page/selectors/envelopeText";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { payloadText } from "@/lib/trace/selectors/payload";
import type { View } from "@/lib/trace/view";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import { ownEnvelopesOf } from "@/lib/validator/session/ownEnvelopes";
import { isLoadText } from "./load";
import type { Submissions } from "./submissions";

/** Returns a function that unsubscribes. */
export function nameRestored(session: SealingSession, submissions: Submissions): () => void {
  let asked = new Set<TxId>();

  async function name({ id, at }: View["transactions"][number]): Promise<void> {
    const { content } = await session.node().ask({ type: "content", txId: id });
    if (content === null) return;
    const { view } = session.store.getState();
    const { tx, height } = content;
    const isSealed = isEnvelope(sealingAt(view, height), tx);
    const text = isSealed ? "Sealed transaction" : typedText(tx, view);
    if (text !== null) submissions.add(id, text, at, at);
    if (!isSealed) return;
    const outcome = await ownEnvelopesOf(session).adopt(id);
    const opened = outcome.state === "opened" ? payloadText(outcome.payload) : null;
    if (opened !== null) submissions.add(id, opened, at, at);
  }

  return session.store.subscribe(({ view: { transactions } }, before) => {
    if (transactions === before.view.transactions) return;
    const restored = transactions.filter((it) => it.restored);
    const isNamed = (id: TxId) => submissions.store.getState().some((it) => it.id === id && it.text !== null);
    // If the validator stops meanwhile, its next start reports the transaction again.
    for (const it of restored) if (!asked.has(it.id) && !isNamed(it.id)) name(it).catch(() => undefined);
    asked = new Set(restored.map(({ id }) => id));
  });
}

/** Null for what no form has submitted: sample payments, which have no salt, load, and Ethereum transactions. */
function typedText({ namespace, salt, payload }: Transaction, { table }: View): string | null {
  const text = payloadText(payload);
  if (salt.length === 0) return null;
  if (text === null) return namespace === table?.params.evm?.namespace ? null : toHex(payload);
  return isLoadText(text) ? null : text;
}
