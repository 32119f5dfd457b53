/**
 * The types that callers pass to the envelope functions. This file uses no platform API, so platform-independent code
 * such as the state machine may import it.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";

/** The validator set for which an envelope is sealed. It must be the set that decides the envelope's block. */
export type SealTable = Pick<ChainConfig, "networkId" | "setHash" | "validators">;

/**
 * The public-key operations that envelopes need. All are deterministic. The simulator replaces them with fakes whose
 * outputs have the same lengths.
 */
export interface Primitives {
  /**
   * Encrypts `plain` to a validator's VRF key, converted to X25519, with HPKE in base mode. The result is the ephemeral
   * public key followed by the ciphertext, and is 48 bytes longer than `plain`.
   */
  encryptTo(vrfKey: Bytes, info: Bytes, ikmE: Bytes, plain: Bytes): Bytes;
  /** Decrypts the output of `encryptTo`. Returns null if decryption fails. Never throws. */
  decryptWith(vrfSecret: Bytes, info: Bytes, sealed: Bytes): Bytes | null;
  /** The 32-byte Ed25519 public key of a secret key (RFC 8032 §5.1.5). */
  publicKeyOf(secret: Bytes): Bytes;
  /** The 64-byte Ed25519 signature of a message (RFC 8032 §5.1.6). */
  sign(secret: Bytes, message: Bytes): Bytes;
  /** Whether the signature is valid under ZIP-215. Never throws. */
  verify(check: SignatureCheck): boolean;
  /**
   * Whether all the signatures are valid, as `verify` would decide. An implementation provides this function only if a
   * batch is faster than single checks. Never throws.
   */
  readonly verifyBatch?: ((checks: readonly SignatureCheck[]) => boolean) | undefined;
}
