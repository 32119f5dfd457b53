/**
 * P41, P43: the Standing message. A node sends it to tell its peers which software release it runs, and what its
 * operator has requested. The message has no signature, because the connection already authenticates the sender.
 *
 * An operator can request a revival, which restarts a table that can no longer form a quorum. A revival has three
 * steps:
 * 1. Each participating validator sends a report of its state. All reports together are the "plan".
 * 2. Each participant stores the plan durably, and tells the others. This is called "promising" the plan.
 * 3. Once all participants have promised the same plan, each resumes voting. This is called "opening" the plan.
 */
import { type Amendment, amendmentPart } from "./amendment";
import { flag, hexOf, listUpTo, literal, nullable, refine, struct, textUpTo, u32, u64, union } from "./codec";
import {
  type BlockId,
  blockIdPart,
  type Height,
  idOf,
  type PublicKey,
  publicKeyPart,
  type Round,
  type Seat,
} from "./ids";
import { pack } from "./packing";
import { SEATS_MAX } from "./validatorSet";

/**
 * A motion: a request to amend the parameters or to remove a validator. It takes effect when the operators of a quorum
 * of validators have made the same request.
 */
export type Motion =
  | { readonly type: "amend"; readonly amendment: Amendment }
  | { readonly type: "remove"; readonly key: PublicKey };

export interface Standing {
  readonly type: "standing";
  readonly release: string;
  /** If the sender has lost its stored votes, the first height at which it may vote again (P17); otherwise 0. */
  readonly lostUntil: Height;
  readonly vouched: readonly PublicKey[];
  readonly motions: readonly Motion[];
  readonly revival: RevivalStanding | null;
  /**
   * The revival that the sender has promised to join, or null. For a revival at height h, the sender reports it until
   * block h + 2 is final, so that slower peers still learn of it.
   */
  readonly bound: Revival | null;
}

export interface RevivalStanding {
  readonly report: RevivalReport;
  /**
   * The ID of the revival plan that the sender has stored durably ("promised"), or null if there is none. A plan
   * consists of the reports of all validators that take part in the revival.
   */
  readonly promised: string | null;
}

export interface RevivalReport {
  /** When the operator requested the revival, in milliseconds. If the operator asks twice, the two times differ. */
  readonly nonce: number;
  readonly tipId: BlockId;
  /** The validators that do not take part in the revival, in ascending order. */
  readonly without: readonly PublicKey[];
  /**
   * The sender's round at the height after `tipId`. If the sender has promised a higher round in an earlier attempt at
   * a revival, the field holds that round instead.
   */
  readonly round: Round;
  /** The sender's newest finality vote at the height after `tipId`. */
  readonly vote: { readonly round: Round; readonly blockId: BlockId; readonly hasBlock: boolean } | null;
  readonly isLost: boolean;
}

/**
 * What the consensus core and the store need to know about a revival (the agreed restart of a stuck table). A validator
 * creates this record when it promises to take part in the revival.
 */
export interface Revival {
  readonly height: Height;
  /** The round in which voting resumes. This validator votes in no earlier round. */
  readonly round: Round;
  /**
   * Each participant in the revival reports its newest finality vote at `height`. This field is the highest round of
   * those votes, or null if there is none. If the revival may lose final blocks, a vote counts only if its voter still
   * has the block.
   */
  readonly finalRound: Round | null;
  /**
   * True once this validator has resumed voting. The validator resumes only after all participants have promised the
   * same plan. While this field is false, the validator does not vote.
   */
  readonly isOpen: boolean;
  /** True if this validator had lost its stored votes before the revival. */
  readonly wasLost: boolean;
}

export const MOTIONS_MAX = 8;
/** The maximum number of newcomers (nodes that ask for a seat) that one operator can vouch for at a time. */
export const VOUCHES_MAX = 16;

export const motionPart = union<Motion>({
  amend: [1, struct<Motion & { type: "amend" }>({ type: literal("amend"), amendment: amendmentPart })],
  remove: [2, struct<Motion & { type: "remove" }>({ type: literal("remove"), key: publicKeyPart })],
});

/**
 * Computes a motion's ID, a hash of its content. Operators type the ID to name the motion, and compare IDs to check
 * that they mean the same one.
 */
export const motionIdOf = (motion: Motion): string => idOf("rt/motion/v1", pack(motionPart, motion));

export const reportPart = struct<RevivalReport>({
  nonce: u64,
  tipId: blockIdPart,
  without: listUpTo(SEATS_MAX, publicKeyPart),
  round: u32,
  vote: nullable(struct<NonNullable<RevivalReport["vote"]>>({ round: u32, blockId: blockIdPart, hasBlock: flag })),
  isLost: flag,
});

export const revivalStandingPart = struct<RevivalStanding>({
  report: reportPart,
  promised: nullable(hexOf<string>(32)),
});

export const revivalPart = struct<Revival>({
  height: u64,
  round: u32,
  finalRound: nullable(u32),
  isOpen: flag,
  wasLost: flag,
});

export const standingPart = struct<Standing>({
  type: literal("standing"),
  release: refine(textUpTo(32), (text) =>
    /^[\w.+-]+$/.test(text) ? undefined : "got a release, want a version number",
  ),
  lostUntil: u64,
  vouched: listUpTo(VOUCHES_MAX + 1, publicKeyPart),
  motions: listUpTo(MOTIONS_MAX, motionPart),
  revival: nullable(revivalStandingPart),
  bound: nullable(revivalPart),
});

/** P43: explains why a table is stuck without a quorum. It lists the validators that cannot vote, grouped by cause. */
export interface Stuck {
  /**
   * The validators that have lost their stored votes for the height being decided. A validator stays in this list even
   * after a revival at that height has allowed it to vote again.
   */
  readonly lost: readonly Seat[];
  /**
   * The validators that have their stored votes, but that a revival has separated from the others. A revival moves its
   * participants to a new round. A validator is left behind if it missed the revival or has not completed it.
   */
  readonly apart: readonly Seat[];
  /**
   * The validators that are not connected to this node. A validator also counts as absent if the operator has excluded
   * it from a revival (the agreed restart of a stuck table).
   */
  readonly absent: readonly Seat[];
  /** True if the table stays stuck even when the absent validators return. */
  readonly isCertain: boolean;
}
