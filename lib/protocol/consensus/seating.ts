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
 * Applies the new seat numbers. Also checks whether the new tip's certificate contains a vote by this validator that is
 * missing from this validator's store (P17). If that check makes the validator stop voting (stand down), the validator
 * takes no seat in the new set.
 */
export function changeSeats(context: StepContext, seating: Seating, certificate: FinalityCertificate | null): void {
  if (context.state.seat === null) {
    renumber(context, seating);
    return checkOwnVotes(context, certificate, seating.seatAtTip);
  }
  // `checkOwnVotes` must run before `renumber`, which clears `state.revival`. The check needs the revival to tell which
  // votes this validator is allowed to have forgotten (P43).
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
  // This node has just gained a seat. Normally it has never voted, so it may vote at once. But if its keys come from a
  // key file, a process with another store may already have voted with them (`mayHaveVoted`, P36). This node then
  // recovers as if it had lost those votes.
  if (state.seat === null) {
    if (state.mode.type !== "stopped") editState(context).mode = { type: "active" };
    if (mayHaveVoted && state.mode.type !== "stopped") return enterAmnesia(context);
    return note(context, { type: "voting" });
  }
  // P17: a validator that is recovering from lost votes starts that recovery again. Its new vote floor is safe only if
  // it is based on the final heights that the new validator set reports.
  if (state.mode.type === "amnesiac") editState(context).mode = { type: "amnesiac", raising: false };
  else if (state.mode.type !== "stopped" && mustRecover) enterAmnesia(context);
}
