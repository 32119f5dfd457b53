/** Counts what each seat did and missed, for the table of validators. */
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { currentRound } from "./phase";
import type { BlockSummary, TraceEvent } from "./trace";
import { EMPTY_SEAT, RECENT_BLOCKS_MAX, type SeatView, type View } from "./view";

/** A proposal shows that the round's committer has committed and that the drawn seat has proposed. */
export function countProposal(view: View, at: Round, proposer: Seat): View {
  const committer = view.rounds.find(({ round }) => round === at)?.committer;
  return {
    ...view,
    seats: view.seats.map((it, seat) => ({
      ...it,
      committed: it.committed + (seat === committer ? 1 : 0),
      proposed: it.proposed + (seat === proposer ? 1 : 0),
    })),
  };
}

/** A round that ended without a proposal: its committer did not commit, or the drawn seat did not propose. */
export function countFailedRound(view: View): View {
  const round = currentRound(view);
  if (round === undefined || round.proposal !== null) return view;
  const { drawn, committer } = round;
  return {
    ...view,
    seats: view.seats.map((it, seat) => {
      if (drawn === null) return seat === committer ? { ...it, missedCommits: it.missedCommits + 1 } : it;
      const committed = seat === committer ? it.committed + 1 : it.committed;
      return { ...it, committed, missedProposals: it.missedProposals + (seat === drawn.proposer ? 1 : 0) };
    }),
  };
}

export function countSilence(view: View, event: Extract<TraceEvent, { type: "silent" | "heardAgain" }>): View {
  const { silence: _, ...heard } = view.seats[event.seat] ?? EMPTY_SEAT;
  const changed =
    event.type === "silent"
      ? { ...heard, silence: { seat: event.seat, height: event.height, round: event.round } }
      : heard;
  return { ...view, seats: view.seats.map((it, seat) => (seat === event.seat ? changed : it)) };
}

/** A block that is final by descent has no certificate that this tab checked, so nobody counts as missing. */
export function countBlock(view: View, { signers }: BlockSummary): View {
  const mark = (seat: Seat): SeatView["recent"][number] =>
    signers === null ? "unknown" : signers.includes(seat) ? "signed" : "missed";
  return {
    ...view,
    seats: view.seats.map((it, seat) => ({ ...it, recent: [...it.recent, mark(seat)].slice(-RECENT_BLOCKS_MAX) })),
  };
}

/** A vote at a height shows that the seat has the block before it. Votes may arrive late, so the highest counts. */
export function countVote(view: View, seat: Seat, height: Height): View {
  const known = view.seats[seat]?.votedAt;
  if (known === undefined || (known !== null && known >= height)) return view;
  return { ...view, seats: view.seats.map((it, at) => (at === seat ? { ...it, votedAt: height } : it)) };
}

/**
 * Estimates the offset of the proposer's clock: its time in a new block (P15), plus half a round trip, against the
 * arrival of the proposal here. Without a measured round trip there is no estimate.
 */
export function countClock(view: View, { id, height, proposer, timestampMs }: BlockSummary): View {
  if (height !== view.height || proposer === view.seat) return view;
  const proposal = view.rounds.find((round) => round.proposal?.blockId === id)?.proposal;
  if (proposal === undefined || proposal === null || proposal.carriedFrom !== null) return view;
  const rttMs = view.peers.find(({ seat }) => seat === proposer)?.rttMs ?? null;
  if (rttMs === null) return view;
  const clockOffMs = Math.round(timestampMs + rttMs / 2 - proposal.at);
  return { ...view, seats: view.seats.map((it, seat) => (seat === proposer ? { ...it, clockOffMs } : it)) };
}

/** The link closes when its peer breaks the protocol; the reason stays displayed. */
export function countFault(view: View, event: TraceEvent): View {
  const isFault = event.type === "blamed" || (event.type === "peerDown" && event.code === "fault");
  if (!isFault) return view;
  const { seat, code, detail } = event;
  // A fault found by the worker is reported a second time as the reason why the link closed.
  return {
    ...view,
    seats: view.seats.map((it, at) =>
      at === seat && !isRepeated(it, event) ? { ...it, blamed: { code, detail } } : it,
    ),
  };
}

const isRepeated = ({ blamed }: SeatView, event: TraceEvent): boolean =>
  event.type === "peerDown" && blamed !== null && event.detail === `${blamed.code}: ${blamed.detail}`;
