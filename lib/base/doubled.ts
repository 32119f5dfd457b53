/** Exponential backoff: the arithmetic of every delay that doubles. The caller keeps the state, the timer and any jitter. */

/**
 * The delay after it has doubled `times` times, but at most `longest`. A caller that stores its last delay passes that
 * delay. A caller that counts failures passes its first delay and the count.
 * @param longest in the unit of `delay`; infinite for a delay without a bound
 */
export const doubled = (delay: number, longest: number, times = 1): number => Math.min(delay * 2 ** times, longest);
