import { expect, test } from "vitest";
import { fromHex, toHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import { amendedParams } from "./amendment";
import { defaultRules, EVM_MAX_TX_BYTES, type EvmParams, evmPart } from "./evmParams";
import { pack, unpack } from "./packing";
import { PRESETS, unboundedParams, validateParams } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

const account = (byte: string, balance = "256") => ({ address: `0x${byte.repeat(20)}` as const, balance });
const evm: EvmParams = {
  namespace: 7,
  fork: "osaka",
  gasLimit: 2 ** 24,
  blockSeconds: 1,
  faucet: false,
  accounts: [account("ab")],
};
const base = unboundedParams(PRESETS.fast);

test("EVM parameters encode to the bytes of the specification", () => {
  const fields = ["00000007", "00", "01000000", "01", "00", "00000001", "ab".repeat(20), "0100".padStart(32, "0")];
  expect(toHex(pack(evmPart, evm))).toBe(fields.join(""));
});

test("genesis accounts are sorted, and EVM parameters round-trip through the encoding", () => {
  const accounts = [account("ab", String(2n ** 128n - 1n)), account("01")];
  const params = unboundedParams({ ...PRESETS.fast, evm: { ...evm, accounts } });
  expect(validateParams(params, 4)).toBeUndefined();
  expect(unpack(unboundedParamsPart, pack(unboundedParamsPart, params))).toEqual(params);
});

test("EVM rules 2 are encoded as the separate parameter `evmRules`, which requires `evm`", () => {
  const piece = "5a".repeat(32);
  const params = { ...base, evm: { ...evm, rules: { ...defaultRules(), chainId: 31_337, alloc: [piece] } } };
  const bytes = pack(unboundedParamsPart, params);
  expect(unpack(unboundedParamsPart, bytes)).toEqual(params);
  expect(toHex(bytes)).toMatch(
    new RegExp(`${toHex(ascii("evmRules"))}0000003200007a69017d78400000000a010000000001${piece}$`),
  );
  const entry = toHex(bytes).slice(-2 * (4 + "evmRules".length + 4 + 50));
  const alone = toHex(pack(unboundedParamsPart, base)).replace(/00000000$/, `00000001${entry}`);
  expect(() => unpack(unboundedParamsPart, fromHex(alone))).toThrow("only with evm");
});

test.each<[string, Partial<EvmParams>, RegExp]>([
  ["the namespace 2^32 - 1", { namespace: 2 ** 32 - 1 }, /namespace/],
  ["the chain ID 2^31", { rules: { ...defaultRules(), chainId: 2 ** 31 } }, /chainId/],
  ["an execution budget of 0", { rules: { ...defaultRules(), workPerSecond: 0 } }, /workPerSecond/],
  [
    "a genesis allocation if the transaction size limit is too small",
    { rules: { ...defaultRules(), alloc: ["5a".repeat(32)] } },
    /maxTxBytes/,
  ],
  ["a gas limit below one million", { gasLimit: 999_999 }, /gasLimit/],
  ["a duplicate genesis account", { accounts: [account("ab"), account("ab")] }, /repeated/],
  ["an upper-case address", { accounts: [account("AB")] }, /malformed/],
  ["a balance with a leading zero", { accounts: [account("ab", "01")] }, /balance/],
  ["a balance of 2^128", { accounts: [account("ab", String(2n ** 128n))] }, /balance/],
])("EVM parameter validation refuses %s", (_, change, error) => {
  expect(validateParams({ ...base, evm: { ...evm, ...change } }, 4)).toMatch(error);
});

test("EVM parameters require genesis version 3", () => {
  expect(validateParams({ ...PRESETS.fast, evm }, 4)).toMatch(/version 3/);
});

test("E21: a chain carried over from another table may have a 32-bit ID, but no genesis accounts", () => {
  const [networkId, logRoot, blockHash] = ["a1".repeat(32), "a2".repeat(32), "a3".repeat(32)];
  const [stateRoot, remainderHash] = ["a4".repeat(32), "a5".repeat(32)];
  const carriedFrom = { networkId, height: 1, logRoot, blockNumber: 2, blockHash, stateRoot, remainderHash };
  const carried = { ...evm, accounts: [], rules: { ...defaultRules(), chainId: 2 ** 32 - 1 }, carriedFrom };
  const bytes = pack(unboundedParamsPart, { ...base, evm: carried });
  expect(unpack(unboundedParamsPart, bytes).evm).toEqual(carried);
  const fields = [networkId, "0000000000000001", logRoot, "0000000000000002", blockHash, stateRoot, remainderHash];
  expect(toHex(bytes)).toContain(`${toHex(ascii("evmCarriedFrom"))}000000b0${fields.join("")}`);
  const errorWith = (change: Partial<EvmParams>) => validateParams({ ...base, evm: { ...carried, ...change } }, 4);
  expect(errorWith({})).toBeUndefined();
  expect(errorWith({ carriedFrom: undefined })).toContain("got evm.chainId");
  expect(errorWith({ rules: defaultRules() })).toContain("got evm.chainId 0");
  expect(errorWith({ rules: undefined })).toContain("only with evm.rules");
  expect(errorWith({ accounts: evm.accounts })).toContain("without first accounts");
});

const l1 = { chainId: 900, deadlineSeconds: 60 };
const settling = { ...base, maxTxBytes: EVM_MAX_TX_BYTES, evm: { ...evm, accounts: [], rules: defaultRules(), l1 } };

test("the Layer 1 settings are encoded as the separate parameter `evmL1`", () => {
  const bytes = pack(unboundedParamsPart, settling);
  expect(validateParams(settling, 4)).toBeUndefined();
  expect(toHex(bytes)).toContain(`${toHex(ascii("evmL1"))}0000000c00000000000003840000003c`);
  expect(unpack(unboundedParamsPart, bytes)).toEqual(settling);
});

test.each<[string, Partial<EvmParams>, RegExp]>([
  ["Ethereum mainnet as the L1", { l1: { ...l1, chainId: 1 } }, /mainnet/],
  ["the L1 chain ID 0", { l1: { ...l1, chainId: 0 } }, /l1.chainId 0/],
  ["an L1 deadline of 9 seconds", { l1: { ...l1, deadlineSeconds: 9 } }, /deadlineSeconds 9/],
  ["version 1 of the EVM rules", { rules: undefined }, /only with evm.rules/],
  ["the same chain ID for L1 and L2", { rules: { ...defaultRules(), chainId: 900 } }, /two IDs/],
  ["a genesis allocation", { rules: { ...defaultRules(), alloc: ["5a".repeat(32)] } }, /from deposits/],
  ["funded genesis accounts", { accounts: evm.accounts }, /from deposits/],
  ["a faucet", { faucet: true }, /from deposits/],
])("on a table with a Layer 1, parameter validation refuses %s", (_, change, error) => {
  expect(validateParams({ ...settling, evm: { ...settling.evm, ...change } }, 4)).toMatch(error);
});

test("an amendment keeps the Layer 1, and cannot add a faucet", () => {
  const amended = (name: string, value: number) => amendedParams(settling, 4, { values: [{ name, value }], keys: [] });
  expect(amended("evm.idleSeconds", 5)).toMatchObject({ value: { evm: { l1 } } });
  expect(amended("evm.faucet", 1)).toMatchObject({ error: expect.stringContaining("from deposits") });
});
