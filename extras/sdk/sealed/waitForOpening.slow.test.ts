import { expect, test, vi } from "vitest";
import { createClient } from "@/extras/sdk/client";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { answersOf, envelopeOf, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { ANSWER_HEIGHTS_MAX } from "@/lib/protocol/chain/envelopeTags";
import { receiptToText } from "@/lib/protocol/lightClient/receipt";
import { receiptOf } from "@/lib/protocol/lightClient/testing/receipts";

test("the valid receipt of an answer's late copy proves no opening, and is not kept for a later call", async () => {
  const chain = await sealingChain();
  const id = String((await chain.add([envelopeOf(chain, "a", 7)])).txIds[0]);
  const answers = await answersOf(chain, 1);
  await chain.add(answers);
  while (chain.blocks.length <= ANSWER_HEIGHTS_MAX) await chain.add([]);
  const { header, txIds } = await chain.add(answers);
  const receipt = JSON.parse(receiptToText(receiptOf(chain, header.height, 0)));
  const gateway = createTestGateway(chain);
  vi.stubGlobal("fetch", gateway.fetch);
  const client = createClient({ url: "http://127.0.0.1:1", table: chain.table.networkId });

  gateway.change = (path, response) => (path === `transactions/${txIds[0]}` ? { ...response, receipt } : response);
  await expect(client.waitForOpening({ id })).rejects.toThrow("answers that do not open the envelope");
  gateway.change = (_path, response) => response;
  expect(await client.waitForOpening({ id })).toMatchObject({ type: "opened" });
});
