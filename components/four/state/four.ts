/**
 * The page "Four side by side": takes the reports of its frames, and passes the bar's commands to them. The validators run in
 * the frames, so this page works only when a frame reports, or while a quarter lacks its seat.
 */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { Timers } from "@/lib/page/state/browser/timers";
import type { Guest, Host, Report } from "@/lib/page/state/four/quarter";
import type { KeyStarts } from "@/lib/page/state/joining/fourAddress";
import { keyStartOf, seatIn } from "@/lib/page/state/joining/seatAddress";
import type { listenForSeats } from "@/lib/page/state/joining/secondScan";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { type BarActions, createBarActions } from "./barActions";
import type { FourState, Quarter } from "./fourState";
import { pressKey } from "./keys";
import type { Samples } from "./samples";
import { isSplit } from "./split";
import { createStepper, type Stepper, stepOf } from "./stepper";

export interface Four extends Omit<BarActions, "rejoinSplit"> {
  readonly store: StoreApi<FourState>;
  readonly samples: Samples;
  readonly stepper: Stepper;
  readonly hosts: readonly Host[];
  /** The quarter's frame has loaded something other than the table's page. */
  block(index: number): void;
  pressKey(event: KeyboardEvent): void;
  /** Loads the quarter's frame again, and takes its seat back from a tab that has it. */
  reopen(index: number): void;
  close(): void;
}

export interface FourDeps extends TabsDeps {
  readonly samples: Samples;
}

const UNREPORTED = { place: "here", before: "here", report: null, last: null, row: null } as const;

export function createFour(keyStarts: KeyStarts, deps: FourDeps): Four {
  const { samples } = deps;
  const store = createStore<FourState>(() => ({
    quarters: keyStarts.map((keyStart) => ({ keyStart, ...UNREPORTED })),
    enlarged: null,
    isInviting: false,
    edgeError: null,
  }));
  const guests = new Map<number, Guest>();
  /** A validator that reopens at a stalled table would otherwise repeat the newest payment. */
  let paidAfter = -1;
  const tabs = watchTabs(store, (index, place) => unload(store, index, place), deps);
  const stepper = createStepper(() => keyStarts.map((_, index) => guests.get(index) ?? null), deps);
  const { rejoinSplit, ...actions } = createBarActions(store, guests, stepper, samples);
  const clock = { ...stepper, freeze: actions.freeze };
  const onKey = (event: KeyboardEvent): void => void (store.getState().enlarged === null && pressKey(event, clock));

  function show(): void {
    for (const [index, guest] of guests)
      guest.show({
        isEnlarged: store.getState().enlarged === index,
        isPaying: samples.store.getState(),
        isSplit: isSplit(store.getState()),
        step: stepOf(stepper.store.getState(), index),
      });
  }

  function close(index: number): void {
    // Copies hold no object of the frame, which would keep a closed frame in memory.
    unload(store, index, "closed", structuredClone(guests.get(index)?.row()));
  }

  const indexOf = (query: string): number =>
    store.getState().quarters.findIndex(({ keyStart }) => keyStart === seatIn(query));

  function reopen(index: number): void {
    tabs.release(index);
    change(store, index, { place: "here", before: store.getState().quarters[index]?.place ?? "here" });
  }

  const hostOf = (index: number): Host => ({
    index,
    attach(guest) {
      if (guest === null) guests.delete(index);
      else guests.set(index, guest);
      change(store, index, { report: null, ...(guest === null && { before: "here" }) });
      stepper.forget(index);
      show();
    },
    emit(report) {
      if (report.hasLeft) return close(index);
      const isNew = report.table !== null && !store.getState().quarters[index]?.report?.table;
      take(store, index, structuredClone(report));
      if (isNew) rejoinSplit(index);
    },
    close: () => close(index),
    moveToTab: () => tabs.open(index),
    enlarge: (isEnlarged) => store.setState({ enlarged: isEnlarged ? index : null }),
    invite: () => store.setState({ isInviting: true }),
    hold: stepper.hold,
    live: stepper.live,
    narrator: () => guests.get(stepper.store.getState()?.narrator ?? -1)?.recording,
    pressKey: onKey,
    hasSeat: (query) => indexOf(query) >= 0,
    reopen: (query) => reopen(indexOf(query)),
    setPaying: samples.set,
    paysAfter(height) {
      const isTurn = height > paidAfter && payerAfter(store.getState(), height) === index;
      if (isTurn) paidAfter = height;
      return isTurn;
    },
    noteSubmission: samples.giveWay,
  });

  store.subscribe((now, before) => (now.enlarged !== before.enlarged || isSplit(now) !== isSplit(before)) && show());
  samples.store.subscribe(show);
  stepper.store.subscribe(show);
  return {
    store,
    samples,
    hosts: keyStarts.map((_, index) => hostOf(index)),
    stepper,
    reopen,
    block: (index) => unload(store, index, "blocked"),
    pressKey: onKey,
    ...actions,
    close() {
      stepper.live();
      tabs.close();
      samples.close();
    },
  };
}

/** The greatest height that a validator of this page has finalized. */
export const heightOf = ({ quarters }: FourState): number => Math.max(...quarters.map(({ last }) => last?.height ?? 0));

