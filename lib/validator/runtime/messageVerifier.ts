/**
 * Verifies the signatures and VRF proofs that lib/protocol/chain/checks asks for, by WebCrypto where the platform has
 * Ed25519 and by noble elsewhere, under one rule of validity (lib/protocol/crypto). Where there is WebAssembly, that
 * takes the VRF and the signatures of large certificates. Also makes the own VRF proofs.
 */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { Checks, VrfCheck } from "@/lib/protocol/chain/checks";
import type { Height, NetworkId, Round, Seat } from "@/lib/protocol/chain/ids";
import type { CheckedCommitment } from "@/lib/protocol/chain/messages";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { signedBytes } from "@/lib/protocol/chain/votes";
import type { Curve } from "@/lib/protocol/crypto/curve";
import { type VrfKey, vrfProofToHash, vrfProve, vrfVerify } from "@/lib/protocol/crypto/ecvrf";
import type { SigningKey } from "@/lib/protocol/crypto/signer";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import type { WasmCurve } from "@/lib/protocol/crypto/wasm/wasmCurve";

export interface MessageVerifier {
  /** The arithmetic of the VRF; undefined: noble's. */
  readonly curve?: Curve | undefined;
  verifyAll(checks: readonly SignatureCheck[]): Promise<boolean>;
  /** β, or null if the proof does not verify. */
  verifyVrf(check: VrfCheck): Bytes | null;
  /** Every check of a message: null if one fails, else β of its VRF proof where it has one. */
  check(checks: Checks): Promise<{ readonly beta: Bytes | null } | null>;
}

/** Enough to keep WebCrypto busy, few enough that a message with a thousand forged signatures costs little (P23). */
const SIGNATURES_AT_ONCE = 8;
/** Fewer signatures than this are verified as quickly one by one. */
const BATCH_MIN = 5;
/** The largest certificate, which takes the thread a few milliseconds. */
const BATCH_MAX = 64;

export function createMessageVerifier(verifier: Verifier, curve?: WasmCurve): MessageVerifier {
  const verifyEach = async (checks: readonly SignatureCheck[]): Promise<boolean> => {
    const verdicts = checks.map(({ signature, bytes, key }) => verifier.verify(signature, bytes, key));
    return (await Promise.all(verdicts)).every(Boolean);
  };
  // The first of a batch goes to WebCrypto all the same: other neighbours are served while it is waited for (P23).
  const verifySome = async (checks: readonly SignatureCheck[]): Promise<boolean> =>
    curve === undefined || checks.length < BATCH_MIN
      ? verifyEach(checks)
      : (await verifyEach(checks.slice(0, 1))) && curve.verifyBatch(checks.slice(1));
  const atOnce = curve === undefined ? SIGNATURES_AT_ONCE : BATCH_MAX;
  const verifyAll = async (checks: readonly SignatureCheck[]): Promise<boolean> => {
    for (let at = 0; at < checks.length; at += atOnce)
      if (!(await verifySome(checks.slice(at, at + atOnce)))) return false;
    return true;
  };
  const verifyVrf = ({ key, alpha, proof }: VrfCheck): Bytes | null => {
    const verified = vrfVerify(key, alpha, proof, curve);
    return verified.ok ? verified.value : null;
  };
  return {
    curve,
    verifyAll,
    verifyVrf,
    async check({ signatures, vrf }) {
      // Signatures first: they are cheap, and a forged message should not cost a VRF verification.
      if (!(await verifyAll(signatures))) return null;
      const beta = vrf === null ? null : verifyVrf(vrf);
      return vrf !== null && beta === null ? null : { beta };
    },
  };
}

/** A seat's two secret keys, ready for use. */
export interface SeatKeys {
  readonly signing: SigningKey;
  readonly vrf: VrfKey;
}

/** P5: the own commitment of a round. β is computed from the own proof without verifying it. */
export async function proveAndSign(
  { vrf, signing }: SeatKeys,
  networkId: NetworkId,
  slot: { readonly height: Height; readonly round: Round; readonly seat: Seat },
  alpha: Bytes,
  curve?: Curve,
): Promise<CheckedCommitment> {
  const proof = vrfProve(vrf, alpha, curve);
  const beta = vrfProofToHash(proof, curve);
  assert(beta.ok, "an own VRF proof decodes");
  const unsigned = { type: "commitment", ...slot, proof } as const;
  return { ...unsigned, signature: await signing.sign(signedBytes(networkId, unsigned)), beta: beta.value };
}
