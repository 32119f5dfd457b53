import type { PeerId } from "@/lib/base/peer";
import { fullBucket } from "@/lib/base/tokenBucket";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Status } from "@/lib/protocol/chain/status";
import { isRecovering } from "@/lib/protocol/consensus/recovery/memory";
import { forgetHolder } from "@/lib/protocol/gossip/fetcher";
import { freeGuestLane } from "@/lib/protocol/mempool/pool";
import { forgetPeer } from "@/lib/protocol/sync/anchoring";
import { dropPeer, noteClaim } from "@/lib/protocol/sync/sync";
import { WIRE_LEVEL } from "@/lib/protocol/wire/limits";
import { announceOwn, greet } from "@/lib/validator/machine/mempool/spreading";
import { proveSubmitter } from "@/lib/validator/machine/mempool/submitters";
import { hear, updateAbsenceWatch } from "@/lib/validator/machine/requests/absence";
import { sendStanding } from "@/lib/validator/machine/requests/requests";
import { type Context, feed, sendTo } from "@/lib/validator/machine/state/context";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import type { Neighbour, NodeState } from "@/lib/validator/machine/state/state";

export function onPeerUp(context: Context, input: Extract<NodeInput, { type: "peerUp" }>): void {
  context.node.peers.set(input.peer, neighbourOf(context.node, input));
  introduce(context, input.peer);
  sendTo(context, [input.peer], { type: "hello", sealed: context.node.signedGenesis });
}

/**
 * Creates the state for a newly connected peer. The peer's seat is looked up by signing key, because the validator set
 * may have changed since the link opened.
 */
function neighbourOf(
  { table, peers, seating }: NodeState,
  { seat, key, session = null }: Extract<NodeInput, { type: "peerUp" }>,
): Neighbour {
  const own = key ?? (seat === null ? null : (table.validators[seat]?.signingKey ?? null));
  // P31: remove the validator from `voters` until it votes again, so that no validator set change relies on it. A
  // validator that reconnects may have lost its store, and may be unable to vote.
  if (own !== null) seating.voters.delete(own);
  return {
    seat: own === null ? null : seatOf(table, own),
    key: own,
    session,
    provenKey: null,
    change: null,
    guestLane: freeGuestLane(peers.values()),
    isNear: false,
    network: "unknown",
    ahead: [],
    height: 0,
    asks: fullBucket(),
    ownAsks: fullBucket(),
    gapAsks: fullBucket(),
    lookUps: 0,
  };
}

export function onPeerDown(context: Context, peer: PeerId): void {
  const { node } = context;
  if (node.peers.get(peer)?.seat !== null) node.seating.requests.needsReview = true;
  node.peers.delete(peer);
  node.mempool.early.delete(peer);
  forgetHolder(node.mempool.wants, peer);
  forgetHolder(node.blocks.wants, peer);
  dropPeer(node.sync, peer);
  forgetPeer(node.joining, peer);
  node.history.costs.delete(peer);
  node.wantsChanged = true;
  updateAbsenceWatch(node, context.now.monotonicMs);
  feed(context, { type: "peerDown", peer });
}

/**
 * Records that the link to a peer has low latency (P35), and tells the consensus core. If the peer's `hello` message
 * has not arrived yet, the core does not know the peer, and `onHello` tells the core later.
 */
export function onNear(context: Context, peer: PeerId): void {
  const neighbour = context.node.peers.get(peer);
  if (neighbour === undefined) return;
  neighbour.isNear = true;
  if (neighbour.network === "ours") feed(context, { type: "near", peer });
}

/**
 * Sends a peer the two messages that open a link: the greeting (a `hello` without a genesis), and the version of this
 * node's wire protocol (`level`). Without the `level` message, a peer that runs the previous release would consider
 * this node too old.
 */
function introduce(context: Context, to: PeerId): void {
  greet(context, to);
  sendTo(context, [to], { type: "level", level: WIRE_LEVEL });
}

export function heardStatus({ node, now }: Context, from: PeerId, status: Status): void {
  const peer = node.peers.get(from);
  if (peer === undefined) return;
  peer.height = status.height;
  if (peer.seat === null) return;
  hear(node, peer.seat, now.monotonicMs);
  const { reported } = node.bySeat;
  if (node.seating.mayHaveVoted && !isRecovering(status) && !reported.has(peer.seat))
    reported.set(peer.seat, status.height);
}

/** P33: records a peer's claim that `height` is final. This node cannot verify the claim yet. */
export function heardClaim({ peers, sync }: NodeState, from: PeerId, height: Height): void {
  const peer = peers.get(from);
  if (peer !== undefined) peer.claimedHeight = height + 1;
  noteClaim(sync, from, height);
}

/**
 * Handles a peer's `hello`. admit.ts has already checked that the peer is on this network, so this node accepts the
 * peer's messages from now on.
 */
export function onHello(context: Context, from: PeerId): void {
  const peer = context.node.peers.get(from);
  // Send the link's opening messages again. A peer also sends a `hello` when it restarts while the link stays open, and
  // such a peer has forgotten those messages.
  if (peer !== undefined) introduce(context, from);
  proveSubmitter(context, from);
  sendStanding(context, [from]);
  if (peer === undefined || peer.network === "ours") return;
  peer.network = "ours";
  if (peer.seat !== null) context.node.seating.requests.needsReview = true;
  updateAbsenceWatch(context.node, context.now.monotonicMs);
  feed(context, { type: "peerUp", peer: from, seat: peer.seat });
  if (peer.isNear) feed(context, { type: "near", peer: from });
  // P19: announce this node's pending transactions only if the peer is a validator. As a last resort, an observer with
  // no link to a validator announces to other observers. The `remind` timer does that later, because a validator's
  // hello may still be on its way.
  if (peer.seat !== null) announceOwn(context, [from]);
}
