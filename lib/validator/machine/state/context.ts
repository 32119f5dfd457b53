/**
 * The context that every input handler receives, and the interface through which handlers call the optional features.
 */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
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

/**
 * The hooks that an optional feature can implement. features.ts lists the features in the order in which they are
 * called.
 */
export interface Feature {
  /**
   * Called when blocks have become final. The node has already switched to the validator set that follows these blocks,
   * but the consensus core has not advanced to the next height yet.
   */
  readonly onFinal?: (context: Context, final: Writing, certificate: FinalityCertificate) => void;
  /** Called when the node has stored final blocks that it had skipped, or that were damaged (P22). */
  readonly onFetched?: (node: NodeState, blocks: readonly StoredBlock[]) => void;
  /** Called after `onFinal` if the validators or the parameters have changed. */
  readonly onSetChanged?: (context: Context, before: ChainConfig) => void;
  /** The steps to run after every input. The consensus core processes its queued inputs after each step. */
  readonly onHandled?: readonly ((context: Context, handled: Handled) => void)[];
  /**
   * Returns true while the feature waits for a deadline. The node then keeps its `retry` timer running, so that the
   * feature's `onHandled` steps run even if no other input arrives.
   */
  readonly isWaiting?: (node: NodeState) => boolean;
  /**
   * Returns the height from which pruning must keep blocks for this feature. If `isShort` is true, storage is running
   * out, and the feature counts only the blocks that this node itself needs.
   */
  readonly keepFrom?: (node: NodeState, isShort: boolean) => Hold | undefined;
  /**
   * Returns the feature's reason, if any, to delay a validator set change. `leaver` is the seat whose validator the
   * change removes or replaces, or null if the change adds a seat.
   */
  readonly obstacleTo?: (node: NodeState, leaver: Seat | null) => Obstacle | undefined;
  /** Returns the feature's reason, if any, to delay an amendment. `amended` has the parameters after the amendment. */
  readonly obstacleToAmendment?: (node: NodeState, amended: Params) => string | undefined;
}

export type StoredBlock = Pick<FinalBlock, "blockId" | "header" | "txIds" | "body">;

/**
 * An input that has been handled, with the tip's height and the table's configuration as they were before that input.
 */
export interface Handled {
  readonly input: NodeInput;
  readonly height: Height;
  readonly table: ChainConfig;
}

export interface Hold {
  readonly from: Height;
  readonly reason: string;
  /**
   * True if the feature sets `joining.mayPruneMore` whenever `from` rises. Otherwise the pruning code must poll the
   * feature's `keepFrom` hook to learn that it may prune more blocks.
   */
  readonly isReported: boolean;
}

export interface Obstacle {
  readonly reason: string;
  /**
   * If true, this validator does not approve the validator set change while the obstacle lasts. If false, the obstacle
   * is informational: the feature delays the change by other means, and `reason` explains the delay.
   */
  readonly stopsApproval: boolean;
}

/**
 * Returns the reason why this validator must not approve a change now, or undefined if it may approve the change.
 * @param leaver the seat whose validator the change removes or replaces; null if the change adds a seat
 */
export const approvalObstacle = ({ node, features }: Pick<Context, "node" | "features">, leaver: Seat | null) =>
  features.map(({ obstacleTo }) => obstacleTo?.(node, leaver)).find((it) => it?.stopsApproval)?.reason;

/** Queues an input for the consensus core. drive.ts processes the queue. */
export const feed = (context: Context, input: Input): void => {
  context.queue.push(input);
};

/** P14: tells the consensus core to leave idle mode, in which the table makes only one block a minute. */
export const leaveIdleMode = (context: Context): void => feed(context, { type: "exitIdle" });

export const trace = ({ out }: Context, note: NodeNote): void => {
  out.push({ type: "trace", note });
};

export function sendTo({ out }: Context, to: readonly PeerId[], message: WireMessage): void {
  if (to.length > 0) out.push({ type: "send", to, message });
}

/** All connected validators and observers whose hello has shown that they are on this node's chain. */
export const neighbours = ({ node }: Context): PeerId[] => peersWhere(node, () => true);

/**
 * P44: returns the peers to which this node sends consensus messages as they occur (live traffic). These are all peers
 * except the validators that have stopped responding, which catch up by block sync instead.
 */
export const livePeers = ({ node }: Pick<Context, "node">): PeerId[] =>
  peersWhere(node, (seat) => !followsBySync(node.table, node.core, seat));

/**
 * P19: returns the peers to which this node may send pending transactions. The result is the first of these groups that
 * is not empty:
 * 1. The connected validators that are still responding.
 * 2. All connected validators.
 * 3. The connected observers, but only if this node is an observer itself.
 *
 * Observers come last, because a peer that holds pending transactions could resubmit them in another order (S40).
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
