/**
 * Makes submissions durable (P19), in batches and outside the queue of votes. A durable write takes milliseconds, and a
 * vote must not wait for the write of a submission.
 */

import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { Store } from "@/lib/validator/storage/store";
import type { Clock } from "./timers";

type Write = Extract<NodeEffect, { type: "write" }>;

export interface SubmissionWriterDeps {
  readonly store: Pick<Store, "write">;
  readonly clock: Clock;
  /** The least time between two writes, which is 0 unless the CPUs are busy (gatherTime.ts). */
  readonly gatherMs: () => number;
  readonly onWritten: (write: Write, slot: null) => void;
  readonly onFailed: (write: Write, error: unknown) => void;
}

export interface SubmissionWriter {
  add(write: Write): void;
  /**
   * Writes all waiting submissions. If another write starts in the same event-loop turn, they share its transaction.
   */
  flush(): void;
}

export function createSubmissionWriter({
  store,
  clock,
  gatherMs,
  onWritten,
  onFailed,
}: SubmissionWriterDeps): SubmissionWriter {
  /** Bounded by the submissions that may wait for a response (submissions.ts). */
  let waiting: Write[] = [];
  /** Only one write of submissions runs at a time, however slow the disk is (P23). */
  let isFlushing = false;
  let isDue = false;
  let flushedMs = Number.NEGATIVE_INFINITY;

  function flush(): void {
    isDue = isFlushing;
    if (isFlushing || waiting.length === 0) return;
    const together = waiting;
    waiting = [];
    isFlushing = true;
    flushedMs = clock.now().monotonicMs;
    const told = (tell: (write: Write) => void) => () => {
      isFlushing = false;
      for (const write of together) tell(write);
      if (isDue) flush();
    };
    store.write({ pool: together.flatMap(({ batch }) => batch.pool ?? []) }).then(
      told((write) => onWritten(write, null)),
      (error: unknown) => told((write) => onFailed(write, error))(),
    );
  }

  return {
    add(write) {
      if (waiting.push(write) > 1) return;
      const waitMs = flushedMs + gatherMs() - clock.now().monotonicMs;
      if (waitMs > 0) clock.schedule(waitMs, flush);
      else void Promise.resolve().then(flush);
    },
    flush,
  };
}
