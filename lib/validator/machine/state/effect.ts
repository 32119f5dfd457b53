/**
 * The inputs and effects of the state machine (validator.ts). The runtime performs the effects with real clocks, keys
 * and disks, and the simulator performs them with simulated ones. The input that reports an effect's result repeats the
 * effect's `purpose`, so that the state machine can tell which effect the result belongs to.
 */

import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { VrfCheck } from "@/lib/protocol/chain/checks";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, ChangeId, Height, PublicKey, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { LogPart } from "@/lib/protocol/chain/logPart";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { Approval, SeatChange, VouchScope } from "@/lib/protocol/chain/seatChange";
import type { Motion } from "@/lib/protocol/chain/standing";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Tip } from "@/lib/protocol/chain/validity";
import type { SignatureCheck, SlotMessage, Unsigned } from "@/lib/protocol/chain/votes";
import type { Effect, Note, Timer } from "@/lib/protocol/consensus/effect";
import type { Input } from "@/lib/protocol/consensus/input";
import type { LaneId } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { FinalBlock, TxPlace } from "@/lib/validator/records/blocks";
import type { WriteBatch } from "@/lib/validator/records/writes";
import type { ClientId, RequestId, SubmitResponse } from "./admissionState";
import type { AnsweringEffect, AnsweringInput } from "./answeringState";
import type { HistoryInput, HistoryIo } from "./historyState";
import type { NewestBlocks, RangeId } from "./state";

export type NodeEffect =
  | AnsweringEffect
  | { readonly type: "send"; readonly to: readonly PeerId[]; readonly message: WireMessage }
  | { readonly type: "schedule"; readonly timer: NodeTimer; readonly delayMs: number }
  /**
   * Write `batch` in one durable database transaction. If `vote` is set, also sign the vote and store it, unless a vote
   * of the same kind is already stored for that height and round (P16).
   */
  | {
      readonly type: "write";
      readonly batch: WriteBatch;
      readonly vote: Unsigned<SlotMessage> | null;
      readonly purpose: WritePurpose;
    }
  | { readonly type: "lookUp"; readonly ids: readonly TxId[]; readonly purpose: LookUpPurpose }
  /** Compute the VRF proof for the input `alpha`, and sign the commitment message that carries the proof (P5). */
  | { readonly type: "prove"; readonly height: Height; readonly round: Round; readonly alpha: Bytes }
  /**
   * Verify the VRF proof in a block's header (P20). The validator does not emit this effect if it has already verified
   * the same proof in the round's `commitment` message.
   */
  | { readonly type: "verifyDraw"; readonly blockId: BlockId; readonly check: VrfCheck }
  | ({ readonly type: "verifyRange"; readonly checks: readonly SignatureCheck[] } & RangeId)
  /** Verify the signatures of the validator set change in transaction `id` (P29). */
  | { readonly type: "verifyChange"; readonly id: TxId; readonly checks: readonly SignatureCheck[] }
  /**
   * Verify the signatures of a peer's answers, which are decryption shares for encrypted transactions (P38). The input
   * that reports the result must repeat `delivery`.
   */
  | { readonly type: "verifyAnswers"; readonly delivery: Delivery; readonly checks: readonly SignatureCheck[] }
  /** Sign a seat request or an approval with this node's signing key (P31). */
  | { readonly type: "signSeating"; readonly bytes: Bytes; readonly purpose: SeatingPurpose }
  /**
   * Respond to a peer's sync request from the store (P22). With `count`, send up to that many blocks, or only their headers.
   * With `logSizeMin`, send an anchor: a recent block at which the peer can start its log.
   */
  | ({ readonly type: "serveRange"; readonly to: PeerId; readonly from: Height } & (
      | { readonly count: number; readonly headersOnly?: true }
      | { readonly logSizeMin: number; readonly tipHeight: Height }
    ))
  /** Send the finality certificate of one height to a peer (P13). */
  | { readonly type: "serveCertificate"; readonly to: PeerId; readonly height: Height }
  /** Process a message that was buffered because it arrived before its height began. */
  | { readonly type: "reconsider"; readonly from: PeerId; readonly message: WireMessage }
  /** Perform a store call or a signature check for the history fetcher, which downloads old blocks (P22). */
  | { readonly type: "historyIo"; readonly io: HistoryIo }
  /** Respond to a client that waits for old blocks to be downloaded. `blocks` is empty if nothing was downloaded. */
  | { readonly type: "answerReader"; readonly reader: number; readonly blocks: readonly FinalBlock[] }
  /** Respond to a submission, with one response for each transaction of the request. */
  | { readonly type: "respond"; readonly request: RequestId; readonly responses: readonly SubmitResponse[] }
  | { readonly type: "blame"; readonly peer: PeerId; readonly rejection: Rejection }
  | { readonly type: "trace"; readonly note: NodeNote }
  /** The stored chain does not lead to the checkpoint, so the node must stop (P34). */
  | { readonly type: "wrongChain"; readonly rejection: Rejection }
  | Extract<Effect, { type: "standDown" | "halt" }>;

