/** The state of a running validator. The state is plain data, so that the simulator can copy and rewind it. */

import type { PeerId } from "@/lib/base/peer";
import { fullBucket, type TokenBucket } from "@/lib/base/tokenBucket";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import { proposalLimit } from "@/lib/protocol/chain/logCapacity";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Standing } from "@/lib/protocol/chain/standing";
import { hasStateCertificates } from "@/lib/protocol/chain/stateBinding";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Validator, ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { Effect } from "@/lib/protocol/consensus/effect";
import type { State } from "@/lib/protocol/consensus/state";
import { type Assembled, type Assembly, createAssembly } from "@/lib/protocol/gossip/assembly";
import { createFetcher, type Fetcher } from "@/lib/protocol/gossip/fetcher";
import type { SentLog } from "@/lib/protocol/gossip/sentLog";
import type { Early } from "@/lib/protocol/mempool/early";
import { createPool, type GuestLane, type Pool, poolSize } from "@/lib/protocol/mempool/pool";
import { type Ancestry, createAncestry } from "@/lib/protocol/sync/ancestry";
import { type Arrived, IN_ORDER } from "@/lib/protocol/sync/gaps";
import { createSync, type Sync } from "@/lib/protocol/sync/sync";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { Kept } from "@/lib/validator/records/blocks";
import { type Admission, createAdmission } from "./admissionState";
import { type Answering, createAnswering } from "./answeringState";
import { firstSize } from "./blockSize";
import { type BySeat, createBySeat } from "./bySeat";
import { createExecution, type Execution } from "./executionState";
import { createHistory, type History } from "./historyState";
import { createJoining, type Joining, type Retention } from "./joinState";
import type { Grown, Log } from "./log";
import { createSeatingState, type SeatingState } from "./seatingState";
import { createUnstored, type Unstored } from "./unstored";

/**
 * The whole state of a running node. Most handlers read `table`, `core`, `log`, `pool` and `peers`. Most other fields
 * are groups that belong to one subfolder. Handlers change this state in place, except for `core`, which the consensus
 * core replaces.
 */
export interface NodeState {
  /** The table's configuration with the current validator set. Replaced when the set changes (P28). */
  table: ChainConfig;
  /** Every validator set so far, starting with the genesis set. */
  readonly sets: ValidatorSet[];
  bySeat: BySeat;
  readonly signedGenesis: SignedGenesis;
  /** The signing key of this validator or newcomer; null for an observer. */
  readonly signingKey: PublicKey | null;
  /** The name and public keys with which this node asks to become a validator (P31); null if it requests no seat. */
  readonly newcomer: Validator | null;
  /** The trusted checkpoint block from the table's join URL (P34); null if the URL has none. */
  readonly checkpoint: Checkpoint | null;
  core: State;
  log: Log;
  readonly pool: Pool;
  readonly admission: Admission;
  readonly blocks: BlocksState;
  readonly mempool: MempoolState;
  readonly catchUp: CatchUpState;
  readonly finalized: FinalizedState;
  readonly sync: Sync;
  readonly joining: Joining;
  /**
   * The position at which the stored history begins. The position moves forward when the node prunes, or skips ahead to
   * a recent block (an anchor). This field changes before the store does, so the store may still hold older blocks
   * (P22).
   */
  kept: Kept;
  retention: Retention;
  /**
   * The state of the history fetcher, which downloads skipped blocks, damaged blocks and missing certificates (P22).
   */
  readonly history: History;
  readonly peers: Map<PeerId, Neighbour>;
  retryScheduled: boolean;
  /** P42: the Unix time at which a validator last refused to let this node read the chain. */
  turnedAwayMs?: number;
  wantsChanged: boolean;
  storageFull: boolean;
  /** The moving average of the timer lag, which is the time by which timers fire late (gatherTime.ts). */
  latenessMs: number;
  /**
   * P18: the validators that were caught double signing, by signing key. The node stores only a limited amount of
   * evidence per key. It reports further evidence without storing it.
   * - `heights`: the heights of the stored evidence.
   * - `countedAt`: the height of the last evidence that was only reported.
   */
  readonly accused: Map<PublicKey, { readonly heights: Set<Height>; countedAt: Height }>;
  readonly seating: SeatingState;
  readonly answering: Answering;
  /** The state of Ethereum execution. Present only if the validators execute an Ethereum chain and sign its states. */
  execution?: Execution;
}

