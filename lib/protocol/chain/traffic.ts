/**
 * P13, P35: decides which peers get a node's votes and updates. An update is a Status message or a forwarded
 * certificate. The choice of peers depends on the number of validators and on the round length.
 */
import type { ChainConfig } from "./genesis";

/**
 * At a large table, each validator gets updates (Status messages and forwarded certificates) from only this many other
 * validators. If the table has at most `NOTIFIERS + 1` seats, every validator sends its updates to all the others.
 */
export const NOTIFIERS = 4;

/** True if the table is so large that each validator sends its updates to only some of the other validators. */
export const isLarge = (seats: number): boolean => seats > NOTIFIERS + 1;

/**
 * The minimum table size for vote collection (P35). With vote collection, validators send their votes only to the
 * proposer, and the proposer broadcasts the certificate. With three validators, that would save no messages.
 */
const SEATS_MIN = 4;
/**
 * At a table of 4 or 5 seats, validators send their votes only to the proposer (vote collection) if `roundMs` is at
 * most this value. With longer rounds there is enough time to broadcast every vote, which lets each validator see the
 * individual votes arrive.
 */
const QUICK_ROUND_MS = 1_000;

/**
 * True if a table with this many validators and this round length may use vote collection, in which validators send
 * their votes only to the proposer. Collection also needs low-latency links, which this function does not check.
 */
export const mayBeCollected = (seats: number, roundMs: number): boolean =>
  isLarge(seats) || (seats >= SEATS_MIN && roundMs <= QUICK_ROUND_MS);

/**
 * Observers get attestation certificates only at a table with at most this many seats. An observer already verifies
 * each block's finality certificate. With more seats, a second certificate per block would cost the observer too many
 * signature checks.
 */
const WATCHED_SEATS_MAX = 16;

/**
 * P13: true if observers get each block's attestation certificate, so that they can display it. This is the case only
 * at a table with few seats and long rounds.
 */
export const sharesAttestations = ({ n, params }: ChainConfig): boolean =>
  n <= WATCHED_SEATS_MAX && params.roundMs > QUICK_ROUND_MS;
