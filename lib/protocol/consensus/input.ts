/**
 * All inputs of the consensus core: verified messages, timers, and the runtime's responses to the core's effects. The
 * runtime is the code that runs the core (step.ts).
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
  /**
   * A peer's Status that this node responds to (P13) but does not learn from, because this node has not yet synced up
   * to its trusted checkpoint (P34).
   */
  | { readonly type: "untrustedStatus"; readonly from: PeerId; readonly status: Status }
  /** A peer has connected. `seat` is null for an observer. */
  | { readonly type: "peerUp"; readonly peer: PeerId; readonly seat: Seat | null }
  | { readonly type: "peerDown"; readonly peer: PeerId }
  /** The link to this peer has low latency (P35). */
  | { readonly type: "near"; readonly peer: PeerId }
  /** The peer, which is an observer, has reported that it has links to a quorum of validators (P13). */
  | { readonly type: "linked"; readonly peer: PeerId }
  /** `lateMs`: how long after its due time the timer was delivered. */
  | { readonly type: "timer"; readonly timer: Timer; readonly lateMs: number }
  /**
   * The response to `persist`. `asked` is the vote or proposal that the core wanted to store. `message` is what the
   * store now holds for that height, round and kind, and may differ from `asked` (P16).
   */
  | { readonly type: "stored"; readonly asked: Unsigned<SlotMessage>; readonly message: SlotMessage }
  /** The response to `prove`. */
  | { readonly type: "proved"; readonly commitment: CheckedCommitment }
  /** The response to `build`. */
  | { readonly type: "built"; readonly height: Height; readonly round: Round; readonly block: BuiltBlock }
  /** The response to `checkBlock`, once the runtime has all transactions of the block. */
  | ({ readonly type: "blockChecked"; readonly parentId: BlockId; readonly fault: Rejection | null } & BuiltBlock)
  /**
   * P38: the rules for sealed transactions now allow this validator to attest this valid block. For example, the
   * validator may have had to wait until its decryption shares (answers) for earlier blocks were on the chain.
   */
  | { readonly type: "answered"; readonly blockId: BlockId }
  /**
   * Makes the core send a Status, which tells the recipients this node's height.
   * - With `peer`, it goes only to that peer, which has just been allowed to read the chain (P42).
   * - Without `peer`, it goes to all peers. A newcomer does this, because validators need its height to give it a seat
   *   (P31).
   */
  | { readonly type: "tellHeight"; readonly peer?: PeerId }
  /**
   * A block is final, and is stored or being stored (P12). This is the response to `decide`, or the result of a sync.
   */
  | {
      readonly type: "decided";
      readonly tip: Tip;
      readonly certificate: FinalityCertificate | null;
      /**
       * Present if the validator set changes with this block. The runtime then passes the new set's `table` to `step`
       * together with this input.
       */
      readonly seating?: Seating;
    }
  /** The response to `raiseFloor`. */
  | { readonly type: "floorRaised"; readonly voteFloor: Height }
  /** The number of transactions that are waiting in the mempool. */
  | { readonly type: "pool"; readonly waiting: number }
  /** The validator resumes after a pause, or after a fault that may have dropped its messages. Ends idle mode. */
  | { readonly type: "woke" }
  /** A user asks to end idle mode (P14). */
  | { readonly type: "exitIdle" }
  /**
   * P17: this validator may have lost its votes, because its store is damaged. Either a record fails its checksum, or
   * the birth mark (a hash that is written when the store is created) is missing.
   */
  | { readonly type: "forgot" }
  /**
   * P43: a revival (the agreed restart of a stuck table) has reached one of its two steps. Either this validator has
   * promised to take part, or the revival is now open (`isOpen`), which means that voting resumes. The runtime has
   * begun to store the revival.
   */
  | { readonly type: "revival"; readonly revival: Revival; readonly seat: Seat }
  /** Two finality certificates of one height for different blocks (P24). */
  | { readonly type: "forked"; readonly certificates: readonly [FinalityCertificate, FinalityCertificate] };

/** The seats of this node and its peers from the next height on (P28). */
export interface Seating {
  /** This node's seat, or null for an observer. */
  readonly seat: Seat | null;
  /**
   * This node's seat in the validator set that decided the new tip. It may differ from `state.seat`. Sync can jump
   * ahead to a recent block (P22), and the seats may have been renumbered in the blocks that it skipped.
   */
  readonly seatAtTip: Seat | null;
  readonly peers: ReadonlyMap<PeerId, Seat | null>;
  /**
   * P36: true if this node is joining the validator set with a key that may have been used with a different store
   * before. The key may then have signed votes that this node's store lacks.
   */
  readonly mayHaveVoted?: boolean | undefined;
}

export interface BuiltBlock {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
}
