/** The start of a devnet's bridge, in virtual time, on endpoints that are as slow as on a busy machine. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RpcRefusal } from "@/lib/bridge/l1/call";
import { patient } from "./bridge";
import { STEP_MS_MAX } from "./patience";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const { signal } = new AbortController();

test.each([
  new Error("127.0.0.1 answered eth_call with HTTP 503 and no JSON-RPC result."),
  new RpcRefusal("the practice L1 is restarting; try again", { code: -32_002 }),
])("a read is repeated for two minutes after: %s", async (fault) => {
  const readyMs = Date.now() + 120_000;
  const read = patient(async () => (Date.now() < readyMs ? Promise.reject(fault) : null), signal)("eth_call");
  await vi.advanceTimersByTimeAsync(121_000);
  expect(await read).toBeNull();
});

test("a read that keeps failing ends with its cause", async () => {
  const read = patient(() => Promise.reject(new Error("refused the connection")), signal)("eth_call").catch(String);
  await vi.advanceTimersByTimeAsync(STEP_MS_MAX + 1_000);
  expect(await read).toMatch(/waited 180 s for .*eth_call.* refused the connection/);
});

test.each([
  ["a payment", "eth_sendTransaction", new Error("no answer")],
  ["a definite refusal", "eth_accounts", new RpcRefusal("unknown method", { code: -32_601 })],
])("%s is not repeated", async (_what, method, fault) => {
  const call = vi.fn(() => Promise.reject(fault));
  await expect(patient(call, signal)(method)).rejects.toBe(fault);
  expect(call).toHaveBeenCalledOnce();
});
