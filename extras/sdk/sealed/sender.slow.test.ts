/**
 * How the client follows its envelopes after the gateway has accepted them. The tests control the clock, and each
 * test ends its client's polling, which would otherwise set timers in the next test.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Client, ClientOptions } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { codeOf, textsOf } from "@/extras/sdk/testing/calls";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { problem } from "@/extras/sdk/testing/responses";
import { addAnswered, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { present } from "@/lib/base/assert";
import type { Submitted } from "@/lib/client/values";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Signature checks take real time, during which `until` advances the clock. So by default no time limit applies. */
async function serve(options: Partial<ClientOptions> = {}) {
  const chain = await sealingChain();
  const gateway = createTestGateway(chain);
  const fetch = vi.fn(gateway.fetch);
  vi.stubGlobal("fetch", fetch);
  const limits = { timeoutMs: Number.POSITIVE_INFINITY, headAgeMaxMs: Number.POSITIVE_INFINITY };
  const open = () => createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId, ...limits, ...options });
  return { chain, gateway, fetch, open, client: open() };
}

async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await vi.advanceTimersByTimeAsync(100);
}

test("a payload that was encrypted for a former validator set is sealed again once, and the receipt proves the payload", async () => {
  const { chain, gateway, client, open } = await serve();
  const { networkId } = chain.table;
  const first = await client.submitSealed("a", 7);
  await chain.replace(3);
  await chain.add(gateway.pool.splice(0));
  // No call waits: the client notices the void envelope by itself.
  await until(() => gateway.pool.length > 0);
  expect(gateway.pool).toHaveLength(1);
  const id = txIdOf(networkId, present(gateway.pool[0], "the new envelope"));
  await addAnswered(chain, gateway.pool.splice(0));
  const [opening] = await Promise.all([client.waitForOpening(first), client.waitForOpening(first)]);
  expect(opening).toMatchObject({ type: "opened", id, payload: txOf("a").payload });
  expect(gateway.pool).toEqual([]);
  expect(await verifyReceipt(opening.receipt.text, { networkId })).toEqual(opening.receipt);
  expect((await client.getNamespaceBlocks({ namespace: 7 })).flatMap(textsOf)).toEqual(["a"]);
  expect(await open().waitForOpening(first)).toMatchObject({ type: "void", reason: "former-set" });
});

test("the client still reseals a payload for a new validator set after getReceipt was called for the outdated ciphertext", async () => {
  const { chain, gateway, client } = await serve();
  const first = await client.submitSealed("a", 7);
  await chain.replace(3);
  await chain.add(gateway.pool.splice(0));
  await client.getReceipt(first);
  await until(() => gateway.pool.length > 0);
  await addAnswered(chain, gateway.pool.splice(0));
  expect(await client.waitForOpening(first)).toMatchObject({ type: "opened" });
});

test.each(["the gateway", "the outbox"])(
  "later sealed payloads do not overtake a payload that waits in %s while the validator set changes",
  async (place) => {
    const { chain, gateway, client, fetch } = await serve();
    await client.submitSealed("a", 7);
    const a = gateway.pool.splice(0);
    let isFull = place === "the outbox";
    let offered = 0;
    fetch.mockImplementation(async (url, init) => {
      if (init?.method === "POST") offered++;
      return init?.method === "POST" && isFull ? problem(503, "pool-full", true) : gateway.fetch(url, init);
    });
    const calls = [client.submitSealed("b", 7)];
    await until(() => offered > 0);
    await chain.replace(3);
    await chain.add(a);
    isFull = false;
    // When the client has sealed "a" again, it knows the new set. The envelope of "b" is for the former set.
    await until(() => gateway.pool.length === 2);
    calls.push(client.submitSealed("c", 7), client.submitSealed("d", 7));
    await vi.advanceTimersByTimeAsync(0);
    // The log gets five more envelopes: the void one of "b", and one for the new set of each payload.
    for (let ordered = 0; ordered < 5; ) {
      await until(() => gateway.pool.length > 0);
      ordered += gateway.pool.length;
      await addAnswered(chain, gateway.pool.splice(0));
    }
    for (const call of calls) expect(await client.waitForOpening(await call)).toMatchObject({ type: "opened" });
    expect((await client.getNamespaceBlocks({ namespace: 7 })).flatMap(textsOf)).toEqual(["a", "b", "c", "d"]);
    expect(gateway.pool).toEqual([]);
  },
);

