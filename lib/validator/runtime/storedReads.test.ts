/** A client that follows the chain reads the newest blocks from memory. */
import { expect, onTestFinished, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { RANGE_BYTES } from "@/lib/protocol/wire/limits";
import { createTestNetwork } from "./testing/testNetwork";

test("the newest final block is served from memory before it is written, and equals the block that is stored later", async () => {
  const network = await createTestNetwork(4);
  onTestFinished(network.stop);
  const { runner } = present(network.hosts[0], "a validator");
  await runner.submit({ namespace: 0, salt: new Uint8Array(), payload: Uint8Array.of(1) });
  await network.until(() => runner.node.log.range.size > 0);
  network.stop();
  const { height } = runner.node.core.tip;
  const written = vi.spyOn(runner.store, "write");
  const [newest, beyond] = await Promise.all(
    [height, height + 1].map((from) => runner.whole.blocks(from, 8, RANGE_BYTES)),
  );
  expect([newest?.length, beyond, written.mock.calls]).toEqual([1, [], []]);
  expect(await runner.store.block(height)).toBe(null);
  await runner.stored();
  expect(await runner.store.blocks(height, 8, RANGE_BYTES)).toEqual(newest);
});
