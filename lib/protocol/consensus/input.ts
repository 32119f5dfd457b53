/**
 * All inputs of the core: verified messages, timers, and the responses to its effects. Recordings contain them, so their
 * names stay as they are.
 */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, Round, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment, VerifiedMessage } from "@/lib/protocol/chain/messages";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { Status } from "@/lib/protocol/chain/status";
import type { Tip } from "@/lib/protocol/chain/validity";
import type { SlotMessage, Unsigned } from "@/lib/protocol/chain/votes";
import type { Timer } from "./effect";

/** The time of an input. Rounds are measured on the monotonic clock, timestamps are taken from the wall clock. */
export interface Instant {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

export type Input =
  | { readonly type: "message"; readonly from: PeerId; readonly message: VerifiedMessage }
  /** A Status that the node answers (P13) but does not believe, because the node is below its checkpoint (P34). */
  | { readonly type: "untrustedStatus"; readonly from: PeerId; readonly status: Status }
  | { readonly type: "peerUp"; readonly peer: PeerId /** Null for an observer. */; readonly seat: Seat | null }
  | { readonly type: "peerDown"; readonly peer: PeerId }
  /** Messages reach this neighbour in little time (P35). */
  | { readonly type: "near"; readonly peer: PeerId }
  /** This observer says that it has links to all validators (P13). */
  | { readonly type: "linked"; readonly peer: PeerId }
  /** `lateMs`: how long after its due time the timer was delivered. */
  | { readonly type: "timer"; readonly timer: Timer; readonly lateMs: number }
  /** Answers `persist`: what the slot holds durably, which is not necessarily what was `asked` (P16). */
  | { readonly type: "stored"; readonly asked: Unsigned<SlotMessage>; readonly message: SlotMessage }
  /** Answers `prove`. */
  | { readonly type: "proved"; readonly commitment: CheckedCommitment }
  /** Answers `build`. */
  | { readonly type: "built"; readonly height: Height; readonly round: Round; readonly block: BuiltBlock }
  /** Answers `checkBlock`, once all transactions of the block are here. */
  | ({ readonly type: "blockChecked"; readonly parentId: BlockId; readonly fault: Rejection | null } & BuiltBlock)
  /** P38: this validator is far enough with its answers to attest this valid block. */
  | { readonly type: "answered"; readonly blockId: BlockId }
  /** Sends a Status: to all peers if this node asks for a seat (P31), or to a peer that may read from now on (P42). */
  | { readonly type: "tellHeight"; readonly peer?: PeerId }
  /** This block is final and stored: the response to `decide`, or the result of a sync. */
  | {
      readonly type: "decided";
      readonly tip: Tip;
      readonly certificate: FinalityCertificate | null;
      /** Present if the next height is decided by another set of validators, whose configuration comes with this input. */
      readonly seating?: Seating;
    }
  /** Answers `raiseFloor`. */
  | { readonly type: "floorRaised"; readonly voteFloor: Height }
  /** How many transactions wait in the pool. */
  | { readonly type: "pool"; readonly waiting: number }
  /** The validator goes on after a pause, or after a fault that may have dropped its messages. Ends idle mode. */
  | { readonly type: "woke" }
  /** A user asks to end idle mode (P14). */
  | { readonly type: "exitIdle" }
  /** The store is damaged: a record fails its checksum, or the mark of its creation is missing (P17). */
  | { readonly type: "forgot" }
  /** P43: this seat promises a revival, or opens it. The host has begun to store that. */
  | { readonly type: "revival"; readonly revival: Revival; readonly seat: Seat }
  /** Two finality certificates of one height for different blocks (P24). */
  | { readonly type: "forked"; readonly certificates: readonly [FinalityCertificate, FinalityCertificate] };

/** Who has which seat from the next height on (P28). */
export interface Seating {
  /** The own seat; null for an observer. */
  readonly seat: Seat | null;
  /** The own seat in the set that decided the new tip. An anchor can skip changes that have renumbered the seats (P22). */
  readonly seatAtTip: Seat | null;
  readonly peers: ReadonlyMap<PeerId, Seat | null>;
  /** P36: true if a newcomer that gets its seat here may have voted with another store. */
  readonly mayHaveVoted?: boolean | undefined;
}

export interface BuiltBlock {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
}
