/**
 * P24: detects forks. Two finality certificates for different blocks at one height prove that at least 2q − n
 * validators are faulty, where q is the quorum of the n validators. Both certificates must be of one era, which means
 * that no revival (P43) has abandoned blocks between them. The second certificate can arrive as a message or in a
 * peer's Status, or this node can build it from votes.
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
 * P43: true if the two certificates conflict only because a revival has abandoned the block of `theirs`, and this node
 * has followed that revival. A node that has not followed the revival halts instead, because its own block is the
 * abandoned block.
 */
export const isOverruled = (state: State, held: FinalityCertificate, theirs: FinalityCertificate): boolean =>
  eraOf(theirs.round) !== eraOf(held.round) && theirs.round < firstRoundOf(state);

/** Stops the core, because no vote is safe after a fork. */
export function onForked(context: StepContext, certificates: Fork): void {
  if (context.state.mode.type === "stopped") return;
  editState(context).mode = { type: "stopped", fork: certificates };
  emit(context, { type: "halt", certificates });
}
