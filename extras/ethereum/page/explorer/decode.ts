/**
 * Decodes the calls and logs of ERC-20 tokens and of examples/dapp, and strings that contracts return. All of it is
 * untrusted. Data is decoded only if it is exactly the canonical encoding, so that the decoded form hides nothing.
 */
import { keccak256 } from "ox/Hash";
import { fromString, type Hex } from "ox/Hex";
import { fromHex } from "@/lib/base/bytes";
import { lineOf } from "@/lib/trace/selectors/payload";
import type { Log } from "./rpc";

/** `tokens` are those of the contract itself; `poolTokens` are those of the contract that its `token()` returns. */
type Kind = "address" | "ether" | "tokens" | "poolTokens";

export type Argument =
  | { readonly name: string; readonly kind: "address"; readonly value: Hex }
  | { readonly name: string; readonly kind: Exclude<Kind, "address">; readonly value: bigint };

export interface Decoded {
  readonly name: string;
  readonly args: readonly Argument[];
}

type Shape = readonly [name: string, parameters: Readonly<Record<string, Kind>>];

const hashOf = ([name, parameters]: Shape): Hex => {
  const types = Object.values(parameters).map((kind) => (kind === "address" ? kind : "uint256"));
  return keccak256(fromString(`${name}(${types.join(",")})`));
};

const FUNCTION_SHAPES: readonly Shape[] = [
  ["transfer", { to: "address", amount: "tokens" }],
  ["approve", { spender: "address", amount: "tokens" }],
  ["transferFrom", { from: "address", to: "address", amount: "tokens" }],
  ["addLiquidity", { tokens: "poolTokens" }],
  ["buy", { minTokens: "poolTokens" }],
  ["sell", { tokens: "poolTokens", minEther: "ether" }],
];
const FUNCTIONS = new Map(FUNCTION_SHAPES.map((shape) => [hashOf(shape).slice(0, 10), shape]));

const TRANSFER: Shape = ["Transfer", { from: "address", to: "address", amount: "tokens" }];
/** In each of these events, the addresses are indexed and come first. */
const EVENT_SHAPES: readonly Shape[] = [
  TRANSFER,
  ["Approval", { owner: "address", spender: "address", amount: "tokens" }],
  [
    "Swapped",
    { trader: "address", etherIn: "ether", tokensIn: "poolTokens", etherOut: "ether", tokensOut: "poolTokens" },
  ],
];
const EVENTS = new Map(EVENT_SHAPES.map((shape) => [hashOf(shape), shape]));

export const TRANSFER_TOPIC = hashOf(TRANSFER);

export function decodeCall(input: Hex): Decoded | null {
  const shape = FUNCTIONS.get(input.slice(0, 10));
  return shape === undefined ? null : describeDecode(shape, input.slice(10));
}

export function decodeLog({ topics: [topic = "0x", ...indexed], data }: Pick<Log, "topics" | "data">): Decoded | null {
  const shape = EVENTS.get(topic);
  // ERC-721 has events with the same signatures, whose last argument is indexed.
  if (shape === undefined || indexed.length !== Object.values(shape[1]).filter((it) => it === "address").length)
    return null;
  return describeDecode(shape, [...indexed, data].map((hex) => hex.slice(2)).join(""));
}

const WORD_DIGITS = 64;

function describeDecode([name, parameters]: Shape, digits: string): Decoded | null {
  const entries = Object.entries(parameters);
  if (digits.length !== entries.length * WORD_DIGITS) return null;
  const args: Argument[] = [];
  for (const [at, [parameter, kind]] of entries.entries()) {
    const word = digits.slice(at * WORD_DIGITS, (at + 1) * WORD_DIGITS);
    if (kind !== "address") {
      args.push({ name: parameter, kind, value: BigInt(`0x${word}`) });
      continue;
    }
    const value = decodeAddress(`0x${word}`);
    if (value === null) return null;
    args.push({ name: parameter, kind, value });
  }
  return { name, args };
}

export const decodeAddress = (word: Hex): Hex | null =>
  /^0x0{24}[0-9a-f]{40}$/.test(word) ? `0x${word.slice(26)}` : null;

export const decodeNumber = (word: Hex): bigint | null => (word.length === 2 + WORD_DIGITS ? BigInt(word) : null);

/** A returned `string`, as {@link safeLine} displays it. */
export function decodeString(output: Hex, charsMax: number): string | null {
  const start = 2 + 2 * WORD_DIGITS;
  if (output.length < start || BigInt(output.slice(0, 2 + WORD_DIGITS)) !== 32n) return null;
  const length = Number(`0x${output.slice(2 + WORD_DIGITS, start)}`);
  if (start + 2 * length > output.length) return null;
  // A character has at most four bytes. One more character shows whether the text is cut.
  const bytes = fromHex(output.slice(start, start + 2 * Math.min(length, 4 * (charsMax + 1))));
  return safeLine(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes), charsMax);
}

/** One bounded line, with escapes for invisible and bidirectional marks, and no stacks of combining marks. */
export const safeLine = (text: string, charsMax: number): string =>
  lineOf(text, charsMax)
    .replace(/\p{Cc}/gu, "\ufffd")
    .replace(/(\p{M}{3})\p{M}+/gu, "$1")
    .trim();

/** The account to which this code delegates (EIP-7702); null for any other code. */
export const delegateIn = (code: Hex): Hex | null => (/^0xef0100.{40}$/.test(code) ? `0x${code.slice(8)}` : null);
