/** What is typed must encode as viem encodes the meant value, and what is decoded must be accepted as input again. */
import { encodeAbiParameters, parseAbiParameters } from "viem";
import { expect, test } from "vitest";
import { readAmount } from "@/extras/ethereum/page/wallet/payment";
import { present } from "@/lib/base/assert";
import { parseAbi } from "./abi";
import { decodeValues } from "./codec";
import { readForm } from "./inputs";
import { abiOf } from "./testing/abis";

const BOB = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";
const MAX = 2n ** 256n - 1n;

const taking = (type: string) => present(abiOf(`function f(${type} a) payable`).functions[0], "a function");
const read = (type: string, text: string, ether = "") => readForm(taking(type), { args: [text], ether }, 10n ** 18n);

test.each<readonly [string, string, unknown]>([
  ["uint256", `${MAX}`, MAX],
  ["uint256", " 1_000 ", 1000n],
  ["uint256", "0xFF", 255n],
  ["uint256", "1.5e18", 15n * 10n ** 17n],
  ["uint256", "1.000000000000000001 Ether", 10n ** 18n + 1n],
  ["uint256", "1,5 ether", 15n * 10n ** 17n],
  ["uint256[]", "[1 ether,2 gwei, 3]", [10n ** 18n, 2n * 10n ** 9n, 3n]],
  ["string[]", '["1,5 ether"]', ["1,5 ether"]],
  ["uint64", "3gwei", 3n * 10n ** 9n],
  ["int8", "-128", -128],
  ["bool", "true", true],
  ["address", BOB.toLowerCase(), BOB],
  ["bytes", "", "0x"],
  ["bytes2", "0xAbCd", "0xabcd"],
  ["string", ' "é" 1 ', ' "é" 1 '],
  ["string", "", ""],
  ["uint256[]", `[${MAX}, "9007199254740993", 1 ether]`, [MAX, 9007199254740993n, 10n ** 18n]],
  [
    "uint8[2][]",
    "[[1,2],[3,4]]",
    [
      [1, 2],
      [3, 4],
    ],
  ],
  ["string[]", '["a, [1]", "\\"", ""]', ["a, [1]", '"', ""]],
  ["bool[]", "[]", []],
  ["(address who, int256[] n)", `{"n": [-1], who: ${BOB}}`, { who: BOB, n: [-1n] }],
  ["(address who, bool is)[1]", `[["${BOB}", false]]`, [{ who: BOB, is: false }]],
  ["(string, (bytes, uint8))", '["a", [0x01, 2]]', ["a", ["0x01", 2]]],
])("an argument of type %s typed as “%s” is ABI-encoded as viem encodes its value", (type, text, value) => {
  const args = encodeAbiParameters(parseAbiParameters<string>(`${type} a`), [value]);
  expect(read(type, text)).toEqual({ ok: true, value: { args, value: 0n } });
  const shown = present(decodeValues(taking(type).inputs, args)?.[0], "a decoded value").text;
  expect(read(type, type === "string" ? JSON.parse(shown) : shown)).toMatchObject({ value: { args } });
});

test.each([
  ["uint256", "", "Enter a number"],
  ["uint256", "1,000", "Enter 1000 or 1."],
  ["uint256", "1,500 ether", "Enter 1500 or 1,5."],
  ["uint256", "1,5", "Enter a whole number"],
  ["uint256[]", "[1,5 ether]", "can mean one number or two"],
  ["uint256", "1.5", "Enter a whole number"],
  ["uint256", "-1", "The range of uint256 is 0 to 2^256 - 1."],
  ["uint256", `${MAX + 1n}`, "The range of uint256"],
  ["int8", "128", "The range of int8 is -128 to 127."],
  ["address", "", "Enter an address."],
  ["address", BOB.replace("C5", "c5"), "The checksum is wrong"],
  ["bytes", "0x123", "two hexadecimal digits"],
  ["bytes32", "0x12", "Enter 32 bytes, not 1."],
  ["uint8[]", "1, 2", "Enter JSON, such as [42, …]."],
  ["uint8[]", "1", "Enter a list"],
  ["uint256[]", "[1,000]", "At [1]: Enter a number"],
  ["uint8[3]", "[1]", "Enter 3 items, not 1."],
  ["bool[]", "[[true]]", "At [0]: Enter a single bool."],
  ["(uint8 x, uint8 y)", "[1]", "Enter 2 fields. Example: {x: 42, y: 42}."],
  ["(uint8 x, uint8 y)", "{x: 1}", "The field “y” is missing."],
  ["(uint8 x, uint8 y)", "{x: 1, y: 2, z: 3}", "There is no field “z”."],
  ["(uint8 x, bool y)[]", "[{x: 1, y: 2}]", "At [0].y: Enter true or false."],
])("an argument of type %s typed as “%s” is refused with a reason", (type, text, error) => {
  expect(read(type, text)).toMatchObject({ error: { args: [expect.stringContaining(error)] } });
});

test("the ether sent to a payable function may be blank or zero, and is refused above the balance", () => {
  const values = ["", "0.0", "0,0", "0,5"].map((ether) => read("bool", "true", ether));
  expect(values).toMatchObject([0n, 0n, 0n, 5n * 10n ** 17n].map((value) => ({ value: { value } })));
  expect(read("bool", "true", "2")).toEqual({ ok: false, error: { args: [undefined], ether: "You have only 1 ETH." } });
});

test("an argument of type fixed168x10 is ABI-encoded as a scaled integer, and one of type function as 24 bytes", () => {
  const abi = parseAbi([{ type: "constructor", inputs: [{ type: "fixed168x10" }, { type: "function" }] }]);
  const { creation } = present(abi.ok ? abi.value : undefined, "an ABI");
  const pointer = `0x${"12".repeat(24)}` as const;
  const args = encodeAbiParameters(parseAbiParameters("int168, bytes24"), [-15n * 10n ** 9n, pointer]);
  expect(readForm(creation, { args: ["-1.5", pointer], ether: "" }, 0n)).toMatchObject({ value: { args } });
  expect(decodeValues(creation.inputs, args)).toMatchObject([{ text: "-1.5" }, { text: pointer }]);
});

test("the ambiguous amount “1.000” (one or a thousand) is refused for a token with two decimals", () => {
  const amountOf = (text: string) => readAmount(text, { symbol: "EXT", decimals: 2, balance: 200_000n });
  expect([amountOf("1.000"), amountOf("1,2500")]).toMatchObject([{ ok: false }, { value: 125n }]);
});
