/** Applies updates of own transactions in the same frame as the view, because a program may submit many per second. */

import { toHex } from "@/lib/base/bytes";
import { sealingAt } from "@/lib/page/selectors/envelopeText";
import type { Visibility } from "@/lib/page/state/browser/visibility";
import type { DisplayedView } from "@/lib/page/state/display/displayedView";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { payloadText } from "@/lib/trace/selectors/payload";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { isLoadText } from "./load";
import { concernsOwn, type Submission, type Submissions } from "./submissions";

/** A hidden page keeps at least this many of the newest events, ten for each transaction that the page lists. */
export const WAITING_MAX = 2_000;

/** Returns a function that unsubscribes. */
export function followOwn(
  session: SealingSession & Pick<Session, "onEvents">,
  { beforeDraw }: Pick<DisplayedView, "beforeDraw">,
  submissions: Submissions,
  visibility: Visibility,
): () => void {
  const { store, onEvents } = session;
  let waiting: TraceEvent[] = [];
  let { transactions } = store.getState().view;

  function emit(): void {
    const events = waiting;
    waiting = [];
    if (events.length > 0) submissions.take(events);
    const before = transactions;
    ({ transactions } = store.getState().view);
    // Reconcile after applying the events, because only the events carry the time of each step.
    if (transactions !== before) submissions.reconcile(transactions);
  }

  const stops = [
    nameRestored(session, submissions),
    beforeDraw(emit),
    onEvents((events) => {
      waiting.push(...events.filter(concernsOwn));
      if (visibility.isVisible()) return;
      // A hidden page does not render, but the user is still notified when a typed transaction is final (news.ts).
      if (submissions.store.getState().some(isAwaited)) emit();
      else if (waiting.length > 2 * WAITING_MAX) waiting = waiting.slice(-WAITING_MAX);
    }),
  ];
  return () => {
    for (const stop of stops) stop();
  };
}

const isAwaited = ({ text, status }: Submission): boolean => text !== null && status.type !== "final";

// Gives their texts back to the transactions that the validator had stored before it started, as after a reload. The page
// reads them from the validator, so it stores nothing itself.

/** Returns a function that unsubscribes. */
export function nameRestored(session: SealingSession, submissions: Submissions): () => void {
  let asked = new Set<TxId>();

  async function name({ id, at }: View["transactions"][number]): Promise<void> {
    const content = await inspect(session).content(id);
    if (content === null) return;
    const { view } = session.store.getState();
    const { tx, height } = content;
    const isSealed = isEnvelope(sealingAt(view, height), tx);
    const text = isSealed ? "Sealed transaction" : typedText(tx, view);
    if (text !== null) submissions.add(id, text, at, at);
    if (!isSealed) return;
    const outcome = await sealedAt(session).own().adopt(id);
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
