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
   * A peer's Status that arrived before this node reached its trusted checkpoint (P34). The core only sends the peer
   * the messages that the peer lacks (P13). The core does not trust the Status, and learns nothing from it.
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
   * The response to the effect `persist`. `asked` is the vote or proposal that the core wanted to store. `message` is
   * what the store now holds for that height, round and kind of message. The two can differ if another process has
   * already signed for this seat (P16).
   */
  | { readonly type: "stored"; readonly asked: Unsigned<SlotMessage>; readonly message: SlotMessage }
  /** The response to `prove`. */
  | { readonly type: "proved"; readonly commitment: CheckedCommitment }
  /** The response to `build`. */
  | { readonly type: "built"; readonly height: Height; readonly round: Round; readonly block: BuiltBlock }
  /** The response to `checkBlock`, once the runtime has all transactions of the block. */
  | ({ readonly type: "blockChecked"; readonly parentId: BlockId; readonly fault: Rejection | null } & BuiltBlock)
  /**
   * P38: the runtime permits this validator to attest the block. On a table with sealed transactions, even a valid
   * block needs this permission. For example, the runtime may wait until the chain contains this validator's "answers"
   * for earlier blocks. Answers are decryption shares.
   */
  | { readonly type: "answered"; readonly blockId: BlockId }
  /**
   * Makes the core send a Status, which tells the recipients this node's height.
   * - If `peer` is set, only that peer gets the Status. Used when the peer has just been allowed to read the chain
   *   (P42).
   * - Otherwise all peers get the Status. Used when this node is asking for a seat, because the validators must know
   *   its height before they give it one (P31).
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
       * The new seat numbers of this node and its peers. Present only if this block changes the validator set. In that
       * case, the `table` argument of the same `step` call must already describe the new set.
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
   * the birth mark is missing. The birth mark is a hash that is written when the store is created.
   */
  | { readonly type: "forgot" }
  /**
   * P43: reports progress in a revival (the agreed restart of a stuck table). The runtime sends this input at two
   * points, each time after it has begun to store `revival`:
   * - when this validator has promised to take part (`revival.isOpen` is false)
   * - when all participants have promised, so that voting resumes (`revival.isOpen` is true)
   */
  | { readonly type: "revival"; readonly revival: Revival; readonly seat: Seat }
  /** Two finality certificates of one height for different blocks (P24). */
  | { readonly type: "forked"; readonly certificates: readonly [FinalityCertificate, FinalityCertificate] };

/** The seats of this node and its peers from the next height on (P28). */
export interface Seating {
  /** This node's seat, or null for an observer. */
  readonly seat: Seat | null;
  /**
   * This node's seat in the validator set that decided the new tip. It usually equals `state.seat`. The two can differ
   * if sync has jumped over a block that renumbered the seats (P22).
   */
  readonly seatAtTip: Seat | null;
  readonly peers: ReadonlyMap<PeerId, Seat | null>;
  /**
   * P36: true if this node's key may have signed votes that are missing from this node's store. That is possible if the
   * key comes from a key file, because an earlier process may have used the same file with another store.
   */
  readonly mayHaveVoted?: boolean | undefined;
}

export interface BuiltBlock {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
}
