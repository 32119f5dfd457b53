/**
 * The newest events of one session, for lists. A hidden page receives snapshots instead of events, so numbers may be
 * missing. The worker keeps more (`trace`).
 */
import { createListeners } from "@/lib/base/listeners";
import type { TraceEvent } from "./trace";

/** Events kept: quick to search, and about 10 MB. */
export const LOG_EVENTS_MAX = 20_000;

export interface TraceLog {
  /** Oldest first. A new array whenever events were added. */
  events(): readonly TraceEvent[];
  /** Number of the session they belong to: numbers of events are valid only within one session. */
  session(): number;
  take(events: readonly TraceEvent[]): void;
  /** Another session begins, or a sandbox has jumped: events are numbered anew. */
  restart(): void;
  /** Listeners are called when `soon` says so for added events, and at once for a restart. Returns how to stop. */
  subscribe(listener: () => void): () => void;
}

/** @param soon calls back once, when listeners may be told about new events */
export function createTraceLog(soon: (run: () => void) => void): TraceLog {
  let kept: TraceEvent[] = [];
  let listed: readonly TraceEvent[] = [];
  let session = 0;
  let isDue = false;
  const listeners = createListeners((mistake) => reportError(mistake));

  function emit(): void {
    listed = kept.slice(-LOG_EVENTS_MAX);
    listeners.emit();
  }

  return {
    events: () => listed,
    session: () => session,
    take(events) {
      kept.push(...events);
      // Drops many at once: removing one by one would move the whole array for each event.
      if (kept.length > 1.5 * LOG_EVENTS_MAX) kept = kept.slice(-LOG_EVENTS_MAX);
      if (events.length === 0 || isDue) return;
      isDue = true;
      soon(() => {
        isDue = false;
        emit();
      });
    },
    restart() {
      session++;
      kept = [];
      // Told at once: a line of the old list would open an event of the new session.
      emit();
    },
    subscribe: listeners.add,
  };
}
