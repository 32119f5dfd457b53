/** The way of a sealed transaction through the SDK. The slow tests beside this file have the ways to fail. */
import { expect, test, vi } from "vitest";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { createClient } from "@/lib/sdk/client";
import { verifyReceipt } from "@/lib/sdk/receipt";
import { createTestGateway } from "@/lib/sdk/testing/gateway";
import { addAnswered, sealingChain } from "@/lib/sdk/testing/sealingChain";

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
