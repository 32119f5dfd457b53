/**
 * Rate limits and backoff for new connections. Browsers limit the connections of a page, counting those not yet garbage
 * collected. Each standing (topology.ts) has a budget, so that observers cannot keep validators or newcomers out, and each
 * neighbour has one of its own, so that none uses up the others'. Failed dials are repeated with exponential backoff
 * and jitter, so that tabs that lost their network together do not reconnect together. A key is a seat's signing key or
 * an observer's session.
 */
import { doubled } from "@/lib/base/doubled";
import { remember } from "@/lib/base/recent";
import { fullBucket, spend as spendTokens, type TokenBucket, type TokenRate, tokensAt } from "@/lib/base/tokenBucket";
import type { PeerClass } from "./topology";

/**
 * Connections at one time: to 63 other seats and 24 peers without one, and a few more of seats that are just coming back.
 * Chromium allows 500 per process, counting those not collected yet.
 */
export const LIVE_MAX = 96;
/**
 * Dials with seats: a full mesh of 64 at once with each dial repeated, as where many tabs start together on a slow machine;
 * then one a second.
 */
const SEAT_DIALS: TokenRate = { burst: 126, perSecond: 1 };
/** Dials with the peers of each other standing: 40 at once, then 40 in ten minutes. */
const OBSERVER_DIALS: TokenRate = { burst: 40, perSecond: 40 / 600 };
/** Dials with one neighbour, however often it reloads or sends offers: 6 at once, then one every 10 s. */
const NEIGHBOUR_DIALS: TokenRate = { burst: 6, perSecond: 6 / 60 };

const RETRY_FIRST_MS = 500;
const RETRY_MAX_MS = 30_000;
/** Bans after a provable fault. */
const BAN_FIRST_MS = 60_000;
const BAN_MAX_MS = 600_000;
/** Neighbours remembered: more than a room has sessions. */
const NEIGHBOURS_MAX = 256;

export interface Dials {
  readonly budgets: Readonly<Record<PeerClass, TokenBucket>>;
  readonly neighbours: Map<string, Neighbour>;
}

interface Neighbour {
  readonly bucket: TokenBucket;
  failures: number;
  bans: number;
  notBeforeMs: number;
}

export const createDials = (): Dials => ({
  budgets: { seat: fullBucket(), vouched: fullBucket(), newcomer: fullBucket(), observer: fullBucket() },
  neighbours: new Map(),
});

/**
 * Takes one connection out of both budgets that apply, or returns false and takes none.
 * @param isOptional the peer has a link already, so half of each budget is left for peers that have none
 */
export function spend(dials: Dials, key: string, peerClass: PeerClass, nowMs: number, isOptional = false): boolean {
  const budgets: readonly (readonly [TokenBucket, TokenRate])[] = [
    [dials.budgets[peerClass], peerClass === "seat" ? SEAT_DIALS : OBSERVER_DIALS],
    [neighbour(dials, key).bucket, NEIGHBOUR_DIALS],
  ];
  if (!budgets.every(([bucket, rate]) => tokensAt(bucket, rate, nowMs) >= 1 + (isOptional ? rate.burst / 2 : 0)))
    return false;
  for (const [bucket, rate] of budgets) spendTokens(bucket, rate, 1, nowMs);
  return true;
}

/** Whether `key` may be tried again. */
export const isDue = (dials: Dials, key: string, nowMs: number): boolean =>
  (dials.neighbours.get(key)?.notBeforeMs ?? 0) <= nowMs;

/** Attempts that failed since a link with `key` last held. */
export const failuresOf = (dials: Dials, key: string): number => dials.neighbours.get(key)?.failures ?? 0;

/** Whether `key` is banned after a provable fault: its offers and dial requests are refused too. */
export const isBanned = (dials: Dials, key: string, nowMs: number): boolean =>
  (dials.neighbours.get(key)?.bans ?? 0) > 0 && !isDue(dials, key, nowMs);

/** @param chance from 0 to 1: spreads the next attempt over the second half of the pause. */
export function failed(dials: Dials, key: string, isBlamed: boolean, chance: number, nowMs: number): void {
  const each = neighbour(dials, key);
  each.failures++;
  if (isBlamed) each.bans++;
  const pauseMs = isBlamed
    ? doubled(BAN_FIRST_MS, BAN_MAX_MS, each.bans - 1)
    : doubled(RETRY_FIRST_MS, RETRY_MAX_MS, each.failures - 1);
  each.notBeforeMs = Math.max(each.notBeforeMs, nowMs + pauseMs * (0.5 + chance / 2));
}

/** The neighbour has refused a dial. That is no failure, so the next dial takes the same transport. */
export function postpone(dials: Dials, key: string, untilMs: number): void {
  const each = neighbour(dials, key);
  each.notBeforeMs = Math.max(each.notBeforeMs, untilMs);
}

/** A link was stable: the failure count restarts. The fault count does not. */
export function held(dials: Dials, key: string): void {
  neighbour(dials, key).failures = 0;
}

/** The neighbour is known to be back: ends its backoff, unless it has ever been banned. Its budget stays as it is. */
export function forgive(dials: Dials, key: string): void {
  const known = dials.neighbours.get(key);
  if (known?.bans === 0) [known.failures, known.notBeforeMs] = [0, 0];
}

/** Remembered from now on, instead of the one longest unheard of. */
function neighbour({ neighbours }: Dials, key: string): Neighbour {
  const known = neighbours.get(key) ?? { bucket: fullBucket(), failures: 0, bans: 0, notBeforeMs: 0 };
  remember(neighbours, key, known, NEIGHBOURS_MAX);
  return known;
}
