/**
 * P36: a pinned genesis is fixed in advance by a genesis file. The founders may need several attempts to sign it. All
 * attempts have the same network ID, so the ID cannot show that an attempt is recent. The attempt number therefore
 * encodes the time of the attempt, in seconds after the genesis time.
 */
import type { Genesis } from "./genesis";

export interface PinnedGenesis {
  readonly genesis: Genesis;
  /** Whether programs may reach the table through the gateway of the web server. */
  readonly api: boolean;
}

/**
 * The size of each of the two ranges of attempt numbers. A table without `api` uses the range that starts at 0, and a
 * table with `api` uses the range that starts at this value (P25). 2³⁰ seconds are 34 years.
 */
const ATTEMPTS = 2 ** 30;

/** The first attempt whose time is later than `timeMs`. */
export function attemptAfter({ genesis, api }: PinnedGenesis, timeMs: number): number {
  const seconds = Math.floor((timeMs - genesis.genesisTimeMs) / 1_000) + 1;
  return (api ? ATTEMPTS : 0) + Math.min(Math.max(seconds, 0), ATTEMPTS - 1);
}

/** The time of an attempt in milliseconds since the Unix epoch, or null if the attempt does not match `api`. */
export function timeOfAttempt({ genesis, api }: PinnedGenesis, attempt: number): number | null {
  const seconds = attempt - (api ? ATTEMPTS : 0);
  return seconds < 0 || seconds >= ATTEMPTS ? null : genesis.genesisTimeMs + 1_000 * seconds;
}