/** The proposed blocks of the current height. Owned by `blocks/`. */
export interface BlocksState {
  readonly assembly: Assembly;
  /** The validation progress of each block at the current height. */
  readonly examined: Map<BlockId, Examination>;
  /** The IDs of the proposed blocks at the current height that have already been written to the store. */
  readonly durable: Set<BlockId>;
  /** The proposed blocks that this node is requesting from peers. */
  readonly wants: Fetcher<BlockId>;
  /**
   * The current limit on transactions per proposal, adapted to how fast recent blocks were finalized (blockSize.ts).
   */
  txsMax: number;
  /**
   * True if the mempool was not empty when this height began. The duration of the height then includes no wait for
   * transactions, so it can be used to adapt the block size limit.
   */
  isBacklogged: boolean;
  /** The proposal that this validator is about to build, once the batching delay or a signature check has finished. */
  gathering: Build | null;
  /**
   * A bounded cache that says whether the signatures of each validator set change are valid, by transaction ID (P29).
   */
  readonly changes: Map<TxId, "checking" | "valid" | "invalid">;
}

/** The state of the transactions that are entering or leaving the mempool. Owned by `mempool/`. */
export interface MempoolState {
  /** The proof that this observer owns a key that may submit transactions (P19); null if it has no such key. */
  submitter: SubmitterProof | null;
  /**
   * Transactions from peers that cannot enter the mempool yet. Each is waiting for free space, or for a transaction
   * that must be ordered before it (P19).
   */
  readonly early: Early;
  /**
   * When the hold on submissions times out (mempool/hold.ts). A node that has just started defers submissions, because
   * it may soon skip ahead to a recent block. A skip expires every transaction that the node has accepted. Null if the
   * hold has ended, or if the table has no deduplication window.
   */
  holdUntilMs: number | null;
  /** The IDs of the client transactions that this node has most recently dropped as expired, oldest first (P19). */
  readonly expired: Set<TxId>;
  /** True if `expired` must be stored again, because IDs have been removed from it since the last write. */
  isExpiredChanged: boolean;
  /** The transactions that this node is requesting from peers. */
  readonly wants: Fetcher<TxId>;
  /** The transactions to forward to the validators at the next flush. */
  outbox: TxId[];
  /** True if this node has already forwarded transactions in the current round. */
  hasForwarded: boolean;
  /** For each transaction in `outbox`, the number of rounds that have begun since the transaction was queued. */
  roundsHeld: ReadonlyMap<TxId, number>;
  flushScheduled: boolean;
  /** The rate limiter for the batches that this node forwards for observers. */
  readonly forwards: TokenBucket;
  /** The transactions to announce again when the `remind` timer fires; null if that timer is not running. */
  toRemind: readonly TxId[] | null;
}

/** The finalized blocks that the node is downloading. Owned by `sync/`. */
export interface CatchUpState {
  /**
   * The blocks that lead to the checkpoint. Present only if the node started below the checkpoint, and has not yet
   * stored all of these blocks.
   */
  ancestry: Ancestry | null;
  /** The synced range of blocks that is being verified and stored. Only one range is processed at a time. */
  applying: Applying | null;
  newest: NewestBlocks | null;
  /**
   * True if no peer can serve the blocks that this node needs, and that fact has already been reported in the trace
   * (P22).
   */
  isUnserved: boolean;
}

/** The latest finalized blocks, and the state of their writes to the store. Owned by `sync/finalize.ts`. */
export interface FinalizedState {
  /**
   * P34: the tip's height when this node was last fully synced. Former validators can still sign a conflicting block
   * for an old height. Up to `settledHeight`, such a block halts the node only if more than f of its signers are
   * current validators (`isByFormerOwners`).
   */
  settledHeight: Height;
  /**
   * The finalized blocks whose write to disk must end before the next height begins; null if there are none. During the
   * write, the node applies no other finalized blocks, because the tip has not advanced yet.
   */
  writing: Writing | null;
  /** Finalized blocks that are being written in the background. */
  readonly unstored: Unstored;
  /** The last finalized block, held in memory for peers that are still downloading its transactions. */
  last: Assembled | null;
  /** The IDs of the latest finalized blocks, to detect a fork without reading the store (P24). */
  readonly recentIds: Map<Height, BlockId>;
}

