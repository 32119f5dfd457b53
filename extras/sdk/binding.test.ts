/** A response that is valid by itself counts only for the request that it answers. */
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import type { Checkpoint } from "@/lib/client/values";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import type { Client, ClientOptions } from "./api";
import { createClient } from "./client";
import { codeOf, firstError } from "./testing/calls";
import { createTestGateway, type TestGateway } from "./testing/gateway";
import type { TestResponse } from "./testing/responses";

const chain = await growingChain();
for (const height of [1, 2, 3, 4, 5]) await chain.add([txOf(`a${height}`, 7), txOf(`b${height}`, 1)]);
const [id = "", other = ""] = present(chain.blocks[1], "block 2").txIds;

let gateway: TestGateway;
/** The gateway answers this request in place of the client's. */
let instead: (url: string) => string;
beforeEach(() => {
  gateway = createTestGateway(chain);
  instead = (url) => url;
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => gateway.fetch(instead(url), init));
});
afterAll(() => vi.unstubAllGlobals());

const open = (options: Partial<ClientOptions> = {}) =>
  createClient({ url: "http://127.0.0.1:1", table: "7QK4MZ2X", timeoutMs: 50, ...options });
const watched = (client: Client) =>
  firstError((onError) => client.watchNamespace({ namespace: 7, from: 2, onBlock: () => {}, onError })).then((error) =>
    Promise.reject(error),
  );

test.each<readonly [string, (client: Client) => Promise<unknown>, string, string]>([
  ["getReceipt with another transaction", (client) => client.getReceipt({ id }), id, other],
  ["getTransaction with another transaction", (client) => client.getTransaction({ id }), id, other],
  ["waitForReceipt with another transaction", (client) => client.waitForReceipt({ id }), id, other],
  [
    "getTransaction with another, pending transaction",
    (client) => client.getTransaction({ id }),
    id,
    hashOf("pending"),
  ],
  ["getBlock with another height", (client) => client.getBlock({ height: 2 }), "blocks/2", "blocks/3"],
  ["getBlocks from another height", (client) => client.getBlocks({ from: 2 }), "from=2", "from=3"],
  ["getBlocks with too many blocks", (client) => client.getBlocks({ count: 2 }), "count=2", "count=3"],
  ["getHeaders with too many headers", (client) => client.getHeaders({ count: 2 }), "count=2", "count=3"],
  [
    "getNamespaceBlocks with too many blocks",
    (client) => client.getNamespaceBlocks({ namespace: 7, count: 2 }),
    "count=2",
    "count=3",
  ],
  [
    "getNamespaceBlocks with another namespace",
    (client) => client.getNamespaceBlocks({ namespace: 7 }),
    "s/7/",
    "s/1/",
  ],
  [
    "getNamespaceBlocks with another, empty namespace",
    (client) => client.getNamespaceBlocks({ namespace: 7 }),
    "s/7/",
    "s/9/",
  ],
  ["watchNamespace from a later height", watched, "from=2", "from=3"],
  ["watchNamespace from an earlier height", watched, "from=2", "from=1"],
  ["watchNamespace with another namespace", watched, "namespace=7", "namespace=9"],
])("the client throws not-proven if the gateway answers %s", async (_what, call, asked, answered) => {
  instead = (url) => url.replace(asked, answered);
  expect(await codeOf(call(open()))).toBe("not-proven");
});

test("getTransaction throws not-proven if the response has the right ID but another transaction's receipt", async () => {
  instead = (url) => url.replace(id, other);
  gateway.change = (path, response) => (path === "" ? response : { ...response, id });
  expect(await codeOf(open().getTransaction({ id }))).toBe("not-proven");
});

test.each<readonly [string, (results: TestResponse[]) => TestResponse]>([
  ["in another order", (results) => ({ results: results.toReversed() })],
  ["one too few", (results) => ({ results: results.slice(1) })],
  ["one too many", (results) => ({ results: [...results, results[0]] })],
  ["missing", () => null],
])("submitBatch throws not-proven if the gateway's results for a retried batch are %s", async (_what, lie) => {
  const full = { code: "pool-full", detail: "got much", retryable: true };
  let batches = 0;
  gateway.change = (path, response) => {
    if (path !== "transactions/batch") return response;
    return batches++ === 0 ? { results: [full, full] } : lie(response.results);
  };
  expect(await codeOf(open({ timeoutMs: 30_000 }).submitBatch(["x", "y"]))).toBe("not-proven");
});

test.each<readonly [string, (client: Client) => Promise<unknown>]>([
  ["getHead", (client) => client.getHead()],
  ["getHeaders", (client) => client.getHeaders({ from: 1, count: 4 })],
  ["getBlocks", (client) => client.getBlocks({ from: 3 })],
  ["getNamespaceBlocks", (client) => client.getNamespaceBlocks({ namespace: 7, from: 3 })],
])("%s throws stale if the gateway's chain ends below a block that the client has verified", async (_name, call) => {
  const client = open();
  await client.getBlock({ height: 4 });
  gateway.head = 2;
  expect(await codeOf(call(client))).toBe("stale");
});

test("checkGrowth throws not-proven, not diverged, if the consistency proof starts at the wrong height", async () => {
  const client = open();
  gateway.head = 3;
  await client.getHead();
  gateway.head = 5;
  instead = (url) => url.replace("first=3", "first=2");
  expect(await codeOf(client.checkGrowth())).toBe("not-proven");
});

test("getBlock throws diverged if the block contradicts the verified head", async () => {
  const client = open();
  await client.getHead();
  const forked = chain.fork(4);
  await forked.add([txOf("other")]);
  gateway = createTestGateway(forked);
  expect(await codeOf(client.getBlock({ height: 5 }))).toBe("diverged");
});

test("getTable throws wrong-network if the gateway returns a table with another room code", async () => {
  expect(await codeOf(open({ table: "ABCD2345" }).getTable())).toBe("wrong-network");
});

test("the client loads a stored checkpoint with or without its proof, and names the bad field of a damaged checkpoint", async () => {
  gateway.head = 2;
  const { proof, ...bare } = (await open().checkGrowth()).newer;
  gateway.head = 5;
  const withStored = (point: object) => open({ checkpoint: { load: () => point as Checkpoint, save: () => {} } });
  for (const point of [bare, { ...bare, proof }]) expect((await withStored(point).getHead()).header.height).toBe(5);
  await expect(withStored({ ...bare, logRoot: "" }).getHead()).rejects.toThrow(/malformed: got checkpoint.logRoot/);
});
