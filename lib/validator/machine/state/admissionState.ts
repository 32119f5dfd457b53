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
   * The requests whose clients have stopped waiting (after a disconnect or a timeout). The node still accepts the
   * transactions of these requests while the mempool has room. If the mempool is full, the node refuses them at once.
   */
  readonly withdrawn: Set<RequestId>;
  /** The IDs of this node's own validator set changes whose store lookup is in progress. */
  readonly changes: Set<TxId>;
  /** The total size of the requests in `requests` that come from the node's own user, not from a gateway client. */
  readonly own: { txs: number; bytes: number };
  /** The number of store lookups in progress. */
  lookUps: number;
  /**
   * The number of store lookups that the next write of submissions still waits for. Each request needs one lookup, to
   * check whether its transactions are already final. If three requests arrive together, the node waits for all three
   * lookups, and then stores the three requests in one write.
   */
  awaited: number;
  /**
   * The tip's height just after sync last skipped blocks (P22). The node repeats any store lookup that began before the
   * skip, because that lookup may have missed transactions in the skipped blocks.
   */
  skippedTo: Height;
  /** The number of store writes in progress. */
  writes: number;
  readonly writeRate: TokenBucket;
  /** The earliest time at which the next write may begin (pacing.ts); null if the write may begin immediately. */
  nextWriteMs: number | null;
  /** The time at which the next transaction first failed to fit into this node's own mempool queue; null if it fits. */
  fullSinceMs: number | null;
  /** The time at which the `admission` timer is due; null if that timer is not running. */
  wakeMs: number | null;
  /**
   * The pending encrypted transactions (envelopes) of gateway clients, which count against a quota. The list is updated
   * only when the node checks that quota (sealing/rules/envelopeQuota.ts), so it can include envelopes that have
   * already left the mempool. Null before the first check.
   */
  envelopes: PendingEnvelope[] | null;
}

export interface Request {
  readonly client: ClientId | null;
  readonly bytes: number;
  /**
   * Null unless this request is a retry of a submission that got no response. For a retry, this is the number of final
   * transactions (the log size) before the client's first attempt. If the first attempt succeeded, its transactions are
   * in the log at this index or later.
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
   * For a retry: true if the node knows whether the client's first attempt became final. The node knows this if it has
   * checked every log entry from index `retryFrom` on. One store lookup checks the existing entries, and the node then
   * checks each new final block.
   */
  isCovered: boolean;
}

export interface Entry {
  /** The index of the transaction in its request. */
  readonly at: number;
  readonly id: TxId;
  readonly tx: Transaction;
  /**
   * The log index of an old final copy of this transaction; -1 if there is none. A copy is old once it has left the
   * deduplication window, and a client may then submit the transaction again.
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
