/**
 * P24: detects forks. Two finality certificates for different blocks at one height prove that at least 2q − n
 * validators are faulty, where q is the quorum of the n validators. The proof holds only if both certificates are from
 * the same era, because a revival (P43) that starts a new era may replace final blocks. The second certificate can
 * arrive as a message or in a peer's Status, or this node can build it from votes.
 */

import type { FinalityCertificate, Fork } from "@/lib/protocol/chain/certificate";
import { eraOf } from "@/lib/protocol/chain/era";
import { finalityIn, type State } from "@/lib/protocol/consensus/state";
import { editState, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { dropEarlierDecision, firstRoundOf } from "./revival";

/** Stops the validator and returns true if the certificate contradicts a block that this node knows to be final. */
export function haltIfForked(context: StepContext, certificate: FinalityCertificate): boolean {
  const { tip, tipCertificate, current } = context.state;
  if (certificate.height !== tip.height && certificate.height !== current.height) return false;
  if (certificate.height === current.height) dropEarlierDecision(context, certificate.round);
  const held = certificate.height === tip.height ? tipCertificate : finalityIn(context.state.current);
  if (held === null || held.blockId === certificate.blockId || isOverruled(context.state, held, certificate))
    return false;
  onForked(context, [held, certificate]);
  return true;
}

/**
 * P43: true if this node can ignore the certificate `theirs`, which conflicts with this node's certificate `held`. A
 * revival (the agreed restart of a stuck table) may abandon a final block, and then starts a new era of round numbers.
 * If the two certificates are from different eras, there are two cases:
 * - This node has followed the revival, and `theirs` is from before the revival. The result is true.
 * - This node has missed the revival, so `held` is for the abandoned block. The result is false, and the node halts.
 */
export const isOverruled = (state: State, held: FinalityCertificate, theirs: FinalityCertificate): boolean =>
  eraOf(theirs.round) !== eraOf(held.round) && theirs.round < firstRoundOf(state);

/** Stops the core, because no vote is safe after a fork. */
export function onForked(context: StepContext, certificates: Fork): void {
  if (context.state.mode.type === "stopped") return;
  editState(context).mode = { type: "stopped", fork: certificates };
  emit(context, { type: "halt", certificates });
}
