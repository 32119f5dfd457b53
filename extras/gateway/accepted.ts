/** Keeps the transactions that this gateway has accepted for a table in the shared list (archive/pending.ts). */
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { LISTED_MS, type PendingEntry, type PendingList } from "./archive/pending";

export interface Accepted {
  /** Resolves when other gateways can see the transactions, or after {@link LIST_MS} if the database is slow or fails. */
  add(networkId: NetworkId, ids: readonly TxId[]): Promise<void>;
  /** Call when transactions are final, have expired or can no longer be sent. */
  forget(ids: readonly TxId[]): void;
  /** Forgets all transactions, and stops renewing the list until the next {@link add}. */
  close(): void;
}

/** The transactions are durable in the observer's store, so the response does not depend on the database. */
const LIST_MS = 1_000;
const RENEW_MS = LISTED_MS / 3;

/** Its size is bounded by the observer's mempool. */
export function trackAccepted(list: PendingList): Accepted {
  const waiting = new Map<TxId, NetworkId>();
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function keep(entries: readonly PendingEntry[]): Promise<void> {
    // After a failure the next renewal tries again.
    for (const id of await list.keep(entries).catch(() => [])) waiting.delete(id);
  }

  async function renew(): Promise<void> {
    await keep(Array.from(waiting, ([id, networkId]) => ({ networkId, id })));
    await list.sweep().catch(() => undefined);
    timer = waiting.size === 0 ? undefined : setTimeout(renew, RENEW_MS).unref();
  }

  return {
    async add(networkId, ids) {
      if (ids.length === 0) return;
      for (const id of ids) waiting.set(id, networkId);
      timer ??= setTimeout(renew, RENEW_MS).unref();
      await new Promise((resolve) => {
        const slow = setTimeout(resolve, LIST_MS).unref();
        void keep(ids.map((id) => ({ networkId, id }))).then(() => resolve(clearTimeout(slow)));
      });
    },
    forget(ids) {
      for (const id of waiting.size === 0 ? [] : ids) waiting.delete(id);
    },
    close() {
      waiting.clear();
      clearTimeout(timer);
      timer = undefined;
    },
  };
}
