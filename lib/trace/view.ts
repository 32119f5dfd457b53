/** The state that the page draws: small, readonly, and a function of the trace (reduce.ts). */

import type { BlockId, Height, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { NullifyReason } from "@/lib/protocol/chain/votes";
import type { ActiveFault } from "./fault";
import type { AgendaView, AwayView, BlockSummary, Mode, PastSetView, StandInView, TableView, TxStatus } from "./trace";
import type { ForkCertificate } from "./traceParts";

export interface View {
  /** Number of the last event. */
  readonly seq: number;
  readonly at: number;
  /** When this session of the validator began, on its own clock; null before the first. */
  readonly beganAt: number | null;
  readonly mode: Mode;
  /** Null in the lobby. */
  readonly table: TableView | null;
  readonly seat: Seat | null;
  /** The sets before the table's present one, the latest last. All are kept, as in the node, for the names in old blocks. */
  readonly past: readonly PastSetView[];
  /** The first height that the present set decides: 1 if it never changed. */
  readonly seatedFrom: Height;
  /** The first height that may have sealed transactions. Present only if an amendment has turned sealing on (P40). */
  readonly sealedFrom?: Height | undefined;
  /** The block that changed the validator set last (P34). Present only in genesis version 3, after a change. */
  readonly checkpoint?: { readonly height: Height; readonly blockId: BlockId } | undefined;
  /** The first height whose block this node still has (P22). Absent if the node has dropped no block. */
  readonly firstKept?: Height | undefined;
  /** Who would take over a seat (P31). */
  readonly standIns: readonly StandInView[];
  readonly away: readonly AwayView[];
  readonly agenda: AgendaView;
  /** Two versions of a past block, the second one by former owners of seats: ours stays (P34). */
  readonly dispute: { readonly height: Height; readonly blockIds: readonly [BlockId, BlockId] } | null;
  readonly height: Height;
  readonly rounds: readonly RoundView[];
  /** Rounds of earlier heights that did not decide, oldest first, at most {@link FAILED_ROUNDS_MAX}. */
  readonly failed: readonly FailedRoundView[];
  /** The deciding rounds of earlier heights, as far as this node saw them: oldest first, at most {@link DECIDED_ROUNDS_MAX}. */
  readonly decided: readonly FailedRoundView[];
  /** The latest final blocks, newest last. */
  readonly blocks: readonly BlockSummary[];
  readonly tip: { readonly height: Height; readonly id: BlockId };
  /** Transactions sequenced so far. */
  readonly final: number;
  readonly pool: PoolView;
  /** Since when transactions have been waiting in the mempool, at the earliest since the last block; null if none waits. */
  readonly waitingSince: number | null;
  /** When this node last changed its mode, fell behind or synced a block; 0 if it never did. */
  readonly interruptedAt: number;
  readonly seats: readonly SeatView[];
  readonly peers: readonly PeerView[];
  /** Own submissions, newest last. */
  readonly transactions: readonly {
    readonly id: TxId;
    readonly status: TxStatus;
    readonly at: number;
    readonly finalAt: number | null;
    /** True if it was stored before the validator's start. Then `at` is the time of that start. */
    readonly restored?: boolean | undefined;
  }[];
  /** What this validator has verified itself since it began. */
  readonly checked: CheckedView;
  readonly behindBy: number;
  /** The newest blocks of the chain while those before them are fetched, at most {@link NEWEST_SHOWN_MAX}; else none. */
  readonly newest: readonly BlockSummary[];
  /** When and at which final height this validator fell behind; null while it is not. */
  readonly behindSince: { readonly height: Height; readonly at: number } | null;
  /** Present from a start, the end of a pause or freeze, or a proof of a lag, until the signs of a lag have ended. */
  readonly catchUp?: CatchUpView | undefined;
  /** The blocks that this node fetched when it last caught up, and when it had them all. */
  readonly caughtUp?: { readonly from: Height; readonly to: Height; readonly at: number } | undefined;
  /** No peer serves the blocks that are missing here. */
  readonly unserved: boolean;
  /** Blocks before the newest ones that are still to come; no vote depends on them. */
  readonly missing: number;
  /** The peers have pruned the `missing` blocks, so they come only if a peer that has them connects. */
  readonly missingPruned?: boolean | undefined;
  readonly storageFull: boolean;
  /** Active faults injected by this page, oldest first. */
  readonly faults: readonly ActiveFault[];
  readonly halt: {
    readonly height: Height;
    readonly blockIds: readonly [BlockId, BlockId];
    /** The seats that signed both blocks in one round. Empty if the certificates prove no single seat faulty (P24). */
    readonly liars: readonly Seat[];
    /** Both certificates. Absent in a trace of a release before 2.0.0. */
    readonly certificates?: readonly ForkCertificate[] | undefined;
  } | null;
}

/** A shallow copy of a view that events are being applied to. Earlier views share its fields' values, so those never change. */
export type DraftView = { -readonly [K in keyof View]: View[K] };

/** The progress of a node that is catching up (reduceCatchUp.ts). */
export interface CatchUpView {
  /** The first block that it lacked, or the first after those that it has skipped. */
  readonly from: Height;
  /** True once it has a block that the table finalized without it. */
  readonly hasMissed: boolean;
  /** The time of the last sign of a lag. */
  readonly activeAt: number;
  /** When its pause or freeze ended, if it had one. Cleared once all its links are newer than that. */
  readonly resumedAt?: number | undefined;
  /** True while it cannot go on, because it has no peer, or no peer sends the blocks. */
  readonly isStalled: boolean;
  /** For each peer, the greatest height that it has named, and when the last message for that height had arrived. */
  readonly news: readonly { readonly peer: string; readonly height: Height; readonly arrivedAt: number }[];
}

/** A round of the current height: the last one is the current round, those before it failed. */
export interface RoundView {
  readonly round: Round;
  readonly enteredAt: number;
  readonly clearingMs: number;
  readonly idleMs: number;
  readonly deadlineMs: number;
  readonly committer: Seat;
  readonly drawn: { readonly proposer: Seat; readonly beta: string; readonly at: number } | null;
  readonly proposal: {
    readonly proposer: Seat;
    readonly blockId: BlockId;
    readonly carriedFrom: Round | null;
    readonly txCount: number;
    readonly at: number;
  } | null;
  readonly refused: { readonly code: string; readonly detail: string } | null;
  readonly attested: readonly VoteView[];
  readonly finality: readonly VoteView[];
  readonly nullified: readonly (VoteView & { readonly reason: NullifyReason })[];
  readonly certificates: { readonly attest: boolean; readonly nullify: boolean; readonly finality: boolean };
  /** Present if the round was nullified early, because its leader was silent (P44). */
  readonly skipped?: Silence | undefined;
  /** The messages of the round's leaders whose signature or proof failed verification here. */
  readonly unverified?: readonly LeaderMessage[] | undefined;
  /** The seats of which this node has two conflicting messages of this round (P18). */
  readonly signedTwice?: readonly Seat[] | undefined;
}

export type LeaderMessage = "commitment" | "proposal";

/** A validator from which no vote has arrived in time since this failed round. */
export interface Silence {
  readonly seat: Seat;
  readonly height: Height;
  readonly round: Round;
}

export interface VoteView {
  readonly seat: Seat;
  readonly at: number;
  /** Absent in a nullify vote, and in the first view of a trace of release 1.4.0 or older. */
  readonly blockId?: BlockId | undefined;
}

/** A round of an earlier height. */
export interface FailedRoundView extends RoundView {
  readonly height: Height;
}

export interface PoolView {
  readonly waiting: number;
  readonly own: number;
  /** The newest waiting transactions, oldest first, as far as events listed them: at most {@link POOL_SHOWN_MAX}. */
  readonly shown: readonly PooledTxView[];
}

export interface PooledTxView {
  readonly id: TxId;
  /** Encoded size; 0 if it had left the pool before it was measured. */
  readonly bytes: number;
  readonly at: number;
  readonly own: boolean;
}

export interface CheckedView {
  /** Signatures of other seats' votes. */
  readonly votes: number;
  /** VRF proofs of commitments. */
  readonly draws: number;
  readonly certificates: number;
  /** Blocks that became final by votes, and those that were fetched and checked by descent (P22). */
  readonly blocks: number;
  readonly synced: number;
  /** Messages whose signatures held, and those that were refused. */
  readonly messages: number;
  readonly refused: number;
}

/** What this tab has counted of a seat in its own trace, so only since it began. */
export interface SeatView {
  readonly committed: number;
  readonly proposed: number;
  /** Rounds in which it had to commit or to propose and nothing arrived. */
  readonly missedCommits: number;
  readonly missedProposals: number;
  /**
   * Its part in the last {@link RECENT_BLOCKS_MAX} final blocks, newest last. `missed`: not in the certificate, which
   * holds only the first quorum; its vote may have arrived later.
   */
  readonly recent: readonly ("signed" | "missed" | "unknown")[];
  readonly evidence: number;
  /** How it last provably broke the protocol. Kept here because its link was closed for it. */
  readonly blamed: { readonly code: string; readonly detail: string } | null;
  /**
   * The highest height at which this tab verified a vote of it, so it has the block before. Null: none since this tab
   * last caught up.
   */
  readonly votedAt: Height | null;
  /** How far its clock is ahead of this tab's in milliseconds, estimated from its last block; null if unknown. */
  readonly clockOffMs: number | null;
  /** Its latest proposal delays (reduceDelays.ts), newest last, at most {@link DELAY_SAMPLES_MAX}. */
  readonly delaysMs: readonly number[];
  /** Present while it is marked as silent (P44). */
  readonly silence?: Silence | undefined;
}

/** A seat without any events. */
export const EMPTY_SEAT: SeatView = {
  committed: 0,
  proposed: 0,
  missedCommits: 0,
  missedProposals: 0,
  recent: [],
  evidence: 0,
  blamed: null,
  votedAt: null,
  clockOffMs: null,
  delaysMs: [],
};

export const EMPTY_AGENDA: AgendaView = {
  seat: null,
  releases: [],
  olderObservers: 0,
  requests: [],
  vouched: [],
  motions: [],
  stuck: null,
  revivers: [],
  plan: null,
};

export interface PeerView {
  readonly peer: string;
  readonly seat: Seat | null;
  readonly session: string;
  /** By the link's heartbeat: a paused validator keeps its links and answers. */
  readonly state: "connected" | "suspect";
  /** The start of this peer's silence, to a second: its last protocol message, or the last moment at which none was expected. */
  readonly heardAt: number;
  /** True if its last message waited here for a round (at least two seconds), or for half a second while this node caught up. */
  readonly isLate?: boolean | undefined;
  readonly rttMs: number | null;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly queuedBytes: number;
}

export const RECENT_BLOCKS_MAX = 50;
/** Proposal delays kept per seat. The median follows a change of behavior after half as many proposals. */
export const DELAY_SAMPLES_MAX = 20;
export const NEWEST_SHOWN_MAX = 24;
/** Failed rounds kept, so that the page can explain them. */
export const FAILED_ROUNDS_MAX = 64;
/** Deciding rounds kept, so that the page can show who signed. */
export const DECIDED_ROUNDS_MAX = 16;
/** Waiting transactions drawn one by one; above this only their number is displayed. */
export const POOL_SHOWN_MAX = 256;
/** Own transactions that are followed. */
export const TRACKED_TXS_MAX = 200;
