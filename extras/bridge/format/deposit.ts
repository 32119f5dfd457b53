/** B3: a deposit, its transaction of type 0x7e in the OP Stack's format, and the inbox hash. */
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex } from "ox/Hex";
import { fromHex as rlpOf } from "ox/Rlp";
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { refine, struct, u32 } from "@/lib/protocol/chain/codec";
import { address, dataUpTo, hash, hashOfWords, uintOf } from "./parts";

export interface Deposit {
  /** Follows from the hash of the L1's block, and the index of the portal's log in it. */
  readonly sourceHash: Hex;
  readonly from: Hex;
  readonly to: Hex;
  /** The wei that the portal has received. Below 2¹²⁸. */
  readonly mint: bigint;
  readonly value: bigint;
  readonly gasLimit: number;
  readonly data: Hex;
}

/** The portal's limits. The gas fits into a block of every table. */
const GAS_MAX = 1_000_000;
const DATA_BYTES_MAX = 16 * 1024;

/** Seats report at most this many deposits after those that the chain has executed. */
export const DEPOSITS_AHEAD_MAX = 64;

export const depositPart = struct<Deposit>({
  sourceHash: hash,
  from: address,
  to: address,
  mint: uintOf(16),
  value: uintOf(32),
  gasLimit: refine(u32, (gas) => (gas > GAS_MAX ? `got ${gas} gas, want at most ${GAS_MAX}` : undefined)),
  data: dataUpTo(DATA_BYTES_MAX),
});

export function encodeDeposit({ sourceHash, from, to, mint, value, gasLimit, data }: Deposit): Bytes {
  const fields = [sourceHash, from, to, ...[mint, value, gasLimit, 0].map(shortest), data];
  return fromHex(concat("0x7e", rlpOf(fields)).slice(2));
}

/** The hash of the deposit's transaction. It covers every field. */
export const depositHash = (deposit: Deposit): Hex => keccak256(encodeDeposit(deposit), { as: "Hex" });

export const inboxAfter = (inboxHash: Hex, { from, to, mint, value, gasLimit, data }: Deposit): Hex =>
  hashOfWords(inboxHash, from, to, mint, value, gasLimit, keccak256(data));

const shortest = (value: bigint | number): Hex =>
  `0x${fromNumber(value, { size: 32 })
    .slice(2)
    .replace(/^(00)+/, "")}`;
