import fc from "fast-check";
import { encodeAbiParameters, encodeFunctionData, type Hex, pad, parseAbi, toEventSelector, toHex } from "viem";
import { expect, test } from "vitest";
import { decodeCall, decodeLog, decodeString, delegateIn } from "./decode";

const [A, B] = [`0x${"aa".repeat(20)}`, `0x${"bb".repeat(20)}`] as const;
const ABI = parseAbi([
  "function transfer(address, uint256)",
  "function approve(address, uint256)",
  "function transferFrom(address, address, uint256)",
  "function addLiquidity(uint256)",
  "function buy(uint256)",
  "function sell(uint256, uint256)",
]);
const TRANSFER = toEventSelector("Transfer(address,address,uint256)");
const stringOf = (text: string) => encodeAbiParameters([{ type: "string" }], [text]);
const word = (value: number) => pad(toHex(value));

test.each([
  { functionName: "transfer", args: [A, 5n] },
  { functionName: "approve", args: [A, 2n ** 256n - 1n] },
  { functionName: "transferFrom", args: [A, B, 0n] },
  { functionName: "addLiquidity", args: [1n] },
  { functionName: "buy", args: [2n] },
  { functionName: "sell", args: [3n, 4n] },
] as const)("decodes $functionName as viem encodes it, and no longer or shorter input", (call) => {
  const input = encodeFunctionData({ abi: ABI, ...call });
  const decoded = decodeCall(input);
  expect({ functionName: decoded?.name, args: decoded?.args.map(({ value }) => value) }).toEqual(call);
  expect(decodeCall(`${input}00`)).toBeNull();
  expect(decodeCall(`0x${input.slice(2, -2)}`)).toBeNull();
});

test("an address with bits above its 160 is not decoded", () => {
  expect(decodeCall(`0xa9059cbb${"f".repeat(128)}`)).toBeNull();
});

test("decodes the events of a token and a pool, but not the transfer of an NFT", () => {
  const values = (topics: Hex[], data: Hex) => decodeLog({ topics, data })?.args.map(({ value }) => value);
  expect(values([TRANSFER, pad(A), pad(B)], word(7))).toEqual([A, B, 7n]);
  expect(values([toEventSelector("Approval(address,address,uint256)"), pad(A), pad(B)], word(7))).toEqual([A, B, 7n]);
  const swapped = toEventSelector("Swapped(address,uint256,uint256,uint256,uint256)");
  const amounts: Hex = `0x${[1, 2, 3, 4].map((it) => word(it).slice(2)).join("")}`;
  expect(values([swapped, pad(A)], amounts)).toEqual([A, 1n, 2n, 3n, 4n]);
  expect(values([TRANSFER, pad(A), pad(B), word(7)], "0x")).toBeUndefined();
  expect(values([], "0x")).toBeUndefined();
});

test.each([
  ["keeps its accents and emoji", "Käse 🧀", "Käse 🧀"],
  ["has its bidi override escaped", "\u202eHTE", "\\u202eHTE"],
  ["has its line breaks and NUL characters replaced", "a\n\nb\u0000", "a b\ufffd"],
  ["keeps at most three combining marks in a row", `e${"\u0301".repeat(9)}`, `e${"\u0301".repeat(3)}`],
  ["is truncated if it is too long", "x".repeat(50_000), `${"x".repeat(12)}…`],
])("a string that a contract returns %s", (_, text, line) => {
  expect(decodeString(stringOf(text), 12)).toBe(line);
});

test("decoding arbitrary return data as a string gives a short line or null", () => {
  const lengths = fc.oneof(fc.bigInt(0n, 80n), fc.bigInt(0n, 2n ** 256n - 1n));
  fc.assert(
    fc.property(lengths, fc.uint8Array({ maxLength: 80, size: "max" }), (length, bytes) => {
      const line = decodeString(`${word(32)}${pad(toHex(length)).slice(2)}${toHex(bytes).slice(2)}`, 12);
      if (length > bytes.length) expect(line).toBeNull();
      else expect(line).toMatch(/^[^\p{Cc}\p{Bidi_Control}]{0,13}$/u);
    }),
  );
  expect(decodeString("0x", 12)).toBeNull();
});

test("account code is shown as a delegation only if it is an EIP-7702 delegation designator", () => {
  expect([`0xef0100${"aa".repeat(20)}` as const, "0x" as const, A].map(delegateIn)).toEqual([A, null, null]);
});
