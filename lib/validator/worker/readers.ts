/** P42: tells the mesh which keys may have links, whenever the state machine's answer changes. */
import type { MeshPort, Readers } from "@/lib/network/meshPort";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { seatedUntil, vouchedByAny } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** A validator that left more changes ago is turned away like any stranger. */
const FORMER_SETS_MAX = 64;

/** Returns the function to call on every pulse. */
export function followReaders(mesh: Pick<MeshPort, "restrict">): (node: NodeState) => void {
  /** The former validators that have reported a height after their removal. */
  const informed = new Set<PublicKey>();
  let told = "null";
  return (node) => {
    const readers = readersOf(node, informed);
    const text = JSON.stringify(readers);
    if (text !== told) mesh.restrict(readers);
    told = text;
  };
}

function readersOf(node: NodeState, informed: Set<PublicKey>): Readers | null {
  const { readers, submitters = [] } = node.table.params;
  if (readers === undefined) return null;
  for (const peer of node.peers.values()) {
    const until = seatedUntil(node, peer);
    if (peer.key !== null && until > 0 && peer.height >= until) informed.add(peer.key);
  }
  const seated = node.table.validators.map(({ signingKey }) => signingKey);
  const ever = new Set(node.sets.slice(-FORMER_SETS_MAX).flatMap(({ seats }) => seats.map((seat) => seat.signingKey)));
  return {
    listed: [...seated, ...readers, ...submitters],
    vouched: vouchedByAny(node),
    former: [...ever].filter((key) => !seated.includes(key) && !informed.has(key)),
  };
}
