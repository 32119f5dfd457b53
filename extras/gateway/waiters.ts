/**
 * Wakes the requests that wait for a transaction when its state may have become final or refused. A client can wait for any
 * ID, so a block wakes only the waiters of its own transactions, and the others cost no lookup.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import type { Archiving } from "./archiving";
import type { Observer } from "./observer";

export interface Waiters {
  /** Starts a wait that lasts at most `waitMs`, or until the signal aborts. Null if the request must be answered at once. */
  add(id: TxId, waitMs: number, signal: AbortSignal): Waiter | null;
}

interface Waiter {
  readonly ended: Promise<void>;
  end(): void;
}

/** For one table. Each waiter keeps a connection open, and the rate limit lets one address have 1,800. */
export const WAITERS_MAX = 4_096;

export function createWaiters(
  observer: Pick<Observer, "on">,
  archiving: Pick<Archiving, "archive" | "grown" | "halts">,
  closed: AbortSignal,
): Waiters {
  const endsById = new Map<TxId, Set<() => void>>();
  let count = 0;

  function wake(ids: Iterable<TxId>): void {
    if (count > 0) for (const id of ids) for (const end of endsById.get(id) ?? []) end();
  }
  const wakeAll = (): void => wake(endsById.keys());

  archiving.grown.add(({ header, txIds }) => {
    const { archive } = archiving;
    const isLogClosed = archive !== null && logLevel(archive.config, header.logSize) === "closed";
    wake(isLogClosed ? endsById.keys() : txIds);
  });
  for (const type of ["expired", "unsendable"] as const) observer.on(type, ({ ids }) => wake(ids));
  observer.on("pruned", wakeAll);
  archiving.halts.add(wakeAll);
  closed.addEventListener("abort", wakeAll);

  return {
    add(id, waitMs, signal) {
      if (count >= WAITERS_MAX || signal.aborted || closed.aborted) return null;
      const ends = endsById.get(id) ?? new Set();
      let resolve: () => void;
      const ended = new Promise<void>((given) => {
        resolve = given;
      });
      function end(): void {
        if (!ends.delete(end)) return;
        count--;
        if (ends.size === 0) endsById.delete(id);
        clearTimeout(timer);
        signal.removeEventListener("abort", end);
        resolve();
      }
      const timer = setTimeout(end, waitMs);
      signal.addEventListener("abort", end);
      endsById.set(id, ends.add(end));
      count++;
      return { ended, end };
    },
  };
}
