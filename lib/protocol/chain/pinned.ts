/**
 * P36: a pinned genesis is a genesis that is written to a file in advance. Every validator listed in the file must sign
 * it before the table starts, and collecting the signatures may take several attempts.
 *
 * A validator must be able to tell a new attempt from a replayed old one, although the genesis is the same in both.
 * Each attempt therefore has a number that encodes when the attempt was made, in seconds after the genesis time.
 */
import type { Genesis } from "./genesis";

export interface PinnedGenesis {
  readonly genesis: Genesis;
  /** Whether programs may reach the table through the gateway of the web server. */
  readonly api: boolean;
}

/**
 * The offset that marks the `api` flag in an attempt number (P25). An attempt number is the time of the attempt in
 * seconds since the genesis time, plus this offset if `api` is set. The seconds alone stay below 2³⁰ for 34 years.
 */
const ATTEMPTS = 2 ** 30;

/** Returns the lowest attempt number that encodes a time later than `timeMs` (see {@link ATTEMPTS}). */
export function attemptAfter({ genesis, api }: PinnedGenesis, timeMs: number): number {
  const seconds = Math.floor((timeMs - genesis.genesisTimeMs) / 1_000) + 1;
  return (api ? ATTEMPTS : 0) + Math.min(Math.max(seconds, 0), ATTEMPTS - 1);
}

/**
 * Returns the time that an attempt number encodes, in milliseconds since the Unix epoch. Returns null if the number is
 * out of range or does not match the `api` flag (see {@link ATTEMPTS}).
 */
export function timeOfAttempt({ genesis, api }: PinnedGenesis, attempt: number): number | null {
  const seconds = attempt - (api ? ATTEMPTS : 0);
  return seconds < 0 || seconds >= ATTEMPTS ? null : genesis.genesisTimeMs + 1_000 * seconds;
}
