/**
 * Each seat's median proposal delay, and the rule that calls a proposer consistently late. A late proposer collects more
 * transactions, which it can then reorder. A slow link or a slow device has the same symptom, so lateness proves nothing.
 * extras/simulator/lateness.slow.test.ts checks the thresholds.
 */
import { upperMedian } from "@/lib/base/statistics";
import type { Seat } from "@/lib/protocol/chain/ids";
import type { View } from "./view";

export interface SeatDelay {
  readonly seat: Seat;
  readonly samples: number;
  /** Null without samples. */
  readonly medianMs: number | null;
  /** The median of the other seats' medians; null while no other seat has {@link USUAL_SAMPLES_MIN} samples. */
  readonly usualMs: number | null;
  readonly isLate: boolean;
}

/** With fewer samples, a few lost packets could make a seat late. */
export const LATE_SAMPLES_MIN = 8;
const USUAL_SAMPLES_MIN = 3;
/**
 * A seat is late if its median exceeds the usual delay by this share of `roundMs`. If transactions are rare, one waits on
 * average for half of a late proposer's round, so the share must be well below a half. It must also exceed the eighth
 * of `roundMs` for which an honest proposer may wait for answers to envelopes (P38).
 */
const LATE_SHARE = 1 / 4;

/** Seats are compared with each other, because a slow link of this node delays the proposals of all seats. */
export function seatDelays({ seats, table }: Pick<View, "seats" | "table">): readonly SeatDelay[] {
  const marginMs = LATE_SHARE * (table?.params.roundMs ?? 0);
  const all = seats.map(({ delaysMs }, seat) => ({ seat, samples: delaysMs.length, medianMs: upperMedian(delaysMs) }));
  return all.map(({ seat, samples, medianMs }) => {
    const others = all.filter((it) => it.seat !== seat && it.samples >= USUAL_SAMPLES_MIN);
    const usualMs = upperMedian(others.flatMap((it) => it.medianMs ?? []));
    const isLate =
      samples >= LATE_SAMPLES_MIN && medianMs !== null && usualMs !== null && medianMs > usualMs + marginMs;
    return { seat, samples, medianMs, usualMs, isLate };
  });
}
