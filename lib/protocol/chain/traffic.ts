/** P13, P35: how a table's size and pace decide which peers get a node's votes and updates. */
import type { ChainConfig } from "./genesis";

/**
 * The number of validators that send the same kind of update to any one validator. If a validator has at most this many
 * other validators at its table, all of them send the update.
 */
export const NOTIFIERS = 4;

/** True if the table is so large that each validator sends its updates to only some of the other validators. */
export const isLarge = (seats: number): boolean => seats > NOTIFIERS + 1;

/** The smallest table that uses vote collection (P35). With three validators, collection would save no messages. */
const SEATS_MIN = 4;
/**
 * A small table uses collection only if `roundMs` is at most this value. Longer rounds leave enough time to broadcast
 * every vote, which lets each validator see the individual votes arrive.
 */
const QUICK_ROUND_MS = 1_000;

/** True if a table with this many validators and this round length uses vote collection on low-latency links. */
export const mayBeCollected = (seats: number, roundMs: number): boolean =>
  isLarge(seats) || (seats >= SEATS_MIN && roundMs <= QUICK_ROUND_MS);

/**
 * The largest table whose observers get attestation certificates. With more seats, a second certificate for each block
 * would cost an observer too many signature checks.
 */
const WATCHED_SEATS_MAX = 16;

/** P13: true if the table is small and slow enough that observers get the attestations of each block, to display them. */
export const sharesAttestations = ({ n, params }: ChainConfig): boolean =>
  n <= WATCHED_SEATS_MAX && params.roundMs > QUICK_ROUND_MS;
