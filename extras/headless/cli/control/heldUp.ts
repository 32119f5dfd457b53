/** Tells an operator why a change of the validator set gets no approvals, and why the validator does not prune. */

import { describeMissing } from "@/extras/headless/attendance";
import { quorum } from "@/lib/protocol/chain/quorum";
import type { SeatsState } from "./seats";

export const heldUpLines = (state: Pick<SeatsState, "seats" | "missing" | "bridge" | "waits">): readonly string[] => [
  ...missingLines(state),
  // `waits` has the bridge's reason only for a node with a seat, but a former validator must see it too.
  ...new Set([
    ...(state.waits ?? []),
    ...(state.bridge?.heldUp ? [`Changes of the seats wait: ${state.bridge.heldUp}.`] : []),
  ]),
];

/** P31: with four or more seats, the connected validators that stay must be a quorum of the new set without the newcomer. */
function missingLines({ seats, missing }: Pick<SeatsState, "seats" | "missing">): readonly string[] {
  const present = seats.length - missing.length;
  // Below a quorum the table has stopped, and the readiness says so.
  if (seats.length < 4 || present !== quorum(seats.length)) return [];
  const adding = present < quorum(seats.length + 1) ? ", and no seat can be added" : "";
  return [
    `Until a missing validator is back or replaced, no other validator can be replaced${adding}${describeMissing(missing)}.`,
  ];
}
