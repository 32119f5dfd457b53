/** P42: decides which peers may read the chain, and what a node still sends to the peers that may not. */
import type { PeerId } from "@/lib/base/peer";
import type { Height, PublicKey } from "@/lib/protocol/chain/ids";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect } from "./effect";
import { vouchedKeys } from "./requestState";
import { hasKey } from "./sets";
import type { Neighbour, NodeState } from "./state";

/**
 * Records that a validator has refused to let this node read the chain. The node then stops serving its own observers
 * (see {@link readersOf}). If this node is a validator itself, it ignores the refusal, so that one faulty peer cannot
 * make it cut off its observers.
 * @param atMs the Unix time of the refusal. Default: now.
 */
export function onTurnedAway(node: NodeState, nowMs: number, atMs?: number): void {
  if (node.core.seat !== null) return;
  // If `atMs` is not given, use the later of the current time and the tip's timestamp, because this machine's clock may
  // be behind the table's clock.
  node.turnedAwayMs = Math.max(node.turnedAwayMs ?? 0, atMs ?? Math.max(nowMs, node.core.tip.timestampMs));
}

/**
 * Returns the keys that may read the chain, or undefined if every peer may read.
 *
 * If the node knows no `readers` parameter but a validator has refused to let it read, returns an empty list. The table
 * has probably added `readers` in a block that this node cannot get, and the list may exclude this node's peers too.
 * The refusal expires when the node gets a block that is newer than the refusal.
 */
const readersOf = (node: NodeState): readonly PublicKey[] | undefined =>
  node.table.params.readers ?? (isTurnedAway(node) ? [] : undefined);

/** True if a validator has refused to let this node read, and the node has received no newer block since. */
export const isTurnedAway = ({ core, turnedAwayMs = -1 }: NodeState): boolean => turnedAwayMs >= core.tip.timestampMs;

export function mayRead(node: NodeState, peer: Neighbour | undefined): boolean {
  const { submitters = [] } = node.table.params;
  const readers = readersOf(node);
  if (peer === undefined) return false;
  if (readers === undefined || peer.seat !== null) return true;
  const { key, provenKey } = peer;
  if ([readers, submitters].some((list) => list.some((listed) => listed === key || listed === provenKey))) return true;
  return key !== null && vouchedByAny(node).includes(key);
}

/** The newcomers that this node's operator or a connected validator has vouched for (declared to be trusted). */
export const vouchedByAny = ({ seating, peers }: NodeState): PublicKey[] => [
  ...vouchedKeys(seating),
  ...[...peers.values()].flatMap(({ seat, standing }) => (seat === null ? [] : (standing?.vouched ?? []))),
];

/**
 * The message types that a node sends to any peer, even one that may not read. These messages reveal nothing about the
 * chain. A node that is behind must be able to ask any peer, because the peer may have become a validator in a block
 * that the node lacks.
 */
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

/** Returns the effects of one input, after removing whatever they would reveal to a peer that may not read. */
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
    // A former validator may still get the blocks below `until`, where it lost its seat. If it requests the certificate
    // of any such block, send the certificate of block `until - 1`. The peer gets no Status messages, so only this
    // certificate tells it how far it can sync.
    if (effect.type === "serveCertificate") return effect.height < until ? [{ ...effect, height: until - 1 }] : [];
    return "count" in effect && effect.from < until
      ? [{ ...effect, count: Math.min(effect.count, until - effect.from) }]
      : [];
  });
}

/**
 * If the peer is a former validator, returns the first height at which it no longer had a seat. Returns 0 for any other
 * peer.
 */
export function seatedUntil(node: NodeState, peer: Neighbour | undefined): Height {
  if (peer === undefined) return 0;
  const last = node.sets.findLastIndex(({ seats }) => hasKey(seats, peer.key));
  return last < 0 ? 0 : (node.sets[last + 1]?.from ?? 0);
}
