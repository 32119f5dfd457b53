/** Reads the fields of a transaction. Only the engine decides whether an encoding is canonical and validly signed. */
import type { Hex } from "ox/Hex";
import { DEPOSIT_TYPE } from "@/extras/ethereum/engine/deposit";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { refused } from "./errors";

export interface Fields {
  /** 0, 1, 2, 4 or that of a deposit. */
  readonly type: number;
  /** Only for a deposit (B3). Its nonce, fees and signature read as zero. */
  readonly deposit?: { readonly sourceHash: Hex; readonly mint: bigint };
  /** Null for a deposit, and for a legacy transaction without EIP-155. */
  readonly chainId: bigint | null;
  readonly nonce: bigint;
  /** Both caps equal the gas price for types 0 and 1. */
  readonly tipCap: bigint;
  readonly feeCap: bigint;
  readonly gas: bigint;
  readonly to: Hex | null;
  readonly value: bigint;
  readonly input: Hex;
  readonly accessList: readonly { readonly address: Hex; readonly storageKeys: readonly Hex[] }[];
  readonly authorizations: readonly Authorization[];
  readonly v: bigint;
  readonly r: bigint;
  readonly s: bigint;
}

interface Authorization {
  readonly chainId: bigint;
  readonly address: Hex;
  readonly nonce: bigint;
  readonly yParity: bigint;
  readonly r: bigint;
  readonly s: bigint;
}

type Item = Hex | readonly Item[];

const malformed = () => refused("rlp: malformed transaction");

/** @throws RpcError for an unsupported type or malformed RLP */
export function decodeFields(raw: Bytes): Fields {
  const first = raw[0];
  if (first === undefined) throw refused("typed transaction too short");
  if (first === DEPOSIT_TYPE) return depositFields(list(decodeRlp(raw.subarray(1))));
  const type = first >= 0xc0 ? 0 : first;
  if (first < 0xc0 && ![1, 2, 4].includes(type)) throw refused("transaction type not supported");
  const items = [...list(decodeRlp(type === 0 ? raw : raw.subarray(1)))];
  const next = () => items.shift();
  const typedChainId = type === 0 ? null : integer(next());
  const nonce = integer(next());
  const tipCap = integer(next());
  const feeCap = type >= 2 ? integer(next()) : tipCap;
  const [gas, to, value, input] = [integer(next()), data(next()), integer(next()), data(next())];
  const accessList = type === 0 ? [] : list(next()).map(accessOf);
  const authorizations = type === 4 ? list(next()).map(authorizationOf) : [];
  const [v, r, s] = [integer(next()), integer(next()), integer(next())];
  const chainId = typedChainId ?? (v >= 35n ? (v - 35n) / 2n : null); // EIP-155
  const recipient = to === "0x" ? null : to;
  return {
    type,
    chainId,
    nonce,
    tipCap,
    feeCap,
    gas,
    to: recipient,
    value,
    input,
    accessList,
    authorizations,
    v,
    r,
    s,
  };
}

function depositFields([sourceHash, , to, mint, value, gas, , input]: readonly Item[]): Fields {
  const absent = { chainId: null, nonce: 0n, tipCap: 0n, feeCap: 0n, accessList: [], authorizations: [] };
  const call = { gas: integer(gas), to: data(to), value: integer(value), input: data(input) };
  const deposit = { sourceHash: data(sourceHash), mint: integer(mint) };
  return { type: DEPOSIT_TYPE, deposit, ...call, ...absent, v: 0n, r: 0n, s: 0n };
}

export const effectiveGasPrice = ({ feeCap, tipCap }: Pick<Fields, "feeCap" | "tipCap">, baseFee: bigint): bigint =>
  baseFee + tipCap < feeCap ? baseFee + tipCap : feeCap;

/** A transaction, its access list, an entry of that list, and the entry's keys. */
const LIST_DEPTH_MAX = 4;

/** Converts to hexadecimal once and takes slices, where the decoder of ox converts each item. */
function decodeRlp(bytes: Bytes): Item {
  const digits = toHex(bytes);
  let at = 0;
  function item(limit: number, depth: number): Item {
    const prefix = bytes[at] ?? 0;
    let length = 1;
    if (prefix >= 0x80) {
      at++;
      length = prefix & 0x3f;
    }
    if (length > 55) {
      const start = at;
      at += length - 55;
      length = Number.parseInt(digits.slice(2 * start, 2 * at), 16);
    }
    const end = at + length;
    if (!(end <= limit)) throw malformed();
    if (prefix < 0xc0) {
      at = end;
      return `0x${digits.slice(2 * (end - length), 2 * end)}`;
    }
    if (depth === LIST_DEPTH_MAX) throw malformed();
    const items: Item[] = [];
    while (at < end) items.push(item(end, depth + 1));
    return items;
  }
  return item(bytes.length, 0);
}

function list(item: Item | undefined): readonly Item[] {
  if (typeof item !== "object") throw malformed();
  return item;
}

function data(item: Item | undefined): Hex {
  if (typeof item !== "string") throw malformed();
  return item;
}

function integer(item: Item | undefined): bigint {
  const hex = data(item);
  if (hex.length > 66) throw malformed();
  return hex === "0x" ? 0n : BigInt(hex);
}

function accessOf(item: Item): Fields["accessList"][number] {
  const [address, keys] = list(item);
  return { address: data(address), storageKeys: list(keys).map(data) };
}

function authorizationOf(item: Item): Authorization {
  const [chainId, address, nonce, yParity, r, s] = list(item);
  return {
    chainId: integer(chainId),
    address: data(address),
    nonce: integer(nonce),
    yParity: integer(yParity),
    r: integer(r),
    s: integer(s),
  };
}
