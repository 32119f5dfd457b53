import {
  encodeAbiParameters,
  encodeErrorResult,
  type Hex,
  keccak256,
  pad,
  parseAbi,
  toEventSelector,
  toHex,
} from "viem";
import { expect, test } from "vitest";
import { decodeEvent, decodeSelected } from "./codec";
import { callRefusal, describeRevert } from "./reverts";
import { abiOf } from "./testing/abis";

const word = (value: number): Hex => pad(toHex(value));
const textData = (text: string) => encodeAbiParameters([{ type: "string" }], [text]);

test("an event's arguments keep their order, and an indexed string is only a hash", () => {
  const abi = abiOf("event Noted(uint8, string indexed tag, bool indexed isNew)");
  const [selector, tag] = [toEventSelector("Noted(uint8,string,bool)"), keccak256("0x01")];
  expect(decodeEvent(abi, { topics: [selector, tag, word(1)], data: word(7) })).toEqual({
    name: "Noted",
    args: [
      { label: "#1", kind: "number", text: "7" },
      { label: "tag", kind: "hash", text: tag },
      { label: "isNew", kind: "bool", text: "true" },
    ],
  });
  expect(decodeEvent(abi, { topics: [selector, tag], data: word(7) })).toBeNull();
  expect(decodeEvent(abi, { topics: [selector, tag, word(2)], data: word(7) })).toBeNull();
  expect(decodeEvent(abi, { topics: [selector, tag, word(1)], data: word(256) })).toBeNull();
});

test("a log is decoded as an anonymous event only if exactly one event of the ABI matches", () => {
  const abi = abiOf("event A(uint8 n)", "event B(bool b)");
  const anonymous = { ...abi, events: abi.events.map((event) => ({ ...event, isAnonymous: true })) };
  expect(decodeEvent(anonymous, { topics: [], data: word(2) })?.name).toBe("A");
  expect(decodeEvent(anonymous, { topics: [], data: word(1) })).toBeNull();
});

test("a call is decoded only from its canonical encoding, into bounded text without invisible marks", () => {
  const { functions } = abiOf("function say(string text)", "function stop()");
  const [say, stop] = functions.map(({ selector }) => selector) as [Hex, Hex];
  const said = (data: Hex) => decodeSelected(functions, `${say}${data.slice(2)}`)?.args[0]?.text;
  expect(decodeSelected(functions, stop)).toEqual({ name: "stop", args: [] });
  expect(decodeSelected(functions, `${stop}${word(0).slice(2)}`)).toBeNull();
  expect(said(textData("a\u202eb\n"))).toMatch(/^"a[ -~]+b\\n"$/);
  expect(said(textData("a".repeat(5000)))).toHaveLength(4001);
  expect(said(textData("a".repeat(70_000)))).toBeUndefined();
  expect(said(`${textData("a")}00`)).toBeUndefined();
});

const ERRORS = ["error Error(string)", "error Panic(uint256)", "error Late(uint256 by, bool)", "error Shut()"] as const;
const abi = parseAbi(ERRORS);

test.each([
  [
    "an Error(string) is shown as its message",
    encodeErrorResult({ abi, errorName: "Error", args: ["too low"] }),
    "too low",
  ],
  [
    "a Panic is shown with its code and meaning",
    encodeErrorResult({ abi, errorName: "Panic", args: [0x11n] }),
    "Panic 0x11 (arithmetic overflow or underflow)",
  ],
  [
    "a custom error is shown with its arguments",
    encodeErrorResult({ abi, errorName: "Late", args: [3n, true] }),
    "Late(by: 3, #2: true)",
  ],
  ["a custom error without arguments is shown by name", encodeErrorResult({ abi, errorName: "Shut" }), "Shut()"],
  ["a truncated Error(string) gives no reason", "0x08c379a0" as const, null],
  ["zero bytes gives no reason", "0x" as const, null],
])("revert data of %s", (_, data, words) => {
  expect(describeRevert(data, abiOf(...ERRORS.slice(2)).errors)).toBe(words);
});

test.each([
  ["reverted without a reason", { message: "execution reverted", data: "0x" }, "The call reverts without a reason."],
  [
    "reverted with an error that is not in the ABI",
    { message: "execution reverted", data: "0x12345678" },
    "The call reverts with an error that is not in the ABI: 0x12345678",
  ],
  ["ran out of gas", { message: "out of gas" }, "Out of gas."],
])("the error message of a failed call says that the call %s", (_, cause, words) => {
  expect(callRefusal(cause, [])).toBe(words);
});
