/**
 * The arithmetic of curve25519-dalek and the batch verification of ed25519-zebra, in WebAssembly. They give the results
 * that noble gives, several times as quickly. exports.rs says how they are called; `npm run wasm` makes module.json of it.
 */
import { present } from "@/lib/base/assert";
import type { Brand } from "@/lib/base/brand";
import type { Bytes } from "@/lib/base/bytes";
import type { Curve } from "@/lib/protocol/crypto/curve";
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from "@/lib/protocol/crypto/ed25519";
import { POINT_BYTES, Point } from "@/lib/protocol/crypto/point";
import built from "./module.json" with { type: "json" };

/** A point as it lies in the module's memory. */
type RawPoint = Brand<Bytes, "RawPoint">;

export interface Signed {
  readonly key: Uint8Array;
  readonly bytes: Uint8Array;
  readonly signature: Uint8Array;
}

export interface WasmCurve extends Curve<RawPoint> {
  /** Whether all are valid under ZIP-215, the rule under which a batch has the result that its signatures have alone. */
  verifyBatch(batch: readonly Signed[]): boolean;
}

/** Undefined where WebAssembly is switched off, or forbidden by a content security policy. */
export const createWasmCurve = (): Promise<WasmCurve | undefined> => instantiate().then(curveOf, () => undefined);

let loaded: Promise<WasmCurve | undefined> | undefined;

/** The one that all validators of this thread share. */
export function loadWasmCurve(): Promise<WasmCurve | undefined> {
  loaded ??= createWasmCurve();
  return loaded;
}

type Name =
  | "decode"
  | "encode"
  | "is_small_order"
  | "clear_cofactor"
  | "multiply"
  | "difference"
  | "sha512"
  | "verify_batch";
type Exports = Record<Name, () => number> & { readonly memory: WebAssembly.Memory; room(length: number): number };
type Call = (name: Name, args: readonly Uint8Array[]) => Bytes;

async function instantiate(): Promise<Call> {
  const text = atob(built.base64);
  const code = new Uint8Array(text.length);
  for (let i = 0; i < code.length; i++) code[i] = text.charCodeAt(i);
  const random = (at: number, length: number) => void crypto.getRandomValues(memory().subarray(at, at + length));
  const { instance } = await WebAssembly.instantiate(code, { host: { random } });
  const exported = instance.exports as Exports;
  // A memory that grows has a new buffer.
  const memory = (): Bytes => new Uint8Array(exported.memory.buffer);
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

function curveOf(call: Call): WasmCurve {
  const scalar = (value: bigint): Uint8Array => Point.Fn.toBytes(value);
  function decode(bytes: Uint8Array): RawPoint | undefined {
    if (bytes.length !== POINT_BYTES) return undefined;
    const point = call("decode", [bytes]) as RawPoint;
    return point.length > 0 ? point : undefined;
  }
  return {
    B: present(decode(Point.BASE.toBytes()), "the base point"),
    decode,
    encode: (point) => call("encode", [point]),
    isSmallOrder: (point) => call("is_small_order", [point])[0] === 1,
    clearCofactor: (point) => call("clear_cofactor", [point]) as RawPoint,
    multiply: (k, P) => call("multiply", [scalar(k), P]) as RawPoint,
    difference: (s, P, c, Q) => call("difference", [scalar(s), P, scalar(c), Q]) as RawPoint,
    sha512: (bytes) => call("sha512", [bytes]),
    verifyBatch: (batch) => batch.every(hasLengths) && call("verify_batch", batch.flatMap(argumentsOf))[0] === 1,
  };
}

const hasLengths = ({ key, signature }: Signed): boolean =>
  key.length === PUBLIC_KEY_BYTES && signature.length === SIGNATURE_BYTES;

function argumentsOf({ key, signature, bytes }: Signed): readonly Uint8Array[] {
  const { length } = bytes;
  return [key, signature, Uint8Array.of(length, length >>> 8, length >>> 16, length >>> 24), bytes];
}
