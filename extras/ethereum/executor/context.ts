/** What all parts of an executor share, and how they limit the work that a peer can cause. */
import type { Hex } from "ox/Hex";
import type { Vote } from "@/extras/ethereum/certificates/format";
import { remember } from "@/lib/base/recent";
import type { StateBinding } from "@/lib/protocol/chain/stateBinding";
import { type PeerMessage, peerMessageCodec } from "./messages";
import type { ExecutorDeps, Facts } from "./types";

export interface Context {
  readonly deps: ExecutorDeps;
  facts: Facts;
  bindings: readonly StateBinding[];
  /** Stands almost still while the node is suspended or busy, so that no peer is blamed for that time. */
  nowMs: number;
  /** For each peer, the time until which it has used up its share of this node's work. */
  readonly spentUntilMs: Map<string, number>;
}

export const NO_FACTS: Facts = { seats: null, tip: { height: 0, logSize: 0, timestampMs: 0 }, first: 1, peers: [] };

/** A peer may cause 64 signature checks a second, and 512 at once. */
const CHECK_MS = 16;
const BURST_MS = 512 * CHECK_MS;
const BAN_MS = 60_000;
/** Several times the links of a node. */
const PEERS_MAX = 1_024;

export function send({ deps }: Context, peers: readonly string[], message: PeerMessage): void {
  if (peers.length > 0) deps.send(peers, peerMessageCodec.encode(message));
}

/** A node ignores the messages of such a peer, and asks it for nothing. */
export const isShunned = ({ spentUntilMs, nowMs }: Context, peer: string): boolean =>
  (spentUntilMs.get(peer) ?? 0) > nowMs + BURST_MS;

export function charge({ spentUntilMs, nowMs }: Context, peer: string, checks: number): void {
  remember(spentUntilMs, peer, Math.max(nowMs, spentUntilMs.get(peer) ?? 0) + checks * CHECK_MS, PEERS_MAX);
}

/** For a message that no honest peer sends. */
export const ban = (context: Context, peer: string): void => charge(context, peer, (BURST_MS + BAN_MS) / CHECK_MS);

/** An honest peer passes on only votes that it has checked. */
export function checkVotes(context: Context, peer: string, digest: Hex, votes: readonly Vote[]): boolean {
  charge(context, peer, votes.length);
  const areValid = votes.every((vote) => context.deps.checkVote(digest, vote));
  if (!areValid) ban(context, peer);
  return areValid;
}