test("if the gateway loses a sealed transaction and the validator set changes, the client sends the next one only after timeoutMs", async () => {
  const { chain, gateway, client } = await serve({ timeoutMs: 10_000 });
  await client.submitSealed("lost", 7);
  const acceptedMs = Date.now();
  gateway.pool.length = 0;
  await chain.replace(3);
  // The client keeps the set for two seconds.
  await vi.advanceTimersByTimeAsync(3_000);
  const later = client.submitSealed("later", 7);
  await until(() => gateway.pool.length > 0);
  expect(Date.now() - acceptedMs).toBeGreaterThanOrEqual(10_000);
  expect(gateway.pool.map((tx) => txIdOf(chain.table.networkId, tx))).toEqual([(await later).id]);
  await chain.add(gateway.pool);
  await client.getReceipt(await later);
});

test("if a resealed payload is permanently refused, other sealed payloads are still decrypted", async () => {
  const { chain, gateway, client, fetch } = await serve();
  const [refused, other] = await Promise.all([client.submitSealed("a", 7), client.submitSealed("b", 8)]);
  await chain.replace(3);
  await chain.add(gateway.pool.splice(0));
  fetch.mockImplementation(async (url, init) => {
    if (String(init?.body).includes('"namespace":7')) return new Response("", { status: 413 });
    const response = await gateway.fetch(url, init);
    if (init?.method === "POST") await addAnswered(chain, gateway.pool.splice(0));
    return response;
  });
  expect(await client.waitForOpening(other)).toMatchObject({ type: "opened", payload: txOf("b").payload });
  expect(await codeOf(client.waitForOpening(refused))).toBe("body-too-large");
  expect(await client.waitForOpening(await client.submitSealed("c", 8))).toMatchObject({ type: "opened" });
  expect(vi.getTimerCount()).toBe(0);
});

test.each<readonly [string, (client: Client, submitted: Submitted) => Promise<unknown>]>([
  ["waitForOpening", (client, submitted) => client.waitForOpening(submitted)],
  ["waitForReceipt", (client, submitted) => client.waitForReceipt(submitted)],
])("after %s returns for the last sealed transaction, no timer keeps the program alive", async (_name, wait) => {
  const { chain, gateway, client } = await serve();
  const [first, last] = await Promise.all([client.submitSealed("a", 7), client.submitSealed("b", 7)]);
  await addAnswered(chain, gateway.pool.splice(0));
  await wait(client, first);
  expect(vi.getTimerCount()).toBe(1);
  await wait(client, last);
  expect(vi.getTimerCount()).toBe(0);
});

test("the receipt of the last sealed transaction also cancels a background poll in flight", async () => {
  const { chain, gateway, client } = await serve();
  const submitted = await client.submitSealed("a", 7);
  gateway.change = (path, answer) => (path.startsWith("namespaces") ? new Promise(() => {}) : answer);
  await vi.advanceTimersByTimeAsync(1_000);
  await chain.add(gateway.pool);
  await client.waitForReceipt(submitted);
  await vi.advanceTimersByTimeAsync(0);
  expect(vi.getTimerCount()).toBe(0);
});

test.each<readonly [string, () => Promise<Response>, number]>([
  ["never reports it as final", async () => Response.json({ blocks: [], descent: [], certificate: null }), 10],
  ["is down", async () => new Response("", { status: 502 }), 8],
  ["asks for a long wait", async () => new Response("", { status: 429, headers: { "retry-after": "3600" } }), 2],
  ["does not respond", () => new Promise(() => {}), 1],
])(
  "the client stops polling for a sealed transaction after timeoutMs if the gateway %s",
  async (_what, respond, requestsMax) => {
    const { client, fetch } = await serve({ timeoutMs: 10_000 });
    await client.submitSealed("a", 7);
    fetch.mockClear().mockImplementation(respond);
    await vi.advanceTimersByTimeAsync(9_000);
    expect(vi.getTimerCount()).toBe(1);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(vi.getTimerCount()).toBe(0);
    expect(fetch.mock.calls.length).toBeLessThanOrEqual(requestsMax);
  },
);
