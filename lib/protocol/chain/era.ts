/**
 * P43: the rounds are divided into eras. A table starts in era 0, and a revival that may lose final blocks moves it to a later
 * one. Every vote signs its round, so a message proves by itself whether it was signed before or after such a revival.
 */
import type { Round } from "./ids";
import { ROUNDS_MAX } from "./status";

export const eraOf = (round: Round): number => Math.floor(round / ROUNDS_MAX);

/** The number of a round within its era. Timeouts, the committer and everything that a person reads count rounds this way. */
export const roundInEra = (round: Round): Round => round % ROUNDS_MAX;

/** The first round of this round's era. */
export const eraStart = (round: Round): Round => round - roundInEra(round);

/** A round is a 32-bit number. */
export const ERAS_MAX = 2 ** 32 / ROUNDS_MAX;

/** The start of 2025. */
const CLOCK_START_MS = 1_735_689_600_000;
const HOUR_MS = 3_600_000;

/** The era that a clock suggests, one for each hour. A wrong clock leaves half of all eras for later revivals. */
export const eraAt = (wallMs: number): number =>
  Math.min(Math.floor((wallMs - CLOCK_START_MS) / HOUR_MS), ERAS_MAX / 2);
