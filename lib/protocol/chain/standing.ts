/** P41, P43: what a node tells its peers about its release and its operator's requests. The link authenticates the message. */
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

/** A change that takes effect when a quorum of operators has asked for it. */
export type Motion =
  | { readonly type: "amend"; readonly amendment: Amendment }
  | { readonly type: "remove"; readonly key: PublicKey };

export interface Standing {
  readonly type: "standing";
  readonly release: string;
  /** After lost memory, the first height at which the sender may vote (P17); otherwise 0. */
  readonly lostUntil: Height;
  readonly vouched: readonly PublicKey[];
  readonly motions: readonly Motion[];
  readonly revival: RevivalStanding | null;
  /** The revival that the sender has promised or opened, until the table has passed it. */
  readonly bound: Revival | null;
}

export interface RevivalStanding {
  readonly report: RevivalReport;
  /** The ID of the plan that the sender has promised durably. */
  readonly promised: string | null;
}

export interface RevivalReport {
  /** Tells this request from the operator's earlier ones. */
  readonly nonce: number;
  readonly tipId: BlockId;
  /** The validators that take no part, in ascending order. */
  readonly without: readonly PublicKey[];
  /** The highest round of the next height that the sender has entered or promised. */
  readonly round: Round;
  /** The sender's newest finality vote at that height. */
  readonly vote: { readonly round: Round; readonly blockId: BlockId; readonly hasBlock: boolean } | null;
  readonly isLost: boolean;
}

/** What a participant has promised, as the consensus core and the store know it. */
export interface Revival {
  readonly height: Height;
  /** This seat votes in no earlier round. */
  readonly round: Round;
  /** The highest round in which a participant has voted for finality at that height. */
  readonly finalRound: Round | null;
  /** False while this seat has only promised, and does not vote. */
  readonly isOpen: boolean;
  /** This seat had lost memory. */
  readonly wasLost: boolean;
}

export const MOTIONS_MAX = 8;
/** The newcomers that one operator can vouch for at a time. */
export const VOUCHES_MAX = 16;

export const motionPart = union<Motion>({
  amend: [1, struct<Motion & { type: "amend" }>({ type: literal("amend"), amendment: amendmentPart })],
  remove: [2, struct<Motion & { type: "remove" }>({ type: literal("remove"), key: publicKeyPart })],
});

/** Operators type this ID, and compare it with each other. */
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

/** P43: the validators that keep a table from a quorum. */
export interface Stuck {
  /** The validators that have lost memory of the next height, including those that a revival lets vote there. */
  readonly lost: readonly Seat[];
  /** The other validators that cannot vote with the rest: they have not finished a revival, or took no part in it. */
  readonly apart: readonly Seat[];
  /** The validators without a link to this node. */
  readonly absent: readonly Seat[];
  /** False if the table continues when the absent validators return. */
  readonly isCertain: boolean;
}
