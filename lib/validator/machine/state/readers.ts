/** P42: which peers may read the chain, and what a node still sends to the others. */
import type { PeerId } from "@/lib/base/peer";
import type { Height, PublicKey } from "@/lib/protocol/chain/ids";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "./effect";
import { vouchedKeys } from "./requestState";
import { hasKey } from "./sets";
import type { Neighbour, NodeState } from "./state";

/** A validator ignores a refusal, because one faulty peer could otherwise cut its observers off. @param atMs by default now */
export function onTurnedAway(node: NodeState, nowMs: number, atMs?: number): void {
  if (node.core.seat !== null) return;
  // This machine's clock may be behind the table's.
  node.turnedAwayMs = Math.max(node.turnedAwayMs ?? 0, atMs ?? Math.max(nowMs, node.core.tip.timestampMs));
}

/** A node that is turned away may never get the block that adds the list, so until a newer block it assumes an empty one. */
const readersOf = ({ table, core, turnedAwayMs = -1 }: NodeState): readonly PublicKey[] | undefined =>
  table.params.readers ?? (turnedAwayMs >= core.tip.timestampMs ? [] : undefined);

export function mayRead(node: NodeState, peer: Neighbour | undefined): boolean {
  const { submitters = [] } = node.table.params;
  const readers = readersOf(node);
  if (peer === undefined) return false;
  if (readers === undefined || peer.seat !== null) return true;
  const { key, provenKey } = peer;
  if ([readers, submitters].some((list) => list.some((listed) => listed === key || listed === provenKey))) return true;
  return key !== null && vouchedByAny(node).includes(key);
}

/** The newcomers that this node's operator or a linked validator has vouched for. */
export const vouchedByAny = ({ seating, peers }: NodeState): PublicKey[] => [
  ...vouchedKeys(seating),
  ...[...peers.values()].flatMap(({ seat, standing }) => (seat === null ? [] : (standing?.vouched ?? []))),
];

/** These reveal nothing, and a node that is behind needs them to reach validators that it does not know yet. */
const FOR_ANY_PEER: readonly WireMessage["type"][] = [
  "hello",
  "level",
  "submitter",
  "want",
  "wantBlock",
  "wantRange",
  "wantAnchor",
  "wantHeaders",
];

/** The effects of one input, without what they would reveal to a peer that may not read. */
export function withheld(node: NodeState, effects: NodeEffect[]): NodeEffect[] {
  if (readersOf(node) === undefined) return effects;
  const isReader = (peer: PeerId): boolean => mayRead(node, node.peers.get(peer));
  return effects.flatMap((effect): NodeEffect[] => {
    if (effect.type === "send" && !FOR_ANY_PEER.includes(effect.message.type)) {
      const to = effect.to.filter(isReader);
      return to.length === 0 ? [] : [{ ...effect, to }];
    }
    if (effect.type !== "serveRange" && effect.type !== "serveCertificate") return [effect];
    if (isReader(effect.to)) return [effect];
    const until = seatedUntil(node, node.peers.get(effect.to));
    // A former validator gets no Status, so only the certificate of its last block tells it how far to sync.
    if (effect.type === "serveCertificate") return effect.height < until ? [{ ...effect, height: until - 1 }] : [];
    return "count" in effect && effect.from < until
      ? [{ ...effect, count: Math.min(effect.count, until - effect.from) }]
      : [];
  });
}

/** The first height that a former validator has not decided; 0 for any other peer. */
export function seatedUntil(node: NodeState, peer: Neighbour | undefined): Height {
  if (peer === undefined) return 0;
  const last = node.sets.findLastIndex(({ seats }) => hasKey(seats, peer.key));
  return last < 0 ? 0 : (node.sets[last + 1]?.from ?? 0);
}
