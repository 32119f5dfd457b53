import { createWalletClient, custom, getContractAddress, numberToHex, publicActions } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { defaultRules } from "@/lib/protocol/chain/evmParams";
import { SKIP_TEXTS } from "./admission";
import { createTestServer, STORE_CODE } from "./testing/testServer";

const [alice, bob] = ACCOUNTS;
const word = (value: number) => numberToHex(value, { size: 32 });
const store = getContractAddress({ from: alice.address, nonce: 0n });
const stranger = numberToHex(0xabcd, { size: 20 });
/** The contract reads only the length of the call data. */
const get = { to: store, data: "0x00000000" };
const setting = (value: number) => `0x00000000${word(value).slice(2)}` as const;

/** The contract's slot 0 holds 7. */
async function setUp() {
  const server = await createTestServer();
  server.order([
    await sign(alice, { nonce: 0, data: STORE_CODE, gas: 500_000n }),
    await sign(alice, { nonce: 1, to: store, data: setting(7), gas: 100_000n }),
  ]);
  return server;
}

test.each([
  ["no fields", {}, word(7)],
  ["the slot that the call reads", { stateDiff: { [word(0)]: word(9) } }, word(9)],
  ["an unrelated slot", { stateDiff: { [word(1)]: word(9) } }, word(7)],
  ["the whole storage", { state: { [word(1)]: word(9) } }, word(0)],
  // Returns SELFBALANCE.
  ["code and balance", { code: "0x475f5260205ff3", balance: "0x5" }, word(5)],
  ["code and nonce", { code: "0x", nonce: "0x0" }, "0x"],
])(
  "eth_call applies a state override that sets %s, and leaves the stored state unchanged",
  async (_what, override, output) => {
    const { call } = await setUp();
    expect(await call("eth_call", get, "latest", { [store]: override })).toBe(output);
    expect(await call("eth_call", get)).toBe(word(7));
  },
);

test("eth_estimateGas uses the sender's overridden balance", async () => {
  const { call } = await setUp();
  const payment = { from: stranger, to: bob.address, value: "0x1", gasPrice: numberToHex(1e10) };
  await expect(call("eth_estimateGas", payment)).rejects.toThrow("insufficient funds");
  expect(await call("eth_estimateGas", payment, "latest", { [stranger]: { balance: word(1e15) } })).toBe("0x5208");
});

test.each([
  ["has both", [{ [store]: { state: {}, stateDiff: {} } }]],
  ["is not a precompile", [{ [store]: { movePrecompileToAddress: stranger } }]],
  ["the state override storage is not supported", [{ [store]: { storage: {} } }]],
  ["at most 64 bits", [{ [store]: { nonce: numberToHex(2n ** 64n) } }]],
  ["invalid opcode", [{ [store]: { code: "0xef0100" } }]],
  ["the block override withdrawals is not supported", [null, { withdrawals: [] }]],
])(
  "eth_call with a contradictory, invalid or unsupported override fails, and the error says `%s`",
  async (text, overrides) => {
    const { call } = await setUp();
    await expect(call("eth_call", get, "latest", ...overrides)).rejects.toThrow(text);
  },
);

test("an eth_call override can replace a precompile with code, and move the precompile to another address", async () => {
  const { call } = await setUp();
  const identity = numberToHex(4, { size: 20 });
  const overrides = { [identity]: { code: "0x60205ff3", movePrecompileToAddress: stranger } };
  expect(await call("eth_call", { to: identity, data: "0x1234" }, "latest", overrides)).toBe(word(0));
  expect(await call("eth_call", { to: stranger, data: "0x1234" }, "latest", overrides)).toBe("0x1234");
});

test.each([
  ["number", "43"],
  ["time", "42"],
  ["gasLimit", "45"],
  ["prevRandao", "44"],
  ["baseFeePerGas", "48"],
  ["blobBaseFee", "4a"],
])("eth_call and eth_estimateGas apply an override of the block field `%s`", async (name, opcode) => {
  const { call } = await setUp();
  // Reverts unless the instruction gives 0x123456.
  const code = { [stranger]: { code: `0x${opcode}6212345614600c575f5ffd5b` } };
  const request = { from: alice.address, to: stranger, gasPrice: numberToHex(1e10) };
  for (const method of ["eth_call", "eth_estimateGas"]) {
    await expect(call(method, request, "latest", code)).rejects.toThrow("execution reverted");
    expect(await call(method, request, "latest", code, { [name]: word(0x123456) })).toMatch(/^0x/);
  }
});

test("eth_call gets 50 million gas, or less if its sender cannot pay for that much", async () => {
  const { call } = await setUp();
  const overrides = { [stranger]: { code: "0x5a5f5260205ff3", balance: numberToHex(2n * 10n ** 17n) } };
  const gasOf = async (more: object) => Number(await call("eth_call", { to: stranger, ...more }, "latest", overrides));
  expect(await gasOf({})).toBe(50_000_000 - 21_002);
  expect(await gasOf({ gas: "0xffffffff" })).toBe(50_000_000 - 21_002);
  expect(await gasOf({ from: stranger, gasPrice: numberToHex(1e10) })).toBe(20_000_000 - 21_002);
});

test("calls and gas estimates fail if precompiles need too much CPU time, and estimates also fail if logs are too large", async () => {
  const { call } = await createTestServer({ rules: defaultRules() });
  const hashing = { to: numberToHex(9, { size: 20 }), data: `0x00fa0000${"00".repeat(209)}` };
  for (const method of ["eth_call", "debug_traceCall", "eth_createAccessList"])
    await expect(call(method, hashing)).rejects.toThrow("too much work in precompiles");
  // Logs 500,000 bytes.
  const logging = { data: "0x6207a1205fa0" };
  expect(await call("eth_call", logging)).toBe("0x");
  for (const request of [hashing, logging])
    await expect(call("eth_estimateGas", request)).rejects.toThrow(SKIP_TEXTS["too-much-work"]);
});

test("viem estimates and sends an EIP-7702 transaction that delegates an account and calls that account", async () => {
  const { provider, table, call } = await setUp();
  table.automatic = true;
  const transport = custom(provider, { retryCount: 0 });
  const client = createWalletClient({ account: alice.signer, transport }).extend(publicActions);
  const authorizationList = [await client.signAuthorization({ account: bob.signer, contractAddress: store })];
  const request = { to: bob.address, authorizationList, chain: null };
  await expect(client.call({ ...request, data: setting(0) })).rejects.toThrow("zero");
  expect(await client.sendTransactionSync({ ...request, data: setting(5) })).toMatchObject({ status: "success" });
  expect(await call("eth_call", { ...get, to: bob.address })).toBe(word(5));
});
