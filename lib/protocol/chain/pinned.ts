/**
 * P36: a pinned genesis is one that a genesis file fixes in advance. The founders (the validators in that file) may
 * need several attempts to collect all their signatures, and each attempt has a number. A founder must be able to tell
 * a new attempt from the replay of an old one. The network ID cannot show the difference, because it is the same in
 * every attempt. The attempt number therefore encodes the time of the attempt, in seconds after the genesis time.
 */
import type { Genesis } from "./genesis";

export interface PinnedGenesis {
  readonly genesis: Genesis;
  /** Whether programs may reach the table through the gateway of the web server. */
  readonly api: boolean;
}

/**
 * The offset that is added to an attempt number if `api` is set (P25). Without the offset, the number is the time of
 * the attempt to sign the genesis, in seconds since the genesis time. That time stays below 2³⁰ for 34 years, so an
 * attempt number of 2³⁰ or more means that `api` is set.
 */
const ATTEMPTS = 2 ** 30;

/** The lowest attempt number that encodes a time later than `timeMs`. */
export function attemptAfter({ genesis, api }: PinnedGenesis, timeMs: number): number {
  const seconds = Math.floor((timeMs - genesis.genesisTimeMs) / 1_000) + 1;
  return (api ? ATTEMPTS : 0) + Math.min(Math.max(seconds, 0), ATTEMPTS - 1);
}

/**
 * Decodes an attempt number into the time of that attempt to sign the genesis, in milliseconds since the Unix epoch.
 * Returns null if the number is outside the valid range, which depends on `api` (see {@link ATTEMPTS}).
 */
export function timeOfAttempt({ genesis, api }: PinnedGenesis, attempt: number): number | null {
  const seconds = attempt - (api ? ATTEMPTS : 0);
  return seconds < 0 || seconds >= ATTEMPTS ? null : genesis.genesisTimeMs + 1_000 * seconds;
}
