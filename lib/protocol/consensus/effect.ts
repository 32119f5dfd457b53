/**
 * All effects of the core, which the host carries out in the order given (step.ts lists its duties). Responses come back
 * as inputs. The validator may crash between an effect and its response; the simulator makes it do so.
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
  /** To every peer. */
  | { readonly type: "broadcast"; readonly message: ConsensusMessage }
  | { readonly type: "schedule"; readonly timer: Timer }
  /** Prove the VRF of (height, round) with the seed before that height, and sign the commitment (P5). */
  | { readonly type: "prove"; readonly height: Height; readonly round: Round; readonly seed: Seed }
  /** Build a fresh block from the pool (P7). */
  | {
      readonly type: "build";
      readonly height: Height;
      readonly round: Round;
      readonly commitment: CheckedCommitment;
      readonly wallMs: number;
    }
  | CheckBlock
  /** Store a final block with its proof, in one transaction (P12). */
  | { readonly type: "decide"; readonly blockId: BlockId; readonly certificate: FinalityCertificate }
  /** A peer has this final height, which is missing here: catch up (P22). `round` is that of its certificate. */
  | { readonly type: "behind"; readonly peer: PeerId; readonly height: Height; readonly round: Round }
  /** A peer is still at this earlier height: send it the finality certificate (P13). */
  | { readonly type: "serveDecision"; readonly peer: PeerId; readonly height: Height }
  | { readonly type: "evidence"; readonly evidence: Evidence }
  /** Store the vote floor, below which this seat never votes again, and clear the mark that `forgot` set (P17). */
  | { readonly type: "raiseFloor"; readonly voteFloor: Height }
  /** Store a mark that own votes may have been lost; it holds until the vote floor is above them (P17). */
  | { readonly type: "forgot" }
  | { readonly type: "standDown"; readonly reason: StandDownReason }
  /** Store both certificates, broadcast them, and stop for good (P24). */
  | { readonly type: "halt"; readonly certificates: readonly [FinalityCertificate, FinalityCertificate] }
  /** A round has begun, so a busy validator may forward transactions again (P19). */
  | { readonly type: "roundBegan" }
  /** A vote of this seat was counted, so its validator is not absent (P31). */
  | { readonly type: "heard"; readonly seat: Seat }
  | { readonly type: "note"; readonly note: Note };

/**
 * P16: sign the vote, write it to its slot together with the certificates and blocks that justify it, in one
 * transaction, then answer `stored` with what the slot holds.
 */
export interface Persist {
  readonly type: "persist";
  readonly slot: Slot;
  readonly vote: Unsigned<SlotMessage>;
  readonly certificates: readonly Certificate[];
  /** Blocks whose header, ids and bodies must be durable with the vote. */
  readonly blocks: readonly BlockId[];
}

/** P20: fetch what is missing of a block, check it against its parent, and answer `blockChecked`. */
export interface CheckBlock {
  readonly type: "checkBlock";
  readonly blockId: BlockId;
  readonly height: Height;
  readonly parentId: BlockId;
  /** Null when only the id is known, from a certificate. */
  readonly header: Header | null;
  readonly txIds: readonly TxId[] | null;
  /** Seats that should have it: its proposer, or those who attested it. */
  readonly holders: readonly Seat[];
}

/**
 * Only a timer of the current (height, round, entry) counts. Height and round are not enough: a round that leaves idle
 * mode is entered a second time (P14).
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
 * P16: the slot holds a message of another signer. P17: memory was lost, and the table is too small to recover. P32: the
 * seat was given to somebody else.
 */
export type StandDownReason = "another-signer" | "memory-lost" | "replaced";

/** What happened, for the trace and the page. No decision depends on a note. */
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
      /** From now until the clearing phase ends, an empty block is due, and the round may be nullified. */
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
  /** P44: this seat did not vote in this failed round, and is skipped from now on. */
  | { readonly type: "silent"; readonly seat: Seat }
  /** P44: the nullification certificate that follows ends this silent leader's round early. */
  | { readonly type: "skipped"; readonly seat: Seat };

/** Why a round was entered. `roused`: the same round again, because it left idle mode (P14). */
export type EntryCause = "start" | "restart" | "decided" | "nullified" | "attested" | "grace" | "idleEnded";
