/** An aborted call rejects with `aborted`, leaves nothing running, and does not disturb the client's other calls. */
import { getEventListeners } from "node:events";
import { setImmediate } from "node:timers/promises";
import { afterEach, describe, expect, test, vi } from "vitest";
import { RoundtableError } from "@/lib/client/error";
import type { CallOptions } from "@/lib/client/options";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { Client } from "./api";
import { createClient } from "./client";
import { getChain, sealedTransport, verifyingTransport } from "./ethereum/viem";
import { codeOf } from "./testing/calls";
import { createTestGateway } from "./testing/gateway";
import { problem } from "./testing/responses";
import { envelopeOf, sealingChain } from "./testing/sealingChain";

const chain = await sealingChain();
const id = String((await chain.add([envelopeOf(chain, "never opened", 7)])).txIds[0]);
const TABLE = { url: "http://127.0.0.1:1", table: chain.table.networkId, headAgeMaxMs: Number.POSITIVE_INFINITY };
const reason = new Error("enough");
const hang = () => new Promise<never>(() => {});
const refuse = () => problem(503, "gateway-down", true);
afterEach(() => void vi.useRealTimers());

async function until(isMet: () => unknown): Promise<void> {
  for (const untilMs = Date.now() + 20_000; !isMet(); await setImmediate()) expect(Date.now()).toBeLessThan(untilMs);
}

/** No timer fires unless the test says so. `front` may answer a request in the gateway's place. */
function setUp() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const gateway = createTestGateway(chain);
  const net = {
    front: (_url: string, _init: RequestInit): Response | Promise<Response | undefined> | undefined => undefined,
    /** The requests that `front` has taken. */
    taken: [] as RequestInit[],
    requests: 0,
  };
  vi.stubGlobal("fetch", async (url: string, init: RequestInit) => {
    net.requests++;
    const response = net.front(url, init);
    if (response !== undefined) net.taken.push(init);
    return (await response) ?? gateway.fetch(url, init);
  });
  async function expectNothingLeft(signal: AbortSignal): Promise<void> {
    const { requests } = net;
    await vi.advanceTimersByTimeAsync(0);
    const open = net.taken.filter((init) => !init.signal?.aborted);
    expect([vi.getTimerCount(), open, getEventListeners(signal, "abort"), net.requests]).toEqual([0, [], [], requests]);
  }
  const pooled = () => gateway.pool.map(({ payload }) => new TextDecoder().decode(payload));
  const stopping = new AbortController();
  const abort = () => stopping.abort(reason);
  return { client: createClient(TABLE), net, pooled, signal: stopping.signal, abort, expectNothingLeft };
}

type Call = (client: Client, options: CallOptions) => Promise<unknown>;
const CALLS: Record<Exclude<keyof Client, `watch${string}`>, Call> = {
  getTable: (client, options) => client.getTable(options),
  getHead: (client, options) => client.getHead(options),
  getReadiness: (client, options) => client.getReadiness(options),
  getHeaders: (client, options) => client.getHeaders(options),
  getBlock: (client, options) => client.getBlock({ height: 1, ...options }),
  getBlocks: (client, options) => client.getBlocks({ opened: true, ...options }),
  getNamespaceBlocks: (client, options) => client.getNamespaceBlocks({ namespace: 7, ...options }),
  getTransaction: (client, options) => client.getTransaction({ id, ...options }),
  getReceipt: (client, options) => client.getReceipt({ id, ...options }),
  submit: (client, options) => client.submit("a", 7, undefined, options),
  submitSealed: (client, options) => client.submitSealed("a", 7, undefined, options),
  submitBatch: (client, options) => client.submitBatch(["a", "b"], options),
  waitForReceipt: (client, options) => client.waitForReceipt({ id, ...options }),
  waitForOpening: (client, options) => client.waitForOpening({ id, ...options }),
  checkGrowth: (client, options) => client.checkGrowth(options),
};

describe.each(Object.entries<Call>({ ...CALLS, getChain: (_, options) => getChain({ ...TABLE, ...options }) }))(
  "%s",
  (name, call) => {
    test("sends nothing if its signal has aborted", async () => {
      const { client, net, signal, abort } = setUp();
      abort();
      const error = await call(client, { signal }).catch((error: unknown) => error);
      expect(error).toBeInstanceOf(RoundtableError);
      expect([error, net.requests]).toMatchObject([{ code: "aborted", retryable: false, cause: reason }, 0]);
    });

    test.each([
      ["its first request", hang, false],
      ["the pause before a retry", refuse, false],
      ["a later request", hang, true],
      ["a later pause", refuse, true],
    ])("is aborted during %s", async (_, front, isOpen) => {
      const { client, net, signal, abort, expectNothingLeft } = setUp();
      // An open client answers `getTable` without a request.
      if (isOpen && name !== "getTable") await client.getTable();
      net.front = front;
      const code = codeOf(call(client, { signal }));
      await until(() => net.taken.length > 0 && (front === hang || net.taken[0]?.signal?.aborted));
      abort();
      expect(await code).toBe("aborted");
      await expectNothingLeft(signal);
    });
  },
);

