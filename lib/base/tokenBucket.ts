/**
 * A token bucket: a burst may be spent at once and then a steady rate. Plain data and no clock, so that it can be held,
 * copied and extended by whoever limits something; what happens to those who ask for too much is theirs to decide.
 */

export interface TokenBucket {
  /** Left at `atMs`. Below zero is a debt, paid before anything else. */
  tokens: number;
  atMs: number;
}

export interface TokenRate {
  /** Tokens of a full bucket. */
  readonly burst: number;
  /** Tokens that come back per second. */
  readonly perSecond: number;
}

/** Full whatever the rate is: it has been filling for ever. */
export const fullBucket = (): TokenBucket => ({ tokens: 0, atMs: Number.NEGATIVE_INFINITY });

/** What it holds by now. A clock that was set back takes nothing away. */
export const tokensAt = ({ tokens, atMs }: TokenBucket, { burst, perSecond }: TokenRate, nowMs: number): number =>
  Math.min(burst, tokens + (Math.max(0, nowMs - atMs) * perSecond) / 1_000);

/** Takes `cost` tokens out, also if there are fewer, and returns what is left. */
export function spend(bucket: TokenBucket, rate: TokenRate, cost: number, nowMs: number): number {
  bucket.tokens = tokensAt(bucket, rate, nowMs) - cost;
  bucket.atMs = nowMs;
  return bucket.tokens;
}

/** Spends one token if the bucket has one. A refusal costs nothing, so that a peer that retries gets through in the end. */
export function takeToken(bucket: TokenBucket, rate: TokenRate, nowMs: number): boolean {
  if (tokensAt(bucket, rate, nowMs) < 1) return false;
  spend(bucket, rate, 1, nowMs);
  return true;
}
