/** Parses the parameters of requests. Each function throws an `RpcError`, and returns hexadecimal in lower case. */
import type { Hex } from "ox/Hex";
import type { EvmChain, EvmHeader } from "@/extras/ethereum/chain/types";
import type { State } from "@/extras/ethereum/engine/types";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { invalidParams, pruned, refused } from "./errors";

/** Methods by name. A method returns its result, or a promise of it. */
export type Methods = Readonly<Record<string, (params: readonly unknown[]) => unknown>>;

export const quantity = (value: number | bigint): Hex => `0x${value.toString(16)}`;
export const hexOf = (bytes: Uint8Array): Hex => `0x${toHex(bytes)}`;
export const bytesOf = (hex: Hex): Bytes => fromHex(hex.slice(2));
export const randomBytes = (length: number): Bytes => crypto.getRandomValues(new Uint8Array(length));

export const isAbsent = (value: unknown): value is null | undefined => value === undefined || value === null;
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const invalid = (name: string, wanted: string) => invalidParams(`invalid argument ${name}: want ${wanted}`);

export function parseData(value: unknown, name: string, byteLength?: number): Hex {
  const fits = (text: string) =>
    byteLength === undefined ? text.length % 2 === 0 : text.length === 2 + 2 * byteLength;
  if (typeof value === "string" && fits(value)) {
    if (/^0x[0-9a-f]*$/.test(value)) return value as Hex;
    if (/^0x[0-9a-f]*$/i.test(value)) return value.toLowerCase() as Hex;
  }
  throw invalid(name, `0x and ${byteLength === undefined ? "an even number of" : 2 * byteLength} hex digits`);
}

export const parseAddress = (value: unknown, name = "address"): Hex => parseData(value, name, 20);
export const parseHash = (value: unknown, name = "hash"): Hex => parseData(value, name, 32);

export function parseQuantity(value: unknown, name: string): bigint {
  if (typeof value !== "string" || !/^0x[0-9a-f]{1,64}$/i.test(value))
    throw invalid(name, "0x and a hex number of at most 256 bits");
  return BigInt(value);
}

export function parseUnsigned(value: unknown, name: string, bits: number): bigint {
  const number = parseQuantity(value, name);
  if (number >> BigInt(bits) > 0n) throw invalid(name, `a number of at most ${bits} bits`);
  return number;
}

/** Returns a function that parses a field of the record, unless the field is absent. */
export const optionalIn =
  (fields: Readonly<Record<string, unknown>>) =>
  <T>(name: string, parse: (value: unknown, name: string) => T): T | undefined =>
    isAbsent(fields[name]) ? undefined : parse(fields[name], name);

/** For the parameters that clients send as a JSON number or as a quantity. */
export const parseCount = (value: unknown, name: string): number =>
  typeof value === "number" && Number.isSafeInteger(value) && value >= 0 ? value : Number(parseQuantity(value, name));

/** Up to 32 bytes, so also none. */
export const parseSlot = (value: unknown): Hex =>
  `0x${parseQuantity(value === "0x" ? "0x0" : value, "storage key")
    .toString(16)
    .padStart(64, "0")}`;

export function parseList(value: unknown, name: string, lengthMax: number): readonly unknown[] {
  if (!Array.isArray(value) || value.length > lengthMax) throw invalid(name, `an array of at most ${lengthMax} items`);
  return value;
}

export function parseRecord(value: unknown, name: string): Readonly<Record<string, unknown>> {
  if (!isRecord(value)) throw invalid(name, "an object");
  return value;
}

export function parseFlag(value: unknown, name: string): boolean {
  if (!isAbsent(value) && typeof value !== "boolean") throw invalid(name, "true or false");
  return value === true;
}

/** Every block is final, and there is no pending block, so these tags all name the newest block. */
const LATEST_TAGS: readonly unknown[] = ["latest", "safe", "finalized", "pending"];

export const isLatest = (value: unknown): boolean => isAbsent(value) || LATEST_TAGS.includes(value);

/** A tag or a number. The block need not exist yet. */
export function parseBlockNumber(chain: EvmChain, value: unknown): number {
  if (LATEST_TAGS.includes(value)) return chain.head().number;
  if (value === "earliest") return chain.firstBlock();
  if (isAbsent(value)) throw invalid("block", "a number or a tag");
  const number = Number(parseQuantity(value, "block"));
  if (number > 0 && number < chain.firstBlock()) throw pruned();
  return number;
}

/** A tag, a number, a hash, or an object of EIP-1898. */
export function parseBlock(chain: EvmChain, value: unknown): number | Hex {
  if (typeof value === "string" && value.length === 66) return parseHash(value, "block");
  if (!isRecord(value)) return parseBlockNumber(chain, value);
  if (isAbsent(value.blockHash) === isAbsent(value.blockNumber))
    throw invalid("block", "either blockHash or blockNumber");
  return isAbsent(value.blockHash)
    ? parseBlockNumber(chain, value.blockNumber)
    : parseHash(value.blockHash, "blockHash");
}

export function parseState(chain: EvmChain, value: unknown): { readonly header: EvmHeader; readonly state: State } {
  const block = parseBlock(chain, value ?? "latest");
  const head = chain.head();
  const header = block === head.number ? head : chain.header(block);
  if (header === null) throw refused(typeof block === "number" ? "header not found" : "header for hash not found");
  const state = chain.stateAt(header.number);
  if (state === null) throw refused(`historical state ${header.stateRoot.slice(2)} is not available`);
  return { header, state };
}
