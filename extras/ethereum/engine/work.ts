/**
 * The prices of work (E11). One unit of work takes at most about 17 ns of CPU time, as one unit of gas does in a loop of
 * jumps. Block hashes depend on these numbers, so they can change only with a new version of the rules.
 */

/** What a transaction costs beyond its gas. */
export interface Tariff {
  /** For each byte of the transaction, of its logs and of the code that it deploys. */
  readonly byteWork: number;
  /** A transaction with a higher surcharge is aborted. */
  readonly surchargeMax: number;
  /** The work for each unit of a precompile's gas, by address. Default: 1. An authorization counts as a call of 0x01. */
  readonly weights: readonly (readonly [address: number, weight: number])[];
}

export const TARIFF: Tariff = {
  byteWork: 32,
  surchargeMax: 16_000_000,
  weights: [
    [0x01, 21], // ecrecover
    [0x02, 2], // SHA-256
    [0x05, 6], // modexp
    [0x06, 6], // BN254 addition
    [0x07, 12], // BN254 multiplication
    [0x08, 6], // BN254 pairing
    [0x09, 2], // BLAKE2f
    [0x0a, 34], // KZG point evaluation
    [0x0b, 7], // BLS12-381 G1 addition
    [0x0c, 21], // BLS12-381 G1 multi-scalar multiplication
    [0x0d, 8], // BLS12-381 G2 addition
    [0x0e, 24], // BLS12-381 G2 multi-scalar multiplication
    [0x0f, 10], // BLS12-381 pairing
    [0x10, 16], // BLS12-381 map to G1
    [0x11, 10], // BLS12-381 map to G2
    [0x100, 20], // P-256 verification
  ],
};

/** A skipped transaction has still been hashed, decoded and recovered, and its sender has been read. */
export const SKIP_WORK = 45_000;
export const SKIP_BYTE_WORK = 4;

/** An execution ends when its surcharges and the work of its skipped transactions have together reached this amount. */
export const UNPAID_WORK_MAX = 12_000_000;
