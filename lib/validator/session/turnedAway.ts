/** Decides when a tab that wants a seat has to watch instead, because the room has none left. */

import type { ProblemCode } from "@/lib/network/signaling/problem";
import type { SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { TabState } from "./state";

/** Joining was refused because there is no seat, and watching is possible. */
export const mustWatch = ({ trouble, self }: TabState): boolean =>
  self?.signingKey !== null && trouble?.action === "watch";

/**
 * The room's seats were taken, or the table started, while this tab was away or the server had lost its rooms. A
 * validator that has a seat in the signed genesis keeps it, whatever the server says.
 */
export const isTurnedAway = ({ self, view }: Pick<TabState, "self" | "view">, event: SignalingEvent): boolean =>
  event.type === "problem" &&
  (event.about === "join" || event.about === "presence") &&
  NO_SEAT.includes(event.problem.code) &&
  self !== null &&
  self.signingKey !== null &&
  view.seat === null;

const NO_SEAT: readonly ProblemCode[] = ["room-full", "room-sealed"];