export type SeatingPurpose =
  | { readonly type: "consent"; readonly change: SeatChange }
  | ({ readonly type: "approval"; readonly id: ChangeId } & Omit<Approval, "signature">);

export type NodeTimer =
  | { readonly type: "consensus"; readonly timer: Timer }
  /** Forward the queued transactions (`outbox`) to the validators. */
  | { readonly type: "flush" }
  /**
   * Process the waiting submissions. Either their batching delay has ended, or they have waited too long for room in
   * the mempool.
   */
  | { readonly type: "admission" }
  /** The batching delay has ended: build the proposal. */
  | { readonly type: "gather" }
  /** Announce this node's pending transactions again, in case a peer missed them. */
  | { readonly type: "remind" }
  /** Retry requests that got no response. */
  | { readonly type: "retry" }
  /** Wake the history fetcher. `atMs` is the deadline on the monotonic clock for which this timer was set. */
  | { readonly type: "history"; readonly atMs: number }
  /** Re-evaluate absent validators and seat requests (P31). */
  | { readonly type: "seating" };

export type WritePurpose =
  | { readonly type: "slot"; readonly asked: Unsigned<SlotMessage> }
  | { readonly type: "final"; readonly tip: Tip; readonly certificate: FinalityCertificate }
  /** The background write of a finalized block. The validator began the next height without waiting for this write. */
  | { readonly type: "background" }
  | Submitted
  | { readonly type: "floor"; readonly voteFloor: Height }
  | { readonly type: "requests" }
  | { readonly type: "fork" }
  | { readonly type: "nothing" };

export interface Submitted {
  readonly type: "submitted";
  readonly taken: readonly Storing[];
}

/** A transaction that is being stored, and its position in its request. */
export interface Storing {
  readonly request: RequestId;
  readonly at: number;
  readonly id: TxId;
  readonly duplicate: boolean;
}

/**
 * Says why the node asks the store whether some transactions are already final. `tip` is the finalized height at the
 * time of the query.
 */
export type LookUpPurpose =
  | { readonly type: "submit"; readonly request: RequestId; readonly tip: Height }
  | {
      readonly type: "deliver";
      readonly from: PeerId;
      readonly txs: readonly Transaction[];
      /** The sender's queue (lane) in the mempool, recorded here in case the sender's link closes during the lookup. */
      readonly lane?: LaneId;
      /** For each transaction, the ID of the transaction that must be ordered before it, if any (P19). */
      readonly after: readonly (TxId | null)[];
      /**
       * P19: the sender's log size when it sent these transactions, or 0 if it stated none. The sender claims that the
       * transactions were still pending then. If one has become final since, its log index is at least this value.
       */
      readonly pendingAt: number;
      /** The sender has sent the transactions to every validator (P19). */
      readonly toAll?: true;
      /**
       * The key that signed each transaction. Present only if the transactions are answers, which hold validators'
       * decryption shares (P38).
       */
      readonly signers?: readonly PublicKey[];
      readonly tip: Height;
    }
  /** A validator set change that this node submits itself (P29). */
  | { readonly type: "change"; readonly tx: Transaction; readonly tip: Height }
  /** This validator's own answers: its decryption shares for encrypted transactions (P38). */
  | { readonly type: "answers"; readonly tip: Height }
  | { readonly type: "announce"; readonly from: PeerId }
  | { readonly type: "block"; readonly blockId: BlockId }
  | ({ readonly type: "range" } & RangeId);

