/**
 * P43: round numbers are divided into eras of `ROUNDS_MAX` (8,192) rounds each: era 0 has rounds 0 to 8,191, and so on.
 * A table starts in era 0. Operators can restart a stuck table, which is called a revival. If the revival may lose
 * final blocks, the table jumps to a later era. Every vote's signature covers its round, so the round shows whether the
 * vote was signed before or after that revival.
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
 * Converts a time to an era number: the hours since the start of 2025. When a revival (restart of a stuck table) begins
 * a new era, it chooses at least the era number of the current time. It thus avoids the eras of earlier revivals, even
 * if no validator remembers them. The result is capped at half of `ERAS_MAX`, so that a clock that is far ahead cannot
 * use up the eras that later revivals need.
 */
export const eraAt = (wallMs: number): number =>
  Math.min(Math.floor((wallMs - CLOCK_START_MS) / HOUR_MS), ERAS_MAX / 2);
