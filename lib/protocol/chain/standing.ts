/**
 * P41, P43: the Standing message, in which a node tells its peers about its software release and its operator's
 * requests. The message has no signature, because the link authenticates it.
 *
 * One such request is a revival, which restarts a table that can no longer form a quorum. Each participating validator
 * sends a report, and all reports together form the plan. A participant first "promises" the plan by storing it
 * durably. Once all participants have promised the same plan, each "opens" the plan, which means that it resumes
 * voting.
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
   * The revival (restart of a stuck table) that the sender has committed to, or null. The sender keeps reporting it
   * until its tip is two blocks above the revival's height.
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
  /** The time of the operator's request for a revival, in milliseconds. It tells repeated requests apart. */
  readonly nonce: number;
  readonly tipId: BlockId;
  /** The validators that do not take part in the revival, in ascending order. */
  readonly without: readonly PublicKey[];
  /**
   * The sender's current round at the height after `tipId`. If the sender has promised, in an earlier revival plan, to
   * resume voting in a higher round, this field holds that higher round instead.
   */
  readonly round: Round;
  /** The sender's newest finality vote at the height after `tipId`. */
  readonly vote: { readonly round: Round; readonly blockId: BlockId; readonly hasBlock: boolean } | null;
  readonly isLost: boolean;
}

/**
 * A revival (restart of a stuck table) whose plan a validator has stored durably ("promised"), reduced to the fields
 * that the consensus core and the store need.
 */
export interface Revival {
  readonly height: Height;
  /** The round in which voting resumes. This validator votes in no earlier round. */
  readonly round: Round;
  /**
   * The highest round of `height` in which a validator that takes part in the revival has cast a finality vote. Null if
   * none of them has cast one.
   */
  readonly finalRound: Round | null;
  /**
   * True once this validator has resumed voting, which it does only after all validators in the revival have stored
   * ("promised") the same plan. While this field is false, the validator does not vote.
   */
  readonly isOpen: boolean;
  /** True if this validator had lost its stored votes before the revival. */
  readonly wasLost: boolean;
}

export const MOTIONS_MAX = 8;
/** The most newcomers that one operator can vouch for at a time. */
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

/** P43: the validators that cannot vote, and so prevent a stuck table from forming a quorum. */
export interface Stuck {
  /**
   * The validators that have lost their stored votes for the height being decided. A validator stays in this list even
   * after a revival at that height has allowed it to vote again.
   */
  readonly lost: readonly Seat[];
  /**
   * The validators that still have their stored votes, but that a revival keeps from voting in the same round as the
   * others. A revival moves its participants to a new round. A validator that took no part in the revival, or has not
   * completed it, does not move with them.
   */
  readonly apart: readonly Seat[];
  /** The validators that have no link to this node, or that the operator has named to leave out of a revival. */
  readonly absent: readonly Seat[];
  /** True if the table stays stuck even when the absent validators return. */
  readonly isCertain: boolean;
}
