import { afterEach, expect, test } from "vitest";
import type { PeerId } from "@/lib/base/peer";
import { wireOf } from "@/lib/protocol/wire/codec";
import { createTestNetwork, finalHeight, type TestHost, type TestNetwork } from "./testing/testNetwork";

let one: TestNetwork;
afterEach(() => one.stop());

test("P23: a validator serves one block request per peer at a time, queues two more, and drops the rest", async () => {
  one = await createTestNetwork(1);
  const [ada] = one.hosts as [TestHost];
  await one.until(() => finalHeight(ada) >= 1);
  const reads: (() => void)[] = [];
  one.restart(0, (store) => ({
    ...store,
    blocks: (...asked) => new Promise((resolve) => reads.push(() => resolve(store.blocks(...asked)))),
  }));
  const wire = wireOf(one.table);
  const ask = (neighbour: PeerId): void =>
    ada.runner.packet(neighbour, "sync", wire.encode({ type: "wantRange", from: 1, count: 256 }));
  /** Whatever was sent has been dealt with when the chain has grown by some blocks, on a busy machine too. */
  const later = (): Promise<void> => {
    const height = finalHeight(ada);
    return one.until(() => finalHeight(ada) > height + 5);
  };
  const [ben, cai] = ["8/8", "9/9"] as [PeerId, PeerId];
  for (const neighbour of [ben, cai]) {
    ada.runner.linkUp(neighbour, null);
    ada.runner.packet(neighbour, "control", wire.encode({ type: "hello", sealed: one.signedGenesis }));
  }
  for (let i = 0; i < 5; i++) ask(ben);
  await later();
  expect(reads).toHaveLength(1);
  ask(cai);
  await later();
  expect(reads).toHaveLength(2);
  reads[0]?.();
  await later();
  expect(reads).toHaveLength(3);
  ask(ben);
  await later();
  expect(reads).toHaveLength(3);
  for (const [at, count] of [
    [2, 4],
    [3, 5],
    [4, 5],
  ] as const) {
    reads[at]?.();
    await later();
    expect(reads).toHaveLength(count);
  }
});
