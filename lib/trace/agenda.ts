/** P41, P43: the releases and requests of all validators, as one node knows them. Part of the view, with its shape. */
import type { Amendment, KeyList } from "@/lib/protocol/chain/amendment";
import type { BlockId, Height, PublicKey, Seat } from "@/lib/protocol/chain/ids";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import type { Motion, Stuck } from "@/lib/protocol/chain/standing";
import { among, flag, list, maybe, moment, oneOf, orNull, record, text, whole } from "./shape";
import { blockId, hash, seat, vouchScope } from "./traceParts";

export interface AgendaView {
  /** This node's seat. Unlike the view's `seat`, it stays when lost memory keeps the validator from voting. */
  readonly seat: Seat | null;
  /** By seat. Null until the validator has named its release on a link. Stored traces have `older` for a release before 1.2.0. */
  readonly releases: readonly (string | null)[];
  /** Always 0, except in stored traces, where it counts the linked observers of a release before 1.2.0. */
  readonly olderObservers: number;
  /** This operator's requests. */
  readonly requests: readonly { readonly id: string; readonly request: RequestView; readonly expiresAtMs: number }[];
  /** The newcomers that this operator or a linked validator has vouched for. */
  readonly vouched: readonly PublicKey[];
  /** The amendments and removals of all linked validators. */
  readonly motions: readonly MotionView[];
  /** Null unless lost stores keep the linked validators from a quorum. It can appear briefly while links open. */
  readonly stuck: StuckView | null;
  /** Present instead of `stuck` while the other linked validators claim to be a quorum. One of them may be lying. */
  readonly weakened?: StuckView;
  /** The validators that have asked for a revival after this node's tip, each with the validators that it leaves out. */
  readonly revivers: readonly { readonly seat: Seat; readonly without: readonly PublicKey[] }[];
  /** Present once every participant of this operator's revival has asked for it. */
  readonly plan: { readonly height: Height; readonly carriedId: string | null; readonly survivors: number } | null;
}

export type RequestView =
  | { readonly type: "vouch"; readonly key: PublicKey; readonly scope: VouchScope }
  | { readonly type: "leave"; readonly successor: PublicKey | null }
  | { readonly type: "motion"; readonly motion: Motion }
  | { readonly type: "revive"; readonly tipId: BlockId; readonly without: readonly PublicKey[] };

export interface MotionView {
  readonly id: string;
  readonly motion: Motion;
  /** The seats whose operators have asked for it. */
  readonly seats: readonly Seat[];
  /** Why this validator would not sign it now, however many operators ask. */
  readonly obstacle: string | null;
}

export type StuckView = Stuck;

const amendment = record<Amendment>({
  values: list(record<Amendment["values"][number]>({ name: text, value: whole })),
  keys: list(
    record<Amendment["keys"][number]>({
      list: among<KeyList>({ readers: true, submitters: true }),
      key: hash,
      isListed: flag,
    }),
  ),
});
const motion = oneOf<Motion>({ amend: { amendment }, remove: { key: hash } });
const request = oneOf<RequestView>({
  vouch: { key: hash, scope: vouchScope },
  leave: { successor: orNull(hash) },
  motion: { motion },
  revive: { tipId: blockId, without: list(hash) },
});
const stuck = record<StuckView>({ lost: list(seat), apart: list(seat), absent: list(seat), isCertain: flag });

export const agenda = record<AgendaView>({
  seat: orNull(seat),
  releases: list(orNull(text)),
  olderObservers: whole,
  requests: list(record<AgendaView["requests"][number]>({ id: text, request, expiresAtMs: moment })),
  vouched: list(hash),
  motions: list(record<MotionView>({ id: text, motion, seats: list(seat), obstacle: orNull(text) })),
  stuck: orNull(stuck),
  weakened: maybe(stuck),
  revivers: list(record<AgendaView["revivers"][number]>({ seat, without: list(hash) })),
  plan: orNull(record<NonNullable<AgendaView["plan"]>>({ height: whole, carriedId: orNull(text), survivors: whole })),
});
