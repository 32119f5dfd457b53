import { createStore } from "zustand/vanilla";
import { rejoinAfterBack } from "@/lib/browser/open";
import { rememberedSeat } from "@/lib/client/seatMemory";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { databaseNames, databases, localMemory, sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { pageVisibility } from "@/lib/page/state/browser/visibility";
import { watchAlone } from "@/lib/page/state/display/aloneWatch";
import { createDisplayedView, type DisplayClock } from "@/lib/page/state/display/displayedView";
import { createPace, measureFrame } from "@/lib/page/state/display/pace";
import type { OpeningTab, PageExtension, PageParts } from "@/lib/page/state/extension";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { paymentReader } from "@/lib/page/state/history/paymentReader";
import { traceTextOf } from "@/lib/page/state/history/tabTrace";
import { createTimeTravel } from "@/lib/page/state/history/timeTravel";
import { admitOwn } from "@/lib/page/state/joining/admitOwn";
import { askedBy, askedFor } from "@/lib/page/state/joining/invite";
import { watchOffers } from "@/lib/page/state/joining/offers";
import { openSession } from "@/lib/page/state/joining/open";
import { rememberTable } from "@/lib/page/state/joining/recentTables";
import { searchFor, seatIn, seatQuery } from "@/lib/page/state/joining/seatAddress";
import { respondToScans } from "@/lib/page/state/joining/secondScan";
import { starterOf } from "@/lib/page/state/joining/starter";
import { holdFailures } from "@/lib/page/state/lab/holdFailures";
import { createPractice } from "@/lib/page/state/lab/practice";
import { createPracticeMemory } from "@/lib/page/state/lab/practiceMemory";
import { watchClosedSeats } from "@/lib/page/state/neighbours/closedSeats";
import { rememberPlace } from "@/lib/page/state/neighbours/windowPlaces";
import { watchClock } from "@/lib/page/state/notices/clockWatch";
import { keepStorage } from "@/lib/page/state/notices/keepStorage";
import { watchLosses } from "@/lib/page/state/notices/lossWatch";
import { noteMissingSeat } from "@/lib/page/state/notices/missingSeat";
import type { PageState, PageStore } from "@/lib/page/state/pageSession";
import type { Tab } from "@/lib/page/state/tab";
import { freshSalt, sendText } from "@/lib/page/state/transactions/draft";
import { followOwn } from "@/lib/page/state/transactions/followOwn";
import { createLoad, loadClock } from "@/lib/page/state/transactions/load";
import { createPayments, type Payments } from "@/lib/page/state/transactions/payments";
import { createSubmissions } from "@/lib/page/state/transactions/submissions";
import { identityText, readIdentity } from "@/lib/protocol/chain/checkpoint";
import { friendlyName, ownName } from "@/lib/trace/selectors/names";
import { createApi } from "@/lib/validator/session/api";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { openControls } from "./controls";

export function openTab(
  page: Window & typeof globalThis,
  roomCode: string,
  extensions: readonly PageExtension[],
): Tab & { readonly payments: Payments } {
  const { watch, another, keyStart } = askedRoleOf(page, roomCode);
  const name = another ? friendlyName(Math.random) : ownName(localMemory(), Math.random);
  const session = openSession(page, roomCode, { name, watch, another, keyStart, practice: false });
  const { after } = pageTimers;
  const clock = { dateMs: Date.now, after };
  const visibility = pageVisibility(page.document);
  const pace = createPace(Date.now, measureFrame(page));
  const displayed = createDisplayedView(session.store, clock, visibility, pace.untilDrawnMs);
  const submissions = createSubmissions();
  const reader = paymentReader(session, submissions);
  const timeTravel = createTimeTravel(session, displayed, clock, databases(), reader, visibility);
  const practice = createPractice(
    session,
    (called, key) => openSession(page, roomCode, { name: called, watch: false, another: false, practice: true }, key),
    createPracticeMemory(localMemory(), page.navigator.locks, roomCode),
  );
  const load = createLoad({ submit: submitTo(session), ...loadClock(page) });
  const payments = createPayments(session.store, submitTo(session, noSalt), clock, quarterHost()?.paysAfter);
  const starter = starterOf(roomCode);
  const { opened, parts } = openExtensions(extensions, { page, session, practice: practice.sessions });
  const { pageFaults, close: closeControls, ...controls } = openControls(page, session, practice, opened);
  const ethereum = opened.find((it) => it.ethereum !== undefined)?.ethereum;
  const exportTrace = () => traceTextOf({ ...timeTravel, session, roomCode, displayed });
  page.roundtable = { ...createApi(session, pageFaults, ethereum?.provider, ethereum?.hasEnded), exportTrace };
  const stops = [
    ...opened.map(({ close }) => close),
    holdFailures(controls.lab, timeTravel.roundStepper),
    closeControls,
    respondToScans(session),
    watchOffers(page, session.store, after),
    rejoinAfterBack(page, session, practice.renew),
    ...watchBrowser(page, roomCode, session.store, clock),
    ...(starter === null ? [] : [admitOwn(session, practice.sessions, starter)]),
    displayed.store.subscribe(pace.drawing),
    followOwn(session, displayed, submissions, visibility),
    session.store.subscribe((state, before) => keepWayBack(page, state, before)),
  ];
  // https://developer.mozilla.org/docs/Web/API/Document/wasDiscarded
  session.store.setState({ wasDiscarded: "wasDiscarded" in page.document && page.document.wasDiscarded === true });
  if (keyStart !== undefined) void noteMissingSeat(page, session.store, keyStart);
  void session.start();
  return {
    roomCode,
    session,
    displayed,
    log: timeTravel.log,
    history: timeTravel.history,
    roundStepper: timeTravel.roundStepper,
    player: timeTravel.player,
    submissions,
    practice,
    ...controls,
    isSandbox: false,
    extensions,
    parts,
    load,
    payments,
    meter: timeTravel.meter,
    submit: (text) => sendText({ session, submissions }, text),
    close() {
      controls.lab.clear();
      practice.close();
      load.stop();
      payments.set(false);
      for (const stop of stops) stop();
      timeTravel.close();
      displayed.close();
      session.leave();
    },
  };
}

function openExtensions(extensions: readonly PageExtension[], tab: Omit<OpeningTab, "show">) {
  const parts = createStore<readonly PageParts[]>(() => extensions.map(() => ({})));
  const showAt = (at: number) => (shown: PageParts) => parts.setState((all) => all.with(at, shown), true);
  return { parts, opened: extensions.flatMap((it, at) => it.open?.({ ...tab, show: showAt(at) }) ?? []) };
}

/** Watches for browser and device conditions that affect the tab. Returns a stop function for each watcher. */
const watchBrowser = (
  page: Window,
  roomCode: string,
  store: PageStore,
  clock: DisplayClock,
): readonly (() => void)[] => [
  watchClock(page, roomCode, (clockOffMs) => store.setState({ clockOffMs })),
  watchAlone(store, clock),
  watchLosses(store, clock.after),
  watchClosedSeats(store, {
    stored: databaseNames,
    locks: page.navigator.locks,
    practice: createPracticeMemory(localMemory(), undefined, roomCode).list,
    after: clock.after,
  }),
  keepStorage(page.navigator.storage, store),
  keepPlace(page, store),
];

/** Notes where the window stands when it closes. A quarter has no window of its own. */
function keepPlace(page: Window, store: PageStore): () => void {
  function remember(): void {
    const key = store.getState().self?.signingKey;
    if (key != null && quarterHost() === null) rememberPlace(localMemory(), seatQuery(key), page);
  }
  page.addEventListener("pagehide", remember);
  return () => page.removeEventListener("pagehide", remember);
}

/** Submits a generated transaction. */
const submitTo =
  (session: Session, salt = freshSalt) =>
  async (payload: Uint8Array<ArrayBuffer>) => {
    await inspect(session).submit({ payload, namespace: 0, salt: salt() });
  };

/** A height's sample payment is one transaction, also if an edge case or another tab submits it too (P19). */
const noSalt = () => new Uint8Array(0);

/**
 * The role that the URL requests. A tab that was opened at a block only watches. `?watch` is added to its URL, so that
 * it does not take a seat when it is reloaded in another view.
 */
function askedRoleOf({ location, history }: Window, roomCode: string) {
  const { pathname, search, hash } = location;
  const asked = askedBy(location, rememberedSeat(sessionMemory(), roomCode) !== null);
  if (asked.watch && !askedFor(search).watch)
    replaceAddress(history, `${pathname}?watch${search.replace("?", "&")}${hash}`);
  const { watch, another } = askedFor(search);
  return { ...asked, keyStart: watch || another ? undefined : seatIn(search) };
}

/** Updates the two ways back to a closed tab: its address, and the start page's list. */
function keepWayBack(page: Window, state: PageState, before: PageState): void {
  if (state.self !== before.self || state.view.seat !== before.view.seat) keepSeat(page, state);
  if (state.networkId !== before.networkId) keepLink(page, state);
  if (state.room !== before.room || state.networkId !== before.networkId) rememberInList(state);
}

function keepSeat({ location, history }: Window, state: PageState): void {
  const search = searchFor(location.search, state);
  if (search !== location.search) replaceAddress(history, `${location.pathname}${search}${location.hash}`);
}

/**
 * P25: adds the network id to the URL fragment. A fragment that already has it is kept, because it may also name a
 * block (P34).
 */
function keepLink({ location, history }: Window, { networkId }: PageState): void {
  if (networkId !== null && readIdentity(location.hash.slice(1))?.networkId !== networkId)
    replaceAddress(history, `${location.pathname}${location.search}#${networkId}`);
}

function rememberInList({ roomCode, room, networkId, checkpoint, view }: PageState): void {
  const name = view.table?.name ?? room?.name;
  const link = networkId !== null && checkpoint !== null && { identity: identityText({ networkId, checkpoint }) };
  if (name !== undefined)
    rememberTable(localMemory(), { code: roomCode, name, networkId, ...link, seenAtMs: Date.now() });
}