export type Build = Extract<Effect, { type: "build" }>;

export interface Neighbour {
  seat: Seat | null;
  /** The peer's signing key; null for an observer. */
  readonly key: PublicKey | null;
  /** The peer's session key, as proved in the link's handshake; null if the runtime has not reported that key. */
  readonly session: string | null;
  /**
   * The public key that the peer has proved to own on this link; null if it has sent no such proof. If the table's
   * parameter `submitters` lists this key, the peer may submit transactions and read the chain. If only `readers` lists
   * the key, the peer may read (P19, P42).
   */
  provenKey: PublicKey | null;
  /**
   * P41: the last message in which the peer announced its operator's requests. `motionIds` has the IDs of the motions
   * in that message.
   */
  standing?: Standing;
  motionIds?: readonly string[];
  /**
   * P42: the height at which this node last greeted the peer as a new reader. When a validator vouches for a peer, the
   * peer gains read access, and this node sends it a Status message. This field limits those messages to one per
   * height.
   */
  greetedAt?: Height;
  /**
   * A validator set change that this peer has sent, held here while its signatures are verified; otherwise null. Used
   * only if the peer has no right to submit transactions. Such a peer may still send validator set changes, but only
   * one at a time.
   */
  change: { readonly id: TxId; readonly tx: Transaction; readonly pendingAt: number } | null;
  /**
   * The monotonic time at which this peer last delivered a validator set change that proved to be forged. The node then
   * ignores the peer's changes for `FORGED_PAUSE_MS`.
   */
  forgedAtMs?: number;
  /** The mempool queue (lane) for this peer's transactions, used if the peer is not a validator. */
  readonly guestLane: GuestLane;
  /** True if the round trip to this peer is short (P35). */
  isNear: boolean;
  /**
   * Whether the peer is on this node's network. The value is `"unknown"` until the peer's Hello message arrives. Peers
   * on other networks are ignored.
   */
  network: "unknown" | "ours" | "other";
  /** The peer's messages for the next height, buffered until that height begins (P23). */
  ahead: WireMessage[];
  /** The height that the peer is deciding, according to its last Status message. */
  height: Height;
  /**
   * The height that the peer claims to be deciding. The claim is unverified, because the peer's message may be signed
   * by a validator set that this node does not know yet (P33).
   */
  claimedHeight?: Height;
  /** The rate limiter for the seat requests that this peer forwards on behalf of other nodes (P31). */
  readonly asks: TokenBucket;
  /** The rate limiter for this peer's own seat requests. */
  readonly ownAsks: TokenBucket;
  /**
   * Limits how often this node asks the peer for a transaction that the node already has (P19).
   *
   * Such a request is needed to preserve the peer's order. Suppose that the peer sends transaction B, and says that A
   * must come first. The node accepts B only after this same peer has delivered A. If the node got A only from other
   * peers, it must therefore request A from this peer too. The code calls A a gap (mempool/arrivals.ts).
   */
  readonly gapAsks: TokenBucket;
  /**
   * The transactions and blocks that this node has sent and that may still be in transit to this peer. Absent until the
   * node sends the first of them, and after the peer has restarted.
   */
  sent?: SentLog | undefined;
  /** The number of store lookups in progress for this peer. A large lookup counts as several lookups. */
  lookUps: number;
}

/**
 * The maximum number of messages for the next height that are buffered per peer. The peer resends dropped messages
 * after the next exchange of Status messages.
 */
export const AHEAD_PER_PEER_MAX = 64;
/**
 * The maximum number of store lookups in progress for one peer (P23). This node looks up each new transaction from a
 * peer, to check whether it is already final. At the limit, the node drops that peer's further transactions. They are
 * not lost, because pending transactions are announced again periodically.
 *
 * A lookup counts as 1, plus 1 for every 32 KiB of its IDs and transactions. The limit thus allows about 16 MiB. One
 * peer can have that much pending, and a validator that reconnects requests it all at once.
 */
export const LOOK_UPS_PER_PEER_MAX = 512;
/** How many IDs of finalized blocks are held in memory (`recentIds`). */
export const RECENT_IDS_MAX = 256;

