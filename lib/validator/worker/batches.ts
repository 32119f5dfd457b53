/**
 * Sends the trace to the page in batches: about 30 a second while the page is visible, ten if the table races, one a second while it is hidden,
 * and never more than two that the page has not acknowledged. A page that lags gets a snapshot instead of a backlog.
 */

import type { TraceEvent } from "@/lib/trace/trace";
import type { FromNode } from "@/lib/validator/port/port";
import type { Tracer } from "@/lib/validator/recording/tracer";
import type { Clock } from "@/lib/validator/runtime/timers";
import { type Defer, gather } from "./gather";

const VISIBLE_MS = 33;
/** Each batch makes the page run all its selectors, although it draws a racing table only once a second. */
const RACING_MS = 100;
const HIDDEN_MS = 1_000;
const UNDRAWN_MAX = 2;
/** With more events than this waiting, a snapshot is cheaper: about ten frames at full load. */
const BACKLOG_MAX = 2_000;

export interface Batches {
  drawn(): void;
  visible(visible: boolean): void;
  /** Events of these types are also sent without delay. */
  watch(types: readonly TraceEvent["type"][]): void;
  close(): void;
}

/**
 * @param isHeadless the session is in this thread and shows no events. It gets only snapshots, which cost nothing there,
 * and the trace lists all messages and tracks submissions only while a script watches them.
 */
export function createBatches(
  tracer: Tracer,
  clock: Clock,
  defer: Defer,
  post: (message: FromNode) => void,
  isHeadless = false,
): Batches {
  let waiting: TraceEvent[] = [];
  let gap = true; // The first batch is a snapshot.
  let undrawn = 0;
  let periodMs = VISIBLE_MS;
  let cancel: (() => void) | null = null;
  let watched: ReadonlySet<TraceEvent["type"]> = new Set();
  /** P24: a validator that starts halted does so before anybody can watch for it. */
  let halted: TraceEvent | null = null;
  const told = gather<TraceEvent>(defer, (events) => post({ type: "events", events }));

  function flush(): void {
    cancel = null;
    tracer.settle();
    if (undrawn >= UNDRAWN_MAX || (waiting.length === 0 && !gap)) return;
    undrawn++;
    post({ type: "batch", snapshot: gap ? tracer.view : null, events: gap ? [] : waiting });
    waiting = [];
    gap = false;
  }

  function schedule(): void {
    if (cancel !== null || undrawn >= UNDRAWN_MAX) return;
    cancel = clock.schedule(!isHeadless && tracer.isRacing() ? Math.max(RACING_MS, periodMs) : periodMs, flush);
  }

  tracer.onEvent = (event) => {
    if (event.type === "halted") halted = event;
    if (watched.has(event.type)) told(event);
    if (isHeadless || waiting.push(event) > BACKLOG_MAX) {
      waiting = [];
      gap = true;
    }
    schedule();
  };
  tracer.onGathered = schedule;
  if (isHeadless) tracer.details = watched;
  schedule();
  return {
    drawn() {
      undrawn = Math.max(0, undrawn - 1);
      if (waiting.length > 0 || gap) schedule();
    },
    visible(visible) {
      periodMs = visible ? VISIBLE_MS : HIDDEN_MS;
      if (!visible) return;
      // A page that becomes visible gets the present state, not the events since it was hidden.
      cancel?.();
      cancel = null;
      gap = gap || waiting.length > 0;
      waiting = [];
      schedule();
    },
    watch(types) {
      if (halted !== null && types.includes("halted") && !watched.has("halted")) told(halted);
      watched = new Set(types);
      if (isHeadless) tracer.details = watched;
    },
    close() {
      cancel?.();
      tracer.onEvent = null;
      tracer.onGathered = null;
    },
  };
}
