/**
 * Limits the rate of received messages per peer (P23). The links bound how many bytes are queued, but not how much CPU
 * time they cost: thousands of small messages would delay timers and other peers. The limit is far above what an honest
 * peer sends, and on a slow machine one peer gets at most half of the time. Excess messages wait unacknowledged, which
 * applies backpressure to the sender. The sender is not blamed.
 */
import type { PeerId } from "@/lib/base/peer";
import { fullBucket, spend, type TokenBucket, type TokenRate, takeToken } from "@/lib/base/tokenBucket";
import type { Priority } from "@/lib/network/meshPort";
import type { Standing } from "@/lib/protocol/chain/standing";
import { VOUCH_NEWS_RATE } from "@/lib/validator/machine/state/requestState";
import type { Clock } from "./timers";

/**
 * The sustained rate. A validator forwards transactions after each write, at most 200 times a second. Each height adds a
 * few messages per validator, and the fastest tables decide twenty heights a second.
 */
export const MESSAGES_PER_SECOND = 400;
/** The burst size. An honest peer sends many messages after a pause or a reconnection. */
export const BURST_MAX = 2_000;
const RATE: TokenRate = { burst: BURST_MAX, perSecond: MESSAGES_PER_SECOND };
/** P41: a changed standing can cause a write, a trace event and messages to every peer. Honest standings change rarely. */
const STANDING_COST = 50;
/** P43: a new report can make every participant send two changed standings, so it costs twice as much as those two. */
const REPORT_COST = 4 * STANDING_COST;
/** The least time that a peer waits after using up its allowance. Its messages are then processed in batches. */
const WAIT_MS = 250;
/**
 * After one peer's messages have been processed for this long without a break, that peer pauses for the same time. The
 * pause is split into steps of this length, so that the peer's votes do not wait for all of it.
 */
export const SLICE_MS = 8;

export interface Allowances {
  /** Starts a time slice when a message arrives in the peer's empty queue. */
  begin(peer: PeerId): void;
  /**
   * Starts a new time slice because other peers were served in the meantime. The peer's remaining pause is unchanged.
   */
  served(peer: PeerId): void;
  /** Waits for the next step of the peer's pause; null if no pause remains. */
  rest(peer: PeerId): Promise<void> | null;
  /**
   * Spends the allowance for one message. Resolves when the message may be processed; null means at once. Only one call
   * per peer may be pending.
   */
  take(peer: PeerId): Promise<void> | null;
  /** See {@link chargeStanding}. */
  charge(peer: PeerId, before: Standing | undefined, after: Standing | undefined, arrivedMs: number): void;
  drop(peer: PeerId): void;
}

export interface MessageAllowance extends TokenBucket {
  /** The changed standings that an honest peer may send, by their time of arrival. */
  readonly standings: TokenBucket;
}

export const fullAllowance = (): MessageAllowance => ({ ...fullBucket(), standings: fullBucket() });

interface Allowance extends MessageAllowance {
  /** When the peer's time slice began. */
  busySinceMs: number;
  /** The remaining time of the peer's pause. */
  owedMs: number;
  /** True from the moment the allowance is used up until it is full again. */
  isLimited: boolean;
}

/** @param onLimited called once each time a neighbour has used up its allowance */
export function createAllowances(clock: Clock, onLimited: (peer: PeerId) => void): Allowances {
  const allowances = new Map<PeerId, Allowance>();
  const nowMs = (): number => clock.now().monotonicMs;

  function of(peer: PeerId): Allowance {
    const known = allowances.get(peer);
    if (known !== undefined) return known;
    const fresh = { busySinceMs: nowMs(), owedMs: 0, isLimited: false, ...fullAllowance() };
    allowances.set(peer, fresh);
    return fresh;
  }

  const wait = (allowance: Allowance, delayMs: number): Promise<void> =>
    new Promise((judge) => {
      clock.schedule(delayMs, () => {
        allowance.busySinceMs = nowMs();
        judge();
      });
    });

  return {
    begin(peer) {
      const allowance = of(peer);
      allowance.busySinceMs = nowMs();
      allowance.owedMs = 0;
    },
    served(peer) {
      of(peer).busySinceMs = nowMs();
    },
    rest(peer) {
      const allowance = of(peer);
      const busyMs = nowMs() - allowance.busySinceMs;
      if (busyMs >= SLICE_MS) allowance.owedMs = Math.min(allowance.owedMs + busyMs, WAIT_MS);
      if (allowance.owedMs <= 0) return null;
      const stepMs = Math.min(allowance.owedMs, SLICE_MS);
      allowance.owedMs -= stepMs;
      return wait(allowance, stepMs);
    },
    take(peer) {
      const allowance = of(peer);
      if (spend(allowance, RATE, 0, nowMs()) === BURST_MAX) allowance.isLimited = false;
      const waitMs = takeMessage(allowance, allowance.atMs);
      if (waitMs === 0) return null;
      if (!allowance.isLimited) onLimited(peer);
      allowance.isLimited = true;
      return wait(allowance, waitMs);
    },
    charge: (peer, ...change) => chargeStanding(of(peer), ...change),
    drop: (peer) => void allowances.delete(peer),
  };
}

/** Spends one message of a peer's allowance, and returns how long the message must wait. The simulator calls this too. */
export function takeMessage(allowance: TokenBucket, nowMs: number): number {
  const left = spend(allowance, RATE, 1, nowMs);
  return left >= 0 ? 0 : Math.max(WAIT_MS, Math.ceil((-1_000 * left) / MESSAGES_PER_SECOND));
}

/** Spends more if a message has replaced the peer's standing. The state machine keeps a standing only if it has changed. */
export function chargeStanding(
  allowance: MessageAllowance,
  before: Standing | undefined,
  after: Standing | undefined,
  arrivedMs: number,
): void {
  if (after === undefined || after === before) return;
  const [was, is] = [before, after].map((standing) => JSON.stringify(standing?.revival?.report));
  if (is !== undefined && is !== was) allowance.tokens -= REPORT_COST;
  // After a pause, a node reads the standings of minutes at once. The peer's new votes must not wait for their cost.
  else if (!takeToken(allowance.standings, VOUCH_NEWS_RATE, arrivedMs)) allowance.tokens -= STANDING_COST;
}

/** Among a peer's waiting messages, those of these lanes go first, as they do on the link. */
export const isUrgentLane = (priority: Priority): boolean => priority === "control" || priority === "votes";
