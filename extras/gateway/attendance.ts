/**
 * Decides which tables have an observer. Observers cost memory and CPU, so there are at most {@link OBSERVERS_MAX}, and a
 * table that needs one takes it from a table that needs it less. A table without an observer answers from the archive.
 * An observer also leaves after a day without a validator, because it would keep the room open for ever.
 */
import { forStrangers } from "@/lib/server/http/strangers";

/** Eight observers take about 190 MB and 15 % of a CPU. */
export const OBSERVERS_MAX = forStrangers(16);
export const ALONE_MAX_MS = 24 * 3_600_000;
/** A restart or a request gives an abandoned table an observer only for this long. */
export const VISIT_MS = 300_000;
/** An idle table makes a block a minute. After this long without one, a table has no quorum. */
export const STALLED_MS = 180_000;
/** Tables without validators take each other's observers at most this often, however they are requested. */
export const STAY_MIN_MS = 10_000;

export interface Attendee {
  /** Whether a validator is present, at a table that is not halted. */
  hasSeat(): boolean;
  hasStarted(): boolean;
  /** Whether visitors have created the table, and its last block is older than {@link ALONE_MAX_MS}. */
  isAbandoned?(): boolean;
  enter(): void;
  leave(): void;
}

export interface Attendance {
  /** Gives the table an observer, if it has none. False if no other table can give one up. */
  request(table: Attendee): boolean;
  /** Whether every observer follows a table that makes blocks. */
  isFull(): boolean;
  /** The table has made a block. */
  progressed(table: Attendee): void;
  /** Frees the observer of a table that is no longer served. */
  release(table: Attendee): void;
  /** To be called regularly: dismisses observers that have been alone for a day. */
  look(): void;
}

/** In milliseconds on the monotonic clock. */
interface Stay {
  readonly enteredMs: number;
  requestedMs: number;
  seatSeenMs: number;
  blockMs: number;
}

/** How much a table needs an observer. */
const NEED = { deserted: 0, waiting: 1, running: 2 } as const;

export function createAttendance(nowMs: () => number, observersMax = OBSERVERS_MAX): Attendance {
  const stays = new Map<Attendee, Stay>();

  /** A started table without an observer counts as running, since only an observer can tell that it is not. */
  function needOf(table: Attendee): number {
    if (!table.hasSeat()) return NEED.deserted;
    const isStalled = nowMs() - (stays.get(table)?.blockMs ?? nowMs()) >= STALLED_MS;
    return table.hasStarted() && !isStalled ? NEED.running : NEED.waiting;
  }

  /** The table with the least need, and among those the one requested longest ago. */
  function yieldingTo(need: number): Attendee | undefined {
    const held = Array.from(stays, ([table, stay]) => ({ table, need: needOf(table), ...stay }));
    return held
      .filter((each) => each.need < need || (each.need === NEED.deserted && nowMs() - each.enteredMs >= STAY_MIN_MS))
      .toSorted((a, b) => a.need - b.need || a.requestedMs - b.requestedMs)[0]?.table;
  }

  function release(table: Attendee): void {
    if (stays.delete(table)) table.leave();
  }

  return {
    request(table) {
      const [stay, atMs] = [stays.get(table), nowMs()];
      if (stay !== undefined) {
        stay.requestedMs = atMs;
        return true;
      }
      if (stays.size >= observersMax) {
        const yielding = yieldingTo(needOf(table));
        if (yielding === undefined) return false;
        release(yielding);
      }
      stays.set(table, { enteredMs: atMs, requestedMs: atMs, seatSeenMs: atMs, blockMs: atMs });
      table.enter();
      return true;
    },
    isFull: () => stays.size >= observersMax && yieldingTo(NEED.running) === undefined,
    progressed(table) {
      const stay = stays.get(table);
      if (stay !== undefined) stay.blockMs = nowMs();
    },
    release,
    look() {
      for (const [table, stay] of stays) {
        if (table.hasSeat()) stay.seatSeenMs = nowMs();
        else if (nowMs() - stay.seatSeenMs >= ALONE_MAX_MS) release(table);
        else if (table.isAbandoned?.() && nowMs() - Math.max(stay.seatSeenMs, stay.requestedMs) >= VISIT_MS)
          release(table);
      }
    },
  };
}
