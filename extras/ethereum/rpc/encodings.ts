/** The consensus encodings of blocks, receipts and unsigned transactions. */
import type { Hex } from "ox/Hex";
import { encodeHeader, FIXED_HEADER, rlpInteger } from "@/extras/ethereum/chain/header";
import type { EvmTransaction } from "@/extras/ethereum/chain/types";
import type { Withdrawal } from "@/extras/ethereum/engine/types";
import { type Bytes, toHex } from "@/lib/base/bytes";
import type { CallRequest } from "./callFields";
import { bloomOf } from "./format";

/** `encoded` is an item that is already in RLP. */
type Item = Hex | readonly Item[] | { readonly encoded: Hex };

/** Unlike the encoder of ox, it takes encoded items, and never converts megabytes of hexadecimal to bytes and back. */
const rlp = (item: Item): Hex => `0x${digitsOf(item)}`;

function digitsOf(item: Item): string {
  if (typeof item === "string")
    return item.length === 4 && item < "0x80" ? item.slice(2) : prefixed(0x80, item.slice(2));
  return "encoded" in item ? item.encoded.slice(2) : prefixed(0xc0, item.map(digitsOf).join(""));
}

function prefixed(offset: number, digits: string): string {
  const length = digits.length / 2;
  if (length < 56) return (offset + length).toString(16) + digits;
  const lengthDigits = rlpInteger(length).slice(2);
  return (offset + 55 + lengthDigits.length / 2).toString(16) + lengthDigits + digits;
}

/** EIP-2718 */
const typed = (type: number, item: Item): Hex => (type === 0 ? rlp(item) : `${rlpInteger(type)}${digitsOf(item)}`);
const typeOf = ([first = 0]: Bytes): number => (first >= 0xc0 ? 0 : first);

export const encodeWithdrawal = (paid: Withdrawal & { readonly validatorIndex?: number }): Hex =>
  rlp([rlpInteger(paid.index), rlpInteger(paid.validatorIndex ?? 0), paid.address, rlpInteger(paid.amountGwei)]);

export function encodeBlock(
  header: Parameters<typeof encodeHeader>[0],
  transactions: readonly { readonly raw: Bytes }[],
  withdrawals: readonly Withdrawal[],
): Hex {
  const inBlock = ({ raw }: { readonly raw: Bytes }): Item =>
    typeOf(raw) === 0 ? { encoded: `0x${toHex(raw)}` } : `0x${toHex(raw)}`;
  const paid = withdrawals.map((withdrawal) => ({ encoded: encodeWithdrawal(withdrawal) }));
  return rlp([{ encoded: encodeHeader(header, FIXED_HEADER) }, transactions.map(inBlock), [], paid]);
}

export function encodeReceipts(transactions: readonly EvmTransaction[]): Hex[] {
  let gas = 0;
  return transactions.map(({ raw, success, gasUsed, logs }) => {
    gas += gasUsed;
    const entries = logs.map(({ address, topics, data }) => [address, topics, data]);
    return typed(typeOf(raw), [rlpInteger(success ? 1 : 0), rlpInteger(gas), bloomOf(logs), entries]);
  });
}

/** The transaction that a simulation puts into its block for a call. All parts of the signature are zero. */
export function encodeUnsigned(chainId: number, request: CallRequest, nonce: bigint, gas: number): Hex {
  const { type, tipCap, feeCap, call } = request;
  const accessList = call.accessList.map(({ address, storageKeys }) => [address, storageKeys]);
  const authorizations = call.authorizations.map((each) => [
    rlpInteger(each.chainId),
    each.address,
    ...[each.nonce, each.yParity, each.r, each.s].map(rlpInteger),
  ]);
  const numbers = [...(type >= 1 ? [chainId] : []), nonce, ...(type >= 2 ? [tipCap] : []), feeCap, gas];
  return typed(type, [
    ...numbers.map(rlpInteger),
    call.to ?? "0x",
    rlpInteger(call.value),
    call.data,
    ...(type >= 1 ? [accessList] : []),
    ...(type === 4 ? [authorizations] : []),
    ...[0, 0, 0].map(rlpInteger),
  ]);
}
