/**
 * Decides how the node reacts to a received message that it drops: whether to blame the sender, and whether to start
 * syncing (P23, P33). The runtime and the simulator both act on these verdicts.
 */

import { UNKNOWN_SET } from "@/lib/protocol/chain/checks";
import { roundInEra } from "@/lib/protocol/chain/era";
import { isChanging } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import { ignore, type Rejection, reject } from "@/lib/protocol/chain/rejection";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";

export interface Verdict {
  /** Why the message is dropped. The sender is blamed for misbehaviour if `rejection.action` is `reject`. */
  readonly rejection: Rejection;
  /** For the trace: whether the message is valid; null if that is unknown. */
  readonly verified: boolean | null;
  /** The height that the sender claims to have finalized, if the claim is a reason to sync. */
  readonly ahead?: Height;
}

/**
 * Why a message failed its checks:
 * - A `Rejection`: `checksOf` refused the message before any signature was verified.
 * - `"signature"`: a signature is invalid.
 * - `"proof"`: only the message's VRF proof is invalid.
 */
export type FailedCheck = Rejection | "signature" | "proof";

/**
 * P5: the reason for dropping a commitment (a round's VRF random value) that was computed from the wrong parent block.
 * The sender is not blamed. The commitment for round 0 is sent before the parent block is final, so even an honest
 * sender can pick the wrong parent.
 */
export const MADE_FOR_ANOTHER = ignore("stale", "got a commitment that follows another block than the final one");
const BAD_SIGNATURE = reject("bad-signature", "got a message whose signature or proof does not verify");
const FORMER_SET = ignore("stale", "got a message that its sender may have checked by a former validator set");

/**
 * Returns a function that gives the verdict on this message if one of its checks fails. Call `verdictsOn` before the
 * checks begin. The verdict depends on the node's height and validator set, which may change while the checks run.
 */
export function verdictsOn(node: NodeState, message: WireMessage): (failed: FailedCheck) => Verdict {
  const ahead = claimedHeight(node, message);
  const isExcused = mayBeOfFormerSet(node, message);
  return (failed) => {
    // P33: a message for a later height may be signed by a validator set that this node does not know yet, so its
    // sender is not blamed. A malformed message is the exception, because it is invalid under every set.
    const isMalformed = typeof failed === "object" && failed.code === "malformed";
    if (ahead !== null && !isMalformed) return { rejection: UNKNOWN_SET, verified: null, ahead };
    if (isExcused) return { rejection: FORMER_SET, verified: null };
    if (typeof failed === "object") return { rejection: failed, verified: failed.action === "reject" ? false : null };
    return {
      rejection: failed === "proof" && isMadeAhead(message) ? MADE_FOR_ANOTHER : BAD_SIGNATURE,
      verified: false,
    };
  };
}

/**
 * Returns the verdict on a message that the node dropped before verifying its signatures (admit.ts). A duplicate counts
 * as valid, because it repeats a message that was verified.
 */
export const unadmitted = (rejection: Rejection): Verdict => ({
  rejection,
  verified: rejection.code === "duplicate" ? true : null,
});

/**
 * P33: returns the height that the sender claims to have finalized. The claim is unverified. Returns null if the sender
 * is not ahead of this node, or if the table's validator set is fixed.
 */
function claimedHeight({ table, core }: NodeState, message: WireMessage): Height | null {
  if (!isChanging(table)) return null;
  const { height } = core.current;
  const spoken = heightOf(message);
  return spoken !== null && spoken > height ? spoken - 1 : null;
}

/** The height that the sender is deciding, according to this message; null if the message names no height. */
function heightOf(message: WireMessage): Height | null {
  switch (message.type) {
    case "status":
      return message.status.height;
    case "certificate":
      return message.certificate.height + (message.certificate.type === "finality" ? 1 : 0);
    case "vote":
      return message.vote.height;
    case "proposal":
      return message.bundle.proposal.height;
    default:
      return null;
  }
}

/**
 * P5: returns true if the message is a VRF commitment for round 0. The sender computes a round-0 proof in advance, from
 * a parent block that is not yet final. An honest sender can therefore use the wrong parent, so an invalid round-0
 * proof is not misbehaviour.
 */
export const isMadeAhead = (message: WireMessage): boolean =>
  message.type === "commitment" && roundInEra(message.commitment.round) === 0;

/**
 * P33: true if an honest peer may have based this message on a former validator set. The peer is then not blamed if the
 * message fails a check. There are two cases:
 * 1. The round-0 commitment for the first height of the current set. The peer computes the commitment before the parent
 *    block is final, so it may not have known that the set would change.
 * 2. Evidence of double signing at any height since the chain's first set change. A peer that had not reached that
 *    height may have checked the evidence against an earlier set.
 */
export function mayBeOfFormerSet(node: NodeState, message: WireMessage): boolean {
  const { from } = node.table;
  if (message.type === "commitment") return isMadeAhead(message) && from > 1 && message.commitment.height === from;
  return message.type === "evidence" && message.evidence.first.height >= (node.sets[1]?.from ?? Infinity);
}