/**
 * Transactions that a peer has sent and that are not in the mempool yet. The node asks the store whether their `ids`
 * are already final.
 */
export interface Delivery {
  readonly ids: readonly TxId[];
  readonly purpose: Extract<LookUpPurpose, { type: "deliver" }>;
}

/**
 * P41, P43: an operator's request for a motion or a revival. A motion changes the parameters or removes a validator. A
 * revival restarts a stuck table.
 */
export type OperatorRequest =
  | Motion
  | { readonly type: "revive"; readonly tipId: BlockId; readonly without: readonly PublicKey[] };

export type NodeInput =
  | AnsweringInput
  | {
      readonly type: "peerUp";
      readonly peer: PeerId;
      readonly seat: number | null;
      /** The signing key of a peer that has no seat yet but may request one (P31). */
      readonly key?: PublicKey | null;
      /**
       * The peer's session key, from the link's handshake. A peer can later send a proof that it may submit
       * transactions. The node accepts that proof only if it was made for this session key (P19).
       */
      readonly session?: string | null;
    }
  | { readonly type: "peerDown"; readonly peer: PeerId }
  /** The measured round-trip time to this peer is short (P35). */
  | { readonly type: "near"; readonly peer: PeerId }
  /**
   * P42: a known validator has refused to let this node read the chain. `atMs` is the Unix time of the refusal.
   * Default: now.
   */
  | { readonly type: "turnedAway"; readonly atMs?: number | undefined }
  /**
   * A message from a peer. The runtime has already verified the signatures and proofs of consensus messages, seat
   * requests and approvals. Any other message is unchecked, and its handler must validate it.
   */
  | { readonly type: "message"; readonly from: PeerId; readonly message: Verified<WireMessage> }
  | { readonly type: "timer"; readonly timer: NodeTimer; readonly lateMs: number }
  | {
      readonly type: "submit";
      readonly request: RequestId;
      readonly txs: readonly Transaction[];
      /**
       * The gateway client that submits the transactions. Absent if the node's own user submits them, for example from
       * the tab that runs the node.
       *
       * The node refuses a gateway client that exceeds the quota on pending encrypted transactions. The node's own user
       * gets backpressure instead, because a refusal could lose a payload that the tab is resubmitting. A tab resubmits
       * a payload when a validator set change has invalidated its encryption.
       */
      readonly client?: ClientId | undefined;
      /**
       * P19: set only if the client retries a submission that got no response. The value is the number of final
       * transactions (the log size) before the client's first attempt. If the first attempt succeeded, its transactions
       * are in the log at this index or later.
       */
      readonly retryFrom?: number | undefined;
    }
  /** The client no longer wants this request to wait for room in the mempool. */
  | { readonly type: "withdraw"; readonly request: RequestId }
  | { readonly type: "written"; readonly purpose: WritePurpose; readonly slot: SlotMessage | null }
  /** A submission could not be written, because the disk is full. */
  | { readonly type: "notWritten"; readonly purpose: Submitted }
  | {
      readonly type: "lookedUp";
      readonly purpose: LookUpPurpose;
      readonly ids: readonly TxId[];
      readonly places: readonly (TxPlace | null)[];
    }
  /** The result of `verifyDraw`. `beta` is the VRF output, or null if the proof is invalid. */
  | { readonly type: "drawVerified"; readonly blockId: BlockId; readonly beta: Bytes | null }
  | ({ readonly type: "rangeVerified"; readonly valid: boolean } & RangeId)
  | { readonly type: "seatingSigned"; readonly purpose: SeatingPurpose; readonly signature: Bytes }
  /** The user vouches for (trusts) a newcomer (P31). */
  | { readonly type: "vouch"; readonly key: PublicKey; readonly seat: VouchScope }
  /**
   * The user gives up this validator's seat permanently. The seat goes to the newcomer `successor`, or is removed if
   * `successor` is null.
   */
  | { readonly type: "leave"; readonly successor: PublicKey | null }
  | { readonly type: "operatorRequest"; readonly request: OperatorRequest }
  /** The user withdraws one of the operator's requests (a vouch, motion, revival or request to leave) by its ID. */
  | { readonly type: "retract"; readonly id: string }
  | { readonly type: "answersVerified"; readonly delivery: Delivery; readonly valid: boolean }
  | { readonly type: "changeVerified"; readonly id: TxId; readonly valid: boolean }
  /**
   * A peer claims to have finalized a later height, so it may be able to serve the blocks up to that height (P33). The
   * claim is unverified, because the peer's message may be signed by a validator set that this node does not know yet.
   */
  | { readonly type: "ahead"; readonly peer: PeerId; readonly height: Height }
  | { readonly type: "history"; readonly input: HistoryInput }
  /**
   * E19: a progress report (`ExecutionProgress`) from the executor, which derives the Ethereum chain from final blocks.
   * executionState.ts describes the fields.
   */
  | {
      readonly type: "executed";
      readonly keepFrom: Height;
      readonly isReady: boolean;
      readonly settledFrom?: Height | undefined;
    }
  | Extract<Input, { type: "proved" | "forked" | "woke" | "exitIdle" | "forgot" }>
  /**
   * P22: the disk has become almost full (`full` is true), or has free space again (`full` is false). `prune` tells the
   * node to free space by pruning as many old blocks as it may.
   */
  | { readonly type: "storageFull"; readonly full: boolean; readonly prune?: true };