/** The greatest height that a frame displays. */
export const shownHeightOf = ({ quarters }: FourState): number =>
  Math.max(...quarters.map(({ last }) => last?.shownHeight ?? 0));

/** Null until the table has started. */
export const tableOf = ({ quarters }: FourState): Report["table"] =>
  quarters.flatMap(({ last }) => (last?.table ? [last] : [])).toSorted((a, b) => b.height - a.height)[0]?.table ?? null;

/** After a reload, a seat that runs in a tab has sent no report, so the other quarters supply its name. */
export function quarterName({ quarters }: FourState, index: number): string {
  const { keyStart, last } = quarters[index] ?? {};
  const validators = quarters.flatMap((it) => it.last?.validators ?? []);
  return last?.name ?? validators.find((it) => it.keyStart === keyStart)?.name ?? `Quarter ${index + 1}`;
}

/** The quarters take turns. One that is paused or behind is left out, so that each block has a payment. */
function payerAfter({ quarters }: FourState, height: number): number | undefined {
  const able = quarters.flatMap(({ report }, index) => (report?.takesTransactions ? [{ index, ...report }] : []));
  const newest = Math.max(...able.map((it) => it.height));
  const current = able.filter((it) => it.height === newest);
  return height === newest ? current[height % current.length]?.index : undefined;
}

function change(store: StoreApi<FourState>, index: number, changes: Partial<Quarter>): void {
  const { quarters } = store.getState();
  store.setState({ quarters: quarters.map((it, at) => (at === index ? { ...it, ...changes } : it)) });
}

function unload(
  store: StoreApi<FourState>,
  index: number,
  place: Exclude<Quarter["place"], "here">,
  row: Quarter["row"] = null,
): void {
  if (store.getState().enlarged === index) store.setState({ enlarged: null });
  change(store, index, { place, report: null, row });
}

function take(store: StoreApi<FourState>, index: number, report: Report): void {
  const quarter = store.getState().quarters[index];
  if (quarter?.place !== "here") return;
  const own = report.signingKey && keyStartOf(report.signingKey);
  const keyStart = quarter.keyStart ?? own;
  // A validator that has just loaded reports no table at first.
  const isNews = own === keyStart && (report.table !== null || !quarter.last?.table);
  change(store, index, { keyStart, report, ...(isNews && { last: report }) });
}

interface TabsDeps extends Timers {
  readonly listen: (onHeld: (signingKey: PublicKey) => void) => ReturnType<typeof listenForSeats>;
  readonly openTab: (keyStart: string) => void;
}

/** Interval at which the other tabs are asked for the missing seats, because a tab that closes says nothing. */
const ASK_MS = 1_000;
/** A tab counts as closed after this many questions without an answer. A new tab needs time to load. */
const MISSED_REPLIES_MAX = { known: 3, new: 15 };

const lacksSeat = ({ keyStart, report }: Quarter): boolean =>
  keyStart !== null && !report?.signingKey?.startsWith(keyStart);

/** Finds the seats of the quarters in other tabs of this browser, and unloads a frame whose seat is there. */
function watchTabs(
  store: StoreApi<FourState>,
  unload: (index: number, place: "tab" | "closed") => void,
  { listen, after, openTab }: TabsDeps,
) {
  const found = new Map<number, { readonly signingKey: PublicKey | null; asksLeft: number }>();
  /** Quarters whose frame is loading to take its seat back. An answer for that seat is out of date. */
  const claiming = new Set<number>();
  let cancel: (() => void) | null = null;

  const seats = listen((signingKey) => {
    const { quarters } = store.getState();
    const index = quarters.findIndex((it) => it.keyStart === keyStartOf(signingKey) && lacksSeat(it));
    if (index < 0 || claiming.has(index)) return;
    found.set(index, { signingKey, asksLeft: MISSED_REPLIES_MAX.known });
    if (quarters[index]?.place !== "tab") unload(index, "tab");
  });

  function ask(): void {
    for (const [index, tab] of found) {
      if (tab.asksLeft-- > 0) continue;
      found.delete(index);
      unload(index, "closed");
    }
    cancel = store.getState().quarters.some(lacksSeat) ? after(ASK_MS, ask) : null;
    if (cancel !== null) seats.ask();
  }

  const stop = store.subscribe(({ quarters }) => {
    for (const index of claiming) if (quarters[index]?.report) claiming.delete(index);
    if (quarters.some(lacksSeat)) cancel ??= after(ASK_MS, ask);
  });
  ask();
  return {
    open(index: number): void {
      const { keyStart = null, report } = store.getState().quarters[index] ?? {};
      if (keyStart === null) return;
      found.set(index, { signingKey: report?.signingKey ?? null, asksLeft: MISSED_REPLIES_MAX.new });
      unload(index, "tab");
      openTab(keyStart);
    },
    release(index: number): void {
      const signingKey = found.get(index)?.signingKey ?? null;
      if (signingKey !== null) seats.release(signingKey);
      found.delete(index);
      claiming.add(index);
    },
    close(): void {
      stop();
      cancel?.();
      seats.close();
    },
  };
}
