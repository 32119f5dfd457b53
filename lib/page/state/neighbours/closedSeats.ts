/** Finds the validators whose keys are in this browser, and whose tabs are closed. */
import { storeNameOf } from "@/lib/base/storeNames";
import { linksOf } from "@/lib/page/selectors/quorum";
import { isEqual } from "@/lib/page/state/display/sharing";
import { seatQuery } from "@/lib/page/state/joining/seatAddress";
import { hostIdOf, OBSERVER } from "@/lib/page/state/lab/practice";
import type { KeptPractice } from "@/lib/page/state/lab/practiceMemory";
import type { ClosedSeat, PageState, PageStore } from "@/lib/page/state/pageSession";
import { nameParts } from "@/lib/trace/selectors/names";
import { isHere } from "@/lib/trace/selectors/seatSummary";

export interface ClosedSeatsDeps {
  /** The names of this browser's databases. */
  readonly stored: () => Promise<readonly string[]>;
  /** Undefined on plain http, where a tab counts as closed once the server reports its validator as absent. */
  readonly locks: Pick<LockManager, "query"> | undefined;
  readonly practice: () => readonly KeptPractice[];
  readonly after: (delayMs: number, run: () => void) => () => void;
}

/** No event reports a change of locks, so they are polled while a validator of this browser is missing. */
const POLL_MS = 1_000;

/** Keeps `closed` in the store up to date, until the returned function is called. */
export function watchClosedSeats(store: PageStore, deps: ClosedSeatsDeps): () => void {
  let cancel = (): void => undefined;
  let turn = 0;

  async function poll(): Promise<void> {
    const own = ++turn;
    cancel();
    const missing = await missingSeats(store.getState(), deps);
    if (own !== turn) return;
    if (missing.length > 0) cancel = deps.after(POLL_MS, () => void poll());
    const closed = missing.flatMap(({ isClosed, ...seat }) => (isClosed ? [seat] : []));
    if (!isEqual(closed, store.getState().closed)) store.setState({ closed });
  }

  const stop = store.subscribe((state, before) => {
    if (attendanceOf(state) !== attendanceOf(before)) void poll();
  });
  return () => {
    stop();
    cancel();
    turn++;
  };
}

const attendanceOf = ({ view, members, left }: PageState): string =>
  `${view.table?.n} ${view.seatedFrom} ${view.peers.length} ${members.length} ${left}`;

async function missingSeats(state: PageState, deps: ClosedSeatsDeps) {
  const links = linksOf(state);
  if (state.left || links.every(isHere)) return [];
  const [stored, locks] = await Promise.all([deps.stored(), deps.locks?.query().catch(() => undefined)]);
  const isHeld = (key: string) => locks?.held?.some(({ name }) => name === storeNameOf(state.roomCode, key));
  const practice = deps.practice();
  return (state.view.table?.validators ?? []).flatMap(({ signingKey, name }, seat) => {
    const link = links[seat] ?? "unknown";
    if (isHere(link) || !stored.includes(storeNameOf(state.roomCode, signingKey))) return [];
    // A practice validator returns with the page that ran it.
    const host = nameParts(name).isPractice ? practice.find(({ key }) => key === signingKey)?.host : signingKey;
    if (host === undefined || host === hostIdOf(state)) return [];
    const closed: ClosedSeat = { seat, signingKey, query: host === OBSERVER ? "watch" : seatQuery(host) };
    const isUnlocked = locks !== undefined && !isHeld(signingKey) && !isHeld(host);
    // A reopened tab takes its lock before it joins. Meanwhile "Start over" must not replace the button that was just pressed.
    const mayBeClosed = locks === undefined || state.closed.some((it) => it.signingKey === signingKey);
    return [{ ...closed, isClosed: isUnlocked || (mayBeClosed && link === "away") }];
  });
}
