/** The state of the admission queue (mempool/admission.ts): the submissions that have no response yet (P19). */
import { fullBucket, type TokenBucket } from "@/lib/base/tokenBucket";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export type RequestId = number | string;

/** Identifies a gateway's client. The ID is a number, so that no address or key name can end up in a recording. */
export type ClientId = number;

/** `ok` means that the transaction is stored durably on this node. It does not mean that the transaction is final. */
export type SubmitResponse =
  | { readonly ok: true; readonly id: TxId; readonly duplicate: boolean }
  | { readonly ok: false; readonly id: TxId | null; readonly rejection: Rejection };

export interface Admission {
  readonly requests: Map<RequestId, Request>;
  /**
   * Each client's waiting requests, oldest first. The first client in the map is served next. The key null stands for
   * the node's own user.
   */
  readonly turns: Map<ClientId | null, RequestId[]>;
  /**
   * The requests that their clients have withdrawn. The node refuses such a request as soon as the request would have
   * to wait for room in the mempool.
   */
  readonly withdrawn: Set<RequestId>;
  /** The IDs of this node's own validator set changes whose store lookup is in progress. */
  readonly changes: Set<TxId>;
  /** The total size of the requests in `requests` that come from the node's own user, not from a gateway client. */
  readonly own: { txs: number; bytes: number };
  /** The number of store lookups in progress. */
  lookUps: number;
  /**
   * The number of store lookups that must finish before the node next writes submissions to disk. A lookup checks
   * whether a request's transactions are already final. Waiting for the lookups lets requests that arrive together
   * share one write.
   */
  awaited: number;
  /**
   * The tip's height just after sync last skipped blocks (P22). A store lookup that began at a lower tip is repeated,
   * because it may have missed transactions in the skipped blocks.
   */
  skippedTo: Height;
  /** The number of store writes in progress. */
  writes: number;
  readonly writeRate: TokenBucket;
  /** The earliest time at which the next write may begin (pacing.ts); null if the write may begin immediately. */
  nextWriteMs: number | null;
  /**
   * The time since which this node's own mempool queue (lane) has had no room for the next transaction; null if the
   * queue has room.
   */
  fullSinceMs: number | null;
  /** The time at which the `admission` timer is due; null if that timer is not running. */
  wakeMs: number | null;
  /**
   * The clients' encrypted transactions (envelopes) that were pending when sealing/rules/envelopeQuota.ts last counted
   * them. Some may have left the mempool since then. Null before the first count.
   */
  envelopes: PendingEnvelope[] | null;
}

export interface Request {
  readonly client: ClientId | null;
  readonly bytes: number;
  /**
   * If the client retries a submission that got no response, the log size before the first attempt; otherwise null. If
   * that attempt became final, its transactions are at this log index or later.
   */
  readonly retryFrom: number | null;
  /** The transactions that were not refused on arrival. The entries from index `next` on are still waiting. */
  readonly entries: readonly Entry[];
  next: number;
  /** One response for each transaction. `open` is the number of responses that are still null. */
  readonly responses: (SubmitResponse | null)[];
  open: number;
  isLookedUp: boolean;
  /**
   * True if the node has searched every log entry from `retryFrom` on for the request's transactions, and so knows
   * whether the client's first attempt became final. The request's store lookup searches the existing entries, and the
   * node searches each later block when that block becomes final. Used only if `retryFrom` is set.
   */
  isCovered: boolean;
}

export interface Entry {
  /** The index of the transaction in its request. */
  readonly at: number;
  readonly id: TxId;
  readonly tx: Transaction;
  /**
   * The index of this transaction's newest log entry, if that entry has left the deduplication window; -1 if no such
   * entry is known. A transaction that became final so long ago may be submitted again.
   */
  oldIndex: number;
  isFinal: boolean;
}

/**
 * An encrypted transaction (envelope) that counts against the quota on pending envelopes. `request` and `client` are
 * null after a restart, because the node does not store these two fields.
 */
export interface PendingEnvelope {
  readonly id: TxId;
  readonly namespace: number;
  readonly request: RequestId | null;
  readonly client: ClientId | null;
}

export const createAdmission = (): Admission => ({
  requests: new Map(),
  turns: new Map(),
  withdrawn: new Set(),
  changes: new Set(),
  own: { txs: 0, bytes: 0 },
  lookUps: 0,
  awaited: 0,
  skippedTo: 0,
  writes: 0,
  writeRate: fullBucket(),
  nextWriteMs: null,
  fullSinceMs: null,
  wakeMs: null,
  envelopes: null,
});
