/** S40: an observer learns of a transaction only from a block, unless it is the sender's only way to the validators (P19). */
import { indexOfPeer, peerOf } from "@/extras/simulator/network/network";
import type { Host, World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { seatedUntil } from "./access";
import { fail } from "./state";

export function judgeLeak(world: World, { node, index }: Host, to: readonly PeerId[], message: WireMessage): void {
  if (message.type !== "announce" && message.type !== "transactions") return;
  // The sender may not know yet that a former validator has lost its seat.
  const observer = to
    .filter((peer) => !isClosedByWipe(world, index, peer))
    .map(indexOfPeer)
    .find((other) => seatedUntil(world, world.hosts[other] as Host) === 0);
  if (observer === undefined || node === null || needsObservers(node)) return;
  const ids = message.type === "announce" ? message.ids : message.txs.map((tx) => txIdOf(world.table.networkId, tx));
  const listed = new Set(
    [...node.blocks.assembly.blocks.values(), node.finalized.last].flatMap((block) => block?.txIds ?? []),
  );
  const leaked = ids.find((id) => !listed.has(id));
  if (leaked !== undefined)
    fail("S40", `host ${index} tells observer ${observer} of ${leaked}, which no block lists, in ${message.type}`);
}

/** A validator that has lost its disk returns as an observer. The sender may still hold the dead link to the validator. */
function isClosedByWipe({ hosts }: World, sender: number, peer: PeerId): boolean {
  const { role, key, links, index } = hosts[indexOfPeer(peer)] as Host;
  return role === "seat" && key === null && peerOf(index, links.get(sender)?.epoch ?? -1) !== peer;
}

const needsObservers = ({ core, peers }: NodeState): boolean =>
  core.seat === null && [...peers.values()].every(({ seat, network }) => seat === null || network !== "ours");
