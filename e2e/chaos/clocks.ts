/** How long something lasts, by the chain's own clock: its blocks carry the time, and must go on coming. */
import { expect } from "@playwright/test";
import type { Actor } from "@/e2e/helpers/actors";
import { blocksMs } from "@/e2e/helpers/waits";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** A link is given up after 15 s of silence; a busy machine looks a little later. */
const MISSED_MS = 25_000;
/** The block that is under way at the awaited time may have an earlier timestamp, so the next one is needed too. */
const LATE_MS = blocksMs(2);

/** The time in the newest final block, milliseconds since 1970; no number before the first, which is no time to wait for. */
export const chainTimeMs = (actor: Actor): Promise<number> =>
  actor.page.evaluate(async () => {
    const api = window.roundtable as RoundtableApi;
    return (await api.block(api.status().tip.height))?.header.timestampMs ?? Number.NaN;
  });

/** Final blocks reach that time. */
export async function expectChainTime(actor: Actor, untilMs: number): Promise<void> {
  const leftMs = untilMs - (await chainTimeMs(actor));
  await expect
    .poll(() => chainTimeMs(actor), {
      message: `${actor.name}'s chain goes on`,
      timeout: Math.max(0, leftMs) + LATE_MS,
    })
    .toBeGreaterThanOrEqual(untilMs);
}

/** How often that tab has given up its link with the seat. */
export const timesMissed = async (actor: Actor, seat: number): Promise<number> =>
  (await actor.trace("peerDown")).filter((event) => event.seat === seat).length;

/** That tab has given up its link with the seat, more often than `before`. */
export async function expectMissed(actor: Actor, seat: number, before = 0): Promise<void> {
  await expect
    .poll(() => timesMissed(actor, seat), { message: `${actor.name} misses seat ${seat}`, timeout: MISSED_MS })
    .toBeGreaterThan(before);
}
