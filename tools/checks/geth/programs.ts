/** The contracts of the comparison with geth, in hand-assembled code, and a valid input for each precompile. */
import { bls12_381 } from "@noble/curves/bls12-381.js";
import { bn254 } from "@noble/curves/bn254.js";
import { p256 } from "@noble/curves/nist.js";
import { concat, type Hex, numberToHex, parseSignature, sha256, toBytes, toHex } from "viem";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { STORE_CODE } from "@/extras/ethereum/rpc/testing/testServer";

type Integer = number | bigint | Hex;
const sized = (size: number, values: readonly Integer[]): Hex =>
  concat(values.map((value) => numberToHex(BigInt(value), { size })));
export const words = (...values: Integer[]): Hex => sized(32, values);
export const addressOf = (value: Integer): Hex => sized(20, [value]);
const push2 = (value: number) => `61${sized(2, [value]).slice(2)}`;

/** Init code that runs `before`, and then returns `code`. */
function deploying(code: string, before = ""): Hex {
  return `0x${before}${push2(code.length / 2)}80${push2(before.length / 2 + 11)}5f395ff3${code}`;
}

/** BLOCKHASH of the block that lies as far back as the call's first word says, then each opcode of the context. */
const CONTEXT = ["5f35430340", ..."32 3a 41 42 43 44 45 46 47 48 4a 5f49 4131 333f".split(" ")];
const RESULT = `${push2(32 * CONTEXT.length)}5f`;

/** Writes a slot. Its code self-destructs in favor of the caller. */
export const MORTAL = deploying("33ff", "6001600155");

/** Init code by name. */
export const CONTRACTS = {
  store: STORE_CODE,
  /** Stores two pairs of key and value, and logs its input with the first pair as topics. */
  slots: deploying("6020355f355560603560403555365f5f376020355f35365fa2"),
  /** Calls the first word with the rest and 300,000 gas. Logs the status and output, and stores the output's hash. */
  proxy: deploying("365f5f375f5f602036036020345f35620493e0f13d5f5f3e3d5fa13d5f205f35553d5ff3"),
  /** Logs and returns the values of CONTEXT. */
  context: deploying(`${CONTEXT.map((code, i) => `${code}${push2(32 * i)}52`).join("")}${RESULT}a0${RESULT}f3`),
  /** Self-destructs in favor of the first word. */
  destruct: deploying("5f35ff", "6001600155"),
  /** Runs its input with CREATE2 and the block's number as salt, and calls the new contract. */
  factory: deploying("365f5f3743365f34f55f5f5f5f5f855af1"),
  /** Reverts with its input. */
  revert: deploying("365f5f37365ffd"),
} as const;

/** The 18 precompiles of Osaka, as pairs of address and input. */
export async function precompileInputs(k: bigint): Promise<readonly (readonly [number, Hex])[]> {
  const hash = sha256(words(k));
  const { r, s, yParity } = parseSignature(await ACCOUNTS[0].signer.sign({ hash }));
  const [bn1, bn2] = [bn254.G1.Point.BASE.multiply(k), bn254.G2.Point.BASE.toAffine()];
  const bnPair = ({ x, y }: typeof bn1) => words(x, y, bn2.x.c1, bn2.x.c0, bn2.y.c1, bn2.y.c0);
  const [bls1, bls2] = [bls12_381.G1.Point.BASE.multiply(k), bls12_381.G2.Point.BASE.double().toAffine()];
  const [g1, minusG1] = [sized(64, [bls1.x, bls1.y]), sized(64, [bls1.x, bls1.negate().y])];
  const g2 = sized(64, [bls2.x.c0, bls2.x.c1, bls2.y.c0, bls2.y.c1]);
  // The commitment to the constant polynomial k. Its proof is the point at infinity.
  const commitment = toHex(bls1.toBytes());
  const versioned: Hex = `0x01${sha256(commitment).slice(4)}`;
  const key = toBytes(words(k));
  const signature = toHex(p256.sign(toBytes(hash), key, { prehash: false }));
  return [
    [1, words(hash, 27 + yParity, r, s)],
    [2, hash],
    [3, hash],
    [4, hash],
    [5, words(32, 32, 64, k, hash, r, s)],
    [6, words(bn1.x, bn1.y, 1, 2)],
    [7, words(bn1.x, bn1.y, hash)],
    [8, concat([bnPair(bn1), bnPair(bn1.negate())])],
    [9, concat([sized(4, [12]), words(hash, r, s, k, hash, r), sized(16, [k]), "0x01"])],
    [10, concat([versioned, words(5, k), commitment, sized(48, [0xc0n << 376n])])],
    [11, concat([g1, g1])],
    [12, concat([g1, hash, minusG1, words(k)])],
    [13, concat([g2, g2])],
    [14, concat([g2, hash])],
    [15, concat([g1, g2, minusG1, g2])],
    [16, sized(64, [hash])],
    [17, sized(64, [hash, k])],
    [256, concat([hash, signature, toHex(p256.getPublicKey(key, false).subarray(1))])],
  ];
}
