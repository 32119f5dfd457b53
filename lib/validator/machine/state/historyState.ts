/**
 * The state, inputs and I/O requests of the history fetcher (sync/history.ts), which downloads data at or below the tip
 * (P22). The fetcher downloads blocks that sync skipped (backfill), blocks whose stored record is damaged (repair), and
 * missing certificates. A span is a range of consecutive heights.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import type { Range } from "@/lib/protocol/wire/message";
import type { FinalBlock, Span } from "@/lib/validator/records/blocks";

export interface History {
  /** The job in progress. Jobs run one at a time, because a peer serves one request at a time. */
  job: Job | null;
  /** The queued tasks, oldest first. Each task is a client's request or the repair of a damaged block. */
  readonly queue: { readonly task: Task; readonly queuedMs: number }[];
  /**
   * A score for each peer, used to ask the fastest peer first. The score is the milliseconds per block of the peer's
   * last useful response, plus the response timeout for each request that has failed since then.
   */
  readonly costs: Map<PeerId, number>;
  /**
   * Recent requests for blocks or certificates that no peer could serve. The fetcher waits before it repeats a failed
   * repair or certificate request.
   */
  readonly failures: (Span & { readonly type: Task["type"]; readonly atMs: number })[];
  /** The time at which the fetcher's timer is due; null if no timer is set. */
  timerMs: number | null;
  /** The time that the last useful response from a peer took to arrive. */
  tookMs: number;
  readonly backfill: Backfill;
  readonly review: Review;
}

export interface Backfill {
  /**
   * The range of heights that contains all missing blocks, as last read from the store; null if no block is missing.
   */
  missing: Span | null;
  /** True if the store may have changed since `missing` was read. */
  isStale: boolean;
  /**
   * True if the node has reported in the trace that its peers have pruned the missing blocks. No decision depends on
   * this flag.
   */
  isReportedPruned: boolean;
  /**
   * The signing keys of the peers that could not serve the newest missing block. When a request for that block has
   * failed, the list is set to all peers that were connected during the attempt.
   */
  lackedBy: readonly PublicKey[];
  /**
   * The peers that responded to the failed request for the newest missing block, but did not send the block. Unlike
   * `lackedBy`, this list leaves out the peers that timed out.
   */
  refusedBy: readonly PeerId[];
  /**
   * The time at which the missing blocks began to seem lost; null if they did not seem lost at the last check. The
   * blocks seem lost if both of these conditions hold:
   * 1. At least one peer has pruned the blocks.
   * 2. More than f validators lack the blocks, or all connected validators lack them.
   */
  lackedSinceMs: number | null;
  /** Like `lackedSinceMs`, but set only while every peer, including the observers, lacks the missing blocks. */
  lackedByAllSinceMs: number | null;
  /**
   * The sequence number of the latest store read that refreshes `missing`. A result that carries an older number is
   * ignored.
   */
  reads: number;
  /** The earliest start time of the next backfill task; null if no block needs to be downloaded. */
  dueMs: number | null;
  /** The number of blocks to ask for in the next request, adapted to the size of the blocks in the last response. */
  count: number;
  /**
   * The number of extra blocks to request above the missing blocks. A response must end with a certified block, and a
   * peer may have no certificate for the last missing block. The peer can then end its response with one of the extra
   * blocks.
   */
  beyond: number;
  /**
   * Backfill normally downloads the newest missing blocks first. If no peer has those blocks, backfill switches to
   * oldest-first order until this time.
   */
  upwardsUntilMs: number;
  /** The next height to download in oldest-first order (see `upwardsUntilMs`). */
  oldest: Height;
}

export interface Review {
  /** The height ranges of stored blocks whose certificates have not been checked yet. */
  readonly waiting: Span[];
  /** The height ranges of stored blocks for which no peer had a certificate. */
  readonly lacking: Span[];
  /** The earliest start time of the next certificate check; null if `waiting` is empty. */
  dueMs: number | null;
  /** The time of the next attempt to fetch the certificates for `lacking`; null if no retry is planned. */
  retryAtMs: number | null;
  retryDelayMs: number;
}

/** What to fetch and why. The heights from `from` to `from + count - 1` are requested from peers. */
export type Task = { readonly from: Height; readonly count: number } & (
  | { readonly type: "read"; readonly reader: number; readonly until: Height }
  | { readonly type: "repair" }
  /** Fetch a missing certificate. `reader` identifies the waiting client, and is null for a background check. */
  | { readonly type: "certify"; readonly reader: number | null }
  /** Download the newest missing blocks, up to and including height `until - 1`. */
  | { readonly type: "newest"; readonly until: Height }
  /** Download the oldest missing blocks. */
  | { readonly type: "oldest" }
);

export interface Job {
  task: Task;
  readonly beganMs: number;
  /**
   * The peers that were connected when the job began. Peers that connect later are not asked, because a peer could
   * otherwise prolong the job forever by reconnecting.
   */
  readonly candidates: readonly PeerId[];
  /** The peers that were asked so far. Each peer is asked once per job. */
  readonly asked: PeerId[];
  /** The peers that have not responded yet, and when each was asked. A late response is accepted. */
  readonly awaited: Map<PeerId, number>;
  /** The mean size in bytes of the block bodies in the accepted response; 0 until a response has been accepted. */
  blockBytes: number;
  /**
   * `turn` is the peer that was asked most recently, with the deadline for its response.
   *
   * `held` buffers that peer's response if the job is busy. For example, peer A times out, and the job asks peer B.
   * Then A responds late, and B's response arrives while the job is checking A's. If A's response fails the check, the
   * job continues with B's response from `held`.
   */
  turn: Extract<Stage, { type: "peer" }> | null;
  held: Range | null;
  stage: Stage;
}

