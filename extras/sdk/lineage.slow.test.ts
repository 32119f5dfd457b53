/** P34: what only former validators have signed is refused in every call, and the real past stays readable. */
import { afterAll, beforeEach, describe, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import type { Checkpoint } from "@/lib/client/values";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { toJson } from "@/lib/protocol/lightClient/json";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { certify, txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";
import type { Client, ClientOptions } from "./api";
import { createClient } from "./client";
import { verifyReceipt } from "./receipt";
import { codeOf, textsOf } from "./testing/calls";
import { forgedPast } from "./testing/forgedPast";
import { createTestGateway } from "./testing/gateway";

const { chain, forged, identity } = await forgedPast();
const { networkId } = chain.table;
const link = `http://127.0.0.1:1/r/7QK4MZ2X#${identity}`;
const [honest, lying] = [createTestGateway(chain), createTestGateway(forged)];
const blockAt = (of: GrowingChain, height: number) => present(of.blocks[height - 1], `block ${height}`);
const txAt = (of: GrowingChain, height: number) => present(blockAt(of, height).txIds[0], "a transaction");

/** Requests that match are answered from the forged chain. */
let lies: RegExp | null;
beforeEach(() => {
  lies = null;
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => (lies?.test(url) ? lying : honest).fetch(url, init));
});
afterAll(() => vi.unstubAllGlobals());

const open = (options: Partial<ClientOptions> = {}) =>
  createClient({ url: "http://127.0.0.1:1", table: networkId, timeoutMs: 50, ...options });
const firstWatched = (client: Client, from: number) =>
  new Promise((done, fail) => {
    const stop = client.watchNamespace({
      namespace: 7,
      from,
      onBlock: (block) => void [stop(), done(block)],
      onError: (error) => [stop(), fail(error)],
    });
  });

const CALLS: readonly (readonly [string, (client: Client, height: number) => Promise<unknown>])[] = [
  ["getBlock", (client, height) => client.getBlock({ height })],
  ["getBlocks", (client, from) => client.getBlocks({ from, count: 1 })],
  ["getHeaders", (client, from) => client.getHeaders({ from, count: 1 })],
  ["getNamespaceBlocks", (client, from) => client.getNamespaceBlocks({ namespace: 7, from, count: 1 })],
  ["watchNamespace", firstWatched],
  ["getReceipt", (client, height) => client.getReceipt({ id: txAt(forged, height) })],
  ["getTransaction", (client, height) => client.getTransaction({ id: txAt(forged, height) })],
  ["waitForReceipt", (client, height) => client.waitForReceipt({ id: txAt(forged, height) })],
];

describe.each<readonly [string, (client: Client) => Promise<unknown>, Partial<ClientOptions>]>([
  ["a checkpoint in its `table` option", (client) => client.getTable(), { table: link }],
  ["a checkpoint in its `url` option", (client) => client.getTable(), { url: link, table: "7QK4MZ2X" }],
  ["a verified head", (client) => client.getHead(), {}],
])("a client with %s", (_how, begin, options) => {
  test.each(CALLS)(
    "throws from %s if the chain was forged by genesis validators that have since been replaced",
    async (_name, call) => {
      // The gateway lies about everything, or answers the requests for ancestors from the real chain.
      for (const lie of [/./, /blocks|transactions|headers\?from=[19]&count=1$/])
        for (const height of [1, 9]) {
          lies = null;
          const client = open(options);
          await begin(client);
          lies = lie;
          expect(await codeOf(call(client, height))).toMatch(/^(not-proven|diverged)$/);
        }
    },
  );

  test("reads the real chain from its first block", async () => {
    const client = open(options);
    await begin(client);
    for (const { header, blockId } of chain.blocks)
      expect(await client.getBlock({ height: header.height })).toMatchObject({ blockId });
    expect(await client.getReceipt({ id: txAt(chain, 1) })).toMatchObject({ height: 1 });
    expect(await firstWatched(client, 1)).toMatchObject({ txIds: [txAt(chain, 1)] });
  });
});

test("the client rejects a child of its checkpoint block that the replaced genesis validators have signed", async () => {
  const linked = blockAt(chain, 6);
  const child = { ...blockAt(forged, 7).header, parentId: blockIdOf(linked.header) };
  const adopted = toJson({ headers: [linked.header], descent: [child], certificate: await certify(forged, child) });
  const adopting = createTestGateway(forged);
  adopting.change = (path, response) => (path === "headers" ? adopted : response);
  vi.stubGlobal("fetch", adopting.fetch);
  expect(await codeOf(open({ table: link }).getTable())).toBe("not-proven");
});

test("a restarted client rejects a block that the replaced genesis validators have added after its stored checkpoint", async () => {
  const { newer } = await open().checkGrowth();
  // The same log, which a consistency proof accepts, and one more block.
  const continued = chain.fork(8);
  await continued.add([txOf("pay mallory 3", 7)]);
  vi.stubGlobal("fetch", createTestGateway(continued).fetch);
  const save = (point: Checkpoint) => expect.unreachable(`saved ${point.height}`);
  expect(await codeOf(open({ checkpoint: { load: () => newer, save } }).getHead())).toBe("not-proven");
});

test("the client fetches the headers below its checkpoint in pages, and reuses them for later reads", async () => {
  const long = await growingChain();
  await long.add([txOf("first")]);
  while (long.blocks.length < 259) await long.add([]);
  const gateway = createTestGateway(long);
  let pages = 0;
  gateway.change = (path, response) => {
    if (path === "headers") pages++;
    return response;
  };
  vi.stubGlobal("fetch", gateway.fetch);
  const client = open({ table: `${long.table.networkId}.259.${blockAt(long, 259).blockId}`, timeoutMs: 30_000 });
  expect(textsOf(await client.getBlock({ height: 1 }))).toEqual(["first"]);
  for (const height of [2, 3, 4, 5, 258, 259]) await client.getBlock({ height });
  // The link's block, two pages on the way down, and the upper page again on the way up.
  expect(pages).toBe(4);
});

test.each([
  ["accepts a receipt of the checkpoint block", receiptOf(chain, 6, 0), identity, "none"],
  ["accepts a receipt whose headers include the checkpoint block", receiptOf(chain, 1, 0, 6), identity, "none"],
  [
    "at a validator set change accepts a receipt of a later block",
    receiptOf(chain, 8, 0),
    `${networkId}.5.${blockAt(chain, 5).blockId}`,
    "none",
  ],
  ["rejects a receipt that lacks the checkpoint block", receiptOf(forged, 9, 0), identity, "not-proven"],
  ["rejects a receipt with another block at the checkpoint's height", receiptOf(forged, 1, 0, 6), identity, "diverged"],
])("offline, verifyReceipt with a checkpoint %s", async (_what, receipt, named, code) => {
  const wanted = { networkId: `http://127.0.0.1:1/r/7QK4MZ2X#${named}` };
  expect(await codeOf(verifyReceipt(receiptToText(receipt), wanted))).toBe(code);
});
