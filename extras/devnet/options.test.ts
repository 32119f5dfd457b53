import { expect, test } from "vitest";
import { readOptions } from "@/extras/devnet/cli/options";
import { isPrivate } from "./command";
import { startDevnet } from "./index";
import { devnetArgs } from "./options";

test("the options of startDevnet become arguments that the devnet command parses to the same values", () => {
  const args = devnetArgs({ evm: true, chainId: 7, data: "-my chain=1", args: ["--no-sealing"] });
  const value = { seats: 4, preset: "fast", evm: true, chainId: 7, folder: "-my chain=1", sealing: false };
  expect(readOptions(args)).toMatchObject({ value });
});

test.each([
  [{ args: ["--l1"], env: { LOG_LEVEL: "debug" } }, true],
  [{ args: ["--host", "0.0.0.0"], env: {} }, false],
  [{ args: ["--host=::"], env: {} }, false],
  [{ args: [], env: { HOSTNAME: "0.0.0.0" } }, false],
  [{ args: [], env: { TRUST_PROXY: "1" } }, false],
])("whether a devnet with %j may lift its limits against strangers is %s", (options, want) => {
  expect(isPrivate(devnetArgs(options), options.env)).toBe(want);
});

test.each([
  ['{"chainID":1}', 'no option "chainID". Its options are seats,'],
  ['{"toString":1}', 'no option "toString"'],
  ['{"port":"8545"}', "port is '8545', but must be an integer"],
  ['{"evm":"false"}', "must be true or false"],
  ['{"data":""}', "not empty"],
  ['{"args":"--l1"}', "must be an array"],
  ["4", "got 4, want an object"],
  ["null", "got null, want an object"],
])("startDevnet(%s) is refused with an error that says: %s", async (json, message) => {
  await expect(startDevnet(JSON.parse(json))).rejects.toThrow(message);
});
