/**
 * Saves a gateway's observer the work on attestations. An observer decides by finality votes, so it holds the attestations of
 * round 0 back unverified, and forgets them with their height. If anything else happens at that height, such as a nullify vote
 * or an attestation for a second block (P18), it processes them after all. For consensus this is the same as a slow link.
 */
import type { PeerId } from "@/lib/base/peer";
import type { BlockId, Height } from "@/lib/protocol/chain/ids";
import type { State } from "@/lib/protocol/consensus/state";
import type { WireMessage } from "@/lib/protocol/wire/message";

export interface HeldAttestations {
  /** Call for each message that is about to be verified. Returns true if the message is held instead. */
  hold(core: State, peer: PeerId, message: WireMessage): boolean;
}

interface Held {
  readonly peer: PeerId;
  readonly message: WireMessage;
  readonly blockId: BlockId;
}

/** @param release queues a held message again */
export function createHeldAttestations(
  isAllowed: () => boolean,
  release: (peer: PeerId, message: WireMessage) => void,
): HeldAttestations {
  let height: Height = 0;
  /** At most one vote and one certificate from each validator. Null once the attestations of this height are needed. */
  let held: Held[] | null = null;
  return {
    hold(core, peer, message) {
      if (core.current.height !== height) [height, held] = [core.current.height, []];
      if (held === null || isRoutine(message, height, held.length > 0)) return false;
      const blockId = attestedIn(message);
      const isAlike = (other: Held): boolean =>
        other.blockId === blockId && (other.peer !== peer || other.message.type !== message.type);
      if (blockId !== null && held.every(isAlike) && isAllowed() && needsNone(core)) {
        held.push({ peer, message, blockId });
        return true;
      }
      const released = held;
      held = null;
      for (const each of released) release(each.peer, each.message);
      return false;
    },
  };
}

/** True for the other messages of a height that its first round decides. */
function isRoutine(message: WireMessage, height: Height, isAttesting: boolean): boolean {
  switch (message.type) {
    case "commitment":
      return true;
    case "proposal":
      return message.bundle.proposal.round === 0;
    case "vote":
      return message.vote.type === "finality";
    case "certificate":
      return message.certificate.type === "finality";
    case "status":
      // P13: a Status in the middle of a height asks for the votes that its sender lacks.
      return message.status.height !== height || (!isAttesting && message.status.attestation === null);
    default:
      return false;
  }
}

/** The block that a vote or a certificate attests in round 0, or null. */
function attestedIn(message: WireMessage): BlockId | null {
  const said = message.type === "vote" ? message.vote : message.type === "certificate" ? message.certificate : null;
  return said?.type === "attest" && said.round === 0 ? said.blockId : null;
}

/** An attestation can clear a seat's silent mark (P44), and a node passes attestations on to its observers (P13). */
function needsNone({ seat, bySeat, peers }: State): boolean {
  for (const peer of peers.values()) if (peer.seat === null) return false;
  return seat === null && bySeat.silent.length === 0;
}
