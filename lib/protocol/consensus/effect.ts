/**
 * All effects of the consensus core. The runtime, which is the code that runs the core, carries them out in the order
 * given (step.ts lists the runtime's duties). The runtime's responses come back to the core as inputs. The validator
 * may crash between an effect and its response, and the simulator tests such crashes.
 */

import type { PeerId } from "@/lib/base/peer";
import type { Certificate, FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Evidence } from "@/lib/protocol/chain/evidence";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, Round, Seat, Seed, TxId } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment, ConsensusMessage } from "@/lib/protocol/chain/messages";
import type { NullifyReason, Slot, SlotMessage, Unsigned } from "@/lib/protocol/chain/votes";

export type Effect =
  | Persist
  | { readonly type: "send"; readonly to: PeerId; readonly message: ConsensusMessage }
  /**
   * Send to every peer, except validators that have been silent for so long that they must catch up by block sync
   * (P44).
   */
  | { readonly type: "broadcast"; readonly message: ConsensusMessage }
  | { readonly type: "schedule"; readonly timer: Timer }
  /**
   * Compute the VRF proof for (height, round) from the previous block's seed, and sign the commitment that carries the
   * proof (P5).
   */
  | { readonly type: "prove"; readonly height: Height; readonly round: Round; readonly seed: Seed }
  /** Build a fresh block from the mempool (P7). */
  | {
      readonly type: "build";
      readonly height: Height;
      readonly round: Round;
      readonly commitment: CheckedCommitment;
      readonly wallMs: number;
    }
  | CheckBlock
  /** Store a final block with its certificate, in one transaction (P12). */
  | { readonly type: "decide"; readonly blockId: BlockId; readonly certificate: FinalityCertificate }
  /**
   * P22: catch up by block sync, because `peer` has finalized `height` and this node has not. `round` is the round of
   * the peer's finality certificate.
   */
  | { readonly type: "behind"; readonly peer: PeerId; readonly height: Height; readonly round: Round }
  /** Send the finality certificate of this earlier height to a peer that needs it (P13). */
  | { readonly type: "serveDecision"; readonly peer: PeerId; readonly height: Height }
  | { readonly type: "evidence"; readonly evidence: Evidence }
  /**
   * P17: store the new vote floor. This validator may not vote below that height. This effect completes a recovery from
   * lost votes, so also clear the flag that the effect `forgot` stored.
   */
  | { readonly type: "raiseFloor"; readonly voteFloor: Height }
  /**
   * P17: store a flag that says that this validator may have lost its votes. The effect `raiseFloor` clears the flag.
   */
  | { readonly type: "forgot" }
  | { readonly type: "standDown"; readonly reason: StandDownReason }
  /** Broadcast and store both certificates of a fork, and stop permanently (P24). */
  | { readonly type: "halt"; readonly certificates: readonly [FinalityCertificate, FinalityCertificate] }
  /**
   * A new round has begun. A validator that has postponed forwarding transactions because it was busy may now forward
   * them (P19).
   */
  | { readonly type: "roundBegan" }
  /**
   * P31: the core has counted a vote from `seat`. The runtime records the time, to detect absent validators: a
   * validator that is not heard from for `awayMs` can be replaced.
   */
  | { readonly type: "heard"; readonly seat: Seat }
  | { readonly type: "note"; readonly note: Note };

/**
 * P16: asks the runtime to sign a vote and store it. The store has one record, called a slot, for each height, round
 * and kind of vote. The runtime must:
 * 1. Sign the vote and write it to its slot. In the same database transaction, write the certificates and blocks that
 *    justify the vote.
 * 2. Respond with the input `stored`, which carries the message that the slot now holds. If another process has already
 *    signed for this seat, that message may differ from `vote`.
 */
export interface Persist {
  readonly type: "persist";
  readonly slot: Slot;
  readonly vote: Unsigned<SlotMessage>;
  readonly certificates: readonly Certificate[];
  /** The blocks whose headers, transaction IDs and transactions must be stored durably together with the vote. */
  readonly blocks: readonly BlockId[];
}

/** P20: fetch the missing parts of a block, check the block against its parent, and respond with `blockChecked`. */
export interface CheckBlock {
  readonly type: "checkBlock";
  readonly blockId: BlockId;
  readonly height: Height;
  readonly parentId: BlockId;
  /** Null if the core knows only the block's ID, which it has learned from a certificate. */
  readonly header: Header | null;
  readonly txIds: readonly TxId[] | null;
  /** The seats that should have the block: its proposer, or the signers of its certificate. */
  readonly holders: readonly Seat[];
}

/**
 * A timer, which the runtime passes back to the core after `delayMs`. The core ignores the timer if the height, the
 * round or `entry` has changed since. `entry` is a counter that grows each time the core enters a round. The round
 * number alone is not enough, because the core enters the same round a second time when idle mode ends (P14).
 */
export interface Timer {
  readonly height: Height;
  readonly round: Round;
  readonly entry: number;
  readonly kind: TimerKind;
  readonly delayMs: number;
}

export type TimerKind = "clearing" | "idle" | "half" | "deadline" | "grace" | "hold" | "status" | "listen" | "collect";

/**
 * Why a validator stops voting and becomes an observer:
 * - `another-signer`: another process signs for its seat (P16).
 * - `memory-lost`: the validator has lost its stored votes, and the table is too small for a recovery (P17).
 * - `replaced`: a change of the validator set has taken its seat away (P32).
 */
export type StandDownReason = "another-signer" | "memory-lost" | "replaced";

/** An event for the trace and the web UI. No decision depends on a note. */
export type Note =
  | ({ readonly height: Height; readonly round: Round } & RoundNote)
  | { readonly type: "certified"; readonly certificate: Certificate }
  | { readonly type: "heardAgain"; readonly seat: Seat }
  | { readonly type: "listening"; readonly heard: number; readonly needed: number }
  | { readonly type: "voting" }
  | { readonly type: "amnesia"; readonly heard: number; readonly needed: number };

type RoundNote =
  | {
      readonly type: "entered";
      readonly cause: EntryCause;
      /**
       * Three delays, all counted from now: until the clearing phase (the pause at the start of a round) ends, until
       * the proposer may propose an empty block, and until the round times out.
       */
      readonly clearingMs: number;
      readonly idleMs: number;
      readonly deadlineMs: number;
    }
  | { readonly type: "drawn"; readonly committer: Seat; readonly proposer: Seat }
  | {
      readonly type: "proposed";
      readonly proposer: Seat;
      readonly blockId: BlockId;
      readonly carriedFrom: Round | null;
      readonly txCount: number;
    }
  | {
      readonly type: "counted";
      readonly kind: "attest" | "finality" | "nullify";
      readonly seat: Seat;
      readonly blockId: BlockId | null;
      readonly reason: NullifyReason | null;
    }
  | { readonly type: "refused"; readonly blockId: BlockId; readonly code: string; readonly detail: string }
  /**
   * P44: `seat` did not vote in this failed round, and is now marked as silent. Until it is heard from again, this node
   * may skip the rounds in which `seat` is the committer or the proposer.
   */
  | { readonly type: "silent"; readonly seat: Seat }
  /** P44: the round was skipped because its leader, `seat`, is silent. A `certified` note for the round follows. */
  | { readonly type: "skipped"; readonly seat: Seat };

/** Why a round was entered. `idleEnded` means that the same round was entered again when idle mode ended (P14). */
export type EntryCause = "start" | "restart" | "decided" | "nullified" | "attested" | "grace" | "idleEnded";
