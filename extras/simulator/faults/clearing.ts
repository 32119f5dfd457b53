/**
 * P44: the runs about pruning, old blocks and envelopes have no clearing phase, so that they make many blocks. A validator marks
 * absent seats only at the end of that phase, and only a table of seven can spare two seats. Some of these runs therefore get both.
 */
import type { Params } from "@/lib/protocol/chain/params";

/** The number is prime, so that these runs meet every mix that a remainder selects. */
const CLEARING = { every: 13, remainder: 11, seats: 7, ms: 200 };

type Pace = Pick<Params, "roundMs" | "clearingMs" | "idleMs">;

/** @param fixedSeats the size that the campaign has asked for, if any */
export function sometimesClearing(
  seed: number,
  fixedSeats: number | undefined,
  drawn: { readonly seats: number; readonly pace: Pace },
): typeof drawn {
  const { every, remainder, seats, ms } = CLEARING;
  if (seed % every !== remainder || (fixedSeats ?? seats) !== seats)
    return { ...drawn, seats: fixedSeats ?? drawn.seats };
  return { seats, pace: { ...drawn.pace, clearingMs: ms, idleMs: drawn.pace.idleMs - ms } };
}
