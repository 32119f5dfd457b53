/** Finds the seats of the quarters in other tabs of this browser, and unloads a frame whose seat is there. */
import type { StoreApi } from "zustand/vanilla";
import type { Timers } from "@/lib/page/state/browser/timers";
import { keyStartOf } from "@/lib/page/state/joining/seatAddress";
import type { listenForSeats } from "@/lib/page/state/joining/secondScan";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { FourState, Quarter } from "./fourState";

export interface TabsDeps extends Timers {
  readonly listen: (onHeld: (signingKey: PublicKey) => void) => ReturnType<typeof listenForSeats>;
  readonly openTab: (keyStart: string) => void;
}

/** Interval at which the other tabs are asked for the missing seats, because a tab that closes says nothing. */
const ASK_MS = 1_000;
/** A tab counts as closed after this many questions without an answer. A new tab needs time to load. */
const MISSED_REPLIES_MAX = { known: 3, new: 15 };

const lacksSeat = ({ keyStart, report }: Quarter): boolean =>
  keyStart !== null && !report?.signingKey?.startsWith(keyStart);

export function watchTabs(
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
