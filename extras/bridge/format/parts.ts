/** The Ethereum values in the bridge's encodings and hashes. */
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex, padLeft } from "ox/Hex";
import { fromHex, toHex } from "@/lib/base/bytes";
import { bytesUpTo, mapped, type Part, prefixedHexOf } from "@/lib/protocol/chain/codec";

export const hash = prefixedHexOf(32);
export const address = prefixedHexOf(20);
/** `r ‖ s ‖ v` */
export const signature = prefixedHexOf(65);

export const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;
export const ZERO_ADDRESS: Hex = `0x${"00".repeat(20)}`;

export const uintOf = (size: number): Part<bigint> =>
  mapped(prefixedHexOf(size), BigInt, (value) => fromNumber(value, { size }));

export const dataUpTo = (bytesMax: number): Part<Hex> =>
  mapped(
    bytesUpTo(bytesMax),
    (bytes): Hex => `0x${toHex(bytes)}`,
    (hex) => fromHex(hex.slice(2)),
  );

/** Solidity's `keccak256(abi.encode(…))` of numbers, addresses and hashes. */
export const hashOfWords = (...values: readonly (Hex | bigint | number)[]): Hex =>
  keccak256(concat(...values.map((it) => (typeof it === "string" ? padLeft(it, 32) : fromNumber(it, { size: 32 })))));
