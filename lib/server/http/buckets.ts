/**
 * Token buckets: each key may spend a burst at once, and then tokens at a steady rate. The number of keys is bounded
 * too, because a rate-limited client may invent keys. The least recently used key is evicted first, and an evicted key
 * starts again with a full bucket.
 */

import { remember } from "@/lib/base/recent";
import { fullBucket, type TokenBucket, type TokenRate, tokensAt } from "@/lib/base/tokenBucket";
import { forStrangers } from "./strangers";

export interface BucketSize extends TokenRate {
  readonly keysMax: number;
}

export interface Buckets {
  /** Spends `cost` tokens and returns 0. If there are too few, spends none and returns the milliseconds to wait. */
  take(key: string, cost: number, nowMs: number): number;
  /**
   * Charges for work that is already done, and returns the balance. The balance may go negative, by at most one burst, so
   * that it recovers.
   */
  owe(key: string, cost: number, nowMs: number): number;
}

/** On a test's own server, the buckets never run out. */
export function createBuckets(given: BucketSize): Buckets {
  const size = { ...given, burst: forStrangers(given.burst) };
  const { burst, perSecond, keysMax } = size;
  const buckets = new Map<string, TokenBucket>();

  /** The current balance of a key. */
  const tokensOf = (key: string, nowMs: number): number => tokensAt(buckets.get(key) ?? fullBucket(), size, nowMs);

  function leave(key: string, tokens: number, nowMs: number): void {
    remember(buckets, key, { tokens, atMs: nowMs }, keysMax);
  }

  return {
    take(key, cost, nowMs) {
      const tokens = tokensOf(key, nowMs);
      const granted = tokens >= cost;
      leave(key, granted ? tokens - cost : tokens, nowMs);
      return granted ? 0 : Math.ceil(((cost - tokens) / perSecond) * 1_000);
    },
    owe(key, cost, nowMs) {
      const tokens = Math.max(-burst, tokensOf(key, nowMs) - cost);
      leave(key, tokens, nowMs);
      return tokens;
    },
  };
}
