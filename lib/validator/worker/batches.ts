/**
 * Sends the trace to the page in batches: up to 30 a second while the page is visible, one a second while it is hidden,
 * and never more than two that the page has not acknowledged. A page that lags gets a snapshot instead of a backlog.
 */

import { fullBucket, spend, type TokenRate } from "@/lib/base/tokenBucket";
import type { FromNode } from "@/lib/port/port";
import type { TraceEvent } from "@/lib/trace/trace";
import type { Tracer } from "@/lib/validator/recording/tracer";
import type { Clock } from "@/lib/validator/runtime/timers";
import { type Defer, gather } from "./gather";

const VISIBLE_MS = 33;
/** Each batch runs all selectors of the page. The events of a few rounds arrive promptly, and a lasting stream in larger batches. */
const BATCH_RATE: TokenRate = { burst: 20, perSecond: 5 };
const HIDDEN_MS = 1_000;
const UNDRAWN_MAX = 2;
/** With more events than this waiting, a snapshot is cheaper: about ten frames at full load. */
const BACKLOG_MAX = 2_000;
/** This many events do not wait for `BATCH_RATE`, which would otherwise turn them into a snapshot and a gap in the page's history. */
const FULL_BATCH = BACKLOG_MAX / 2;
/** Nor do the results of a user's commands. */
const PROMPT: ReadonlySet<TraceEvent["type"]> = new Set(["mode", "fault"]);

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
  const timer = createBatchTimer(clock, flush);
  let watched: ReadonlySet<TraceEvent["type"]> = new Set();
  const told = gather<TraceEvent>(defer, (events) => post({ type: "events", events }));

  function flush(): void {
    tracer.settle();
    if (undrawn >= UNDRAWN_MAX || (waiting.length === 0 && !gap)) return;
    undrawn++;
    if (!isHeadless) timer.count();
    post({ type: "batch", snapshot: gap ? tracer.view : null, events: gap ? [] : waiting });
    waiting = [];
    gap = false;
  }

  function schedule(): void {
    if (undrawn < UNDRAWN_MAX) timer.start(periodMs);
  }

  tracer.onEvent = (event) => {
    if (watched.has(event.type)) told(event);
    if (isHeadless || waiting.push(event) > BACKLOG_MAX) {
      waiting = [];
      gap = true;
    }
    if (PROMPT.has(event.type) || waiting.length === FULL_BATCH) timer.waive();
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
      timer.stop();
      gap = gap || waiting.length > 0;
      waiting = [];
      schedule();
    },
    watch(types) {
      watched = new Set(types);
      if (isHeadless) tracer.details = watched;
    },
    close() {
      timer.stop();
      tracer.onEvent = null;
      tracer.onGathered = null;
    },
  };
}

/** The timer of the next batch, which keeps to `BATCH_RATE`. */
function createBatchTimer(clock: Clock, flush: () => void) {
  const budget = fullBucket();
  let cancel: (() => void) | null = null;
  let isDelayed = false;
  function stop(): void {
    cancel?.();
    cancel = null;
  }
  return {
    stop,
    start(periodMs: number): void {
      if (cancel !== null) return;
      const owedMs = (-1_000 * spend(budget, BATCH_RATE, 0, clock.now().monotonicMs)) / BATCH_RATE.perSecond;
      isDelayed = owedMs > periodMs;
      cancel = clock.schedule(Math.max(periodMs, owedMs), () => {
        cancel = null;
        flush();
      });
    },
    count: (): void => void spend(budget, BATCH_RATE, 1, clock.now().monotonicMs),
    /** Exempts the next batch from the rate. Call `start` afterwards. */
    waive(): void {
      budget.tokens = Math.max(1, budget.tokens);
      if (isDelayed) stop();
    },
  };
}