/** The events that the machine reports to the trace, including those of the consensus core. */
export type NodeNote =
  | Note
  | {
      readonly type: "final";
      readonly tip: Tip;
      readonly header: Header;
      readonly certificate: FinalityCertificate | null;
      readonly txIds: readonly TxId[];
      readonly synced: boolean;
      /**
       * The IDs of the transactions in the blocks that sync skipped to reach this block; null if it skipped none. The
       * node downloads the skipped blocks later (P22).
       */
      readonly skipped: LogPart | null;
    }
  | { readonly type: "pooled"; readonly ids: readonly TxId[]; readonly own: boolean }
  /**
   * The node has dropped these submitted transactions from its mempool (P19). This happens when the node skips blocks
   * and cannot tell whether those blocks contain the transactions.
   */
  | { readonly type: "expired"; readonly ids: readonly TxId[] }
  /** This node accepted these transactions, but has since lost the right to submit, so its peers refuse them (P19). */
  | { readonly type: "unsendable"; readonly ids: readonly TxId[] }
  /**
   * P18: the validator with `signingKey` has signed two conflicting messages. `seat` is its seat in the current
   * validator set.
   */
  | {
      readonly type: "accused";
      readonly seat: Seat;
      readonly signingKey: PublicKey;
      readonly height: Height;
      readonly round: Round;
    }
  /** A new validator set takes effect at height `from` (P28). */
  | { readonly type: "seated"; readonly from: Height }
  /** Tells the UI to refresh its lists of seat requests, approvals and absent validators (P31). */
  | { readonly type: "standIns"; readonly away: readonly { readonly seat: Seat; readonly forMs: number }[] }
  /** Former validators signed a conflicting block for a past height. This node keeps its own block (P34). */
  | { readonly type: "disputed"; readonly height: Height; readonly blockIds: readonly [BlockId, BlockId] }
  | { readonly type: "behind"; readonly by: number }
  /**
   * The chain's newest headers, received while sync is still downloading earlier blocks. The headers form a hash chain,
   * so the certificate of the last header proves that all of them are final.
   */
  | ({ readonly type: "newest" } & Pick<NewestBlocks, "headers" | "certificate">)
  | { readonly type: "unserved"; readonly by: number }
  /** The node has dropped the blocks before this height, except for the validator set changes (P22). */
  | { readonly type: "kept"; readonly height: Height }
  /**
   * The newest block that changed the validator set. The table's join URLs name this block as their checkpoint (P34).
   * Reported only in genesis version 3.
   */
  | { readonly type: "checkpoint"; readonly height: Height; readonly blockId: BlockId }
  /**
   * This node cannot sync, because every peer that is ahead has pruned the next block, and the node cannot skip that
   * block (P22). `by` is the number of blocks by which the node is behind. `firstKept` is the lowest height that these
   * peers claim to have kept, and is unverified.
   */
  | { readonly type: "pruned"; readonly by: number; readonly firstKept: Height }
  /**
   * The number of blocks that sync skipped and that still have to be downloaded. `pruned` is set if the peers have
   * pruned those blocks (P22).
   */
  | { readonly type: "missing"; readonly blocks: number; readonly pruned?: true };
