/** Puts a devnet's faults into force in its gateway. The devnet's main process keeps them (extras/devnet/cli/keepFaults.ts). */
import { createHolds, type Holds, setHolds } from "@/extras/ethereum/development/holds";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Delay } from "@/lib/trace/fault";
import type { Change, Condition, Faults } from "./faults";
import { createOutages, type Outages } from "./outages";

export interface Failing {
  readonly holds: Holds;
  readonly delay: Delay;
  readonly outages: Outages;
  /** Resolves to all faults when the change is in force. @throws RpcError */
  change(change: Change): Promise<Faults>;
  apply(condition: Condition): void;
}

export function createFailing(first: Condition, report: (error: unknown) => void, change: Failing["change"]): Failing {
  const [holds, delay, outages] = [createHolds(), createDelay(), createOutages(first.sparedQuery, report)];
  function apply({ faults: { stall, lag = 0, censor, outage }, hasQuorum, named }: Condition): void {
    // A transaction that stays in the pool can still be replaced, as a wallet does to cancel it.
    setHolds(holds, { parties: stall ? {} : censor, named, isLate: lag > 0 || !hasQuorum });
    delay.set(stall ? Number.POSITIVE_INFINITY : lag);
    outages.set(outage);
  }
  apply(first);
  return { holds, delay, outages, change, apply };
}

/** Further messages are dropped. The observer announces their transactions again (P19). */
const WAITING_MAX = 10_000;
const REMEMBERED_MAX = 100_000;

/**
 * Delays the messages with which a devnet's gateway passes transactions to the validators. The gateway has stored these
 * transactions, so they are pending for its clients, and they outlast a restart.
 */
function createDelay(): Delay & { set(delayMs: number): void } {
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
