/**
 * Keeps the history without gaps. A page that was hidden or slow misses events; they are requested from the worker,
 * which keeps more than a page draws. Where the worker has dropped them too, the history starts again after the gap.
 */

import type { History } from "./history";
import type { TraceEvent } from "./trace";
import type { View } from "./view";

export interface Backfill {
  /** Events in their order, possibly after a gap. */
  take(events: readonly TraceEvent[]): void;
  /** The view was replaced by a later one: events up to `seq` exist. */
  reach(seq: number): void;
  /** A new session of the validator begins: its events are numbered from 1 again. */
  restart(): void;
}

/** The worker's response: events from the number asked on, and the view before the first one it keeps at all. */
export interface Kept {
  readonly events: readonly TraceEvent[];
  readonly base: View;
}

export function createBackfill(
  history: History,
  before: View,
  ask: (fromSeq: number) => Promise<Kept>,
  onTaken: (events: readonly TraceEvent[]) => void,
): Backfill {
  let session = 0;
  let wanted = 0;
  let isAsking = false;

  function add(events: readonly TraceEvent[]): void {
    const { last } = history.range();
    const fresh = events.filter(({ seq }) => seq > last);
    if (fresh.length === 0) return;
    if (fresh[0]?.seq !== last + 1) return fill((fresh.at(-1) as TraceEvent).seq);
    history.take(fresh);
    onTaken(fresh);
  }

  function fill(until: number): void {
    wanted = Math.max(wanted, until);
    if (isAsking) return;
    isAsking = true;
    const of = session;
    const { last } = history.range();
    ask(last + 1)
      .then(({ events, base }) => {
        if (of !== session) return;
        isAsking = false;
        if (base.seq > history.range().last) history.restart(base);
        add(events);
        if (events.length > 0 && history.range().last < wanted) fill(wanted);
      })
      // A tab that has left has no worker to ask: its history ends here.
      .catch(() => {
        if (of === session) isAsking = false;
      });
  }

  return {
    take: add,
    reach(seq) {
      if (seq > history.range().last) fill(seq);
    },
    restart() {
      session++;
      [wanted, isAsking] = [0, false];
      history.restart(before);
    },
  };
}
