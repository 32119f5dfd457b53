/**
 * Delays the messages with which a devnet's gateway passes transactions to the validators. The gateway has stored these
 * transactions, so they are pending for its clients, and they outlast a restart.
 */
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Delay } from "@/lib/trace/fault";

/** Further messages are dropped. The observer announces their transactions again (P19). */
const WAITING_MAX = 10_000;
const REMEMBERED_MAX = 100_000;

export function createDelay(): Delay & { set(delayMs: number): void } {
  /** A large transaction is first announced and then sent, and must wait only once. */
  const firstMs = new Map<TxId, number>();
  /** Keyed by content, because the observer repeats its announcements for as long as a stall lasts. */
  const waiting = new Map<string, { readonly sinceMs: number; send(): void; timer?: NodeJS.Timeout }>();
  let delayMs = 0;

  function schedule(key: string): void {
    const message = waiting.get(key);
    if (message === undefined) return;
    clearTimeout(message.timer);
    const leftMs = message.sinceMs + delayMs - performance.now();
    if (leftMs <= 0) {
      waiting.delete(key);
      message.send();
    } else if (Number.isFinite(leftMs)) message.timer = setTimeout(schedule, leftMs, key).unref();
  }

  return {
    isActive: () => delayMs > 0,
    hold(route, ids, send) {
      const key = `${route} ${ids}`;
      if (waiting.has(key) || waiting.size >= WAITING_MAX) return;
      if (firstMs.size >= REMEMBERED_MAX) firstMs.clear();
      for (const id of ids) if (!firstMs.has(id)) firstMs.set(id, performance.now());
      waiting.set(key, { sinceMs: ids.reduce((newest, id) => Math.max(newest, firstMs.get(id) ?? 0), 0), send });
      schedule(key);
    },
    set(next) {
      delayMs = next;
      for (const key of waiting.keys()) schedule(key);
      if (delayMs === 0) firstMs.clear();
    },
  };
}
