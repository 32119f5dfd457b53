import { afterEach, expect, test, vi } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { addressOf, GET, PROXY, STORE, serverWithContracts, setting, word } from "./testing/contracts";
import { SET_TOPIC, ZERO_ERROR } from "./testing/testServer";

const [alice] = ACCOUNTS;
const CALLS = { tracer: "callTracer" };
const SCRATCH = addressOf(0xabcd);

afterEach(() => void vi.restoreAllMocks());

test("the call tracer shows why an inner call has failed", async () => {
  const { call, include } = await serverWithContracts();
  const [hash] = await include({ to: PROXY, data: setting(0), value: 3n });
  const { gasUsed } = await call("eth_getTransactionReceipt", hash);
  const top = {
    type: "CALL",
    from: alice.address,
    to: PROXY,
    value: "0x3",
    gas: "0x7a120",
    gasUsed,
    input: setting(0),
  };
  expect(await call("debug_traceTransaction", hash, CALLS)).toMatchObject({
    ...top,
    calls: [{ from: PROXY, to: STORE, error: "execution reverted", revertReason: "zero", output: ZERO_ERROR }],
  });
  expect(await call("debug_traceTransaction", hash, { ...CALLS, tracerConfig: { onlyTopCall: true } })).toEqual(top);
});

test("a trace sees the block's earlier transactions, and numbers logs as the receipts do", async () => {
  const { call, include } = await serverWithContracts();
  const hashes = await include(
    { to: STORE, data: setting(8) },
    { to: STORE, data: GET },
    { to: PROXY, data: setting(9) },
  );
  const options = { ...CALLS, tracerConfig: { withLog: true } };
  const traces = await call("debug_traceBlockByNumber", "latest", options);
  expect(traces).toMatchObject([
    { txHash: hashes[0] },
    { result: { output: word(8) } },
    {
      result: {
        calls: [{ logs: [{ topics: [SET_TOPIC, word(9)], index: "0x1" }] }],
        logs: [{ index: "0x2", position: "0x1" }],
      },
    },
  ]);
  expect(await call("debug_traceTransaction", hashes[2], options)).toEqual(traces[2].result);
  const before = (txIndex: string) =>
    call("debug_traceCall", { to: STORE, data: GET }, "latest", { ...CALLS, txIndex });
  expect([await before("0x0"), await before("0x1")]).toMatchObject([{ output: word(7) }, { output: word(8) }]);
});

test("debug_traceTransaction can trace a transaction without a chain ID", async () => {
  const { call, include } = await serverWithContracts();
  const [hash] = await include({ to: STORE, data: GET, gasPrice: 10n ** 10n, chainId: undefined });
  expect(await call("debug_traceTransaction", hash, CALLS)).toMatchObject({ output: word(7) });
});

test("the prestate tracer lists what a transaction has read, or what it has changed", async () => {
  const { call, include } = await serverWithContracts();
  const [hash] = await include({ to: PROXY, data: setting(9) });
  const trace = (tracerConfig: object) =>
    call("debug_traceTransaction", hash, { tracer: "prestateTracer", tracerConfig });
  expect(await trace({})).toMatchObject({
    [alice.address]: { nonce: 3 },
    [PROXY]: { code: await call("eth_getCode", PROXY) },
    [STORE]: { storage: { [word(0)]: word(7) } },
  });
  const { pre, post } = await trace({ diffMode: true });
  expect(post[STORE]).toEqual({ storage: { [word(0)]: word(9) } });
  expect(post[alice.address]).toEqual({ nonce: 4, balance: await call("eth_getBalance", alice.address) });
  expect(pre).not.toHaveProperty(PROXY);
});

test("without a tracer option, debug_traceCall lists the executed opcodes", async () => {
  const { call } = await serverWithContracts();
  const options = { stateOverrides: { [SCRATCH]: { code: "0x425f5501" } }, blockOverrides: { time: "0x9" } };
  expect(await call("debug_traceCall", { to: SCRATCH, gas: "0x10000" }, "latest", options)).toMatchObject({
    failed: true,
    gas: 0x10000,
    structLogs: [
      { pc: 0, op: "TIMESTAMP", gas: 0x10000 - 21_000, gasCost: 2, depth: 1, stack: [] },
      { op: "PUSH0", stack: ["0x9"] },
      { op: "SSTORE", gasCost: 22_100, storage: { [word(0)]: word(9) } },
      { op: "ADD", error: "stack underflow (0 <=> 2)" },
    ],
  });
});

test.each([
  ["transaction not found", "debug_traceTransaction", [word(1)]],
  ["genesis is not traceable", "debug_traceBlockByNumber", ["0x0"]],
  ["block #9 not found", "debug_traceBlockByNumber", ["0x9"]],
  ["the tracer is not supported", "debug_traceCall", [{}, "latest", { tracer: "{ result() {} }" }]],
  ["tracing failed: insufficient funds", "debug_traceCall", [{ from: SCRATCH, value: "0x1" }]],
])("an invalid trace request fails with the error `%s`", async (text, method, params) => {
  const { call } = await serverWithContracts();
  await expect(call(method, ...params)).rejects.toThrow(text);
});

test.each([
  ["calls with 1 MiB of input each", "0x5b5f5f621000005f60ff5afa505f56", CALLS],
  ["instructions with 1 MiB of memory each", "0x6210000051505b600656", { enableMemory: true }],
  ["instructions that each list a growing set of storage slots", "0x5b5a54505f56", {}],
])("a trace of %s is refused as too large", async (_, code, options) => {
  const { call } = await serverWithContracts();
  // On a busy machine, the time limit could come first.
  vi.spyOn(performance, "now").mockReturnValue(0);
  const stateOverrides = { [SCRATCH]: { code } };
  const tracing = call("debug_traceCall", { to: SCRATCH, gas: "0x280000" }, "latest", { ...options, stateOverrides });
  await expect(tracing).rejects.toMatchObject({ code: -32003 });
});

test("a trace that exceeds its time limit fails, and the next trace succeeds", async () => {
  const { call } = await serverWithContracts();
  let now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => (now += 10));
  const tracing = call("debug_traceCall", { to: STORE, data: setting(1) }, "latest", CALLS);
  await expect(tracing).rejects.toMatchObject({ code: -32005, message: expect.stringContaining("execution timeout") });
  expect(await call("debug_traceCall", { to: STORE, data: GET }, "latest", CALLS)).toMatchObject({ output: word(7) });
});
