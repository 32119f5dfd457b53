/**
 * Decides which received messages are worth a signature check. Late, duplicate and premature messages are dropped
 * before verification (P23). Messages for the next height are buffered until that height begins.
 */

import type { PeerId } from "@/lib/base/peer";
import { takeToken } from "@/lib/base/tokenBucket";
import type { Certificate, FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { CheckContext } from "@/lib/protocol/chain/checks";
import { isPrunable } from "@/lib/protocol/chain/features";
import { type ChainConfig, networkIdOf } from "@/lib/protocol/chain/genesis";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { ConsensusMessage } from "@/lib/protocol/chain/messages";
import { ignore, type Rejection } from "@/lib/protocol/chain/rejection";
import { changeIdOf, type SeatChange } from "@/lib/protocol/chain/seatChange";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { type SignedMessage, sameValue } from "@/lib/protocol/chain/votes";
import { isOfLostBranch } from "@/lib/protocol/consensus/receive";
import { isCertificateGivenUp, isGivenUp } from "@/lib/protocol/consensus/recovery/revival";
import { FUTURE_ROUNDS_MAX, heldCertificate } from "@/lib/protocol/consensus/state";
import { countedVote } from "@/lib/protocol/consensus/tally";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { isAskedBy } from "@/lib/validator/machine/requests/asks";
import { isNewApproval, motionChangeOf } from "@/lib/validator/machine/state/requestState";
import { ASK_RATE } from "@/lib/validator/machine/state/seatingState";
import { tableAt } from "@/lib/validator/machine/state/sets";
import { AHEAD_PER_PEER_MAX, type Neighbour, type NodeState } from "@/lib/validator/machine/state/state";
import { isRequested } from "@/lib/validator/machine/sync/messages";
import { isAccused } from "./evidence";

/**
 * What to do with a message:
 * - `verify`: check its signatures (lib/protocol/chain/checks), then deliver it.
 * - `deliver`: deliver it now, because it carries no signature.
 * - `compare`: it is a finality certificate of a past height. Compare it with the stored block to detect a fork.
 * - a `Rejection`: do not process it now.
 */
export type Admission = "verify" | "deliver" | "compare" | Rejection;

const LATE = ignore("stale", "got a message of a height or round that is over");
const LOST = ignore("stale", "got a message of a branch that a revival has given up");
const KNOWN = ignore("duplicate", "got a message that is known");
const EARLY = ignore("future", "got a message that is too early to be judged");
const UNWANTED = ignore("unwanted", "got blocks that were not asked for");
/** The message is too early to process. It is not dropped, but waits in the peer's buffer (`Neighbour.ahead`). */
export const WAITS = ignore("future", "got a message of the next height");
const UNWANTED_APPROVAL = ignore("unwanted", "got an approval of a change that is not known here");
/**
 * The rejection of a request for an impossible seat number. The sender is not blamed, because it may only have
 * forwarded the request.
 */
const NO_SUCH_SEAT = ignore("unwanted", "got a request for a seat that cannot exist");
const TOO_MANY = ignore("rate-limited", "got more requests for a seat than one neighbour may pass on");
const NOT_SUBMITTER = ignore("not-submitter", "got a proof for another session");
const UNKNOWN_PEER = ignore("wrong-network", "got a message before a hello of this network");

/**
 * Decides what to do with a received message, before any of its signatures is verified.
 * @param nowMs the time on the monotonic clock
 */
export function admit(node: NodeState, from: PeerId, message: WireMessage, nowMs: number): Admission {
  const peer = node.peers.get(from);
  if (message.type === "hello") return admitHello(node, from, message.sealed);
  if (peer === undefined || (peer.network !== "ours" && message.type !== "level")) return UNKNOWN_PEER;
  switch (message.type) {
    case "commitment":
      return admitSigned(node, peer, message, message.commitment);
    case "proposal":
      return admitSigned(node, peer, message, message.bundle.proposal);
    case "vote":
      return admitSigned(node, peer, message, message.vote);
    case "certificate":
      return admitCertificate(node, peer, message.certificate);
    case "evidence":
      return admitEvidence(node, peer, message);
    case "ask":
      return admitAsk(node, peer, message.change, nowMs);
    case "invite":
      return message.seat < SEATS_MAX ? "deliver" : NO_SUCH_SEAT;
    case "approval":
      return admitApproval(node, message);
    case "submitter":
      if (peer.provenKey !== null) return KNOWN;
      return message.session === peer.session ? "verify" : NOT_SUBMITTER;
    case "status":
      return isOfLostBranch(node.core, message) ? LOST : "verify";
    // Blocks and ranges of blocks can be large, so the validator accepts only those that it has requested.
    case "block":
      return node.blocks.wants.byId.has(blockIdOf(message.header)) ? "deliver" : UNWANTED;
    case "range":
    case "outline":
    case "anchor":
    case "headers":
      return isRequested(node, from, message) ? "deliver" : UNWANTED;
    case "wantAnchor":
      return isPrunable(node.table.params) ? "deliver" : UNWANTED;
    default:
      return "deliver";
  }
}

/**
 * Admits a `hello` unless it shows that the peer is on another network. Such a peer is not misbehaving, so the
 * validator ignores the peer's messages without blaming the peer.
 */
function admitHello(node: NodeState, from: PeerId, signedGenesis: SignedGenesis | null): Admission {
  const peer = node.peers.get(from);
  if (peer === undefined) return UNKNOWN_PEER;
  if (signedGenesis === null) return "deliver";
  // P23: ignore a peer that switched to another network and now switches back on the same link. Otherwise the peer
  // could switch without limit, and this node would repeat the work for a new connection every time.
  if (peer.network === "other" && node.core.peers.has(from)) return UNKNOWN_PEER;
  // Skip hashing the genesis if both peers run in one process and share the genesis object, as in the sandbox. With 64
  // validators, hashing once per pair of peers would take seconds.
  if (signedGenesis.genesis === node.table.genesis) return "deliver";
  if (networkIdOf(signedGenesis.genesis) === node.table.networkId) return "deliver";
  peer.network = "other";
  return UNKNOWN_PEER;
}

/**
 * P23, P31: admits a seat request (a request to join or leave the validator set) if the request is new, refers to a
 * seat of the current validator set, and is within the peer's rate limit.
 */
function admitAsk({ table, bySeat }: NodeState, peer: Neighbour, change: SeatChange, nowMs: number): Admission {
  if (change.before !== table.setHash) return LATE;
  if (!namesSeat(table, change)) return NO_SUCH_SEAT;
  if (bySeat.asks.has(changeIdOf(table.networkId, change))) return KNOWN;
  const bucket = isAskedBy(peer, change) ? peer.ownAsks : peer.asks;
  return takeToken(bucket, ASK_RATE, nowMs) ? "verify" : TOO_MANY;
}

const namesSeat = ({ n }: ChainConfig, { type, seat }: SeatChange): boolean =>
  type === "add" ? seat === n && n < SEATS_MAX : seat < n;

function admitApproval(
  { seating, bySeat }: NodeState,
  { id, approval }: WireMessage & { type: "approval" },
): Admission {
  const open = bySeat.asks.get(id) ?? motionChangeOf(seating, id);
  if (open === undefined) return UNWANTED_APPROVAL;
  return isNewApproval(open, approval) ? "verify" : KNOWN;
}

/**
 * P18: admits evidence of equivocation. Evidence names a seat and a height, and a node that is behind may not know yet
 * which validator held that seat. The node then buffers the evidence, because peers do not send it a second time.
 */
function admitEvidence(node: NodeState, peer: Neighbour, message: WireMessage & { type: "evidence" }): Admission {
  const { seat, height } = message.evidence.first;
  const table = tableAt(node, height);
  if (table !== "unknown") return isAccused(node, table.validators[seat]?.signingKey, height) ? KNOWN : "verify";
  // Evidence for a height below 1 goes on to the checks, which reject it as malformed.
  if (height < 1) return "verify";
  // Buffer evidence for a future height only while this peer's buffer is less than half full. The chain may never reach
  // that height, so the evidence could stay forever. The other half is kept for the peer's consensus messages.
  if (peer.ahead.length >= AHEAD_PER_PEER_MAX / 2) return EARLY;
  peer.ahead.push(message);
  return WAITS;
}

function admitSigned(node: NodeState, peer: Neighbour, message: ConsensusMessage, signed: SignedMessage): Admission {
  const { core } = node;
  const { height, round, seat } = signed;
  if (isGivenUp(core, signed)) return LOST;
  // Verify a message that claims to come from this validator itself, even if the message is for a future height. A
  // valid signature proves that this validator has already reached that height, and has since lost its stored data
  // (P17).
  if (seat === core.seat && signed.type !== "commitment" && height > core.current.height) return "verify";
  if (height < core.current.height) return LATE;
  if (height > core.current.height) return holdAhead(node, peer, height, message);
  if (message.type !== "vote" && round > core.current.round + FUTURE_ROUNDS_MAX) return EARLY;
  return isKnown(node, message) ? KNOWN : "verify";
}

/** Buffers a message for the next height, in arrival order. The buffer of each peer is bounded (P23). */
function holdAhead(node: NodeState, peer: Neighbour, height: number, message: WireMessage): Admission {
  // Buffer VRF commitments up to two heights ahead, and other messages only one height ahead. A peer may be one height
  // ahead of this validator, and may already send the VRF commitment for the height after its own (P5).
  const heights = message.type === "commitment" ? 2 : 1;
  if (height > node.core.current.height + heights || peer.ahead.length >= AHEAD_PER_PEER_MAX) return EARLY;
  // Buffer at most one proposal per peer, because a proposal can be large (40,000 transaction IDs). Dropping a second
  // proposal is harmless: the peer sends it again after the next exchange of Status messages.
  if (message.type === "proposal" && peer.ahead.some(({ type }) => type === "proposal")) return EARLY;
  peer.ahead.push(message);
  return WAITS;
}

function isKnown({ core }: NodeState, message: ConsensusMessage): boolean {
  const { rounds } = core.current;
  // P5: if the round already has a commitment (the VRF output that selects the proposer), any further commitment is a
  // duplicate. A round has only one valid VRF output, so another commitment could not select a different proposer.
  if (message.type === "commitment") return !!rounds.get(message.commitment.round)?.commitment;
  if (message.type === "proposal") {
    const { proposal, attestation, nullifications } = message.bundle;
    const known = rounds.get(proposal.round)?.received?.proposal;
    const certificates: readonly (Certificate | null)[] = [attestation, ...nullifications];
    return (
      !!known &&
      sameValue(known, proposal) &&
      certificates.every((it) => it === null || heldCertificate(core, it) !== null)
    );
  }
  if (message.type !== "vote") return false;
  const known = countedVote(core, message.vote);
  return known !== null && sameValue(known, message.vote);
}

function admitCertificate(node: NodeState, peer: Neighbour, certificate: Certificate): Admission {
  const { core } = node;
  const { height, type } = certificate;
  if (isCertificateGivenUp(core, certificate)) return LOST;
  if (isHeld(node, certificate)) return KNOWN;
  if (height === core.current.height) return "verify";
  if (type !== "finality")
    return height > core.current.height ? holdAhead(node, peer, height, { type: "certificate", certificate }) : LATE;
  if (height >= core.tip.height) return "verify";
  return pastCertificate(node, { type: "certificate", certificate }) === null ? KNOWN : "compare";
}

/**
 * P24: returns the message's finality certificate if it could prove a fork, and null otherwise. Such a certificate is
 * for a height below the local tip, and does not match the cached block ID of that height. The caller then compares the
 * certificate with the stored block.
 */
export function pastCertificate({ core, finalized }: NodeState, message: WireMessage): FinalityCertificate | null {
  const carried =
    message.type === "certificate"
      ? message.certificate
      : message.type === "status"
        ? message.status.tipCertificate
        : null;
  if (carried?.type !== "finality" || carried.height >= core.tip.height) return null;
  return finalized.recentIds.get(carried.height) === carried.blockId ? null : carried;
}

/**
 * True if the consensus core already holds an equivalent certificate. Two finality certificates for the tip (the newest
 * final block) are equivalent even if they come from different rounds.
 */
function isHeld({ core }: NodeState, certificate: Certificate): boolean {
  const held = heldCertificate(core, certificate);
  if (held === null || held.type === "nullify" || certificate.type === "nullify")
    return held?.type === certificate.type;
  return held.type === certificate.type && held.blockId === certificate.blockId;
}

/** The part of the validator's state that lib/protocol/chain/checks needs to check a message. */
export const checkContextOf = (node: NodeState): CheckContext => ({
  table: node.table,
  tableAt: (height) => tableAt(node, height),
  height: node.core.current.height,
  seed: node.core.tip.seed,
  commitment: (round) => node.core.current.rounds.get(round)?.commitment ?? undefined,
  holds: (certificate) => isHeld(node, certificate),
  counted: (like) => countedVote(node.core, like),
});
