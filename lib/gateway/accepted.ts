/** Keeps the transactions that this gateway has accepted for a table in the shared list (archive/pending.ts). */
import { setTimeout as pause } from "node:timers/promises";
import type { NetworkId, TxId } from "@/lib/protocol/chain/ids";
import { LISTED_MS, type PendingList } from "./archive/pending";

export interface Accepted {
  /** Resolves when other gateways can see the transaction, or after {@link LIST_MS} if the database is slow or fails. */
  add(networkId: NetworkId, id: TxId): Promise<void>;
  /** Call when transactions are final or have expired. */
  forget(ids: readonly TxId[]): void;
  /** Forgets all transactions, and stops renewing the list until the next {@link add}. */
  close(): void;
}

/** The transaction is durable in the observer's store, so its response does not depend on the database. */
const LIST_MS = 1_000;
const RENEW_MS = LISTED_MS / 3;

/** Its size is bounded by the observer's mempool. */
export function trackAccepted(list: PendingList): Accepted {
  const waiting = new Map<TxId, NetworkId>();
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function keep(id: TxId, networkId: NetworkId): Promise<void> {
    // After a failure the next renewal tries again.
    if (!(await list.keep({ networkId, id }).catch(() => true))) waiting.delete(id);
  }

  async function renew(): Promise<void> {
    await Promise.all(Array.from(waiting, ([id, networkId]) => keep(id, networkId)));
    await list.sweep().catch(() => undefined);
    timer = waiting.size === 0 ? undefined : setTimeout(renew, RENEW_MS).unref();
  }

  return {
    add(networkId, id) {
      waiting.set(id, networkId);
      timer ??= setTimeout(renew, RENEW_MS).unref();
      return Promise.race([keep(id, networkId), pause(LIST_MS, undefined, { ref: false })]);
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
