/** The header of an Osaka block: its encoding and hash (E7), its size (E5), and the base fee (E8). */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { fromHex as encodeRlp } from "ox/Rlp";
import type { Bytes } from "@/lib/base/bytes";
import type { EvmBody, EvmHeader } from "./types";

/** The root of a trie without entries. */
export const EMPTY_ROOT: Hex = "0x56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421";

/** The fields that are equal in all headers, by their JSON-RPC names and in their JSON-RPC form (E7). */
export const FIXED_HEADER = {
  sha3Uncles: "0x1dcc4de8dec75d7aab85b567b6ccd41ad312451b948a7413f0a142fd40d49347",
  difficulty: "0x0",
  extraData: "0x",
  nonce: "0x0000000000000000",
  blobGasUsed: "0x0",
  excessBlobGas: "0x0",
  requestsHash: "0xe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
} as const;

export const EMPTY_BODY: EvmBody = { transactions: [], withdrawals: [] };

/** The fields of a header with {@link EMPTY_BODY}. */
export const NO_TRANSACTIONS = {
  transactionsRoot: EMPTY_ROOT,
  receiptsRoot: EMPTY_ROOT,
  withdrawalsRoot: EMPTY_ROOT,
  logsBloom: `0x${"00".repeat(256)}`,
  gasUsed: 0,
} as const;

type UnhashedHeader = Omit<EvmHeader, "hash" | "size">;

/** Completes a header with its hash and the size of its block. */
export function completeHeader(header: UnhashedHeader, { transactions, withdrawals }: EvmBody): EvmHeader {
  const encoded = encodeHeader(header, FIXED_HEADER);
  const transactionBytes = transactions.reduce((sum, { raw }) => sum + sizeInBlock(raw), 0);
  const paid = encodeRlp(
    withdrawals.map(({ index, address, amountGwei }) => [
      rlpInteger(index),
      rlpInteger(0),
      address,
      rlpInteger(amountGwei),
    ]),
  );
  // The empty list of uncles takes one byte.
  const size = withRlpPrefix(bytesIn(encoded) + withRlpPrefix(transactionBytes) + 1 + bytesIn(paid));
  return { ...header, hash: keccak256(encoded), size };
}

const bytesIn = (hex: Hex): number => (hex.length - 2) / 2;

/** The RLP encoding, whose Keccak-256 hash is the block's hash. */
export function encodeHeader(
  header: Omit<UnhashedHeader, "chainId" | "tableHeight">,
  fixed: Readonly<Record<keyof typeof FIXED_HEADER, Hex>>,
): Hex {
  return encodeRlp([
    header.parentHash,
    fixed.sha3Uncles,
    header.coinbase,
    header.stateRoot,
    header.transactionsRoot,
    header.receiptsRoot,
    header.logsBloom,
    rlpInteger(fixed.difficulty),
    rlpInteger(header.number),
    rlpInteger(header.gasLimit),
    rlpInteger(header.gasUsed),
    rlpInteger(header.timestamp),
    fixed.extraData,
    header.prevRandao,
    fixed.nonce,
    rlpInteger(header.baseFeePerGas),
    header.withdrawalsRoot,
    rlpInteger(fixed.blobGasUsed),
    rlpInteger(fixed.excessBlobGas),
    header.parentBeaconBlockRoot,
    fixed.requestsHash,
  ]);
}

/** RLP writes an integer without leading zero bytes, and so zero as no bytes. */
export function rlpInteger(value: number | bigint | Hex): Hex {
  const digits = BigInt(value) === 0n ? "" : BigInt(value).toString(16);
  return `0x${digits.length % 2 === 0 ? "" : "0"}${digits}`;
}

/** A block holds a legacy transaction, which is an RLP list, as it is, and a typed transaction as an RLP string. */
export const sizeInBlock = (raw: Bytes): number => ((raw[0] ?? 0) >= 0xc0 ? raw.length : withRlpPrefix(raw.length));

const withRlpPrefix = (length: number): number =>
  length + 1 + (length < 56 ? 0 : Math.ceil(length.toString(16).length / 2));

/** 1 gwei. */
export const GENESIS_BASE_FEE = 1_000_000_000n;

/** The engine holds the base fee in 64 bits. */
const BASE_FEE_MAX = 2n ** 64n - 1n;

/** The base fee of the block after `parent`, by EIP-1559 (E8). */
export function baseFeeAfter(parent: Pick<EvmHeader, "baseFeePerGas" | "gasLimit" | "gasUsed">): bigint {
  const target = BigInt(parent.gasLimit) / 2n;
  const excess = BigInt(parent.gasUsed) - target;
  // Division rounds towards zero, as EIP-1559 requires in both directions.
  const change = (parent.baseFeePerGas * excess) / target / 8n;
  const fee = parent.baseFeePerGas + (excess > 0n && change === 0n ? 1n : change);
  return fee < BASE_FEE_MAX ? fee : BASE_FEE_MAX;
}
