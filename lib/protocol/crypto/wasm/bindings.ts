/**
 * Bindings for the WebAssembly module that provides curve arithmetic (the Rust crate curve25519-dalek), signatures
 * (ed25519-zebra), SHA-2 and HMAC. The module gives the same results as the JavaScript library noble, several times
 * faster. exports.rs defines the calling convention, and `npm run wasm` compiles exports.rs into module.json.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { assert, present } from "@/lib/base/assert";
import { fromBase64 } from "@/lib/base/base64";
import type { Brand } from "@/lib/base/brand";
import type { Bytes } from "@/lib/base/bytes";
import type { Curve } from "@/lib/protocol/crypto/curve";
import { PUBLIC_KEY_BYTES, SECRET_KEY_BYTES, SIGNATURE_BYTES } from "@/lib/protocol/crypto/ed25519";
import { type Hmac, hmacKeyLength } from "@/lib/protocol/crypto/hkdf";
import { POINT_BYTES, Point } from "@/lib/protocol/crypto/point";
import { montgomeryKeyOf, plainPeer, unlessZero, type X25519, X25519_BYTES } from "@/lib/protocol/crypto/x25519";

/** A point in the module's internal memory layout. */
type RawPoint = Brand<Bytes, "RawPoint">;

export interface Signed {
  readonly key: Uint8Array;
  readonly bytes: Uint8Array;
  readonly signature: Uint8Array;
}

export interface WasmCurve extends Curve<RawPoint> {
  /**
   * Whether all signatures are valid under ZIP-215. Under that rule, batch verification and single verification always
   * agree.
   */
  verifyBatch(batch: readonly Signed[]): boolean;
  /** Whether one signature is valid under ZIP-215. */
  verify(signed: Signed): boolean;
  /** The Ed25519 public key of a secret key (RFC 8032 §5.1.5). `sign` follows §5.1.6. */
  publicKeyOf(secretKey: Bytes): Bytes;
  sign(secretKey: Bytes, message: Bytes): Bytes;
  sha256(bytes: Uint8Array): Bytes;
  readonly x25519: X25519;
  readonly hmac: Hmac;
}

/**
 * Compiles the module. Resolves to undefined if WebAssembly lacks SIMD, is switched off, or is forbidden by a content
 * security policy.
 */
export const compileCurve = (base64: string): Promise<WasmCurve | undefined> =>
  instantiate(base64).then(curveOf, () => undefined);

type Name =
  | "decode"
  | "encode"
  | "is_small_order"
  | "clear_cofactor"
  | "multiply"
  | "difference"
  | "sha256"
  | "sha512"
  | "hmac_sha256"
  | "x25519_base"
  | "x25519"
  | "table"
  | "x25519_exchange"
  | "public_key"
  | "sign"
  | "verify"
  | "verify_batch";
type Exports = Record<Name, () => number> & { readonly memory: WebAssembly.Memory; room(length: number): number };
type Call = (name: Name, args: readonly Uint8Array[]) => Bytes;

async function instantiate(base64: string): Promise<Call> {
  const code = fromBase64(base64);
  const random = (at: number, length: number) => void crypto.getRandomValues(memory().subarray(at, at + length));
  const { instance } = await WebAssembly.instantiate(code, { host: { random } });
  const exported = instance.exports as Exports;
  let view = new Uint8Array(0);
  function memory(): Bytes {
    // When the memory grows, it gets a new buffer, and views of the old one become empty.
    if (view.length === 0) view = new Uint8Array(exported.memory.buffer);
    return view;
  }
  return (name, args) => {
    const start = exported.room(args.reduce((sum, { length }) => sum + length, 0));
    const into = memory();
    let at = start;
    for (const arg of args) {
      into.set(arg, at);
      at += arg.length;
    }
    const end = start + exported[name]();
    return memory().slice(start, end);
  };
}

/**
 * The longest input that the module hashes with SHA-256. Longer inputs go to the noble library, because every input
 * must be copied into the module's memory, which never shrinks.
 */
const HASHED_BYTES_MAX = 2 ** 20;

function curveOf(call: Call): WasmCurve {
  function decode(bytes: Uint8Array): RawPoint | undefined {
    if (bytes.length !== POINT_BYTES) return undefined;
    const point = call("decode", [bytes]) as RawPoint;
    return point.length > 0 ? point : undefined;
  }
  return {
    B: present(decode(Point.BASE.toBytes()), "the base point"),
    decode,
    encode: (points) => call("encode", points),
    isSmallOrder: (point) => call("is_small_order", [point])[0] === 1,
    clearCofactor: (point) => call("clear_cofactor", [point]) as RawPoint,
    multiply: (k, P) => call("multiply", [Point.Fn.toBytes(k), P]) as RawPoint,
    difference: (s, P, c, Q) => call("difference", [s, P, c, Q]) as RawPoint,
    sha256: (bytes) => (bytes.length > HASHED_BYTES_MAX ? sha256(bytes) : call("sha256", [bytes])),
    sha512: (bytes) => call("sha512", [bytes]),
    verifyBatch: (batch) => batch.every(hasLengths) && call("verify_batch", batch.flatMap(argumentsOf))[0] === 1,
    verify: (signed) => hasLengths(signed) && call("verify", [signed.key, signed.signature, signed.bytes])[0] === 1,
    publicKeyOf: (secretKey) => call("public_key", [checked(secretKey)]),
    sign: (secretKey, message) => call("sign", [checked(secretKey), message]),
    x25519: x25519Of(call, decode),
    hmac: (key, parts) => call("hmac_sha256", [Uint8Array.of(hmacKeyLength(key)), key, ...parts]),
  };
}

/**
 * The number of key exchanges with one peer after which a lookup table is precomputed for the peer's key. The lookup
 * table speeds up later exchanges, but takes about 40 of them to repay the time spent building it.
 */
export const TABLE_AFTER_USES = 40;

function x25519Of(call: Call, decode: WasmCurve["decode"]): X25519 {
  const x25519: X25519 = {
    publicKey: (secret) => call("x25519_base", [checked(secret)]),
    sharedSecret: (secret, publicKey) =>
      publicKey.length === X25519_BYTES ? unlessZero(call("x25519", [publicKey, checked(secret)])) : null,
    peerOf(edwardsKey) {
      const plain = plainPeer(x25519, montgomeryKeyOf(edwardsKey));
      let uses = 0;
      let table: Bytes | undefined;
      return {
        publicKey: plain.publicKey,
        exchange(secret) {
          if (++uses <= TABLE_AFTER_USES) return plain.exchange(secret);
          table ??= call("table", [present(decode(edwardsKey), "the peer's point")]);
          const both = call("x25519_exchange", [table, checked(secret)]);
          return { publicKey: both.slice(0, X25519_BYTES), shared: unlessZero(both.slice(X25519_BYTES)) };
        },
      };
    },
  };
  return x25519;
}

/** Asserts that a secret key has 32 bytes. A shorter key would crash the WebAssembly module and leave it unusable. */
function checked(secret: Bytes): Bytes {
  assert(secret.length === SECRET_KEY_BYTES, "a secret key has 32 bytes");
  return secret;
}

const hasLengths = ({ key, signature }: Signed): boolean =>
  key.length === PUBLIC_KEY_BYTES && signature.length === SIGNATURE_BYTES;

function argumentsOf({ key, signature, bytes }: Signed): readonly Uint8Array[] {
  const { length } = bytes;
  return [key, signature, Uint8Array.of(length, length >>> 8, length >>> 16, length >>> 24), bytes];
}
