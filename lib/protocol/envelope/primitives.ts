/**
 * The two implementations of `Primitives`, the public-key operations for sealed transactions. One uses the JavaScript
 * library noble, and runs everywhere. The other uses WebAssembly, and gives the same results faster.
 */
import { type Bytes, toHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { publicKeyOf, verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import { plainHmac } from "@/lib/protocol/crypto/hkdf";
import { type HpkeEngine, hpkeDecrypt, hpkeEncrypt, type KeyPair } from "@/lib/protocol/crypto/hpke";
import { withNativeX25519 } from "@/lib/protocol/crypto/nativeX25519";
import { signWith } from "@/lib/protocol/crypto/signer";
import type { WasmCurve } from "@/lib/protocol/crypto/wasm/bindings";
import { montgomerySecretOf, NOBLE_X25519, type X25519, type X25519Peer } from "@/lib/protocol/crypto/x25519";
import type { Primitives } from "./types";

export type { Primitives, SealTable } from "./types";

export const NOBLE_PRIMITIVES: Primitives = primitivesOf({
  x25519: NOBLE_X25519,
  hmac: plainHmac,
  publicKeyOf,
  sign: signWith,
  verify: ({ key, bytes, signature }) => verifyZip215(signature, bytes, key),
});

let loaded: Promise<Primitives> | undefined;

/**
 * Loads the WebAssembly primitives, once. Never rejects: if the WebAssembly module cannot be downloaded or compiled,
 * resolves to the JavaScript primitives from the noble library.
 */
export function loadPrimitives(): Promise<Primitives> {
  loaded ??= import("@/lib/protocol/crypto/wasm/wasmCurve")
    .then(({ loadWasmCurve }) => loadWasmCurve())
    .catch(() => undefined)
    .then(primitivesOn);
  return loaded;
}

const ofCurve = new WeakMap<WasmCurve, Primitives>();

/**
 * Returns the cryptographic operations for envelopes, backed by a WebAssembly module that the caller has already
 * loaded. If `curve` is undefined, returns the JavaScript implementations from the noble library.
 */
export function primitivesOn(curve: WasmCurve | undefined): Primitives {
  if (curve === undefined) return NOBLE_PRIMITIVES;
  const primitives = ofCurve.get(curve) ?? primitivesOf({ ...curve, x25519: withNativeX25519(curve.x25519) });
  ofCurve.set(curve, primitives);
  return primitives;
}

type Engine = HpkeEngine & Pick<Primitives, "publicKeyOf" | "sign" | "verify" | "verifyBatch">;

function primitivesOf(engine: Engine): Primitives {
  const { x25519, publicKeyOf, sign, verify, verifyBatch } = engine;
  /** Caches the X25519 form of each recipient's key, because converting a key costs more than encrypting to it. */
  const recipients = new Map<string, X25519Peer>();
  /**
   * Caches the X25519 key pair derived from each VRF secret key. The cache is a WeakMap, so that a key pair is
   * garbage-collected once the caller drops the secret's array.
   */
  const ownKeys = new WeakMap<Bytes, KeyPair>();
  return {
    encryptTo(vrfKey, info, ikmE, plain) {
      const id = toHex(vrfKey);
      const recipient = recipients.get(id) ?? x25519.peerOf(vrfKey);
      remember(recipients, id, recipient, RECIPIENTS_MAX);
      return hpkeEncrypt(engine, recipient, { info }, ikmE, plain);
    },
    decryptWith(vrfSecret, info, sealed) {
      const own = ownKeys.get(vrfSecret) ?? keyPairOf(x25519, montgomerySecretOf(vrfSecret));
      ownKeys.set(vrfSecret, own);
      return hpkeDecrypt(engine, own, { info }, sealed);
    },
    publicKeyOf,
    sign,
    verify,
    verifyBatch,
  };
}

const keyPairOf = (x25519: X25519, secret: Bytes): KeyPair => ({ secret, publicKey: x25519.publicKey(secret) });

/**
 * The maximum number of validators' public keys in the cache `recipients`. There is room for four full validator sets,
 * because a gateway may serve several networks. The limit bounds memory: one key with its precomputed values takes up
 * to 30 KiB.
 */
const RECIPIENTS_MAX = 4 * SEATS_MAX;
