/**
 * The keys of simulated validators, with two kinds of cryptography. In the symbolic kind, a signature is a hash keyed
 * with the validator's secret, which takes microseconds instead of milliseconds. The real kind uses Ed25519 and ECVRF
 * with the same public keys. The code under test never sees the secrets, so it cannot forge a signature of either kind.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, equalBytes, toHex } from "@/lib/base/bytes";
import type { VrfCheck } from "@/lib/protocol/chain/checks";
import { type ChainConfig, seatOf } from "@/lib/protocol/chain/genesis";
import type { PublicKey, Seat } from "@/lib/protocol/chain/ids";
import { BETA_BYTES, VRF_PROOF_BYTES } from "@/lib/protocol/chain/seed";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { type VrfKey, vrfKey, vrfProofToHash, vrfProve, vrfVerify } from "@/lib/protocol/crypto/ecvrf";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import type { Tier } from "./config";

const SIGNATURE_BYTES = 64;

export interface SimKey {
  readonly publicKey: PublicKey;
  /** 32 bytes: the seed of the real key. */
  readonly seed: Bytes;
  readonly vrf: VrfKey;
  /** The symbolic secret. */
  readonly secret: number;
}

/** Signing, proving and verifying, symbolic or real. */
export interface SimCrypto {
  readonly sign: (key: SimKey, message: Bytes) => Bytes;
  readonly verify: (check: SignatureCheck) => boolean;
  readonly prove: (key: SimKey, alpha: Bytes) => Bytes;
  /** β, or null if the proof does not verify. */
  readonly verifyVrf: (check: VrfCheck) => Bytes | null;
  /** β of this key and input, computed from the secret without a proof. */
  readonly beta: (key: SimKey, alpha: Bytes) => Bytes;
}

const keys: SimKey[] = [];
const byPublicKey = new Map<PublicKey, SimKey>();

/** The host with key index i signs with key 2i, and uses key 2i + 1 for the VRF. */
export const signerOf = (seat: number): SimKey => simKey(2 * seat);
export const drawerOf = (seat: number): SimKey => simKey(2 * seat + 1);

/** The identity for a key index, as the genesis or a newcomer's request states it. */
export const identityOf = (key: number, name: string): Validator => ({
  signingKey: signerOf(key).publicKey,
  vrfKey: drawerOf(key).publicKey,
  name,
});

/** The seat of the validator with this key index; null if it has no seat. */
export const seatIn = (table: Pick<ChainConfig, "validators">, key: number | null): Seat | null =>
  key === null ? null : seatOf(table, signerOf(key).publicKey);

export const isSimKey = (publicKey: PublicKey): boolean => byPublicKey.has(publicKey);

/** The inverse of `signerOf`. */
export const keyIndexOf = (publicKey: PublicKey): number =>
  keys.indexOf(present(byPublicKey.get(publicKey), "a key of the simulator")) >> 1;

/** The i-th key of the simulator: the same in every run. */
function simKey(index: number): SimKey {
  for (let i = keys.length; i <= index; i++) {
    const seed = new Uint8Array(32).fill(1);
    new DataView(seed.buffer).setUint32(0, i + 1);
    const vrf = vrfKey(seed);
    const publicKey = toHex(vrf.publicKey) as PublicKey;
    const key = { publicKey, seed, vrf, secret: Math.imul(i + 1, 0x9e3779b1) | 1 };
    keys.push(key);
    byPublicKey.set(publicKey, key);
  }
  return keys[index] as SimKey;
}

/** The secret of a public key. Cached by the key's byte array, which a validator reuses. */
export function secretOf(key: Bytes): number | undefined {
  const known = secrets.get(key);
  if (known !== undefined) return known;
  const secret = byPublicKey.get(toHex(key) as PublicKey)?.secret;
  if (secret !== undefined) secrets.set(key, secret);
  return secret;
}

/** The symbolic secret of the key with this seed, whose first bytes count the keys from 1. */
export const secretOfSeed = (seed: Bytes): number =>
  simKey(new DataView(seed.buffer, seed.byteOffset).getUint32(0) - 1).secret;

const secrets = new WeakMap<Bytes, number>();

/** Domain separation of proofs and β from signatures over the same bytes. */
const PROOF = 0x5bd1e995;
const BETA = 0x27d4eb2f;

export const SYMBOLIC: SimCrypto = {
  sign: ({ secret }, message) => expand(mac(secret, message), SIGNATURE_BYTES),
  verify({ key, bytes, signature }) {
    const secret = secretOf(key);
    return secret !== undefined && equalBytes(expand(mac(secret, bytes), SIGNATURE_BYTES), signature);
  },
  prove: ({ secret }, alpha) => expand(mac(secret, alpha) ^ PROOF, VRF_PROOF_BYTES),
  verifyVrf({ key, alpha, proof }) {
    const secret = secretOf(key);
    if (secret === undefined) return null;
    const tag = mac(secret, alpha);
    return equalBytes(expand(tag ^ PROOF, VRF_PROOF_BYTES), proof) ? expand(tag ^ BETA, BETA_BYTES) : null;
  },
  beta: ({ secret }, alpha) => expand(mac(secret, alpha) ^ BETA, BETA_BYTES),
};

const REAL: SimCrypto = {
  sign: ({ seed }, message) => signWith(seed, message),
  verify: ({ key, bytes, signature }) => verifyZip215(signature, bytes, key),
  prove: ({ vrf }, alpha) => vrfProve(vrf, alpha),
  verifyVrf({ key, alpha, proof }) {
    const verified = vrfVerify(key, alpha, proof);
    return verified.ok ? verified.value : null;
  },
  beta({ vrf }, alpha) {
    const hashed = vrfProofToHash(vrfProve(vrf, alpha));
    return present(hashed.ok ? hashed.value : null, "the output of an own proof");
  },
};

export const cryptoOf = (tier: Tier): SimCrypto => (tier === "real" ? REAL : SYMBOLIC);

/** FNV-1a with the secret on both ends, finished as murmur3 does: no collisions among a run's messages. */
export function mac(secret: number, message: Bytes): number {
  let low = secret | 0;
  for (let i = 0; i < message.length; i++) low = Math.imul(low ^ (message[i] as number), 0x01000193);
  low = Math.imul(low ^ (low >>> 16) ^ secret, 0x85ebca6b);
  return Math.imul(low ^ (low >>> 13), 0xc2b2ae35);
}

export function expand(tag: number, length: number): Bytes {
  const out = new Uint8Array(length);
  let word = tag | 0;
  for (let i = 0; i < length; i++) {
    if ((i & 3) === 0) word = Math.imul(word ^ (word >>> 15) ^ i, 0x2c1b3c6d);
    out[i] = word >>> ((i & 3) << 3);
  }
  return out;
}
