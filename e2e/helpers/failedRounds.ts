/** Reads from a tab's trace which validators have given a round up. */

import { expect } from "@playwright/test";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundtableApi } from "@/lib/validator/session/api";
import type { Actor } from "./actors";
import { FAILED_ROUND_MS } from "./waits";

/** Two seats have given up a round that a third one would have to. */
export async function expectGivenUpByTwo(actor: Actor, height: number): Promise<void> {
  await expect
    .poll(
      async () =>
        new Set(
          (await actor.trace("counted"))
            .filter((event) => event.kind === "nullify" && event.height >= height)
            .map(({ seat }) => seat),
        ).size,
      { timeout: FAILED_ROUND_MS },
    )
    .toBe(2);
}

/** How many of these seats have nullified the round that the tab is in. */
export const givenUp = (
  votes: readonly Extract<TraceEvent, { type: "counted" }>[],
  seats: readonly (number | null)[],
  at: { height: number; round: number },
): number =>
  votes.filter(
    ({ kind, height, round, seat }) =>
      kind === "nullify" && height === at.height && round === at.round && seats.includes(seat),
  ).length;

export const inject = (actor: Actor, fault: Fault): Promise<ActiveFault> =>
  actor.page.evaluate((asked) => (window.roundtable as RoundtableApi).faults.inject(asked), fault);
