/** Sealing and opening against a gateway whose responses the test controls. */
import { expect, test, vi } from "vitest";
import type { Client, ClientOptions } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { codeOf, textsOf } from "@/extras/sdk/testing/calls";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import type { TestResponse } from "@/extras/sdk/testing/responses";
import { addAnswered, answersOf, envelopeOf, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { present } from "@/lib/base/assert";
import type { Block } from "@/lib/client/values";
import { ANSWERS_NAMESPACE, ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

function serve(chain: GrowingChain, options: Partial<ClientOptions> = {}) {
  const gateway = createTestGateway(chain);
  const urls: string[] = [];
  const { networkId } = chain.table;
  vi.stubGlobal("fetch", (url: string, init: RequestInit) => {
    // The sender of an earlier test may still poll.
    if (!url.includes(networkId)) return Promise.resolve(Response.json({}));
    urls.push(url);
    return gateway.fetch(url, init);
  });
  const client = createClient({ url: "http://127.0.0.1:1", table: networkId, timeoutMs: 300, ...options });
  return { gateway, client, answerReads: () => urls.filter((url) => url.includes(`${ANSWERS_NAMESPACE}`)).length };
}

function watched(client: Client, count: number, seen: Block[] = []): Promise<Block[]> {
  return new Promise((done, fail) => {
    const stop = client.watchNamespace({
      namespace: 7,
      onBlock(block) {
        if (seen.push(block) < count) return;
        stop();
        done(seen);
      },
      onError: (error) => [stop(), fail(error)],
    });
  });
}

const GARBLED = { ...txOf("", 7), payload: Uint8Array.of(...ENVELOPE_TAG, 1, 2, 3) };

test("the client returns sealed payloads decrypted and in order, and lists an undecryptable one under `voided`", async () => {
  const chain = await sealingChain();
  await addAnswered(chain, [txOf("a", 7), GARBLED, envelopeOf(chain, "b", 7), envelopeOf(chain, "x", 8), txOf("c", 7)]);
  const { client, answerReads } = serve(chain);
  const blocks = await client.getNamespaceBlocks({ namespace: 7 });
  expect(blocks.map(textsOf)).toEqual([["a", "b", "c"], []]);
  const { txIds } = present(chain.blocks[0], "block 1");
  expect(blocks[0]?.txIds).toEqual([txIds[0], txIds[2], txIds[4]]);
  expect(blocks[0]?.voided).toEqual([{ id: txIds[1], namespace: 7, reason: "malformed", before: 1 }]);
  expect(blocks[0]?.body[0]).toStrictEqual(txOf("a", 7));
  expect(blocks[0]?.body[1]?.sealed).toBe(true);
  expect(await watched(client, 2)).toStrictEqual(blocks);
  expect((await client.getBlocks({ count: 1, opened: true })).map(textsOf)).toEqual([["a", "b", "x", "c"]]);

  const reads = answerReads();
  expect((await client.getBlocks())[0]?.body).toEqual(chain.blocks[0]?.body);
  await client.getNamespaceBlocks({ namespace: 9 });
  expect(answerReads()).toBe(reads);
});

test("the client delivers no later block while a sealed transaction still waits for the validators' key shares", async () => {
  const chain = await sealingChain();
  for (const tx of [txOf("a", 7), envelopeOf(chain, "b", 7), envelopeOf(chain, "c", 7)]) await chain.add([tx]);
  await chain.add([...(await answersOf(chain, 3)), ...(await answersOf(chain, 2, [3]))]);
  const { client, answerReads } = serve(chain);
  expect((await client.getNamespaceBlocks({ namespace: 7 })).map(textsOf)).toEqual([["a"]]);
  expect(await codeOf(client.getNamespaceBlocks({ namespace: 7, from: 2 }))).toBe("timeout");
  const [seen, reads] = [[] as Block[], answerReads()];
  const all = watched(client, 5, seen);
  await vi.waitFor(() => expect(answerReads()).toBe(reads + 1), 10_000);
  expect(seen.map(textsOf)).toEqual([["a"]]);
  // More blocks than the stream of answers reads ahead.
  for (let i = 0; i < 20; i++) await chain.add([]);
  await chain.add(await answersOf(chain, 2, [2]));
  expect((await all).map(textsOf)).toEqual([["a"], ["b"], ["c"], [], []]);
  expect(answerReads()).toBe(reads + 1);
});

test("a flood of sealed transactions without key shares delays only its own namespace, by at most 256 heights", async () => {
  const chain = await sealingChain();
  const flood = (mark: string) => ["a", "b", "c"].map((text) => envelopeOf(chain, mark + text, 8));
  await chain.add([...flood("first"), txOf("behind the flood", 8), txOf("plain", 7)]);
  await chain.add(flood("second"));
  await addAnswered(chain, [envelopeOf(chain, "sealed", 7)]);
  const { client } = serve(chain);
  expect((await watched(client, 4)).flatMap(textsOf)).toEqual(["plain", "sealed"]);

  const flooded = () => client.getNamespaceBlocks({ namespace: 8, count: 1 });
  while (chain.blocks.length < 256) await chain.add([]);
  expect(await codeOf(flooded())).toBe("timeout");
  await chain.add([]);
  const [block] = await flooded();
  expect(block && textsOf(block)).toEqual(["behind the flood"]);
  expect(block?.voided).toHaveLength(3);
});

test.each<[string, (body: TestResponse[]) => TestResponse[]]>([
  ["omits", (body) => body.slice(1)],
  ["reorders", (body) => body.toReversed()],
  ["forges", (body) => body.map((tx) => ({ ...tx, payload: `${tx.payload}00` }))],
])("the client throws not-proven if a gateway %s the validators' key shares", async (_, change) => {
  const chain = await sealingChain();
  await addAnswered(chain, [envelopeOf(chain, "a", 7)]);
  const { client, gateway } = serve(chain);
  const changed = (block: TestResponse) =>
    block.body?.[0]?.namespace === ANSWERS_NAMESPACE ? { ...block, body: change(block.body) } : block;
  gateway.change = (_path, answer) =>
    answer.blocks ? { ...answer, blocks: answer.blocks.map(changed) } : changed(answer);
  expect(await codeOf(client.getNamespaceBlocks({ namespace: 7 }))).toBe("not-proven");
  expect(await codeOf(watched(client, 1))).toBe("not-proven");
});

test("submitSealed sends nothing if sealing is off, the payload is empty or too large, or the namespace is reserved", async () => {
  expect(await codeOf(serve(await growingChain()).client.submitSealed("a"))).toBe("sealing-off");
  const chain = await sealingChain();
  const { client, gateway } = serve(chain);
  expect(await codeOf(client.submitSealed(new Uint8Array(chain.table.params.maxTxBytes - 100)))).toBe("oversize");
  expect(await codeOf(client.submitSealed("a", ANSWERS_NAMESPACE))).toBe("malformed");
  expect(await codeOf(client.submitSealed(""))).toBe("malformed");
  expect(gateway.pool).toEqual([]);
});

test("submitSealed refuses to encrypt if the gateway's head is old, or its validator set does not match the head", async () => {
  const old = await sealingChain(Date.now() - 3_600_000);
  await old.add([]);
  expect(await codeOf(serve(old).client.submitSealed("a"))).toBe("stale");
  const chain = await sealingChain();
  await chain.replace(3);
  const { client, gateway } = serve(chain);
  gateway.change = (path, answer) => (path === "seats" ? { steps: [], next: null } : answer);
  expect(await codeOf(client.submitSealed("a"))).toBe("not-proven");
  expect(gateway.pool).toEqual([]);
});

test("submitSealed accepts a head whose timestamp is a minute in the future, but not an hour", async () => {
  const [ahead, future] = [await sealingChain(Date.now() + 60_000), await sealingChain(Date.now() + 3_600_000)];
  expect(await codeOf(serve(future).client.submitSealed("before the first block"))).toBe("stale");
  await Promise.all([ahead.add([]), future.add([])]);
  const { client, gateway } = serve(future);
  await expect(client.submitSealed("a")).rejects.toThrow("in the future");
  expect(gateway.pool).toEqual([]);
  expect(await serve(ahead).client.submitSealed("a")).toMatchObject({ duplicate: false });
});

test("after lost responses, retries and a second submitSealed call send the same ciphertext", async () => {
  const { client, gateway } = serve(await sealingChain());
  gateway.change = (path, answer) => (path === "transactions" ? new Response("", { status: 502 }) : answer);
  expect(await codeOf(client.submitSealed("a", 7))).toBe("unreachable");
  gateway.change = (_path, answer) => answer;
  expect((await client.submitSealed("a", 7)).duplicate).toBe(true);
  expect(gateway.pool).toHaveLength(1);
});

test("when two failed submitSealed calls with equal payloads are repeated, each reuses its own ciphertext", async () => {
  const { client, gateway } = serve(await sealingChain());
  const twice = () => [client.submitSealed("a", 7), client.submitSealed("a", 7)];
  gateway.change = (path, answer) => (path.startsWith("transactions") ? new Response("", { status: 502 }) : answer);
  expect(await Promise.all(twice().map(codeOf))).toEqual(["unreachable", "unreachable"]);
  gateway.change = (_path, answer) => answer;
  await Promise.all(twice());
  expect(gateway.pool).toHaveLength(2);
});

test.each([
  ["reuses a ciphertext that is already final", true],
  ["encrypts anew if the first ciphertext is not final", false],
])("after a validator set change, a retry of submitSealed %s", async (_, wasFinal) => {
  const chain = await sealingChain();
  const { client, gateway } = serve(chain);
  gateway.change = (path, answer) => (path === "transactions" ? new Response("", { status: 502 }) : answer);
  expect(await codeOf(client.submitSealed("a", 7))).toBe("unreachable");
  gateway.change = (_path, answer) => answer;
  const old = present(gateway.pool.pop(), "the first envelope");
  if (wasFinal) await chain.add([old]);
  await chain.replace(3);
  // The client keeps the set for two seconds.
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 3_000);
  const { id, duplicate } = await client.submitSealed("a", 7).finally(() => clock.mockRestore());
  expect([id === txIdOf(chain.table.networkId, old), duplicate]).toEqual([wasFinal, wasFinal]);
  expect(gateway.pool.map((tx) => txIdOf(chain.table.networkId, tx))).toEqual(wasFinal ? [] : [id]);
});

test("waiting to decrypt a transaction that the gateway does not know fails with a warning that resubmitting may duplicate it", async () => {
  const { client } = serve(await sealingChain());
  await expect(client.waitForOpening({ id: "ab".repeat(32), timeoutMs: 0 })).rejects.toThrow("count twice");
});
