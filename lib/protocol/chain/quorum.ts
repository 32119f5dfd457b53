/** P2: how many of n seats may be faulty, and how many make a quorum. */

/** The number of Byzantine validators that n seats tolerate: ⌊(n − 1) / 3⌋. */
export const faultyMax = (n: number): number => Math.floor((n - 1) / 3);

/** The number of distinct seats whose signatures make a certificate: ⌊2n / 3⌋ + 1. */
export const quorum = (n: number): number => Math.floor((2 * n) / 3) + 1;
