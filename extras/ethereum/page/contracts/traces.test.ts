/** The calls and the revert reason of a transaction, from results in the shape of geth's `callTracer`. */
import { encodeErrorResult, parseAbi } from "viem";
import { expect, test } from "vitest";
import type { CallFrame, Provider, Receipt, Transaction } from "@/extras/ethereum/page/explorer/rpc";
import { readTrace } from "@/extras/ethereum/page/explorer/traces";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import { describeCause, readCause } from "./reverts";
import { abiOf } from "./testing/abis";

const frame = (type: string, fields: Partial<CallFrame> = {}): CallFrame => ({
  type,
  gasUsed: "0x10",
  input: "0x12",
  ...fields,
});
const tracing = (root: CallFrame): Provider => ({
  async request(args) {
    expect(args).toEqual({ method: "debug_traceTransaction", params: ["0x01", { tracer: "callTracer" }] });
    return root;
  },
});
const refusing = (code: number): Provider => ({ request: () => Promise.reject(new ProviderError(code, "refused")) });
const causeAt = (provider: Provider) =>
  readCause(provider, { hash: "0x01" } as unknown as Transaction, { blockNumber: "0x2" } as unknown as Receipt);

test("lists calls in the order in which they began", async () => {
  const delegated = frame("DELEGATECALL", {
    to: "0xb",
    value: "0x5",
    calls: [frame("STATICCALL", { output: "0x34" })],
  });
  const root = frame("CALL", {
    to: "0xa",
    value: "0x5",
    calls: [delegated, frame("CREATE2", { error: "out of gas" })],
  });
  expect((await readTrace(tracing(root), "0x01"))?.calls).toMatchObject([
    { depth: 0, type: "call", to: "0xa", value: 5n, input: "0x12", gasUsed: 16, error: null },
    { depth: 1, type: "delegatecall", to: "0xb", value: 0n },
    { depth: 2, type: "staticcall", output: "0x34" },
    { depth: 1, type: "create2", to: null, input: "0x", error: "out of gas" },
  ]);
});

test("counts all calls, but lists a bounded number", async () => {
  const trace = await readTrace(tracing(frame("CALL", { calls: Array(5000).fill(frame("CALL")) })), "0x01");
  expect([trace?.count, trace?.calls.length]).toEqual([5001, 1000]);
});

const abi = parseAbi(["error Error(string)", "error Late(uint256 by)"]);

test.each([
  ["execution reverted", encodeErrorResult({ abi, errorName: "Error", args: ["no"] }), "execution reverted: no"],
  ["execution reverted", encodeErrorResult({ abi, errorName: "Late", args: [3n] }), "execution reverted: Late(by: 3)"],
  ["out of gas", undefined, "out of gas"],
])("a failed call's reason is read from its call trace as $2", async (error, output, words) => {
  const cause = await causeAt(tracing(frame("CALL", { error, ...(output && { output }) })));
  expect(cause.type === "traced" && describeCause(cause, abiOf("error Late(uint256 by)").errors)).toBe(words);
});

test("a node that lacks the trace method or the state gives no trace; an unavailable node throws", async () => {
  expect(await readTrace(refusing(-32601), "0x01")).toBeNull();
  expect(await causeAt(refusing(-32000))).toEqual({ type: "pruned" });
  await expect(readTrace(refusing(PROVIDER_CODES.unavailable), "0x01")).rejects.toThrow("refused");
});
