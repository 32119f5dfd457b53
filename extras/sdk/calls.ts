/**
 * The calls of one client that are under way. A call's own requests end with its signal. Some work is shared, such as
 * verifying the genesis or a change of the validators. No call may end that work for the others, so it ends with the last call.
 */
import { untilAborted } from "@/lib/client/abort";
import { signalOf } from "@/lib/client/arguments";
import type { CallOptions } from "@/lib/client/options";

export interface Calls {
  /** Runs a call. @throws RoundtableError `aborted` as soon as the call's signal aborts */
  run<T>(options: CallOptions | undefined, task: (signal: AbortSignal | undefined) => Promise<T>): Promise<T>;
  /** The signal for shared work. A call that comes after it has aborted gets a new one. */
  shared(): AbortSignal;
}

export function createCalls(): Calls {
  let shared = new AbortController();
  let running = 0;
  /** Whether an aborted call may have left shared work behind. */
  let isAbandoned = false;
  let started = 0;

  /** @param before how many calls had started when the last one ended. A timer is not cleared by another caller (turns.ts). */
  function end(before: number): void {
    if (started !== before) return;
    isAbandoned = false;
    shared.abort();
  }

  return {
    async run(options, task) {
      const signal = signalOf(options);
      started++;
      if (shared.signal.aborted) shared = new AbortController();
      running++;
      try {
        return await untilAborted(signal, () => task(signal));
      } finally {
        isAbandoned ||= signal?.aborted === true;
        // In a task of its own, the shared work has failed completely before a new call can join it.
        if (--running === 0 && isAbandoned) setTimeout(end, 0, started);
      }
    },
    shared: () => shared.signal,
  };
}
