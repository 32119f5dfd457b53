/** Applies updates of own transactions in the same frame as the view, because a program may submit many per second. */

import type { Visibility } from "@/lib/page/state/browser/visibility";
import type { DisplayedView } from "@/lib/page/state/display/displayedView";
import type { TraceEvent } from "@/lib/trace/trace";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import type { Session } from "@/lib/validator/session/session";
import { nameRestored } from "./restored";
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
