/** The engine's recovery of a transaction's sender, and its precompile ecrecover, against @noble/curves. */
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { keccak256, sha256 } from "ox/Hash";
import { concat, fromBytes, type Hex, slice } from "ox/Hex";
import * as Rlp from "ox/Rlp";
import { expect, test } from "vitest";
import { address, bytes, createTestState, engine, word } from "./testing/testState";

const { BASE, Fn, Fp } = secp256k1.Point;
const [ORDER, HALF] = [Fn.ORDER, Fn.ORDER / 2n];
/** Multiplying a point by λ changes only its x. k256 splits each scalar into k1 + λ·k2. */
const LAMBDA = 0x5363ad4cc05c30e0a5261c028812645a122e22ea20816678df02967c1b23bd72n;

interface Signature {
  readonly r: bigint;
  readonly s: bigint;
  readonly parity: number;
}

const number = (value: bigint | number): Hex => (value ? (word(value).replace(/^0x(00)+/, "0x") as Hex) : "0x");
const FIELDS = [number(9), number(20), number(21_000), address(0xbeef), number(1), "0x"] as const;
/** A legacy transaction on chain 1 (EIP-155). */
const DIGEST = keccak256(Rlp.fromHex([...FIELDS, number(1), "0x", "0x"]));
const senderOf = (v: number, r: bigint, s: bigint) =>
  engine.recover(bytes(Rlp.fromHex([...FIELDS, number(v), number(r), number(s)])))?.from;

const { call } = createTestState();
const ecrecover = (digest: Hex, v: number | bigint, r: bigint, s: bigint) =>
  call({ to: address(1), data: concat(digest, word(v), word(r), word(s)) });

function nobleSigner({ r, s, parity }: Signature, digest: Hex): Hex | undefined {
  try {
    const key = new secp256k1.Signature(r, s, parity).recoverPublicKey(bytes(digest));
    return slice(keccak256(fromBytes(key.toBytes(false).subarray(1))), 12);
  } catch {
    return undefined;
  }
}

function expectPrecompile(signature: Signature, digest: Hex): Hex | undefined {
  const signer = nobleSigner(signature, digest);
  const output = signer === undefined ? "0x" : word(BigInt(signer));
  expect(ecrecover(digest, 27 + signature.parity, signature.r, signature.s)).toMatchObject({ type: "success", output });
  return signer;
}

/** Returns noble's signer. Only the precompile accepts a high s (EIP-2). */
function expectAgreement(signature: Signature): Hex | undefined {
  const { r, s, parity } = signature;
  const signer = expectPrecompile(signature, DIGEST);
  expect(senderOf(37 + parity, r, s), `r ${r}, s ${s}, parity ${parity}`).toBe(s > HALF ? undefined : signer);
  return signer;
}

const seeded = (seed: number): bigint => BigInt(sha256(word(seed)));

/** The signature of DIGEST with this key and nonce, with a low s. */
function signatureOf(key: bigint, nonce: bigint): Signature {
  const { x: r, y } = BASE.multiply(nonce).toAffine();
  const s = Fn.div(Fn.create(BigInt(DIGEST) + r * key), nonce);
  return s > HALF ? { r, s: ORDER - s, parity: Number(~y & 1n) } : { r, s, parity: Number(y & 1n) };
}

test("seeded signatures have noble's signer, or none", () => {
  const signers = Array.from({ length: 400 }, (_, i) =>
    expectAgreement({ r: seeded(2 * i), s: seeded(2 * i + 1), parity: i % 2 }),
  );
  // Half of all numbers are the x of a point.
  expect(signers.filter(Boolean).length).toBeGreaterThan(150);
});

test("the limits of r and s are noble's", () => {
  const limits = [
    0n,
    1n,
    2n,
    HALF,
    HALF + 1n,
    ORDER - 2n,
    ORDER - 1n,
    ORDER,
    ORDER + 2n,
    Fp.ORDER + 1n,
    2n ** 256n - 1n,
  ];
  for (const r of limits) for (const s of limits) for (const parity of [0, 1]) expectAgreement({ r, s, parity });
  expect(senderOf(37, 1n, HALF)).toBeDefined();
});

test("the precompile reduces a digest modulo the order, and accepts zero", () => {
  for (const digest of [0n, 1n, ORDER - 1n, ORDER, ORDER + 1n, 2n ** 256n - 1n])
    expect(expectPrecompile({ r: 1n, s: 5n, parity: 0 }, word(digest))).toBeDefined();
});

test("a signature with an invalid v has no signer", () => {
  const { r, s } = signatureOf(1n, 2n);
  for (const v of [0, 1, 2, 26, 29, 30, 34]) expect(senderOf(v, r, s)).toBeUndefined();
  for (const v of [0n, 1n, 26n, 29n, 30n, 37n, 256n + 27n, 2n ** 255n + 27n])
    expect(ecrecover(DIGEST, v, r, s)).toMatchObject({ type: "success", output: "0x" });
  const typed = (parity: number) =>
    Rlp.fromHex([number(1), number(9), number(2), ...FIELDS.slice(1), [], number(parity), number(r), number(s)]);
  const isAccepted = [0, 1, 2, 3, 27].map((parity) => engine.recover(bytes(concat("0x02", typed(parity)))) !== null);
  expect(isAccepted).toEqual([true, true, false, false, false]);
});

test("the point at infinity is no key", () => {
  for (const nonce of [1n, 2n, Fn.create(BigInt(DIGEST))]) {
    const signature = signatureOf(0n, nonce);
    expect(expectAgreement(signature)).toBeUndefined();
    expect(expectAgreement({ ...signature, parity: 1 - signature.parity })).toBeDefined();
  }
});

test("a key is recovered although the sum adds a point to itself or to its negative", () => {
  for (const nonce of [1n, 2n, 3n, LAMBDA])
    for (let multiple = 1n; multiple <= 16n; multiple++)
      for (const factor of [1n, -1n, LAMBDA, -LAMBDA])
        expect(expectAgreement(signatureOf(Fn.create(multiple * factor * nonce), nonce))).toBeDefined();
});

test("a key is recovered if the halves of a scalar are at their limits", () => {
  const halves = [0n, 1n, -1n, 2n ** 127n - 1n, 2n ** 127n, -(2n ** 127n), 2n ** 128n - 1n, 2n ** 128n];
  // The nonce's point is multiplied by s / r, and r is 1 here.
  for (const k1 of halves)
    for (const k2 of halves) {
      const s = Fn.create(k1 + LAMBDA * k2);
      expectAgreement({ r: 1n, s: s > HALF ? ORDER - s : s, parity: 0 });
    }
});
