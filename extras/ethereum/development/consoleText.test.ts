import { concat, encodeAbiParameters, type Hex, keccak256, stringToHex } from "viem";
import { expect, test } from "vitest";
import { consoleText } from "./console";

const ADDRESS = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266";

function callOf(types: string, values: readonly unknown[]): Hex {
  const parameters = (types.match(/\w+/g) ?? []).map((type) => ({ type: type.replace(/int$/, "int256") }));
  return concat([keccak256(stringToHex(`log(${types})`)).slice(0, 10) as Hex, encodeAbiParameters(parameters, values)]);
}

test.each<[string, unknown[], string]>([
  ["", [], ""],
  ["string", ["100%% %s"], "100% %s"],
  ["int256", [-5n], "-5"],
  ["bytes", ["0x0102"], "0x0102"],
  ["bytes3", ["0x010203"], "0x010203"],
  ["uint256,bool,address,string", [1n, true, ADDRESS, "é"], `1 true ${ADDRESS} é`],
  ["string,uint", ["old", 7n], "old 7"],
  ["string,int256", ["signed", -7n], "signed -7"],
  ["string,address,uint256,bool", ["%s has %d%%", ADDRESS, 5n, false], `${ADDRESS} has 5% false`],
  ["string,string", ["%s and %s", "%s"], "%s and %s"],
  ["string,uint256,uint256,uint256", ["%x %e %18e", 255n, 1_500n, 15n * 10n ** 17n], "0xff 1.5e3 1.5"],
  ["string,string,string,bool", ["%o %d %d", "a", "b", true], "'a' NaN 1"],
])("Solidity's console.log(%s) with the arguments %o prints %j", (types, values, text) =>
  expect(consoleText(callOf(types, values))).toBe(text),
);

test("undecodable console.log data is printed in hexadecimal, and a long message is truncated", () => {
  const call = callOf("string", ["hello"]);
  const farOffset = `${call.slice(0, 10)}${"ff".repeat(32)}` as Hex;
  for (const input of ["0x", "0x12345678", call.slice(0, -64) as Hex, farOffset] as const)
    expect(consoleText(input)).toBe(input);
  expect(consoleText(callOf("string", ["a".repeat(20_000)]))).toHaveLength(10_001);
});
