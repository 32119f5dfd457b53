/**
 * P19: how many IDs of expired own transactions the machine and the store keep. The value is the capacity of the
 * mempool's own lane, because one anchor can expire the whole lane.
 */
export const EXPIRED_MAX = 32_768;
