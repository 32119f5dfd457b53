/** What a handler of an input gets, and the interface through which handlers reach the optional features. */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Input, Instant } from "@/lib/protocol/consensus/input";
import { followsBySync } from "@/lib/protocol/consensus/speed/silent";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { NodeEffect, NodeInput, NodeNote } from "./effect";
import type { NodeState, Writing } from "./state";

/** What all handlers of one input share: the state, the time, the effects so far, and the core's input queue. */
export interface Context {
  readonly node: NodeState;
  readonly now: Instant;
  readonly out: NodeEffect[];
  readonly queue: Input[];
  readonly features: readonly Feature[];
}

/** The questions that an optional feature answers. features.ts lists the features in the order in which they are asked. */
export interface Feature {
  /** Blocks are final. The node has entered the set that follows them, but the consensus core is still at its height. */
  readonly onFinal?: (context: Context, final: Writing, certificate: FinalityCertificate) => void;
  /** The node has stored final blocks that it had skipped, or that were damaged (P22). */
  readonly onFetched?: (node: NodeState, blocks: readonly StoredBlock[]) => void;
  /** The validators or the parameters have changed. Follows `onFinal`. */
  readonly onSetChanged?: (context: Context, before: ChainConfig) => void;
  /** An input has been handled. The consensus core runs after each of these steps. */
  readonly onHandled?: readonly ((context: Context, handled: Handled) => void)[];
  /** True while the feature waits for time to pass, so that the retry timer must run. */
  readonly isWaiting?: (node: NodeState) => boolean;
  /** From which height must blocks be kept? With `isShort`, storage is short, and only blocks that this node needs count. */
  readonly keepFrom?: (node: NodeState, isShort: boolean) => Hold | undefined;
  /** What stands in the way of a change that takes the seat `leaver` away, or that adds a seat? */
  readonly obstacleTo?: (node: NodeState, leaver: Seat | null) => Obstacle | undefined;
}

export type StoredBlock = Pick<FinalBlock, "blockId" | "header" | "txIds" | "body">;

/** An input, with the height of the tip and the table as they were before it. */
export interface Handled {
  readonly input: NodeInput;
  readonly height: Height;
  readonly table: ChainConfig;
}

export interface Hold {
  readonly from: Height;
  readonly reason: string;
  /** True if the feature sets `mayPruneMore` when the hold moves. Pruning asks again about any other hold. */
  readonly isReported: boolean;
}

export interface Obstacle {
  readonly reason: string;
  /** True if the validator approves no such change meanwhile. Otherwise the feature itself delays the change. */
  readonly stopsApproval: boolean;
}

/** Why this validator approves no change that takes the seat `leaver` away, or that adds a seat; undefined if it may. */
export const approvalObstacle = ({ node, features }: Pick<Context, "node" | "features">, leaver: Seat | null) =>
  features.map(({ obstacleTo }) => obstacleTo?.(node, leaver)).find((it) => it?.stopsApproval)?.reason;

/** Queues an input for the consensus core. drive.ts processes the queue. */
export const feed = (context: Context, input: Input): void => {
  context.queue.push(input);
};

/** P14: an idle table makes only one block a minute. The input `exitIdle` ends idle mode. */
export const leaveIdleMode = (context: Context): void => feed(context, { type: "exitIdle" });

export const trace = ({ out }: Context, note: NodeNote): void => {
  out.push({ type: "trace", note });
};

export function sendTo({ out }: Context, to: readonly PeerId[], message: WireMessage): void {
  if (to.length > 0) out.push({ type: "send", to, message });
}

/** All connected validators and observers whose hello has shown that they are on this node's chain. */
export const neighbours = ({ node }: Context): PeerId[] => peersWhere(node, () => true);

/** P44: the peers that get live traffic, which are all but the silent validators that follow by sync. */
export const livePeers = ({ node }: Pick<Context, "node">): PeerId[] =>
  peersWhere(node, (seat) => !followsBySync(node.table, node.core, seat));

/**
 * P19: the peers that may get pending transactions: the validators that get live traffic, or else the other validators. An observer
 * could resubmit them in another order (S40), so it gets them only from another observer that has no link to a validator.
 */
export function towardsSeats(context: Context): PeerId[] {
  const { table, core } = context.node;
  const live = seatedPeers(context, (seat) => !followsBySync(table, core, seat));
  const seats = live.length > 0 ? live : seatedPeers(context);
  return seats.length > 0 || core.seat !== null ? seats : neighbours(context);
}

export const seatedPeers = ({ node }: Context, isWanted: (seat: Seat) => boolean = () => true): PeerId[] =>
  peersWhere(node, (seat) => seat !== null && isWanted(seat));

function peersWhere({ peers }: NodeState, isWanted: (seat: Seat | null) => boolean): PeerId[] {
  const ids: PeerId[] = [];
  peers.forEach(({ network, seat }, id) => {
    if (network === "ours" && isWanted(seat)) ids.push(id);
  });
  return ids;
}