/** What a job is waiting for: a store read, a peer's response, the check of that response, or a store write. */
export type Stage =
  | { readonly type: "store" }
  | { readonly type: "peer"; readonly peer: PeerId; readonly untilMs: number }
  | { readonly type: "check"; readonly peer: PeerId; readonly tookMs: number; readonly blocks: readonly FinalBlock[] }
  | { readonly type: "write"; readonly blocks: readonly FinalBlock[] };

/** I/O that the fetcher requests. Each request is answered by one {@link HistoryResult}. */
export type HistoryIo =
  | { readonly type: "readMissing"; readonly read: number }
  /**
   * Find the highest block in this range that can become the anchor, the first block that pruning keeps. The block's
   * log size must be at most `logSizeMax`, and its timestamp at most `timestampMaxMs`.
   */
  | ({ readonly type: "findAnchor"; readonly logSizeMax: number; readonly timestampMaxMs: number } & Span)
  /** Read which blocks in this range of heights are stored. */
  | ({ readonly type: "survey" } & Span)
  /** Find the highest stored block in this range of heights that has a valid certificate. */
  | ({ readonly type: "findProof" } & Span)
  /**
   * Read the stored data that the node needs to check the blocks that a peer has sent:
   * - this node's copy of the peer's last block, which is at `height`
   * - the block at `height + 1`
   * - the transaction IDs from log index `logFrom` to `logUntil`, which the peer's blocks must contain
   */
  | { readonly type: "inspect"; readonly height: Height; readonly logFrom: number; readonly logUntil: number }
  | { readonly type: "verify"; readonly checks: readonly SignatureCheck[] }
  | { readonly type: "fill"; readonly blocks: readonly FinalBlock[]; readonly whole: Span | null }
  | { readonly type: "restore"; readonly block: FinalBlock };

export type HistoryResult =
  | { readonly type: "missingRead"; readonly read: number; readonly missing: Span | null | "unreadable" }
  | { readonly type: "anchorFound"; readonly header: Header | null }
  /**
   * The result of `survey`. `links` has one entry per block in the range, and stops at the first missing or damaged
   * block. `nextParentId` is the parent ID in the block that follows the range. It is set only if that block and the
   * whole range are stored and intact.
   */
  | { readonly type: "surveyed"; readonly links: readonly StoredLink[]; readonly nextParentId: BlockId | null }
  /**
   * The result of `findProof`. `proven` is the highest height in the range whose stored block has a valid certificate.
   * `highest` is the highest height whose stored block is readable. Each is null if there is no such block.
   */
  | { readonly type: "proofFound"; readonly proven: Height | null; readonly highest: Height | null }
  | Inspected
  | { readonly type: "verified"; readonly valid: boolean }
  | { readonly type: "stored" }
  /** The store failed to read or write. */
  | { readonly type: "failed" };

export interface StoredLink {
  readonly blockId: BlockId;
  readonly parentId: BlockId;
  readonly hasBody: boolean;
}

export interface Inspected {
  readonly type: "inspected";
  /** This node's stored copy of the last block in the peer's response; null if that copy is missing or damaged. */
  readonly stored: FinalBlock | null;
  /** The parent ID in the stored block that follows the checked blocks; null if that block is missing or damaged. */
  readonly nextParentId: BlockId | null;
  /**
   * The transaction IDs in this node's log from `logFrom` to `logUntil` of the `inspect` request. If those IDs are
   * damaged on disk, this field holds their Merkle leaf hashes instead.
   */
  readonly log: { readonly ids: readonly TxId[] } | { readonly leaves: readonly Bytes[] };
}

export type HistoryInput =
  | HistoryResult
  /** The validator has started, so backfill resumes if blocks are missing. */
  | { readonly type: "start" }
  /**
   * A client wants `count` blocks starting at height `from`, but the block at `from` has not been downloaded yet.
   * `until` is the first height above the missing blocks.
   */
  | Extract<Task, { type: "read" }>
  /** A client wants a block that is stored, but the store has no certificate to prove that the block is final. */
  | { readonly type: "certify"; readonly reader: number; readonly height: Height }
  /** A read has found that the stored record of this block is damaged. */
  | { readonly type: "damaged"; readonly height: Height };

/**
 * The number of blocks in the first request for skipped blocks (backfill). The number is small because the size of the
 * blocks is not known yet. If the blocks do not fit into one response, the peer leaves out the newest ones. That
 * response is useless, because backfill works downwards and needs the newest blocks first.
 */
const FIRST_BACKFILL_BLOCKS = 32;

export const createHistory = (): History => ({
  job: null,
  queue: [],
  costs: new Map(),
  failures: [],
  timerMs: null,
  tookMs: 0,
  backfill: {
    missing: null,
    isStale: false,
    isReportedPruned: false,
    lackedBy: [],
    refusedBy: [],
    lackedSinceMs: null,
    lackedByAllSinceMs: null,
    reads: 0,
    dueMs: null,
    count: FIRST_BACKFILL_BLOCKS,
    beyond: 0,
    upwardsUntilMs: 0,
    oldest: 0,
  },
  review: { waiting: [], lacking: [], dueMs: null, retryAtMs: null, retryDelayMs: 0 },
});
