/** P22: when a validator that has skipped blocks 2 to 8 gives them up. */
import { expect, test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import type { Height } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf, rangeBlock, rangeOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, sentTo, type TestNodeOptions } from "@/lib/validator/machine/testing/testNode";

const params = unboundedParams({ ...PRESETS.fast, dedupWindow: 1_024, evm: defaultEvm() });
const texts = Array.from({ length: 16 }, (_, block) => [`${block}`]);
const MISSING = { from: 2, until: 9 };
const SECONDS = 1_800;

interface Peer {
  /** The `prunedBelow` of the peer's empty response. Null stands for no response in time. */
  readonly respond: (from: Height) => Height | null;
  readonly linkSecond?: number;
  readonly leaveSecond?: number;
  /** At this interval the peer opens a new link under a new ID, and then closes its old link. */
  readonly relinkSeconds?: number;
  /** The peer sends the requested blocks after this time. */
  readonly serveSeconds?: number;
}

const pruned: Peer = { respond: () => MISSING.until };
const skipped: Peer = { respond: () => 0 };
const anchoredInside: Peer = { respond: (from) => (from < 5 ? 5 : 0) };
const silent: Peer = { respond: () => null };
const slowArchive: Peer = { ...silent, serveSeconds: 25 };
/** A response must end at a certificate, so this peer can serve only requests that go beyond the missing blocks. */
const slowWithFewCertificates: Peer = { respond: (from) => (from === MISSING.until - 1 ? null : 0) };

/**
 * Returns the second in which the node prunes past the missing blocks, or null, and whether it has reported them. The run
 * ends early if the node takes blocks from a peer.
 */
function run(options: TestNodeOptions, peers: Readonly<Record<number, Peer>>) {
  const chain = chainOf(createTestNode({ params, ...options }).table, texts);
  const it = createTestNode({ params, seat: 1, chain, ...options });
  it.node.retention = { entries: null, ageMs: 0, maySkip: true };
  it.dispatch({ type: "history", input: { type: "missingRead", read: 0, missing: MISSING } });
  it.dispatch({ type: "executed", keepFrom: MISSING.until, isReady: true });
  const all = Object.entries(peers).map(([seat, peer]) => ({ seat: Number(seat), linkSecond: 0, ...peer }));
  let [second, givenUp]: [number, number | null] = [0, null];
  let isServed = false;
  const underway: { second: number; deliver: () => NodeEffect[] }[] = [];
  function handle(effects: readonly NodeEffect[]): void {
    for (const { io } of effectsOf(effects, "historyIo")) {
      isServed ||= io.type === "inspect";
      if (io.type === "findAnchor" && io.from === MISSING.until) givenUp ??= second;
      if (io.type === "survey")
        handle(it.dispatch({ type: "history", input: { type: "surveyed", links: [], nextParentId: null } }));
    }
    for (const { seat, respond, serveSeconds } of all)
      for (const message of sentTo(effects, seat)) {
        if (message.type !== "wantRange") continue;
        const { from, count } = message;
        const prunedBelow = respond(from);
        if (prunedBelow !== null) handle(it.hear(seat, { type: "range", from, blocks: [], prunedBelow }));
        if (serveSeconds === undefined) continue;
        const range = rangeOf(from, chain.slice(from - 1, from - 1 + count).map(rangeBlock));
        underway.push({ second: second + serveSeconds, deliver: () => it.hear(seat, range) });
      }
  }
  for (; second < SECONDS && !isServed; second++) {
    for (const peer of all) {
      if (peer.leaveSecond === second) handle(it.dispatch({ type: "peerDown", peer: peerOf(peer.seat) }));
      if (peer.linkSecond === second) it.link(peer.seat);
      else if (peer.relinkSeconds !== undefined && second % peer.relinkSeconds === 0) {
        it.link(++peer.seat);
        handle(it.dispatch({ type: "peerDown", peer: peerOf(peer.seat - 1) }));
      }
    }
    for (const response of underway) if (response.second === second) handle(response.deliver());
    it.wait(1_000);
    handle(it.dispatch({ type: "timer", timer: { type: "retry" }, lateMs: 0 }));
  }
  return { givenUp, isReported: it.node.history.backfill.isReportedPruned, isServed };
}

