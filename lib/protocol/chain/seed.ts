/**
 * P3: the random seed for leader election. In each round, the committer publishes a VRF output. Each block hashes that
 * output into the seed. Transactions, timestamps and block IDs are not inputs of the hash, so a proposer cannot bias
 * the seed by grinding through blocks. The committer can only publish its output, or withhold it and let the round
 * fail. That choice gives it at most one bit of influence.
 *
 * Amended parameters also affect the seed. From the first amendment on, a block that changes the validator set or the
 * parameters overwrites part of the seed with a hash of the parameters (stamp.ts).
 */

import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import { u32, u64 } from "./codec";
import { type Height, idOf, type NetworkId, type Round, type Seed } from "./ids";
import { pack } from "./packing";

/** VRF output, 64 bytes (RFC 9381, SHA-512). */
export const BETA_BYTES = 64;
/** VRF proof π, 80 bytes (RFC 9381 §5.5: 32-byte point, 16-byte challenge, 32-byte scalar). */
export const VRF_PROOF_BYTES = 80;

export const genesisSeed = (networkId: NetworkId): Seed => idOf<Seed>("rt/seed/v1", fromHex(networkId));

export const nextSeed = (seed: Seed, beta: Bytes): Seed => idOf<Seed>("rt/seed/v1", fromHex(seed), beta);

const TAG = ascii("rt/vrf/v1");

/** The VRF input of (height, round). `seed` is the seed after the block at height − 1. */
export const vrfAlpha = (networkId: NetworkId, height: Height, round: Round, seed: Seed): Bytes =>
  concatBytes(TAG, fromHex(networkId), pack(u64, height), pack(u32, round), fromHex(seed));