export interface Examination {
  readonly parentId: BlockId;
  /** The log with this block's transactions appended. */
  readonly grown: Grown | null;
  /** The peers that may have the block's transactions. */
  readonly holders: readonly PeerId[];
  /**
   * The result of checking the block's VRF proof: a rejection, null if it is valid, or undefined while the check runs.
   */
  draw: Rejection | null | undefined;
  /**
   * The result of the duplicate check: undefined while the check runs, a Rejection if the block contains an already
   * finalized transaction, and null otherwise.
   */
  repeats: Rejection | null | undefined;
}

export interface Writing {
  /**
   * Present only when the node skips ahead to a recent block (an anchor), which is then the only entry of `blocks`.
   * Lists the validator set changes that lead up to the anchor (P22).
   */
  readonly steps?: readonly SeatStep[];
  /** The transaction IDs of the older blocks that sync skipped. Null if sync skipped no block (P22). */
  readonly skipped: LogPart | null;
  readonly blocks: readonly Assembled[];
  readonly grown: Grown;
  readonly synced: boolean;
  /** The new validator set if the last of these blocks changes it, otherwise null (P28). */
  readonly set: ValidatorSet | null;
}

/**
 * Identifies the range of blocks that an asynchronous result belongs to. A result is ignored unless its range is still
 * being processed.
 */
export interface RangeId {
  readonly peer: PeerId;
  readonly from: Height;
}

export interface Applying extends Arrived, Pick<Writing, "skipped" | "grown" | "blocks" | "set"> {
  verified: boolean;
  unrepeated: boolean;
}

/**
 * The chain's newest headers, which a peer sent during catch-up. They are held here while their certificate is
 * verified.
 */
export interface NewestBlocks extends RangeId {
  readonly headers: readonly Pick<Assembled, "blockId" | "header">[];
  /** The finality certificate of the highest block in `headers`. */
  readonly certificate: FinalityCertificate;
}

/**
 * How many transactions could be proposed now: the mempool's size, or the number of transactions that the chain can
 * still accept if that is smaller (P7, P19).
 */
export const proposable = ({ pool, log, table }: NodeState): number =>
  Math.min(poolSize(pool), Math.max(0, proposalLimit(table) - log.range.size));

/**
 * The longest time for which a node that has just started defers submissions (`holdUntilMs`). This is long enough to
 * connect to a peer and to get an anchor, the recent block at which the node restarts its log.
 */
const HOLD_MS = 10_000;

export function createNodeState(
  about: Pick<
    NodeState,
    "table" | "sets" | "signedGenesis" | "signingKey" | "newcomer" | "checkpoint" | "kept" | "retention"
  >,
  inOrder: boolean,
  core: State,
  log: Log,
  nowMs: number,
): NodeState {
  return {
    ...about,
    bySeat: createBySeat(),
    core,
    log,
    pool: createPool(),
    admission: createAdmission(),
    blocks: {
      assembly: createAssembly(),
      examined: new Map(),
      durable: new Set(),
      wants: createFetcher(),
      txsMax: firstSize(about.table),
      isBacklogged: false,
      gathering: null,
      changes: new Map(),
    },
    mempool: {
      submitter: null,
      early: new Map(),
      holdUntilMs: forgetsOldIds(about.table.params) ? nowMs + HOLD_MS : null,
      expired: new Set(),
      isExpiredChanged: false,
      wants: createFetcher(),
      outbox: [],
      hasForwarded: false,
      roundsHeld: new Map(),
      flushScheduled: false,
      forwards: fullBucket(),
      toRemind: null,
    },
    catchUp: {
      ancestry: about.checkpoint && about.checkpoint.height > core.tip.height ? createAncestry(about.checkpoint) : null,
      applying: null,
      newest: null,
      isUnserved: false,
    },
    finalized: {
      settledHeight: core.tip.height,
      writing: null,
      unstored: createUnstored(),
      last: null,
      recentIds: new Map(),
    },
    sync: createSync({ landmark: about.checkpoint?.height ?? 0, wholeUntil: inOrder ? IN_ORDER : 0 }),
    joining: createJoining(),
    history: createHistory(),
    peers: new Map(),
    retryScheduled: false,
    wantsChanged: false,
    storageFull: false,
    latenessMs: 0,
    accused: new Map(),
    seating: createSeatingState(nowMs),
    answering: createAnswering(),
    ...(hasStateCertificates(about.table.params.evm) && { execution: createExecution(core, nowMs) }),
  };
}
