import { expect, onTestFinished, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { receiptOf } from "./receipt";
import { createTestNetwork } from "./testing/testNetwork";

test("receipts that are built at the same time read their block once, and equal those that are built alone", async () => {
  const network = await createTestNetwork(1, { idleMs: 10 });
  onTestFinished(network.stop);
  const { runner, tables } = present(network.hosts[0], "the validator");
  const responses = await runner.submitAll(Array.from({ length: 20 }, (_, at) => txOf(`pay ${at}`)));
  const ids = responses.map(({ id }) => present(id, "an ID"));
  await network.until(() => ids.every((id) => tables.places.has(id)));
  const store = { ...runner.whole, block: vi.fn(runner.whole.block) };
  const build = (id: (typeof ids)[number]) => receiptOf(store, runner.messageVerifier, runner.node, id);

  const together = await Promise.all(ids.map(build));
  expect(store.block).toHaveBeenCalledTimes(new Set(together.map((receipt) => receipt?.height)).size);
  for (const [at, id] of ids.entries()) expect(await build(id)).toEqual(present(together[at], "a receipt"));
});
