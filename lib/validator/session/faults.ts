/**
 * `window.roundtable.faults`: injects faults into the validators of this page, its own seat and its practice seats.
 * Their workers carry them out and record them in the trace; each ends by itself after five minutes at the latest.
 */
import type { Seat } from "@/lib/protocol/chain/ids";
import { type ActiveFault, FAULT_MS_MAX, type Fault } from "@/lib/trace/fault";
import type { View } from "@/lib/trace/view";
import { checkActiveFault, checkFault, parseSeat } from "./arguments";
import type { OwnSeats } from "./ownSeats";
import type { Session } from "./session";

export interface Faults {
  /**
   * Lists the active faults of the validators in this page.
   *
   * @returns The faults, oldest first.
   */
  list(): readonly ActiveFault[];
  /**
   * Lists the seats that accept faults: those whose validators run in this page, and those of a devnet if the tab was
   * opened with the devnet's link.
   *
   * @returns The seat numbers, starting with the tab's own seat.
   */
  seats(): readonly Seat[];
  /**
   * Lists the seats of this page's practice validators. Only they and a devnet's validators accept a fault of type `lie`.
   *
   * @returns The seat numbers.
   */
  practiceSeats(): readonly Seat[];
  /**
   * Injects a fault into one of this page's validators.
   *
   * @example
   * const fault = await roundtable.faults.inject({ type: "withhold", what: "proposal", rounds: 1 });
   * await roundtable.faults.heal(fault);
   * @param fault The fault to inject, such as `{ type: "delay", delayMs: 200 }`.
   * @param seat One of the seats in `faults.seats()`. Default: the tab's own seat.
   * @param forMs How long the fault lasts, in milliseconds. Default and maximum: 300,000.
   * @returns The active fault: `{ id, seat, fault, sinceMs, untilMs }`.
   * @throws `not-yours` if the seat's validator does not run in this page.
   * @throws `no-seat` if the tab is an observer.
   * @throws `not-practice` if the fault is a `lie` and the seat is neither a practice validator's nor a devnet's.
   * @throws `out-of-range` if a value of the fault is invalid.
   * @throws `too-many` if 32 faults are already active, or if more of a devnet's validators would lie than its table tolerates.
   */
  inject(fault: Fault, seat?: Seat, forMs?: number): Promise<ActiveFault>;
  /**
   * Ends one fault.
   *
   * @param fault An active fault, as returned by `inject` or `list`.
   * @throws `not-yours` if the fault's validator does not run in this page.
   */
  heal(fault: Pick<ActiveFault, "id" | "seat">): Promise<void>;
  /**
   * Ends all faults of this page's validators.
   *
   * @returns The number of faults that were ended.
   */
  healAll(): Promise<number>;
}

export function createFaults(host: Session, own: OwnSeats): Faults {
  return {
    list: () => host.store.getState().view.faults,
    seats: () => own.seated().map(({ seat }) => seat),
    practiceSeats: own.practice,
    async inject(given, seat, forMs = FAULT_MS_MAX) {
      const fault = checkFault(given);
      const session = seat === undefined ? host : own.sessionOf(parseSeat(seat));
      return (await session.node().ask({ type: "inject", fault, forMs })).active;
    },
    async heal(fault) {
      const seat = presentSeat(host.store.getState().view, checkActiveFault(fault));
      if (seat !== null) await own.sessionOf(seat).node().ask({ type: "heal", fault: fault.id });
    },
    async healAll() {
      const healed = await Promise.all(
        own.running().map((session) => session.node().ask({ type: "heal", fault: null })),
      );
      return healed.reduce((sum, response) => sum + response.healed, 0);
    },
  };
}

/**
 * P28: the validator of a fault may have moved since the caller got the fault. Each validator counts its own IDs, so
 * the start time tells faults apart. Null if the ID and seat now name another fault.
 */
export function presentSeat(
  { faults, past }: View,
  { id, seat, sinceMs }: Pick<ActiveFault, "id" | "seat"> & Partial<ActiveFault>,
): Seat | null {
  if (past.length === 0 || sinceMs === undefined) return seat;
  const there = faults.find((it) => it.id === id && it.seat === seat);
  if (there?.sinceMs === sinceMs) return seat;
  return faults.find((it) => it.id === id && it.sinceMs === sinceMs)?.seat ?? (there === undefined ? seat : null);
}
