/** B3: the seats' reports about the L1, and the deposits that a quorum of them agrees on. */
import type { Hex } from "ox/Hex";
import { DEPOSITS_AHEAD_MAX, depositHash, inboxAfter } from "@/extras/bridge/format/deposit";
import type { Body } from "@/extras/bridge/format/messages";
import { quorum } from "@/lib/protocol/chain/quorum";
import type { BridgeState, OnL1 } from "./state";

type Report = Extract<Body, { type: "report" }>;

export const acceptedCount = ({ executed, waiting }: BridgeState): number => executed + waiting.length;

/** @param carrier the table's transaction with the report, and its height */
export function withReport(
  state: BridgeState,
  sender: Hex,
  report: Report,
  carrier: { readonly tableId: string; readonly height: number },
): BridgeState {
  const { tableHeight: reportedAt, outputNumber, l2BlockNumber, isFrozen, first } = report;
  const seat = state.seats.find(({ address }) => address === sender);
  if (seat === undefined || reportedAt <= seat.reportedAt || reportedAt >= carrier.height) return state;
  const known = acceptedCount(state) - first;
  const fresh = known < 0 ? [] : report.deposits.slice(known, known + DEPOSITS_AHEAD_MAX - state.waiting.length);
  const deposits = fresh.map(depositHash);
  const reported = known < 0 || report.deposits.length === 0 ? seat.reported : first + report.deposits.length;
  const seats = state.seats.map((each) =>
    each === seat ? { ...seat, reportedAt, outputNumber, l2BlockNumber, isFrozen, deposits, reported } : each,
  );
  const lacking = deposits.findIndex(
    (hash, at) => seats.filter((each) => each.deposits[at] === hash).length < quorum(seats.length),
  );
  const accepted = fresh.slice(0, lacking < 0 ? fresh.length : lacking);
  return withSightings({
    ...state,
    seats: seats.map((each) => ({ ...each, deposits: each.deposits.slice(accepted.length) })),
    waiting: [...state.waiting, ...accepted.map((deposit) => ({ deposit, tableId: carrier.tableId }))],
  });
}

/** The value that a quorum has reached lies between the reports of honest seats. */
export function withSightings(state: BridgeState): BridgeState {
  const reached = (name: keyof OnL1): number => {
    const values = state.seats.map((seat) => Number(seat[name])).sort((a, b) => b - a);
    return values[quorum(values.length) - 1] ?? 0;
  };
  const onL1 = {
    outputNumber: Math.max(state.onL1.outputNumber, reached("outputNumber")),
    // After a reorg that drops outputs, users escape with the state of an older one.
    l2BlockNumber: reached("l2BlockNumber"),
    isFrozen: state.onL1.isFrozen || reached("isFrozen") > 0,
  };
  const newest = state.certified.at(-1);
  const certified = state.certified.filter((each) => each === newest || each.output.number > onL1.outputNumber);
  return { ...state, onL1, certified };
}

export const withExecuted = (state: BridgeState, count: number): BridgeState => ({
  ...state,
  executed: state.executed + count,
  inboxHash: state.waiting.slice(0, count).reduce((hash, { deposit }) => inboxAfter(hash, deposit), state.inboxHash),
  waiting: state.waiting.slice(count),
  isActive: true,
});
