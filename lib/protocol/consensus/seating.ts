/**
 * P28: handles a change of the validator set. The change may renumber the seats, so the core forgets its per-seat
 * state. The core gets its peers' new seat numbers from the runtime, which knows their keys.
 */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Seating } from "./input";
import { enterAmnesia, isAwaitingFloor } from "./recovery/memory";
import { checkOwnVotes } from "./rounds";
import { NOTHING_BY_SEAT, type PeerState } from "./state";
import { editState, emit, note, type StepContext } from "./stepContext";

/**
 * Applies the new seat numbers after a validator set change.
 *
 * P17: the new tip's certificate may contain this validator's own vote. If the store does not hold that vote, the
 * validator may have to become an observer. It then takes no seat in the new set.
 */
export function changeSeats(context: StepContext, seating: Seating, certificate: FinalityCertificate | null): void {
  if (context.state.seat === null) {
    renumber(context, seating);
    return checkOwnVotes(context, certificate, seating.seatAtTip);
  }
  // Check the votes before `renumber` clears `state.revival`. A revival allows a validator to have forgotten its
  // earlier votes (P43). Without `state.revival`, the check would treat those votes as newly lost.
  checkOwnVotes(context, certificate, seating.seatAtTip);
  renumber(context, context.state.seat === null ? { ...seating, seat: null } : seating);
}

function renumber(context: StepContext, { seat, peers, mayHaveVoted }: Seating): void {
  const state = { ...context.state }; // A snapshot, because the edits below may mutate `context.state`.
  const mustRecover = isAwaitingFloor(state, context.table);
  const renumbered = new Map<PeerId, PeerState>();
  for (const [id, peer] of state.peers) renumbered.set(id, { ...peer, seat: peers.get(id) ?? null });
  const next = editState(context);
  next.seat = seat;
  next.peers = renumbered;
  next.bySeat = NOTHING_BY_SEAT;
  if (state.revival !== undefined) next.revival = undefined;
  if (seat === null) {
    if (state.seat !== null) emit(context, { type: "standDown", reason: "replaced" }); // P32
    if (state.mode.type !== "stopped") editState(context).mode = { type: "active" };
    return;
  }
  // This node has just gained a seat, and normally votes at once. If `mayHaveVoted` is set, it first recovers as if it
  // had lost votes (P36). Its keys then come from a key file, so another process may have voted with them.
  if (state.seat === null) {
    if (state.mode.type !== "stopped") editState(context).mode = { type: "active" };
    if (mayHaveVoted && state.mode.type !== "stopped") return enterAmnesia(context);
    return note(context, { type: "voting" });
  }
  // P17: if this validator is recovering from lost votes, start the recovery again. The recovery uses other validators'
  // final heights to find a height from which voting is safe, and those reports must come from the new validator set.
  if (state.mode.type === "amnesiac") editState(context).mode = { type: "amnesiac", raising: false };
  else if (state.mode.type !== "stopped" && mustRecover) enterAmnesia(context);
}
