/**
 * Test support: the vector checks as functions that return verdicts instead of asserting them, so that Node and a
 * browser can run the very same checks and their verdicts be compared. Reading the files is left to the caller.
 */
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import type { Curve } from "@/lib/protocol/crypto/curve";
import { vrfKey, vrfProofToHash, vrfProve, vrfVerify } from "@/lib/protocol/crypto/ecvrf";
import { verifyZip215 } from "@/lib/protocol/crypto/ed25519";
import type { WasmCurve } from "@/lib/protocol/crypto/wasm/bindings";
import type { Rfc8032Vector, Rfc9381Vector } from "./rfcVectors";

/** The actual and the expected result of one check. */
export interface Verdict {
  readonly name: string;
  readonly got: string;
  readonly want: string;
}

/** The names of the checks that went wrong, with both values. */
export const wrongVerdicts = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts.filter(({ got, want }) => got !== want).map(({ name, got, want }) => `${name}: got ${got}, want ${want}`);

export interface Ed25519Case {
  readonly name: string;
  readonly publicKey: Bytes;
  readonly message: Bytes;
  readonly signature: Bytes;
  readonly valid: boolean;
}

/** A signature check under test: a single engine, or the verifier that combines two engines. */
export type Verify = (signature: Bytes, message: Bytes, publicKey: Bytes) => boolean | Promise<boolean>;

export const asBatch =
  (curve: WasmCurve): Verify =>
  (signature, bytes, key) =>
    curve.verifyBatch([{ signature, bytes, key }]);

export async function ed25519Verdicts(cases: readonly Ed25519Case[], verify: Verify): Promise<readonly Verdict[]> {
  const verdicts: Verdict[] = [];
  for (const { name, signature, message, publicKey, valid } of cases) {
    verdicts.push({ name, got: `${await verify(signature, message, publicKey)}`, want: `${valid}` });
  }
  return verdicts;
}

/**
 * The names of the cases that this platform's WebCrypto accepts and ZIP-215 refuses. verifier.ts relies on there being
 * none.
 */
export async function unsafeAcceptances(
  cases: readonly Ed25519Case[],
  subtle: SubtleCrypto,
): Promise<readonly string[]> {
  const unsafe: string[] = [];
  for (const { name, signature, message, publicKey } of cases) {
    const accepted = await subtle
      .importKey("raw", publicKey, { name: "Ed25519" }, false, ["verify"])
      .then((key) => subtle.verify({ name: "Ed25519" }, key, signature, message))
      .catch(() => false);
    if (accepted && !verifyZip215(signature, message, publicKey)) unsafe.push(name);
  }
  return unsafe;
}

export const rfc8032Cases = (vectors: readonly Rfc8032Vector[]): readonly Ed25519Case[] =>
  vectors.map(({ name, publicKey, message, signature }) => ed25519Case(name, publicKey, message, signature, true));

/** The fields of Wycheproof's `ed25519_test.json` that the checks use. */
export interface WycheproofFile {
  readonly testGroups: readonly {
    readonly publicKey: { readonly pk: string };
    readonly tests: readonly {
      readonly tcId: number;
      readonly comment: string;
      readonly msg: string;
      readonly sig: string;
      readonly result: string;
    }[];
  }[];
}

/**
 * The only case on which Wycheproof and ZIP-215 disagree. Its R is encoded non-canonically, which only ZIP-215 accepts.
 */
const WYCHEPROOF_EXCEPTION = 151;

export const wycheproofCases = (file: WycheproofFile): readonly Ed25519Case[] =>
  file.testGroups.flatMap(({ publicKey, tests }) =>
    tests.map(({ tcId, comment, msg, sig, result }) => {
      const valid = result === "valid" || tcId === WYCHEPROOF_EXCEPTION;
      return ed25519Case(`wycheproof ${tcId} ${comment}`, publicKey.pk, msg, sig, valid);
    }),
  );

/** ed25519-speccheck's `cases.json`. */
export type SpeccheckFile = readonly {
  readonly message: string;
  readonly pub_key: string;
  readonly signature: string;
}[];

/**
 * The results that ZIP-215 gives for cases 0 to 11 (V: valid, X: invalid), from the table in "Taming the many EdDSAs"
 * (https://eprint.iacr.org/2020/1244).
 */
const SPECCHECK_ZIP215 = "VVVVVVXXXVVV";

export const speccheckCases = (file: SpeccheckFile): readonly Ed25519Case[] =>
  file.map(({ message, pub_key, signature }, i) =>
    ed25519Case(`speccheck ${i}`, pub_key, message, signature, SPECCHECK_ZIP215[i] === "V"),
  );

/**
 * The ZIP-215 conformance file. Its cases have small-order and non-canonical keys and values of R, and each is a valid
 * signature of the message "Zcash".
 */
export type Zip215File = readonly {
  readonly vk_bytes: string;
  readonly sig_bytes: string;
  readonly valid_zip215: boolean;
}[];

export const zip215Cases = (file: Zip215File): readonly Ed25519Case[] =>
  file.map(({ vk_bytes, sig_bytes, valid_zip215 }, i) =>
    ed25519Case(`zip215 ${i}`, vk_bytes, ZCASH, sig_bytes, valid_zip215),
  );

const ZCASH = "5a63617368";

function ed25519Case(name: string, publicKey: string, message: string, signature: string, valid: boolean): Ed25519Case {
  const parsed = { publicKey: fromHex(publicKey), message: fromHex(message), signature: fromHex(signature) };
  return { name, ...parsed, valid };
}

/** Compares the results of key derivation, proving, verifying and hashing with the vectors, byte for byte. */
export const vrfVerdicts = (vectors: readonly Rfc9381Vector[], curve?: Curve): readonly Verdict[] =>
  vectors.flatMap(({ name, secretKey, publicKey, alpha, proof, beta }) => {
    const key = vrfKey(fromHex(secretKey));
    const verified = vrfVerify(fromHex(publicKey), fromHex(alpha), fromHex(proof), curve);
    const hashed = vrfProofToHash(fromHex(proof), curve);
    return [
      { name: `${name} key`, got: toHex(key.publicKey), want: publicKey },
      { name: `${name} prove`, got: toHex(vrfProve(key, fromHex(alpha), curve)), want: proof },
      { name: `${name} verify`, got: verified.ok ? toHex(verified.value) : verified.error, want: beta },
      { name: `${name} proof to hash`, got: hashed.ok ? toHex(hashed.value) : hashed.error, want: beta },
    ];
  });

/** Checks every proof that differs from the vector's proof in one bit. All of them must be refused. */
export const vrfBitFlipVerdicts = (
  { name, publicKey, alpha, proof }: Rfc9381Vector,
  curve?: Curve,
): readonly Verdict[] =>
  Array.from({ length: 4 * proof.length }, (_, bit) => {
    const flipped = fromHex(proof);
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    const accepted = vrfVerify(fromHex(publicKey), fromHex(alpha), flipped, curve).ok;
    return { name: `${name} bit ${bit}`, got: accepted ? "accepted" : "refused", want: "refused" };
  });
