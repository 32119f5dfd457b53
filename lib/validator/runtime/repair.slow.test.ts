import { afterEach, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { votesIn } from "@/lib/protocol/chain/certificate";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { finalized } from "@/lib/protocol/consensus/testing/testMessages";
import { createWire, wireOf } from "@/lib/protocol/wire/codec";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { replayRecording, writeRecording } from "@/lib/validator/recording/replay";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { createTestNetwork, finalHeight, type TestHost, type TestNetwork } from "./testing/testNetwork";

let network: TestNetwork;
afterEach(() => network.stop());

/** The record of one block can't be read until it is written anew. */
function damaged(height: number, restored: () => void) {
  let isDamaged = true;
  const error = () => new StorageError("failed", `record blocks/${height} is damaged`);
  return (store: Store): Store => ({
    ...store,
    async block(at) {
      if (isDamaged && at === height) throw error();
      return store.block(at);
    },
    async blocks(from, count, bytes) {
      if (isDamaged && from <= height && height < from + count) throw error();
      return store.blocks(from, count, bytes);
    },
    async restore(block) {
      await store.restore(block);
      isDamaged = false;
      restored();
    },
  });
}

/** A neighbour without a seat that asks seat 0 for blocks. */
function ask({ runner }: TestHost, from: number, name = "9/1"): void {
  const wire = createWire(network.hosts.length);
  runner.linkUp(name as PeerId, null);
  runner.packet(name as PeerId, "control", wire.encode({ type: "hello", sealed: network.signedGenesis }));
  runner.packet(name as PeerId, "sync", wire.encode({ type: "wantRange", from, count: 9 }));
}

const notes = ({ notes: all }: TestHost, type: string) => all.filter((note) => note.type === type);

test("P22: a validator fetches a block with a damaged record from its peers again, and keeps running", async () => {
  network = await createTestNetwork(4);
  const [ada] = network.hosts as [TestHost];
  const id = present((await ada.runner.submit(txOf("pay ada"))).id, "the id of the transaction");
  await network.until(() => ada.tables.places.has(id));
  const { height } = present(ada.tables.places.get(id), "its place");
  await network.until(() => network.hosts.every(({ tables }) => tables.blocks.length > height));
  const before = ada.tables.blocks[height - 1];
  const restored = new Promise<void>((resolve) => network.restart(0, damaged(height, resolve)));
  await network.until(() => [...ada.runner.node.peers.values()].some((peer) => peer.network === "ours"));
  ask(ada, height);
  await restored;
  expect(ada.tables.blocks[height - 1]).toMatchObject({
    blockId: before?.blockId,
    body: before?.body,
    certified: true,
  });
  expect(notes(ada, "behind")).toContainEqual({ type: "behind", by: 1 });
  expect(ada.stops).toEqual([]);
  const recording = present(ada.recorder.recording(), "a recording");
  expect(recording.steps.map(({ input }) => input)).toContainEqual({
    type: "history",
    input: { type: "damaged", height },
  });
  expect(replayRecording(writeRecording(recording))).toMatchObject({ ok: true });
});

test("P22: a damaged block is also fetched when a client of this validator reads it", async () => {
  network = await createTestNetwork(4);
  const [ada] = network.hosts as [TestHost];
  await network.until(() => network.hosts.every((host) => finalHeight(host) >= 3));
  const restored = new Promise<void>((resolve) => network.restart(0, damaged(2, resolve)));
  await network.until(() => network.hosts.every((host) => finalHeight(host) >= 5));
  expect(await ada.runner.whole.blocks(1, 3, 1e6)).toHaveLength(1);
  await expect(ada.runner.whole.blocks(2, 2, 1e6)).rejects.toMatchObject({ code: "failed" });
  await restored;
  expect(await ada.runner.whole.blocks(1, 3, 1e6)).toHaveLength(3);
});

test("P22: if no peer has a copy of a damaged block, the validator reports that it is behind, and keeps finalizing blocks", async () => {
  network = await createTestNetwork(1);
  const [ada] = network.hosts as [TestHost];
  await network.until(() => finalHeight(ada) >= 3);
  network.restart(
    0,
    damaged(2, () => undefined),
  );
  ask(ada, 2);
  await network.until(() => notes(ada, "behind").length > 0);
  const height = finalHeight(ada);
  await network.until(() => finalHeight(ada) > height);
  expect(ada.stops).toEqual([]);
});

test("P34: a damaged block is not replaced by another one of its height that former validators have signed", async () => {
  network = await createTestNetwork(4);
  const [ada] = network.hosts as [TestHost];
  await network.until(() => network.hosts.every(({ tables }) => tables.blocks.length >= 3));
  const real = present(ada.tables.blocks[1], "the second block");
  const header = { ...real.header, timestampMs: real.header.timestampMs + 1 };
  const unsigned = finalized(blockIdOf(header), [0, 1, 2], { height: 2, round: 0 });
  const signatures = await Promise.all(
    votesIn(unsigned).map((vote) =>
      present(network.hosts[vote.seat], "a signer").keys.signing.sign(signedBytes(network.table.networkId, vote)),
    ),
  );
  const forged = { header, body: [], certificate: { ...unsigned, signatures } };
  const restored = new Promise<void>((resolve) => network.restart(0, damaged(2, resolve)));
  const { runner } = ada;
  await network.until(() => [...runner.node.peers.values()].filter((peer) => peer.network === "ours").length === 3);
  // The first response to the repair request is replaced by the forged block.
  const wire = wireOf(network.table);
  const forgeries = [forged];
  const { packet } = runner;
  runner.packet = (peer, priority, bytes) => {
    const decoded = wire.decode(bytes);
    if (!decoded.ok || decoded.value.type !== "range" || decoded.value.from !== 2 || forgeries.length === 0)
      return packet(peer, priority, bytes);
    packet(peer, priority, wire.encode({ ...decoded.value, blocks: forgeries.splice(0) }));
  };
  await expect(runner.whole.block(2)).rejects.toMatchObject({ code: "failed" });
  await restored;
  expect([forgeries, ada.tables.blocks[1]?.blockId]).toEqual([[], real.blockId]);
});

test("P22: a damaged block is repaired although no peer has a certificate for that block itself", async () => {
  network = await createTestNetwork(4);
  const [ada] = network.hosts as [TestHost];
  await network.until(() => network.hosts.every((host) => host.tables.blocks.length >= 4));
  const real = present(ada.tables.blocks[1], "the second block");
  for (const { tables } of network.hosts) tables.blocks[1] = { ...real, certificate: null, certified: false };
  const restored = new Promise<void>((resolve) => network.restart(0, damaged(2, resolve)));
  await network.until(() => [...ada.runner.node.peers.values()].some((peer) => peer.network === "ours"));
  await expect(ada.runner.whole.block(2)).rejects.toMatchObject({ code: "failed" });
  await restored;
  expect((await ada.runner.whole.block(2))?.blockId).toBe(real.blockId);
});
