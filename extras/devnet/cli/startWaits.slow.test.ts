/** The start of a devnet's bridge, in virtual time, on endpoints that are as slow as on a busy machine. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RpcRefusal } from "@/extras/bridge/l1/call";
import { patient } from "@/extras/devnet/ethereum/bridge";
import { STEP_MS_MAX } from "./startWaits";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const { signal } = new AbortController();

test.each([
  new Error("127.0.0.1 answered eth_call with HTTP 503 and no JSON-RPC result."),
  new RpcRefusal("the practice L1 is restarting; try again", { code: -32_002 }),
])("while the bridge starts, an RPC read is retried through two minutes of the error: %s", async (error) => {
  const readyMs = Date.now() + 120_000;
  const read = patient(async () => (Date.now() < readyMs ? Promise.reject(error) : null), signal)("eth_call");
  await vi.advanceTimersByTimeAsync(121_000);
  expect(await read).toBeNull();
});

test("an RPC read that keeps failing times out after 180 s, with an error that names the cause", async () => {
  const read = patient(() => Promise.reject(new Error("refused the connection")), signal)("eth_call").catch(String);
  await vi.advanceTimersByTimeAsync(STEP_MS_MAX + 1_000);
  expect(await read).toMatch(/waited 180 s for .*eth_call.* refused the connection/);
});

test.each([
  ["a failed eth_sendTransaction", "eth_sendTransaction", new Error("no answer")],
  ["a call of an unknown RPC method", "eth_accounts", new RpcRefusal("unknown method", { code: -32_601 })],
])("while the bridge starts, %s is not retried", async (_what, method, error) => {
  const call = vi.fn(() => Promise.reject(error));
  await expect(patient(call, signal)(method)).rejects.toBe(error);
  expect(call).toHaveBeenCalledOnce();
});
