/** Counts what each seat did and missed, for the table of validators. */
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { currentRound } from "./phase";
import type { BlockSummary, TraceEvent } from "./trace";
import { type DraftView, EMPTY_SEAT, RECENT_BLOCKS_MAX, type SeatView } from "./view";

/** A proposal shows that the round's committer has committed and that the drawn seat has proposed. */
export function countProposal(view: DraftView, at: Round, proposer: Seat): void {
  const committer = view.rounds.find(({ round }) => round === at)?.committer;
  view.seats = view.seats.map((it, seat) => ({
    ...it,
    committed: it.committed + (seat === committer ? 1 : 0),
    proposed: it.proposed + (seat === proposer ? 1 : 0),
  }));
}

/** A round that ended without a proposal: its committer did not commit, or the drawn seat did not propose. */
export function countFailedRound(view: DraftView): void {
  const round = currentRound(view);
  if (round === undefined || round.proposal !== null) return;
  const { drawn, committer } = round;
  view.seats = view.seats.map((it, seat) => {
    if (drawn === null) return seat === committer ? { ...it, missedCommits: it.missedCommits + 1 } : it;
    const committed = seat === committer ? it.committed + 1 : it.committed;
    return { ...it, committed, missedProposals: it.missedProposals + (seat === drawn.proposer ? 1 : 0) };
  });
}

export function countSilence(view: DraftView, event: Extract<TraceEvent, { type: "silent" | "heardAgain" }>): void {
  const { silence: _, ...heard } = view.seats[event.seat] ?? EMPTY_SEAT;
  const changed =
    event.type === "silent"
      ? { ...heard, silence: { seat: event.seat, height: event.height, round: event.round } }
      : heard;
  view.seats = view.seats.map((it, seat) => (seat === event.seat ? changed : it));
}

/** A block that is final by descent has no certificate that this tab checked, so nobody counts as missing. */
export function countBlock(view: DraftView, { signers }: BlockSummary): void {
  const mark = (seat: Seat): SeatView["recent"][number] =>
    signers === null ? "unknown" : signers.includes(seat) ? "signed" : "missed";
  view.seats = view.seats.map((it, seat) => ({ ...it, recent: [...it.recent, mark(seat)].slice(-RECENT_BLOCKS_MAX) }));
}

/** A vote at a height shows that the seat has the block before it. Votes may arrive late, so the highest counts. */
export function countVote(view: DraftView, seat: Seat, height: Height): void {
  const known = view.seats[seat];
  if (known === undefined || (known.votedAt !== null && known.votedAt >= height)) return;
  view.seats = view.seats.with(seat, { ...known, votedAt: height });
}

/** A validator that works through the turns that it has missed votes too late to be counted. Its last vote is then unknown. */
export function noteLateVote(view: DraftView, seat: Seat, height: Height): void {
  const known = view.seats[seat];
  if (known?.votedAt == null || known.votedAt >= height) return;
  const { votedAt } = known;
  if (!view.failed.some((it) => it.height > votedAt && (it.drawn?.proposer ?? it.committer) === seat)) return;
  view.seats = view.seats.with(seat, { ...known, votedAt: null });
}

/** P31: a vote or a Status ends an absence. The validator lists the absent seats only when a request for a seat changes. */
export function endAbsence(view: DraftView, seat: Seat): void {
  if (view.away.some((it) => it.seat === seat)) view.away = view.away.filter((it) => it.seat !== seat);
}

/** Any seat may have voted at a height that this tab has passed over, so no earlier vote is known to be its last. */
export function forgetLastVotes(view: DraftView, { height, signers }: BlockSummary): void {
  if (signers !== null && height <= view.height) return;
  view.seats = view.seats.map((it) => (it.votedAt !== null && it.votedAt < height ? { ...it, votedAt: null } : it));
}

/**
 * Estimates the offset of the proposer's clock: its time in a new block (P15), plus half a round trip, against the
 * arrival of the proposal here. Without a measured round trip there is no estimate.
 */
export function countClock(view: DraftView, { id, height, proposer, timestampMs }: BlockSummary): void {
  if (height !== view.height || proposer === view.seat) return;
  const proposal = view.rounds.find((round) => round.proposal?.blockId === id)?.proposal;
  if (proposal === undefined || proposal === null || proposal.carriedFrom !== null) return;
  const rttMs = view.peers.find(({ seat }) => seat === proposer)?.rttMs ?? null;
  if (rttMs === null) return;
  const clockOffMs = Math.round(timestampMs + rttMs / 2 - proposal.at);
  view.seats = view.seats.map((it, seat) => (seat === proposer ? { ...it, clockOffMs } : it));
}

/** The link closes when its peer breaks the protocol; the reason stays displayed. */
export function countBlame(view: DraftView, event: TraceEvent): void {
  const isBlamed = event.type === "blamed" || (event.type === "peerDown" && event.code === "fault");
  if (!isBlamed) return;
  const { seat, code, detail } = event;
  // A fault found by the worker is reported a second time as the reason why the link closed.
  view.seats = view.seats.map((it, at) =>
    at === seat && !isRepeated(it, event) ? { ...it, blamed: { code, detail } } : it,
  );
}

const isRepeated = ({ blamed }: SeatView, event: TraceEvent): boolean =>
  event.type === "peerDown" && blamed !== null && event.detail === `${blamed.code}: ${blamed.detail}`;
