/**
 * Lets the calls of one client share verified reads: a call joins a read that is under way, or takes a recent result. A
 * failure is never shared. Callers must neither change a value nor pass it to the application.
 */
import { onAbort } from "@/extras/sdk/abort";
import { pause } from "@/extras/sdk/retry";

export interface SharedReads<K, V> {
  /**
   * Resolves to undefined if the read has not found the key.
   * @param untilMs until when the caller waits for another caller's read, before it reads for itself
   * @param read may find further keys too
   * @param signal ends the wait for another caller's read
   */
  get(key: K, untilMs: number, read: () => Promise<ReadonlyMap<K, V>>, signal?: AbortSignal): Promise<V | undefined>;
  /** Forgets the kept values. */
  clear(): void;
}

/** A longer delay overflows a timer, which then fires at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** @param bytesMax the oldest values are dropped beyond this sum of `bytesOf` */
export function createSharedReads<K, V>(bytesOf: (value: V) => number, bytesMax: number): SharedReads<K, V> {
  const kept = new Map<K, V>();
  /** Has at most one entry for each call that is under way. */
  const running = new Map<K, Promise<ReadonlyMap<K, V>>>();
  let bytes = 0;

  function keep(found: ReadonlyMap<K, V>): void {
    for (const [key, value] of found) {
      if (kept.has(key)) continue;
      kept.set(key, value);
      bytes += bytesOf(value);
    }
    for (const [key, value] of kept) {
      if (bytes <= bytesMax) break;
      kept.delete(key);
      bytes -= bytesOf(value);
    }
  }

  return {
    async get(key, untilMs, read, signal) {
      if (kept.has(key)) return kept.get(key);
      const other = running.get(key);
      const joined = other && (await resultUntil(other, untilMs, signal));
      if (joined) return joined.get(key);
      const own = read();
      running.set(key, own);
      try {
        const found = await own;
        keep(found);
        return found.get(key);
      } finally {
        if (running.get(key) === own) running.delete(key);
      }
    },
    clear() {
      kept.clear();
      bytes = 0;
    },
  };
}

/** Null if the read fails or is late. */
function resultUntil<T>(read: Promise<T>, untilMs: number, signal?: AbortSignal): Promise<T | null> {
  const over = new AbortController();
  const unlisten = onAbort(signal, () => over.abort());
  const late = pause(Math.min(Math.max(0, untilMs - Date.now()), TIMER_MS_MAX), over.signal).then(() => null);
  return Promise.race([read.catch(() => null), late]).finally(() => {
    unlisten();
    over.abort();
  });
}
