/**
 * P35: vote collection. A validator with a low-latency link to the proposer sends its votes only to the proposer. The
 * proposer aggregates the votes, and broadcasts the certificates. Only tables with many validators or short rounds
 * collect votes.
 *
 * Collection saves most of a round's messages. On one machine or a local network, that makes the round faster, because
 * processing a message takes longer than delivering it. Distant validators broadcast their votes, because the extra hop
 * would cost more time than it saves.
 */
import type { PeerId } from "@/lib/base/peer";
import type { Certificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Seat } from "@/lib/protocol/chain/ids";
import { mayBeCollected } from "@/lib/protocol/chain/traffic";
import type { Vote } from "@/lib/protocol/chain/votes";
import { collectMs, timerFor } from "@/lib/protocol/consensus/clock";
import type { RoundState, State } from "@/lib/protocol/consensus/state";
import {
  changePeer,
  currentRound,
  editPhase,
  editState,
  emit,
  roundOf,
  type StepContext,
} from "@/lib/protocol/consensus/stepContext";

/**
 * A validator broadcasts a vote at least this often, even if the proposer collects the votes. Peers that hear nothing
 * from a validator consider it absent, and may give its seat to a newcomer (P31).
 */
const HEARD_MS = 20_000;

/**
 * If a proposer fails to collect the votes this many times in a row, this validator broadcasts its votes in that
 * proposer's rounds.
 *
 * The limit is needed because a proposer may never collect votes. A proposer collects only if it measures a low latency
 * to some validator. Each end of a link measures the latency separately, so this validator may consider the link fast
 * while the proposer considers it slow.
 */
const UNCOLLECTED_MAX = 3;
/**
 * After a proposer has failed to collect the votes `UNCOLLECTED_MAX` times, this validator waits this long and then
 * tries that proposer again. The proposer may only have been busy. Without the retry, a table would keep broadcasting
 * every vote, and stay slow, after an overload has ended.
 */
const RETRY_MS = 60_000;

/** Sends this validator's vote, either to the proposer or to all peers. The vote must already be stored durably. */
export function publishVote(context: StepContext, vote: Vote): void {
  const { current, heardMs } = context.state;
  const { monotonicMs } = context.now;
  const isCollectable = vote.type !== "nullify" && vote.round === current.round && !current.phase.isUncollected;
  const to = isCollectable && monotonicMs - heardMs < HEARD_MS ? collectorOf(context, currentRound(context)) : null;
  if (to === null) {
    editState(context).heardMs = monotonicMs;
    return emit(context, { type: "broadcast", message: { type: "vote", vote } });
  }
  if (to !== "own") emit(context, { type: "send", to, message: { type: "vote", vote } });
  if (current.phase.collectScheduled) return;
  editPhase(context).collectScheduled = true;
  emit(context, { type: "schedule", timer: timerFor(current, "collect", collectMs(context.table, current)) });
}

/**
 * True if this validator has sent a vote of the current round only to the proposer, and no longer expects the proposer
 * to collect the votes.
 */
export const hasLostCollector = (context: StepContext): boolean =>
  context.state.current.phase.collectScheduled && !isCollected(context, currentRound(context));

/**
 * Broadcasts this validator's votes of the current round, including those that it casts later. Call when collection
 * times out, or when this validator loses its low-latency link to the proposer or to a quorum.
 */
export function voteToAll(context: StepContext): void {
  const { current } = context.state;
  // P23: this fallback runs at most once per round. Otherwise a proposer could disconnect and reconnect repeatedly, and
  // make this validator broadcast its votes each time.
  if (current.decision !== null || current.phase.isUncollected) return;
  editPhase(context).isUncollected = true;
  for (const vote of current.own)
    if (vote.type !== "propose" && vote.round === current.round)
      emit(context, { type: "broadcast", message: { type: "vote", vote } });
}

/**
 * Updates each peer's count of failures to collect votes (`uncollected`). Called when a height is decided.
 * - The proposer's count goes up by one if it did not collect the votes in time, and is reset to 0 if it did.
 * - If another peer's count has been at `UNCOLLECTED_MAX` for `RETRY_MS`, the count goes down by one, which gives that
 *   peer another try.
 */
export function judgeCollector(context: StepContext): void {
  const { current, peers } = context.state;
  const { monotonicMs } = context.now;
  const collector = current.phase.collectScheduled ? collectorOf(context, currentRound(context)) : null;
  for (const [id, peer] of peers) {
    let { uncollected } = peer;
    if (id === collector) uncollected = current.phase.isUncollected ? uncollected + 1 : 0;
    else if (uncollected >= UNCOLLECTED_MAX && monotonicMs - peer.uncollectedMs >= RETRY_MS) uncollected--;
    if (uncollected !== peer.uncollected) changePeer(context, id, { uncollected, uncollectedMs: monotonicMs });
  }
}

/**
 * Broadcasts a certificate that this validator has built as the round's proposer. Does so only if some validator has a
 * low-latency link to this one. That validator may have sent its votes only here, and would then be waiting for the
 * certificate.
 */
export function sendCertificate(context: StepContext, certificate: Certificate): void {
  const { state, table } = context;
  if (certificate.type === "nullify" || !mayBeCollected(table.n, table.params.roundMs)) return;
  const isProposer = roundOf(context, certificate.round).received?.proposal.seat === state.seat;
  if (isProposer && [...state.peers.values()].some(({ isNear, seat }) => isNear && seat !== null))
    emit(context, { type: "broadcast", message: { type: "certificate", certificate } });
}

/** True if this validator expects the round's proposer to collect the votes and to broadcast the certificates. */
export const isCollected = (context: StepContext, at: RoundState): boolean => collectorOf(context, at) !== null;

const collectorOf = ({ state, table }: StepContext, { received }: RoundState): PeerId | "own" | null =>
  received === null ? null : collectorAt(state, table, received.proposal.seat);

/**
 * Returns where this validator sends its votes in a round with this proposer:
 * - "own": nowhere, because this validator is the proposer and collects the votes itself.
 * - A peer ID: only to the proposer. The link to the proposer must have low latency, and the proposer's failure count
 *   must be below `UNCOLLECTED_MAX`.
 * - null: to all peers.
 *
 * The result is always null unless this validator and its low-latency peers form a quorum. Collection is slower than
 * broadcasting if the quorum needs distant validators, because they wait a whole round trip for each certificate.
 */
function collectorAt({ seat, peers }: State, table: ChainConfig, proposer: Seat): PeerId | "own" | null {
  if (!mayBeCollected(table.n, table.params.roundMs)) return null;
  let collector: PeerId | "own" | null = proposer === seat ? "own" : null;
  let near = seat === null ? 0 : 1;
  for (const [id, peer] of peers) {
    if (!peer.isNear || peer.seat === null) continue;
    near++;
    if (collector === null && peer.seat === proposer && peer.uncollected < UNCOLLECTED_MAX) collector = id;
  }
  return near >= table.q ? collector : null;
}
