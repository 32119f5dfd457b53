/**
 * P24: two finality certificates of one height for different blocks prove that at least 2q − n seats are faulty. The
 * second one can come as a message, in the Status of a peer, or from votes that were tallied here.
 */
import type { FinalityCertificate, Fork } from "@/lib/protocol/chain/certificate";
import { finalityIn } from "@/lib/protocol/consensus/state";
import { editState, emit, type StepContext } from "@/lib/protocol/consensus/stepContext";

/** Stops the validator and returns true if the certificate contradicts what is final here. */
export function haltIfForked(context: StepContext, certificate: FinalityCertificate): boolean {
  const { tip, tipCertificate, current } = context.state;
  if (certificate.height !== tip.height && certificate.height !== current.height) return false;
  const held = certificate.height === tip.height ? tipCertificate : finalityIn(current);
  if (held === null || held.blockId === certificate.blockId) return false;
  onForked(context, [held, certificate]);
  return true;
}

/** Stops the core: no further vote could be safe. */
export function onForked(context: StepContext, certificates: Fork): void {
  if (context.state.mode.type === "stopped") return;
  editState(context).mode = { type: "stopped", fork: certificates };
  emit(context, { type: "halt", certificates });
}