type Case = [string, TestNodeOptions, Record<number, Peer>];
const ALONE = { n: 1, seat: 0 };

test("P22: a validator gives up skipped blocks at once if all its peers have pruned them", () => {
  expect(run({}, { 0: pruned, 2: pruned })).toMatchObject({ givenUp: 1, isReported: true });
});

test.each<Case>([
  ["one validator has pruned them and another has skipped them", {}, { 0: pruned, 2: skipped }],
  ["one validator has pruned them and another has its anchor among them", {}, { 0: pruned, 2: anchoredInside }],
  ["it is the only validator, and its observers have pruned or skipped them", ALONE, { 8: pruned, 9: skipped }],
])("P22: a validator gives up skipped blocks after a minute if %s", (_, options, peers) => {
  expect(run(options, peers)).toMatchObject({ givenUp: 61, isReported: true });
});

test.each<Case>([
  ["an observer never responds", {}, { 0: pruned, 2: skipped, 9: silent }],
  ["an observer never responds, and all validators have pruned them", {}, { 0: pruned, 2: pruned, 9: silent }],
  ["more than f validators lack them, and another never responds", {}, { 0: pruned, 2: skipped, 3: silent }],
  ["three observers never respond", {}, { 0: pruned, 2: skipped, 7: silent, 8: silent, 9: silent }],
  ["an observer keeps reconnecting", {}, { 0: pruned, 2: skipped, 9: { ...silent, relinkSeconds: 7 } }],
  ["it is the only validator, and an observer never responds", ALONE, { 8: pruned, 9: silent }],
  ["it has no seat, and an observer never responds", { seat: null }, { 0: pruned, 2: skipped, 9: silent }],
])("P22: a node gives up skipped blocks after five minutes and a few retries if %s", (_, options, peers) => {
  const { givenUp, isReported } = run(options, peers);
  expect(isReported).toBe(true);
  expect(givenUp).toBeGreaterThan(300);
  expect(givenUp).toBeLessThan(900);
});

test("P22: a node without a seat reports what its only validator has pruned, although an observer never responds", () => {
  expect(run({ seat: null }, { 0: pruned, 9: silent })).toMatchObject({ givenUp: null, isReported: true });
});

test.each<Case>([
  ["the validators lack them", {}, { 0: pruned, 2: skipped, 9: slowArchive }],
  ["that peer is a validator, and more than f others lack them", {}, { 0: pruned, 2: skipped, 3: slowArchive }],
  ["another observer claims to have pruned them", {}, { 0: skipped, 2: skipped, 8: pruned, 9: slowArchive }],
  [
    "that peer has hung for minutes, and then restarts",
    {},
    { 0: pruned, 2: skipped, 8: { ...silent, leaveSecond: 200 }, 9: { ...slowArchive, linkSecond: 220 } },
  ],
  ["it connects late to the only validator", ALONE, { 8: pruned, 9: { ...slowArchive, linkSecond: 50 } }],
])("P22: a validator gets skipped blocks from a slow peer if %s", (_, options, peers) => {
  expect(run(options, peers)).toEqual({ givenUp: null, isReported: false, isServed: true });
});

test.each<Case>([
  ["no peer has pruned them", {}, { 0: skipped, 2: skipped, 9: silent }],
  ["a validator times out", {}, { 0: pruned, 2: silent }],
  ["a validator times out only on the request that it can serve", {}, { 0: pruned, 2: slowWithFewCertificates }],
  ["only f validators and an observer have pruned them", {}, { 0: pruned, 9: pruned }],
  ["only f validators have pruned them, and an observer never responds", {}, { 0: pruned, 9: silent }],
  ["the other validator of two is away", { n: 2, seat: 0 }, { 9: pruned }],
  ["it has no seat, and its only peers are observers", { seat: null }, { 8: pruned, 9: pruned }],
])("P22: a node keeps waiting for skipped blocks if %s", (_, options, peers) => {
  expect(run(options, peers)).toMatchObject({ givenUp: null, isReported: false });
});
