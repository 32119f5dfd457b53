/**
 * P34: whole validators join from a checkpoint while a peer serves a chain that former validators have signed. The hosts 0,
 * 1 and 2 have rotated their keys to the hosts 4, 5 and 6. Host 7 is the forger, and host 8 joins.
 */
import { describe, type TestContext, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { CertifiedHeader, WireMessage } from "@/lib/protocol/wire/message";
import { keptFacts } from "@/lib/validator/recording/describe";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { createMemoryStore } from "@/lib/validator/storage/memory";
import { blockIn, emptyTables, held, writeTo } from "@/lib/validator/storage/tables";
import { type AgedChain, createAgedChain } from "./testing/agedChain";
import { ANCHOR, aged, CHANGING, MAY_SKIP, PARAMS, prolongHold, TIMEOUT, TIP, WINDOW } from "./testing/agedTable";
import { createTestNetwork, finalHeight, type TestHost } from "./testing/testNetwork";

const [HONEST, FORGER, JOINER] = [3, 7, 8];
const REAL = { checkpoint: 7, tip: 11 };

type Forge = (chain: AgedChain, hosts: readonly TestHost[]) => Promise<WriteBatch[]>;

async function times(count: number, add: () => Promise<WriteBatch>): Promise<WriteBatch[]> {
  const writes = [];
  for (let i = 0; i < count; i++) writes.push(await add());
  return writes;
}

const checkpointOf = (host: TestHost, height: number): Checkpoint => ({
  height,
  blockId: present(blockIn(host.tables, height), "a block").blockId,
});

async function rotated({ onTestFinished }: TestContext, forge: Forge) {
  const network = await createTestNetwork(4, PARAMS, 5);
  network.stop();
  onTestFinished(network.stop);
  const host = (at: number) => present(network.hosts[at], "a host");
  const keys = network.hosts.map((each) => each.keys);
  const real = createAgedChain(network.table, keys);
  const writes = await times(4, () => real.add(8));
  for (const seat of [0, 1, 2]) writes.push(await real.replace(seat, host(4 + seat).keys));
  writes.push(...(await times(4, () => real.add(8))));
  const fill = (at: number, batches: readonly WriteBatch[]): void => {
    host(at).tables = emptyTables(host(at).tables.identity);
    for (const batch of [{ signedGenesis: network.signedGenesis }, ...batches]) writeTo(host(at).tables, batch);
  };
  fill(HONEST, writes);
  fill(FORGER, await forge(createAgedChain(network.table, keys), network.hosts));
  fill(JOINER, []);
  const joiner = host(JOINER);
  joiner.options = { checkpoint: checkpointOf(host(HONEST), REAL.checkpoint), retention: MAY_SKIP };
  const ids = ({ tables }: TestHost) => held(tables.blocks).map(({ blockId }) => blockId);
  async function meetHonest(): Promise<void> {
    network.restart(HONEST);
    network.cut(HONEST, FORGER);
    await network.until(() => finalHeight(joiner) >= REAL.tip || joiner.stops.length > 0);
  }
  const outcome = () => ({ isReal: ids(joiner).join() === ids(host(HONEST)).join(), stops: joiner.stops });
  return { network, host, fill, joiner, meetHonest, outcome };
}

const isUnserved = ({ tracer }: TestHost): boolean => tracer.view.unserved;

/** Longer than the window, with a set change of its own. */
const LONG: Forge = async (chain, hosts) => [
  await chain.add(1),
  await chain.replace(0, present(hosts[FORGER], "the forger").keys),
  ...(await times(44, () => chain.add(32))),
];

describe.concurrent("P34: a node with a trusted checkpoint", TIMEOUT, () => {
  test("keeps the real chain if a peer offers a forged starting block (anchor) after the node has synced", async (context) => {
    const { network, host, joiner, meetHonest, outcome } = await rotated(context, LONG);
    const late: WireMessage[] = [];
    host(FORGER).alter = (message) => {
      if (message.type === "anchor") late.push(message);
      return ["hello", "level", "status"].includes(message.type) ? message : null;
    };
    const answer = (): void => {
      const peer = present([...joiner.runner.node.peers].find(([id]) => id.startsWith(`${FORGER}/`))?.[0], "a link");
      joiner.runner.packet(peer, "sync", wireOf(network.table).encode(present(late.shift(), "an anchor")));
    };
    for (const at of [FORGER, JOINER]) network.restart(at);
    await context.expect.poll(() => late.length, TIMEOUT).toBeGreaterThan(0);
    Object.assign(present(joiner.runner.node.joining.attempt, "the forger's turn"), { deadlineMs: Infinity });
    answer();
    await context.expect.poll(() => late.length, TIMEOUT).toBeGreaterThan(0);
    await meetHonest();
    context.expect(joiner.runner.node.joining.attempt?.setFrom).not.toBe(1);
    answer();
    await context.expect.poll(() => joiner.runner.node.joining.attempt).toBeNull();
    context.expect(outcome()).toEqual({ isReal: true, stops: [] });
  });

  test.for([1, 5])(
    "finalizes no block of a forged chain of length %i that ends below the checkpoint",
    async (count, context) => {
      const { network, joiner, meetHonest, outcome } = await rotated(context, (chain) =>
        times(count, () => chain.add(1)),
      );
      for (const at of [FORGER, JOINER]) network.restart(at);
      await context.expect.poll(() => isUnserved(joiner)).toBe(true);
      context.expect([finalHeight(joiner), joiner.tracer.view.behindBy]).toEqual([0, REAL.checkpoint]);
      await meetHonest();
      context.expect(outcome()).toEqual({ isReal: true, stops: [] });
    },
  );

  test("blames a forger whose chain passes the checkpoint's height, and stores none of its blocks", async (context) => {
    const { network, joiner, meetHonest, outcome } = await rotated(context, LONG);
    for (const at of [FORGER, JOINER]) network.restart(at);
    await network.until(() => joiner.blamed.length > 0);
    context.expect([joiner.blamed[0]?.code, finalHeight(joiner)]).toEqual(["wrong-chain", 0]);
    await meetHonest();
    context.expect(outcome()).toEqual({ isReal: true, stops: [] });
  });

  test("stops if its stored chain does not lead to the checkpoint", async (context) => {
    const { network, fill, joiner, meetHonest } = await rotated(context, async () => []);
    const keys = network.hosts.map((each) => each.keys);
    fill(JOINER, [await createAgedChain(network.table, keys).add(1)]);
    network.restart(JOINER);
    await meetHonest();
    context.expect(joiner.stops).toMatchObject([{ type: "wrongChain", rejection: { code: "wrong-chain" } }]);
    context.expect(joiner.blamed).toEqual([]);
  });
});

/** The joiner's checkpoint is block 10. Its only peer serves other blocks that seat the same validators at heights 3 and 6. */
async function besideFalseChanges(context: TestContext) {
  const { network, host, fill } = await aged(context);
  const [forger, joiner] = [host(3), host(7)];
  const keys = network.hosts.map((each) => each.keys);
  const forged = createAgedChain(network.table, keys);
  const steps = new Map<number, CertifiedHeader>();
  for (const newcomer of [5, 4]) {
    await times(2, () => forged.add(1));
    const { header, certificate } = present((await forged.replace(3, host(newcomer).keys)).final?.blocks[0], "a block");
    steps.set(header.height, { header, certificate: present(certificate, "its certificate") });
  }
  fill(3, TIP);
  forger.alter = (message) => {
    if (message.type === "headers")
      return { ...message, headers: message.headers.filter(({ height }) => height === 10) };
    if (message.type !== "anchor") return message;
    return { ...message, steps: message.steps.map((step) => ({ ...step, ...steps.get(step.header.height) })) };
  };
  for (const at of [0, 1]) host(at).runner.stop();
  joiner.options = { checkpoint: checkpointOf(host(0), 10), retention: MAY_SKIP };
  for (const at of [3, 7]) network.restart(at);
  return { network, host, joiner };
}

describe.concurrent("P34: a new node with a trusted checkpoint", TIMEOUT, () => {
  test.for([
    ["a validator set change before that block", 6],
    ["an ordinary block before that block", 10],
    ["a validator set change after that block", 30],
  ] as const)("skips ahead to a recent starting block if the checkpoint is %s", async ([, height], context) => {
    const { network, host, untilVoted } = await aged(context);
    prolongHold(host(4));
    host(4).options = { checkpoint: checkpointOf(host(0), height), retention: MAY_SKIP };
    network.restart(4);
    await untilVoted();
    context.expect([host(4).tables.kept.height, host(4).blamed]).toEqual([ANCHOR, []]);
  });

  test("waits for peers to confirm the validator set change before the checkpoint, and only then skips old blocks", async (context) => {
    const { network, host, joiner } = await besideFalseChanges(context);
    await context.expect.poll(() => joiner.runner.node.joining.trial, TIMEOUT).not.toBeNull();
    context.expect(joiner.tables.kept.height).toBe(1);
    network.restart(0);
    await network.until(() => finalHeight(joiner) >= TIP);
    const changes = (of: TestHost) => [3, 6, 30].map((height) => checkpointOf(of, height));
    context.expect([changes(joiner), joiner.tables.unconfirmed]).toEqual([changes(host(0)), undefined]);
  });

  test("joins even if no peer can confirm an earlier validator set change, but never offers that change as a checkpoint", async (context) => {
    const { network, host, joiner } = await besideFalseChanges(context);
    // The anchor's change stays the newest one.
    const { alter } = host(3);
    host(3).alter = (message) => (["range", "outline"].includes(message.type) ? null : (alter?.(message) ?? null));
    const { joining } = joiner.runner.node;
    await context.expect.poll(() => joining.trial, TIMEOUT).not.toBeNull();
    Object.assign(present(joining.trial, "the trial"), { untilMs: Number.NEGATIVE_INFINITY });
    await network.until(() => finalHeight(joiner) >= ANCHOR);
    context.expect(joiner.tracer.view.checkpoint).toEqual(checkpointOf(host(0), 10));
    const store = createMemoryStore(joiner.tables);
    const image = await store.boot();
    const named = async (unconfirmed = 0) =>
      (await keptFacts(store, { ...image, unconfirmed })).map(({ type }) => type);
    context.expect([await named(image.unconfirmed), await named(3)]).toEqual([["kept"], ["kept", "checkpoint"]]);
  });

  test("starts at a recent block (anchor) if its peers have pruned old blocks", async (context) => {
    const { network, host } = await aged(context, CHANGING, WINDOW);
    host(5).options = { checkpoint: checkpointOf(host(0), 30), retention: MAY_SKIP };
    network.restart(5);
    await network.until(() => finalHeight(host(5)) >= TIP);
    context.expect([host(5).tables.kept.height, host(5).blamed]).toEqual([ANCHOR, []]);
  });

  test("does not skip old blocks if only a former validator claims to have pruned them", async (context) => {
    const { network, host, fill } = await aged(context);
    const [former, joiner] = [host(3), host(7)];
    fill(3, TIP);
    let anchors = 0;
    former.alter = (message) => {
      if (message.type === "anchor" && message.start !== null) anchors++;
      return message.type === "headers" ? { ...message, headers: [], prunedBelow: TIP } : message;
    };
    // The honest peer is slow. Its key is not in the genesis, which is the only set that the newcomer knows.
    fill(4, TIP);
    host(4).alter = (message) => (["hello", "level", "status"].includes(message.type) ? message : null);
    joiner.options = { checkpoint: checkpointOf(host(0), 6) };
    for (const at of [0, 1]) host(at).runner.stop();
    for (const at of [3, 4, 7]) network.restart(at);
    const { joining } = joiner.runner.node;
    await context.expect.poll(() => joining.trial, TIMEOUT).not.toBeNull();
    Object.assign(present(joining.trial, "the trial"), { untilMs: performance.now() });
    await context.expect.poll(() => anchors > 1 && joining.attempt?.peer.startsWith("3/") !== true, TIMEOUT).toBe(true);
    context.expect([joiner.runner.node.kept.height, joiner.blamed]).toEqual([1, []]);
  });

  test("blames a peer whose chain lacks the checkpoint, and accepts none of its blocks", async (context) => {
    const { network, host } = await aged(context, CHANGING, WINDOW);
    for (const at of [0, 1]) host(at).alter = (message) => (message.type === "headers" ? null : message);
    host(4).options = { checkpoint: { height: 6, blockId: hashOf<BlockId>("another chain") }, retention: MAY_SKIP };
    network.restart(4);
    await network.until(() => host(4).blamed.length > 0);
    context.expect([host(4).blamed[0]?.code, finalHeight(host(4))]).toEqual(["wrong-chain", 0]);
  });
});
