/**
 * P24: detects forks. A fork is two finality certificates for different blocks at one height. It proves that at least
 * 2q − n validators are faulty, where q is the quorum of the n validators. The second certificate can arrive as a
 * message or in a peer's Status, or this node can build it from votes.
 *
 * There is one exception. A revival (the agreed restart of a stuck table, P43) may replace final blocks. Such a revival
 * jumps to a new range of round numbers, called an era. Two certificates from different eras therefore prove no fault.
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
 * P43: true if a revival has abandoned the block of the peer's certificate. This node then ignores that certificate.
 *
 * A revival that may abandon final blocks jumps to a new era, a new range of round numbers. If two conflicting
 * certificates are from different eras, the older one is for an abandoned block:
 * - If `theirs` is from before this node's newest era, the result is true.
 * - Otherwise this node has missed the revival, and its own block is the abandoned one. The caller halts the node.
 * @param held this node's certificate
 * @param theirs the peer's certificate, which conflicts with `held`
 */
export const isOverruled = (state: State, held: FinalityCertificate, theirs: FinalityCertificate): boolean =>
  eraOf(theirs.round) !== eraOf(held.round) && theirs.round < firstRoundOf(state);

/** Stops the core, because no vote is safe after a fork. */
export function onForked(context: StepContext, certificates: Fork): void {
  if (context.state.mode.type === "stopped") return;
  editState(context).mode = { type: "stopped", fork: certificates };
  emit(context, { type: "halt", certificates });
}
