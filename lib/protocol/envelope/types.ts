/**
 * The types that callers pass to the envelope functions. This file needs no platform API, so pure code may import it.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";

/** The validator set that decides, or decided, the block of an envelope. */
export type SealTable = Pick<ChainConfig, "networkId" | "setHash" | "validators">;

/** The public-key operations. All are deterministic. The simulator passes symbolic ones with the same lengths. */
export interface Primitives {
  /** HPKE in base mode to the X25519 form of a VRF key: enc ‖ ciphertext, 48 bytes longer than `plain`. */
  encryptTo(vrfKey: Bytes, info: Bytes, ikmE: Bytes, plain: Bytes): Bytes;
  /** Null if decryption fails. Never throws. */
  decryptWith(vrfSecret: Bytes, info: Bytes, sealed: Bytes): Bytes | null;
  /** Ed25519, RFC 8032 §5.1.5: 32 bytes. */
  publicKeyOf(secret: Bytes): Bytes;
  /** Ed25519, RFC 8032 §5.1.6: 64 bytes. */
  sign(secret: Bytes, message: Bytes): Bytes;
  /** Whether the signature is valid under ZIP-215. Never throws. */
  verify(check: SignatureCheck): boolean;
  /** Whether `verify` accepts every check. Present only where a batch is faster than single checks. Never throws. */
  readonly verifyBatch?: ((checks: readonly SignatureCheck[]) => boolean) | undefined;
}
