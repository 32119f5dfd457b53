/** The client against the real gateway, in front of a table of validators that run in this process. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import type { Client } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { verifyReceipt } from "@/extras/sdk/receipt";
import type { Block } from "@/lib/client/values";

let gateway: TestGateway;
let client: Client;
beforeAll(async () => {
  gateway = await startTestGateway();
  vi.stubGlobal("fetch", (url: string, { body, headers }: RequestInit) =>
    gateway.ask(url.replace("http://gateway.example/api/v1", ""), body ?? undefined, headers as Record<string, string>),
  );
  const networkId = gateway.table.archive?.config.networkId ?? "";
  client = createClient({ url: "http://gateway.example", table: networkId });
});
afterAll(async () => {
  vi.unstubAllGlobals();
  await gateway.close();
});

test("each submitted transaction is finalized exactly once, and the client verifies its receipt and its block", async () => {
  const { networkId } = await client.getTable();
  const texts = Array.from({ length: 30 }, (_, i) => `pay ada ${i}`);
  const results = await client.submitBatch(texts.map((payload, i) => ({ payload, namespace: i % 2 === 0 ? 7 : 1 })));
  const ids = results.map((result) => ("id" in result ? result.id : result.detail));
  const receipts = await Promise.all(ids.map((id) => client.waitForReceipt({ id })));
  expect(await Promise.all(receipts.map(({ text }) => verifyReceipt(text, { networkId })))).toEqual(receipts);

  const { header } = await client.getHead();
  const seen: Block[] = [];
  await new Promise<void>((done, fail) => {
    const stop = client.watchNamespace({
      namespace: 7,
      onBlock(block) {
        seen.push(block);
        if (block.header.height < header.height) return;
        stop();
        done();
      },
      onError: fail,
    });
  });
  const read = await client.getNamespaceBlocks({ namespace: 7, count: 256 });
  expect(read.slice(0, seen.length)).toEqual(seen);
  const own = seen.flatMap(({ txIds }) => txIds);
  expect([...own].toSorted()).toEqual(ids.filter((_, i) => i % 2 === 0).toSorted());
  const all = (await client.getBlocks({ count: 256 })).flatMap(({ txIds }) => txIds);
  expect(all.toSorted()).toEqual(ids.toSorted());
  // All transactions can be in block 1, and then block 2 is an idle block that comes later.
  await expect.poll(async () => (await client.getHead()).header.height).toBeGreaterThan(1);
  expect((await client.getHeaders({ from: 2, count: 1 }))[0]?.header.height).toBe(2);
  expect((await client.checkGrowth()).older?.networkId).toBe(networkId);
});

test("when the gateway refuses a request, the client's error has the gateway's code and retryable flag", async () => {
  await expect(client.getBlock({ height: 9_999 })).rejects.toMatchObject({ code: "not-final", retryable: true });
  await expect(client.getReceipt({ id: "ab".repeat(32) })).rejects.toMatchObject({ retryable: true });
});
