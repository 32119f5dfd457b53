/** E19: how the state machine treats the reports of its executor, and which facts the executor gets. */
import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { finalized, peerOf, status } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf, rangeBlock } from "@/lib/validator/machine/testing/testChain";
import {
  createTestNode,
  effectsOf,
  sentTo,
  type TestNode,
  type TestNodeOptions,
} from "@/lib/validator/machine/testing/testNode";
import type { ToExecutor } from "@/lib/validator/port/port";
import { createExecutorPort } from "./executorPort";
import { tableFactsOf } from "./tableFacts";

const params = unboundedParams({ ...PRESETS.fast, dedupWindow: 1_024, evm: defaultEvm() });
const start = (options: TestNodeOptions = {}) => createTestNode({ params, ...options });
const texts = Array.from({ length: 16 }, (_, block) => Array.from({ length: 100 }, (_, i) => `${block} ${i}`));
const chain = chainOf(start().table, texts);

const report = (it: TestNode, keepFrom: number, isReady = true) => it.dispatch({ type: "executed", keepFrom, isReady });
const ioOf = (effects: readonly NodeEffect[]) => effectsOf(effects, "historyIo").map(({ io }) => io);

function pass(it: TestNode, ms: number): NodeEffect[] {
  it.wait(ms);
  return it.dispatch({ type: "timer", timer: { type: "retry" }, lateMs: 0 });
}

describe("P34: the EVM executor", () => {
  const knowsSeats = ({ node }: TestNode): boolean => tableFactsOf(node).seats !== null;
  function hear(it: TestNode, seats: readonly number[]): void {
    for (const seat of seats) {
      it.link(seat);
      it.hear(seat, { type: "status", status: status() });
    }
  }

  test.each<[string, TestNodeOptions, number[], number]>([
    ["gets the validator set at once if its node is the only validator", { n: 1, seat: 0 }, [], 0],
    ["gets the validator set of a new table as soon as more than f validators have sent their status", {}, [0, 2], 0],
    ["gets the validator set after 1 s if fewer than a quorum of validators are online", {}, [0], 1_000],
    [
      "gets the validator set after 15 s if its validator restarts without peers",
      { chain: chain.slice(0, 1) },
      [],
      15_000,
    ],
    [
      "gets the validator set only after 15 s if its node is new and has heard only from another new node",
      { seat: null },
      [9],
      15_000,
    ],
  ])("%s", (_, options, heard, waitMs) => {
    const it = start(options);
    hear(it, heard);
    pass(it, 0);
    pass(it, Math.max(0, waitMs - 1));
    expect(knowsSeats(it)).toBe(waitMs === 0);
    pass(it, 1);
    expect(knowsSeats(it)).toBe(true);
  });

  test.each<[string, TestNodeOptions, number[]]>([
    ["its node is new and has heard from no peer", { seat: null }, []],
    ["the node is below its checkpoint", { checkpoint: { height: 2, blockId: hashOf("two") } }, [0, 2]],
  ])("does not get the validator set while %s", (_, options, heard) => {
    const it = start(options);
    hear(it, heard);
    for (const ms of [0, 600_000]) pass(it, ms);
    expect(knowsSeats(it)).toBe(false);
  });

  test("does not get the validator set while a certificate proves that the node is behind", () => {
    const it = start();
    it.link(3);
    it.hear(3, { type: "certificate", certificate: finalized(hashOf("far"), [0, 2, 3], { height: 99, round: 0 }) });
    hear(it, [0, 2]);
    pass(it, 600_000);
    expect(knowsSeats(it)).toBe(false);
  });

  test("gets the validator set after 15 s, even if a peer keeps claiming a later height", () => {
    const it = start();
    it.link(3);
    const claim = () => it.dispatch({ type: "ahead", peer: peerOf(3), height: 1e9 });
    claim();
    hear(it, [0, 2]);
    expect(knowsSeats(it)).toBe(false);
    it.wait(15_000);
    claim();
    expect(knowsSeats(it)).toBe(true);
  });
});

test("E19: a node that is low on storage prunes only blocks that the EVM executor no longer needs, and retries as the executor advances", () => {
  const it = start({ chain });
  expect(ioOf(it.dispatch({ type: "storageFull", full: false, prune: true }))).toEqual([]);
  expect(ioOf(report(it, 2))).toMatchObject([{ type: "findAnchor", until: 3 }]);
  expect(ioOf(report(it, 16))).toMatchObject([{ type: "findAnchor", until: 16 }]);
  expect(ioOf(report(it, 17))).toEqual([]);
  // The executor loses its state during the search.
  report(it, 0);
  it.dispatch({ type: "history", input: { type: "anchorFound", header: present(chain[2], "a block").header } });
  expect(it.node.kept.height).toBe(1);
});

test.each([
  ["requests a validator seat once its EVM executor is ready", true, 0, true],
  ["requests no validator seat while its EVM executor reports that it is not ready", false, 120_000, false],
  ["requests no validator seat while its EVM executor has been silent for under 2 minutes", null, 119_999, false],
  ["requests a validator seat once its EVM executor has been silent for 2 minutes", null, 120_000, true],
])("E19: a newcomer %s", (_, isReady, ms, asks) => {
  const it = start({ seat: null, chain: chain.slice(0, 1) });
  Object.assign(it.node, { newcomer: { signingKey: hashOf("key"), vrfKey: hashOf("vrf"), name: "new" } });
  if (isReady !== null) report(it, 0, isReady);
  it.wait(ms);
  if (ms > 0) it.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 });
  expect(it.node.seating.own !== null).toBe(asks);
});

