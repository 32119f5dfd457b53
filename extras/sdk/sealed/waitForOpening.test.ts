/** The way of a sealed transaction through the SDK. The slow tests beside this file have the ways to fail. */
import { expect, test, vi } from "vitest";
import { createClient } from "@/extras/sdk/client";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { addAnswered, answersOf, envelopeOf, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

test("a sealed payload is hidden from the gateway, and comes back with a receipt that proves it", async () => {
  const chain = await sealingChain();
  const { networkId } = chain.table;
  const gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", gateway.fetch);
  const client = createClient({ url: "http://127.0.0.1:1", table: networkId, headAgeMaxMs: Number.POSITIVE_INFINITY });
  const { id } = await client.submitSealed("pay Ben 5", 7);
  const envelopes = gateway.pool.splice(0);
  expect(envelopes.map(({ payload }) => Buffer.from(payload).includes("pay Ben 5"))).toEqual([false]);

  await addAnswered(chain, envelopes);
  const { payload } = txOf("pay Ben 5");
  const opening = await client.waitForOpening({ id });
  expect(opening).toMatchObject({ type: "opened", id, payload });
  expect(await verifyReceipt(opening.receipt.text, { networkId })).toMatchObject({ opened: payload });
});

/** A block with three envelopes, which has no answers yet. */
async function setUp() {
  const chain = await sealingChain();
  const gateway = createTestGateway(chain);
  const paths: string[] = [];
  gateway.change = (path, response) => {
    paths.push(path);
    return response;
  };
  vi.stubGlobal("fetch", gateway.fetch);
  const client = createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId });
  const { txIds, header } = await chain.add(["a", "b", "c"].map((text) => envelopeOf(chain, text, 7)));
  const answer = async () => chain.add(await answersOf(chain, header.height));
  return { gateway, paths, client, answer, ids: txIds, id: String(txIds[0]) };
}

test("concurrent and later calls download each answer once, and get results of their own", async () => {
  const { paths, client, answer, ids, id } = await setUp();
  const answers = await answer();
  const [first, ...others] = await Promise.all([id, ...ids].map((each) => client.waitForOpening({ id: each })));
  if (first?.type !== "opened") return expect.fail("the envelope is void");
  first.payload.fill(0);
  first.receipt.tx.payload.fill(0);
  expect(others).toMatchObject(["a", "b", "c"].map((text) => ({ payload: txOf(text).payload })));
  expect(await client.waitForOpening({ id })).toEqual(others[0]);
  expect(paths.filter((path) => path.startsWith("namespaces/"))).toHaveLength(1);
  for (const each of answers.txIds) expect(paths.filter((path) => path.includes(each))).toHaveLength(1);
});

test("the timeout of one call does not end another call", async () => {
  const { client, answer, id } = await setUp();
  const [hasty, patient] = [0, Number.POSITIVE_INFINITY].map((timeoutMs) => client.waitForOpening({ id, timeoutMs }));
  await expect(hasty).rejects.toMatchObject({ code: "timeout" });
  await answer();
  expect(await patient).toMatchObject({ type: "opened" });
});

test("answers that fail verification are not kept for a later call", async () => {
  const { gateway, client, answer, id } = await setUp();
  await answer();
  const honest = gateway.change;
  gateway.change = (path, response) => (path.startsWith("namespaces/") ? { ...response, certificate: null } : response);
  await expect(client.waitForOpening({ id })).rejects.toMatchObject({ code: "not-proven" });
  gateway.change = honest;
  expect(await client.waitForOpening({ id })).toMatchObject({ type: "opened" });
});
