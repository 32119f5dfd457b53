/**
 * P13, P35: how a table's size and round length decide which peers get a node's votes and updates. An update is a
 * Status message or a forwarded certificate.
 */
import type { ChainConfig } from "./genesis";

/**
 * The number of validators from which each validator receives a given update. At a table with at most `NOTIFIERS + 1`
 * seats, every validator sends its updates to all the others.
 */
export const NOTIFIERS = 4;

/** True if the table is so large that each validator sends its updates to only some of the other validators. */
export const isLarge = (seats: number): boolean => seats > NOTIFIERS + 1;

/**
 * The fewest seats for vote collection (P35), in which validators send their votes only to the proposer, and the
 * proposer broadcasts the certificate. With three validators, collection would save no messages.
 */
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