test("P22: a new node downloads whole blocks if the chain has few transactions", () => {
  const it = start({ seat: null });
  it.link(0);
  it.dispatch({ type: "ahead", peer: peerOf(0), height: 100 });
  const effects = it.hear(0, { type: "range", from: 1, blocks: chain.map(rangeBlock), prunedBelow: 0 });
  expect(sentTo(effects, 0)).toEqual([{ type: "wantRange", from: 17, count: 84 }]);
});

describe("P22: after blocks were skipped during sync,", () => {
  function skipping(seat: number | null): TestNode {
    const it = start({ seat, chain });
    it.dispatch({ type: "history", input: { type: "missingRead", read: 0, missing: { from: 2, until: 9 } } });
    return it;
  }
  function failRead(it: TestNode): void {
    it.link(0);
    it.dispatch({ type: "history", input: { type: "read", reader: 0, from: 2, count: 1, until: 9 } });
    it.dispatch({ type: "history", input: { type: "surveyed", links: [], nextParentId: null } });
    it.hear(0, { type: "range", from: 2, blocks: [], prunedBelow: 0 });
  }

  test.each<[string, (it: TestNode) => unknown]>([
    ["its EVM executor is ready", (it) => report(it, 0)],
    ["two minutes have passed", (it) => it.wait(120_000)],
    ["a block read has failed", failRead],
  ])("a non-validator node delays the backfill until %s", (_, release) => {
    const it = skipping(null);
    report(it, 0, false);
    expect(ioOf(pass(it, 2_000))).toEqual([]);
    release(it);
    expect(ioOf(pass(it, 2_000))).toMatchObject([{ type: "survey" }]);
  });

  test("a validator backfills at once", () => {
    expect(ioOf(pass(skipping(1), 2_000))).toMatchObject([{ type: "survey" }]);
  });

  test("the executor learns that those blocks are unavailable once more than f validators have pruned them", () => {
    const it = skipping(null);
    for (const seat of [0, 1, 2]) it.link(seat);
    const firsts = [99, 5, 99].map((prunedBelow, seat) => {
      it.hear(seat, { type: "range", from: 2, blocks: [], prunedBelow });
      return tableFactsOf(it.node).first;
    });
    expect(firsts).toEqual([1, 5, 9]);
  });

  test.each([
    ["abandons the backfill if all peers have pruned those blocks", {}, true],
    ["does not abandon the backfill if only f validators are connected", { linked: [0] }, false],
    ["does not abandon the backfill if a peer may still have one of those blocks", { prunedBelow: 8 }, false],
    ["does not abandon the backfill if it is configured to keep all blocks", { maySkip: false }, false],
    ["does not abandon the backfill if its executor needs one of those blocks", { keepFrom: 8 }, false],
  ])("a node %s", (_, changes, givesUp) => {
    const { linked, prunedBelow, maySkip, keepFrom } = {
      linked: [0, 2],
      prunedBelow: 9,
      maySkip: true,
      keepFrom: 9,
      ...changes,
    };
    const it = skipping(null);
    it.node.retention = { entries: null, ageMs: 0, maySkip };
    report(it, keepFrom);
    for (const seat of linked) {
      it.link(seat);
      it.hear(seat, { type: "range", from: 2, blocks: [], prunedBelow });
    }
    // The attempts at the newest blocks have failed already.
    it.node.history.backfill.upwardsUntilMs = Number.POSITIVE_INFINITY;
    pass(it, 2_000);
    const effects = it.dispatch({ type: "history", input: { type: "surveyed", links: [], nextParentId: null } });
    expect(ioOf(effects)).toMatchObject(givesUp ? [{ type: "findAnchor", from: 9, until: 10, logSizeMax: 576 }] : []);
  });

  test("a node checks again what it can prune once some of those blocks are backfilled", () => {
    const it = skipping(null);
    report(it, 17);
    it.dispatch({ type: "storageFull", full: false, prune: true });
    const missing = (until: number) =>
      ioOf(it.dispatch({ type: "history", input: { type: "missingRead", read: 0, missing: { from: 2, until } } }));
    expect(missing(9)).toEqual([]);
    expect(missing(3)).toMatchObject([{ type: "findAnchor", from: 1 }]);
  });

  test("a node that has pruned past those blocks asks its store again which blocks are missing", () => {
    const it = skipping(null);
    report(it, 9);
    it.dispatch({ type: "history", input: { type: "anchorFound", header: present(chain[8], "a block").header } });
    expect(ioOf(pass(it, 2_000))).toMatchObject([{ type: "readMissing" }]);
  });
});

test.each([
  [100, 256, 128],
  [320 * 1024, 25, 25],
])(
  "P23: if a peer floods the executor with messages of %i bytes, a burst of %i is delivered, and then %i per second",
  (size, burst, rate) => {
    const it = start();
    for (const seat of [0, 2]) it.link(seat);
    it.dispatch({ type: "peerUp", peer: peerOf(3), seat: 3 }); // It has sent no hello.
    const now = { monotonicMs: 0, wallMs: 0 };
    const posted: ToExecutor[] = [];
    const port = createExecutorPort(it.node, { now: () => now, schedule: () => () => {} }, (told) => posted.push(told));
    const bytes = new Uint8Array(size);
    function flood(seat: number): number {
      for (let i = 0; i < 1_000; i++) port.receive(peerOf(seat), bytes);
      return posted.splice(0).length;
    }
    expect([0, 0, 2, 3].map(flood)).toEqual([burst, 0, burst, 0]);
    now.monotonicMs += 1_000;
    expect(flood(0)).toBe(rate);
  },
);
