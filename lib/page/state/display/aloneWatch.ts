/**
 * Advances the view's time while the validator has no peers, or catches up at a silent table. A view carries the time of its
 * last event. Without events, the page would go on saying "Catching up", or show the other validators as connecting forever.
 */

import type { PageState, PageStore } from "@/lib/page/state/pageSession";
import { isCatchingUp } from "@/lib/trace/phase";
import { LINKING_MS, passTime } from "@/lib/trace/reduceCatchUp";
import type { View } from "@/lib/trace/view";
import type { DisplayClock } from "./displayedView";

const POLL_MS = 5_000;
/** A tab that hears nothing should soon stop catching up. */
const SOON_MS = 500;
/** After this time no seat counts as connecting. */
const SETTLED_MS = 20_000;

/** Returns a function that stops watching. */
export function watchAlone(store: PageStore, { dateMs, after }: DisplayClock): () => void {
  let cancel = after(POLL_MS, poll);
  let seenSeq: number | null = null;
  function poll(): void {
    const state = store.getState();
    const { view } = state;
    if (view.peers.length === 0 && (isCatchingUp(view) || isSettling(view)))
      store.setState({ view: withoutHope(passTime(view, dateMs()), state) });
    // A busy page may not have read the newest events, so it waits until a whole interval has brought none.
    else if (isCatchingUp(view) && view.seq === seenSeq) store.setState({ view: passTime(view, dateMs()) });
    seenSeq = view.seq;
    cancel = after(isCatchingUp(store.getState().view) ? SOON_MS : POLL_MS, poll);
  }
  const unsubscribe = store.subscribe(({ view }, before) => {
    if (!isCatchingUp(view) || isCatchingUp(before.view)) return;
    cancel();
    cancel = after(SOON_MS, poll);
  });
  return () => {
    unsubscribe();
    cancel();
  };
}

const isSettling = ({ table, seat, beganAt, at }: View): boolean =>
  (table?.n ?? 0) > 1 && seat !== null && beganAt !== null && at - beganAt < SETTLED_MS;

/** If the server lists no other validator, the tab need not wait for links as long as a slow device would. */
function withoutHope(view: View, { members }: PageState): View {
  const { catchUp, table, seat, at, beganAt } = view;
  const isListed = table?.validators.some(
    ({ signingKey }, it) => it !== seat && members.some(({ seatKey }) => seatKey === signingKey),
  );
  if (catchUp === undefined || isListed || at - (beganAt ?? 0) < LINKING_MS) return view;
  return { ...view, catchUp: { ...catchUp, isStalled: true } };
}
