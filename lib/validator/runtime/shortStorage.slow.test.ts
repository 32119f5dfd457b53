/** P22: a tab prunes by itself when its storage runs short. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { sampleTx } from "@/lib/validator/storage/testing/samples";
import { createTestNetwork } from "./testing/testNetwork";

const WINDOW = 1_024;

test("a validator that keeps all blocks starts pruning when storage runs low, but keeps the deduplication window", async ({
  onTestFinished,
}) => {
  const network = await createTestNetwork(1, unboundedParams({ ...PRESETS.fast, dedupWindow: WINDOW }));
  onTestFinished(network.stop);
  const { runner, tables } = present(network.hosts[0], "a host");
  for (let size = 256; size <= 2 * WINDOW; size += 256) {
    await Promise.all(Array.from({ length: 256 }, (_, i) => runner.submit(sampleTx(`${size}/${i}`))));
    await network.until(() => tables.ids.length === size);
  }
  expect(tables.kept.logIndex).toBe(0);
  runner.storageFull(false, true);
  await network.until(() => tables.kept.logIndex > 0);
  expect(tables.ids.length).toBeGreaterThanOrEqual(WINDOW);
});
