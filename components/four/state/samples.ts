/** Whether the quarters submit sample payments. A reload keeps the state. */
import { createStore, type StoreApi } from "zustand/vanilla";
import type { TabMemory } from "@/lib/client/seatMemory";
import type { Timers } from "@/lib/page/state/browser/timers";

export interface Samples {
  readonly store: StoreApi<boolean>;
  /** The person's choice, which nothing else undoes. */
  set(isOn: boolean): void;
  /** Stops the payments, unless the person has chosen them. */
  giveWay(): void;
  close(): void;
}

/** Payments that nobody has asked for end after this time, so that a forgotten page lets its table rest (P14). */
export const UNASKED_MS = 600_000;

const [OFF, CHOSEN] = [0, Number.POSITIVE_INFINITY];

export function createSamples(
  roomCode: string,
  memory: TabMemory | null,
  clock: Timers & { dateMs(): number },
): Samples {
  const key = `roundtable/payments/${roomCode}`;
  const store = createStore<boolean>(() => false);
  let untilMs = OFF;
  let cancel = (): void => undefined;

  function payUntil(endMs: number): void {
    cancel();
    untilMs = endMs;
    const leftMs = endMs - clock.dateMs();
    if (leftMs > 0 && endMs !== CHOSEN) cancel = clock.after(leftMs, () => payUntil(OFF));
    try {
      memory?.setItem(key, String(endMs));
    } catch {
      // A reload then starts the payments again.
    }
    store.setState(leftMs > 0, true);
  }

  payUntil(Number(memory?.getItem(key) ?? clock.dateMs() + UNASKED_MS));
  return {
    store,
    set: (isOn) => payUntil(isOn ? CHOSEN : OFF),
    giveWay: () => void (untilMs === CHOSEN || payUntil(OFF)),
    close: () => cancel(),
  };
}
