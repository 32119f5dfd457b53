/**
 * P28: another set of validators decides the next height. Seats are numbers, so the core forgets whatever it knows by seat, and
 * gets the new numbers of its peers from the host, which knows their keys.
 */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Seating } from "./input";
import { enterAmnesia, isAwaitingFloor } from "./recovery/memory";
import { checkOwnVotes } from "./rounds";
import { NOTHING_BY_SEAT, type PeerState } from "./state";
import { editState, emit, note, type StepContext } from "./stepContext";

/** P17: also checks the new tip's certificate for a forgotten vote. A validator that stands down for it takes no new seat. */
export function changeSeats(context: StepContext, seating: Seating, certificate: FinalityCertificate | null): void {
  if (context.state.seat === null) {
    renumber(context, seating);
    return checkOwnVotes(context, certificate, seating.seatAtTip);
  }
  // The check needs the revival that `renumber` ends (P43).
  checkOwnVotes(context, certificate, seating.seatAtTip);
  renumber(context, context.state.seat === null ? { ...seating, seat: null } : seating);
}

function renumber(context: StepContext, { seat, peers, mayHaveVoted }: Seating): void {
  const state = { ...context.state }; // A copy, because `context.state` may already be the draft.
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
  // A newcomer has never voted, unless its keys come from a key file and had another store before (P36).
  if (state.seat === null) {
    if (state.mode.type !== "stopped") editState(context).mode = { type: "active" };
    if (mayHaveVoted && state.mode.type !== "stopped") return enterAmnesia(context);
    return note(context, { type: "voting" });
  }
  // P17: the recovery starts again, with the heights of the new set.
  if (state.mode.type === "amnesiac") editState(context).mode = { type: "amnesiac", raising: false };
  else if (state.mode.type !== "stopped" && mustRecover) enterAmnesia(context);
}
