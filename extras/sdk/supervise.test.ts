/** A program notices that its watch has ended, whatever its `onError` does. */
import { getEventListeners } from "node:events";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { RoundtableError } from "@/lib/client/error";
import type { WatchOptions } from "@/lib/client/options";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { Client, ClientOptions } from "./api";
import { createClient } from "./client";
import { pause } from "./retry";
import { createTestGateway } from "./testing/gateway";

const chain = await growingChain();
for (const text of ["a", "b"]) await chain.add([txOf(text, 7)]);
const own = new Error("mine");
const fail = () => Promise.reject(own);
const refusal = (code: string, retryable = false) => Response.json({ code, retryable }, { status: 503 });

function setUp(options: Partial<ClientOptions> = {}, refuse?: () => Response | undefined) {
  const gateway = createTestGateway(chain);
  const fetch = vi.fn<typeof gateway.fetch>(async (...request) => refuse?.() ?? gateway.fetch(...request));
  vi.stubGlobal("fetch", fetch);
  // Vitest leaves unhandled rejections to a test that listens for them.
  const unhandled = vi.fn();
  process.on("unhandledRejection", unhandled);
  onTestFinished(() => void process.off("unhandledRejection", unhandled));
  const client = createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId, ...options });
  const firstUnhandled = () => vi.waitUntil(() => unhandled.mock.calls[0]?.[0], { interval: 1, timeout: 20_000 });
  return { client, gateway, fetch, unhandled, firstUnhandled };
}

describe.each<readonly [string, (client: Client, options: WatchOptions) => () => void]>([
  ["watchBlocks", (client, options) => client.watchBlocks(options)],
  ["watchBlocks with opened envelopes", (client, options) => client.watchBlocks({ ...options, opened: true })],
  ["watchNamespace", (client, options) => client.watchNamespace({ ...options, namespace: 7 })],
])("%s", (_, start) => {
  test("ends loudly after an exception in onBlock, although onError logs it", async () => {
    const { client, firstUnhandled } = setUp();
    const [onBlock, onError] = [vi.fn(fail), vi.fn()];
    start(client, { onBlock, onError });
    const error = await firstUnhandled();
    expect(error).toBeInstanceOf(RoundtableError);
    expect(error).toMatchObject({ code: "watch-failed", retryable: false, cause: own });
    expect([onError.mock.calls, onBlock.mock.calls.length]).toEqual([[[error]], 1]);
  });

  test("does not deliver a block twice after a call in onBlock has failed with a retryable error", async () => {
    const { client, firstUnhandled } = setUp();
    const cause = new RoundtableError("unreachable", "the program's own call", true);
    const onBlock = vi.fn(() => Promise.reject(cause));
    start(client, { onBlock });
    expect(await firstUnhandled()).toMatchObject({ code: "watch-failed", retryable: false, cause });
    expect(onBlock).toHaveBeenCalledOnce();
  });

  test.each(["pruned", "halted"])("ends loudly after %s", async (code) => {
    const { client, firstUnhandled } = setUp({}, () => refusal(code));
    start(client, { onBlock() {}, onError() {} });
    expect(await firstUnhandled()).toMatchObject({ code, retryable: false });
  });

  test("ends loudly after a failed verification, without onError", async () => {
    const { client, gateway, firstUnhandled } = setUp();
    gateway.change = (path, response) => (path === "stream/blocks" ? { ...response, certificate: null } : response);
    start(client, { onBlock() {} });
    expect(await firstUnhandled()).toMatchObject({ code: "not-proven" });
  });

  test("stops without an error when its signal aborts, and does not start if the signal has aborted", async () => {
    const { client, fetch } = setUp();
    const [stopping, onError] = [new AbortController(), vi.fn()];
    const onBlock = vi.fn(() => stopping.abort());
    start(client, { onBlock, onError, signal: AbortSignal.abort() });
    await pause(0);
    expect(fetch).not.toHaveBeenCalled();
    start(client, { onBlock, onError, signal: stopping.signal });
    await vi.waitUntil(() => fetch.mock.lastCall?.[1]?.signal?.aborted, { interval: 1, timeout: 20_000 });
    expect([onBlock.mock.calls.length, onError.mock.calls]).toEqual([1, []]);
    expect(getEventListeners(stopping.signal, "abort")).toEqual([]);
  });
});

test("an exception of the checkpoint store is the cause of the watch's error", async () => {
  const { client, firstUnhandled } = setUp({ checkpoint: { load: () => null, save: fail } });
  client.watchBlocks({ onBlock() {}, onError() {} });
  expect(await firstUnhandled()).toMatchObject({ code: "watch-failed", cause: own });
});

test("an onError that throws a retryable error ends the watch with an error that is not retryable", async () => {
  const { client, firstUnhandled } = setUp({ timeoutMs: 0 }, () => refusal("table-down", true));
  const onError = (error: RoundtableError) => {
    throw error;
  };
  client.watchBlocks({ onBlock() {}, onError });
  expect(await firstUnhandled()).toMatchObject({
    code: "watch-failed",
    retryable: false,
    cause: { code: "table-down" },
  });
});

test("a program that stops the ended watch, in onError or in the code that awaits it, has handled the error", async () => {
  const { client, unhandled, firstUnhandled } = setUp();
  await new Promise<void>((done) => {
    const stop = client.watchBlocks({ onBlock: fail, onError: () => pause(5).then(stop).then(done) });
  });
  let stop = () => {};
  await new Promise((onError) => {
    stop = client.watchBlocks({ onBlock: fail, onError });
  });
  stop();
  // A rejection of the earlier watches would come before this one.
  client.watchBlocks({ onBlock: () => Promise.reject("the last") });
  expect(await firstUnhandled()).toMatchObject({ cause: "the last" });
  expect(unhandled).toHaveBeenCalledOnce();
});
