/**
 * P31: the state for validator set changes. It holds the newcomers that the user trusts, and the time of the last
 * message from each validator. bySeat.ts has the seat requests.
 */

import { fullBucket, type TokenBucket } from "@/lib/base/tokenBucket";
import { VERSION } from "@/lib/base/version";
import type { ChangeId, Height, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import type { SeatChange, VouchScope } from "@/lib/protocol/chain/seatChange";
import { createRequests, type OpenChange, type Requests } from "./requestState";

export interface SeatingState {
  /** The height at which this node first saw each newcomer's keys. */
  readonly knownSince: Map<string, Height>;
  /**
   * The newcomers that this node's user has vouched for (declared to be trusted), by signing key. Each value is the
   * scope of the latest vouch, which says which seat the newcomer may take.
   */
  readonly vouches: Map<PublicKey, VouchScope>;
  /**
   * Set if this validator's user has given up the seat. The seat goes to the newcomer `successor`, or is removed if
   * `successor` is null.
   */
  leaving: { readonly successor: PublicKey | null } | null;
  /** The monotonic time at which each validator's last vote or Status message arrived, keyed by signing key. */
  readonly heardMs: Map<PublicKey, number>;
  /** The signing keys of the validators that have voted since their link to this node opened. */
  readonly voters: Set<PublicKey>;
  /**
   * The time at which this node began to watch for absent validators. The watch restarts when the node connects to a
   * quorum or resumes after a suspension. Null while the node is not connected to a quorum.
   */
  watchingSinceMs: number | null;
  decidedMs: number;
  /** When this validator last handled an input. A long gap between inputs means that the validator was suspended. */
  awakeMs: number;
  /** This node's own seat request. */
  own: OwnAsk | null;
  /** The rate limiter for this node's own seat requests. */
  readonly bucket: TokenBucket;
  /** The rate limiter for the seat requests that this node passes on, from all peers together. */
  readonly relayed: TokenBucket;
  timerScheduled: boolean;
  /**
   * P36: true if this node's key may have signed votes that are not in this store. That can happen with a key file,
   * which may have been used with another store before. If the node gets a seat while this flag is set, it must act
   * like a validator that has lost its stored votes.
   */
  mayHaveVoted?: boolean;
  readonly requests: Requests;
}

export interface SeatRequest extends OpenChange<SeatChange> {
  /**
   * Set if the request arrived while the node was over {@link ASK_FORWARD_RATE}. The node then forwards neither the
   * request nor its approvals.
   */
  readonly isQuiet?: true;
  /**
   * The IDs of the transactions that must be final before this validator approves `change`. If `change` removes or
   * replaces this validator, the validator first waits for the transactions that it has accepted from clients.
   */
  awaited?: readonly TxId[];
}

export interface OwnAsk extends Pick<SeatChange, "seat" | "before" | "until"> {
  /** The ID of the requested change; null until the request is signed. */
  id: ChangeId | null;
  /** The ID of the transaction that carries the approved change; null until that transaction is submitted. */
  txId: TxId | null;
}

/** P23: the maximum number of seat requests that a node holds at one time. */
export const ASKS_MAX = 8;
/**
 * P23: the rate limit for seat requests from one peer. A validator set change invalidates all requests, and every
 * waiting newcomer then sends a new one. The burst size therefore allows for two full lists of requests, one before the
 * change and one after it.
 */
export const ASK_RATE = { burst: 2 * ASKS_MAX, perSecond: 0.2 } as const;
/**
 * P23: the rate limit for the seat requests that this node forwards, from all peers together. {@link ASK_RATE} alone is
 * not enough, because a peer gets a fresh allowance with each new link.
 */
export const ASK_FORWARD_RATE = { burst: 4 * ASKS_MAX, perSecond: 1 } as const;
/**
 * P31: how many blocks a newcomer may lag behind the tip and still be approved. Some lag must be allowed, because a
 * newcomer is always a few blocks behind under load.
 */
export const LAG_MAX = 8;
/** P31: a seat request expires at most this many heights after the tip. */
export const ASK_HEIGHTS_MAX = 256;

export const createSeatingState = (nowMs: number): SeatingState => ({
  requests: createRequests(VERSION),
  knownSince: new Map(),
  vouches: new Map(),
  leaving: null,
  heardMs: new Map(),
  voters: new Set(),
  watchingSinceMs: nowMs,
  decidedMs: nowMs,
  awakeMs: nowMs,
  own: null,
  bucket: fullBucket(),
  relayed: fullBucket(),
  timerScheduled: false,
});
