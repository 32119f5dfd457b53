/** The state of the admission queue (mempool/admission.ts): the submissions that have no response yet (P19). */
import { fullBucket, type TokenBucket } from "@/lib/base/tokenBucket";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { Transaction } from "@/lib/protocol/chain/transaction";

export type RequestId = number | string;

/** A gateway's client. It is a number, so that no address or key name can end up in a recording. */
export type ClientId = number;

/** `ok` means that the transaction is stored durably on this node. It does not mean that the transaction is final. */
export type SubmitResponse =
  | { readonly ok: true; readonly id: TxId; readonly duplicate: boolean }
  | { readonly ok: false; readonly id: TxId | null; readonly rejection: Rejection };

export interface Admission {
  readonly requests: Map<RequestId, Request>;
  /** Each client's waiting requests, oldest first. The first client has the turn. Null is the node's own user. */
  readonly turns: Map<ClientId | null, RequestId[]>;
  /** The requests that are refused as soon as they would have to wait for room. */
  readonly withdrawn: Set<RequestId>;
  /** This node's own changes of the validator set whose lookup is in progress. */
  readonly changes: Set<TxId>;
  /** The size of the own user's requests. */
  readonly own: { txs: number; bytes: number };
  /** The lookups in progress. */
  lookUps: number;
  /** How many of those lookups the next write waits for, so that requests that arrive together share one write. */
  awaited: number;
  /** The height at which this node last skipped blocks (P22). A lookup that began below this height is repeated. */
  skippedTo: Height;
  /** The writes in progress. */
  writes: number;
  readonly writeRate: TokenBucket;
  /** When the next write may begin (pacing.ts); null means at once. */
  nextWriteMs: number | null;
  /** Since when the local lane has been too full for the next transaction; otherwise null. */
  fullSinceMs: number | null;
  /** When the timer `admission` is due; null if it is not running. */
  wakeMs: number | null;
  /** The clients' pending envelopes, and some that have left since the last count; null before the first count. */
  envelopes: PendingEnvelope[] | null;
}

export interface Request {
  readonly client: ClientId | null;
  readonly bytes: number;
  /** For a retry of a submission that got no response: the log size before the first attempt. */
  readonly retryFrom: number | null;
  /** The transactions that were not refused on arrival. Those from `next` on are waiting. */
  readonly entries: readonly Entry[];
  next: number;
  /** One for each transaction; `open` of them are still null. */
  readonly responses: (SubmitResponse | null)[];
  open: number;
  isLookedUp: boolean;
  /** True while the lookup and the blocks since then cover the whole log from `retryFrom` on. */
  isCovered: boolean;
}

export interface Entry {
  /** The position in the request. */
  readonly at: number;
  readonly id: TxId;
  readonly tx: Transaction;
  /** The position of the transaction's newest log entry if that entry is below the window; otherwise -1. */
  oldIndex: number;
  isFinal: boolean;
}

/** After a restart, an envelope's request and client are unknown. */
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
