/**
 * P24: two finality certificates of one height and era for different blocks prove that at least 2q − n seats are faulty.
 * The second one can come as a message, in the Status of a peer, or from votes that were tallied here.
 */

import type { FinalityCertificate, Fork } from "@/lib/protocol/chain/certificate";
import { eraOf } from "@/lib/protocol/chain/era";
import { finalityIn, type State } from "@/lib/protocol/consensus/state";
import { editState, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";
import { dropEarlierDecision, firstRoundOf } from "./revival";

/** Stops the validator and returns true if the certificate contradicts what is final here. */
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
 * P43: true if a revival explains the conflict, and this node has followed that revival. A node that has not followed it halts,
 * because its own block is the lost one.
 */
export const isOverruled = (state: State, held: FinalityCertificate, theirs: FinalityCertificate): boolean =>
  eraOf(theirs.round) !== eraOf(held.round) && theirs.round < firstRoundOf(state);

/** Stops the core: no further vote could be safe. */
export function onForked(context: StepContext, certificates: Fork): void {
  if (context.state.mode.type === "stopped") return;
  editState(context).mode = { type: "stopped", fork: certificates };
  emit(context, { type: "halt", certificates });
}