test.each<readonly [string, Call]>([
  ["waitForReceipt", (client, options) => client.waitForReceipt({ id: "ab".repeat(32), ...options })],
  ["waitForOpening", CALLS.waitForOpening],
  ["getNamespaceBlocks", CALLS.getNamespaceBlocks],
])("%s is aborted while it polls, although another call keeps the client busy", async (_, call) => {
  const { client, net, signal, abort } = setUp();
  net.front = (url) => (url.includes("ready") ? hang() : undefined);
  void client.getReadiness();
  let polls = 0;
  const { front } = net;
  net.front = (url, init) => {
    if (/namespaces\/\d{10}|(ab){32}/.test(url)) polls++;
    return front(url, init);
  };
  const code = codeOf(call(client, { signal }));
  await until(() => polls > 0);
  await setImmediate();
  abort();
  expect(await code).toBe("aborted");
  await vi.advanceTimersByTimeAsync(5_000);
  expect([polls, vi.getTimerCount()]).toEqual([1, 1]);
});

test("a stopped watch ends the client's attempts to reach the gateway", async () => {
  const { client, net, signal, abort, expectNothingLeft } = setUp();
  net.front = hang;
  client.watchBlocks({ onBlock() {}, signal });
  await until(() => net.taken.length > 0);
  abort();
  await setImmediate();
  await expectNothingLeft(signal);
});

test.each([
  ["verifyingTransport", () => verifyingTransport(TABLE)],
  ["sealedTransport", () => sealedTransport(TABLE)],
])("a request of %s ends with the signal's reason, as in viem", async (_, transport) => {
  const { net, signal, abort, expectNothingLeft } = setUp();
  net.front = (_url, init) => new Promise((_done, fail) => init.signal?.addEventListener("abort", () => fail(reason)));
  const result = transport()({}).request({ method: "eth_blockNumber" }, { signal });
  await until(() => net.taken.length > 0);
  abort();
  await expect(result).rejects.toBe(reason);
  await expectNothingLeft(signal);
});

test("a call goes on with the shared request that an aborted call has started", async () => {
  const { client, net, signal, abort } = setUp();
  let pass = (_: undefined) => {};
  net.front = () => (net.requests > 1 ? undefined : new Promise((done) => (pass = done)));
  const [first, second] = [codeOf(client.getHead({ signal })), client.getHead()];
  await until(() => net.taken.length > 0);
  abort();
  expect(await first).toBe("aborted");
  await vi.advanceTimersByTimeAsync(0);
  pass(undefined);
  expect(await second).toMatchObject({ header: { height: 1 } });
});

test("a client works again after its shared request was aborted", async () => {
  const { client, net, signal, abort, expectNothingLeft } = setUp();
  net.front = () => (net.requests > 1 ? undefined : hang());
  const first = codeOf(client.getHead({ signal }));
  await until(() => net.taken.length > 0);
  abort();
  await first;
  await expectNothingLeft(signal);
  expect(await client.getHead()).toMatchObject({ header: { height: 1 } });
});

test.each([
  ["is accepted", undefined, ["a", "b", "c", "e"]],
  ["must be sent again", refuse(), ["a", "c", "e"]],
])("if a batch with an aborted call %s, the other calls keep their results and order", async (_, response, want) => {
  const { client, net, pooled, signal, abort } = setUp();
  await client.getTable();
  let pass = (_: Response | undefined) => {};
  net.front = () => (net.taken.length > 0 ? undefined : new Promise((done) => (pass = done)));
  const submit = (text: string) => codeOf(client.submit(text, 0, undefined, "bd".includes(text) ? { signal } : {}));
  const sent = ["a", "b", "c"].map(submit);
  await until(() => net.taken.length > 0);
  const queued = ["d", "e"].map(submit);
  await setImmediate();
  abort();
  pass(response);
  await setImmediate();
  await vi.advanceTimersByTimeAsync(100);
  expect(await Promise.all([...sent, ...queued])).toEqual(["none", "aborted", "none", "aborted", "none"]);
  expect(pooled()).toEqual(want);
});

test("after an aborted submitSealed, the same call sends the same envelope", async () => {
  const { client, net, signal, abort } = setUp();
  net.front = (_url, { method }) => (method === "POST" ? hang() : undefined);
  for (const [i, stopping] of [{ signal, abort }, new AbortController()].entries()) {
    const code = codeOf(client.submitSealed(txOf("a").payload, 7, undefined, { signal: stopping.signal }));
    await until(() => net.taken.length > i);
    stopping.abort();
    expect(await code).toBe("aborted");
  }
  expect(net.taken[1]?.body).toBe(net.taken[0]?.body);
});

test("many calls share one listener on a signal, and remove it when they end", async () => {
  const { client, signal } = setUp();
  const all = Promise.all([..."abcdefghijkl"].map((text) => client.submit(text, 0, undefined, { signal })));
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await all;
  expect(getEventListeners(signal, "abort")).toEqual([]);
});

test("a signal in the wrong place or of the wrong type is refused", async () => {
  const { client, signal } = setUp();
  const calls = [signal, { signal: new AbortController() }].map((options) => codeOf(client.getHead(options as never)));
  expect(await Promise.all(calls)).toEqual(["malformed", "malformed"]);
});
