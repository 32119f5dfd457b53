/**
 * P43: round numbers are divided into eras of `ROUNDS_MAX` (8,192) rounds each: era 0 has rounds 0 to 8,191, and so on.
 * A table starts in era 0.
 *
 * Eras exist for revivals. In a revival, operators restart a table that can no longer form a quorum. If the revival
 * might discard final blocks, the table continues in a later era. Every vote contains its signed round number, so nodes
 * can recognize the votes from before the revival, and ignore them.
 */
import type { Round } from "./ids";
import { ROUNDS_MAX } from "./status";

export const eraOf = (round: Round): number => Math.floor(round / ROUNDS_MAX);

/**
 * The number of a round within its era. Timeouts, the choice of the committer and all output for users use this number.
 */
export const roundInEra = (round: Round): Round => round % ROUNDS_MAX;

/** The first round of this round's era. */
export const eraStart = (round: Round): Round => round - roundInEra(round);

/** The number of eras. It is limited because a round is encoded as a 32-bit number. */
export const ERAS_MAX = 2 ** 32 / ROUNDS_MAX;

/** The time from which `eraAt` counts hours: the start of 2025 (UTC). */
const CLOCK_START_MS = 1_735_689_600_000;
const HOUR_MS = 3_600_000;

/**
 * Converts a time to an era number: the hours since the start of 2025. A revival's new era is at least this number. The
 * revival thus avoids the eras of earlier revivals, even if no validator remembers them.
 *
 * The result is capped at half of `ERAS_MAX`, so that a clock set far in the future cannot use up all eras.
 */
export const eraAt = (wallMs: number): number =>
  Math.min(Math.floor((wallMs - CLOCK_START_MS) / HOUR_MS), ERAS_MAX / 2);
