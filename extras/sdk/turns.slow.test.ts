/** A serverless runtime drops a caller's timers and requests. The other calls of the client go on. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { createClient } from "./client";
import { createTestGateway, type TestGateway } from "./testing/gateway";

const chain = await growingChain();
await chain.add([]);
const NEVER = new Promise<Response>(() => undefined);

let gateway: TestGateway;
let front: (url: string) => Promise<Response> | null;
beforeEach(() => {
  gateway = createTestGateway(chain);
  front = () => null;
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => front(url) ?? gateway.fetch(url, init));
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const open = () => createClient({ url: "http://127.0.0.1:1", table: "7QK4MZ2X" });
const pooled = () => gateway.pool.map(({ payload }) => new TextDecoder().decode(payload));

/** Starts a call, and ends its caller's life while the request for this path is under way. */
async function dieAt(path: RegExp, call: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
  await new Promise<void>((reached) => {
    front = (url) => {
      if (!path.test(url)) return null;
      reached();
      return NEVER;
    };
    call(new AbortController().signal).catch(() => undefined);
  });
  front = () => null;
  vi.clearAllTimers();
}

/** `waitFor` moves the faked timers on. */
async function outcomeOf<T>(call: Promise<T>): Promise<T> {
  const settled = vi.fn();
  call.then(settled, settled);
  await vi.waitFor(() => expect(settled).toHaveBeenCalled(), { timeout: 20_000, interval: 50 });
  return call;
}

test.each([
  ["opens the table", /7QK4MZ2X$/],
  ["asks for the head", /head$/],
])("a read succeeds after the caller that %s is gone", async (_, path) => {
  const client = open();
  await dieAt(path, (signal) => client.getHead({ signal }));
  expect((await outcomeOf(client.getHead())).header.height).toBe(1);
});

test("submissions keep their order after the caller that was sending is gone", async () => {
  const client = open();
  await dieAt(/transactions$/, (signal) => client.submit("first", 0, undefined, { signal }));
  await outcomeOf(Promise.all([client.submit("second"), client.submit("third")]));
  expect(pooled()).toEqual(["first", "second", "third"]);
});

test("a caller that is only slow keeps its turn", async () => {
  const client = open();
  await client.getTable();
  const sent = vi.fn(() => NEVER);
  front = sent;
  const stop = new AbortController();
  const submit = (text: string) => client.submit(text, 0, undefined, stop).catch(() => undefined);
  const calls = [submit("first")];
  await vi.waitFor(() => expect(sent).toHaveBeenCalled());
  calls.push(submit("second"));
  await vi.advanceTimersByTimeAsync(30_000);
  expect(sent).toHaveBeenCalledTimes(1);
  stop.abort();
  await Promise.all(calls);
});

test("an exception of fetch that is no network failure reaches its own caller unchanged, and no other", async () => {
  const dynamic = Object.assign(new Error("Dynamic server usage"), { digest: "DYNAMIC_SERVER_USAGE" });
  const thrown = [dynamic];
  front = () => (thrown.length > 0 ? Promise.reject(thrown.pop()) : null);
  const client = open();
  const [first, second] = await Promise.allSettled([client.getHead(), client.getHead()]);
  expect([first.status === "rejected" && first.reason === dynamic, second.status]).toEqual([true, "fulfilled"]);
});

test.each([
  ["the standard", new TypeError("fetch failed")],
  ["Bun", Object.assign(new Error("Unable to connect"), { errno: 0 })],
  ["Cloudflare", Object.assign(new Error("Network connection lost."), { retryable: true })],
])("a network failure as %s reports it is retried", async (_, failure) => {
  const thrown = [failure];
  front = () => (thrown.length > 0 ? Promise.reject(thrown.pop()) : null);
  expect((await open().getHead()).header.height).toBe(1);
});
