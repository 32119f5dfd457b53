/** P22: when a validator that has skipped blocks 2 to 8 gives them up. */
import { expect, test } from "vitest";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import type { Height } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf, sentTo, type TestNodeOptions } from "@/lib/validator/machine/testing/testNode";

const params = unboundedParams({ ...PRESETS.fast, dedupWindow: 1_024, evm: defaultEvm() });
const texts = Array.from({ length: 16 }, (_, block) => [`${block}`]);
const MISSING = { from: 2, until: 9 };
const SECONDS = 300;

interface Peer {
  /** The `prunedBelow` of the peer's empty response. Null stands for blocks that arrive too late. */
  readonly respond: (from: Height) => Height | null;
  readonly linkSecond?: number;
}

const pruned: Peer = { respond: () => MISSING.until };
const skipped: Peer = { respond: () => 0 };
const anchoredInside: Peer = { respond: (from) => (from < 5 ? 5 : 0) };
const slow: Peer = { respond: () => null };
/** A response must end at a certificate, so this peer can serve only requests that go beyond the missing blocks. */
const slowWithFewCertificates: Peer = { respond: (from) => (from === MISSING.until - 1 ? null : 0) };

/** The second in which the validator prunes past the missing blocks, or null, and whether it has reported them. */
function run(options: TestNodeOptions, peers: Readonly<Record<number, Peer>>) {
  const chain = chainOf(createTestNode({ params, ...options }).table, texts);
  const it = createTestNode({ params, seat: 1, chain, ...options });
  it.node.retention = { entries: null, ageMs: 0, maySkip: true };
  it.dispatch({ type: "history", input: { type: "missingRead", read: 0, missing: MISSING } });
  it.dispatch({ type: "executed", keepFrom: MISSING.until, isReady: true });
  const all = Object.entries(peers).map(([seat, peer]) => ({ seat: Number(seat), linkSecond: 0, ...peer }));
  let [second, givenUp]: [number, number | null] = [0, null];
  function handle(effects: readonly NodeEffect[]): void {
    for (const { io } of effectsOf(effects, "historyIo")) {
      if (io.type === "findAnchor" && io.from === MISSING.until) givenUp ??= second;
      if (io.type === "survey")
        handle(it.dispatch({ type: "history", input: { type: "surveyed", links: [], nextParentId: null } }));
    }
    for (const { seat, respond } of all)
      for (const message of sentTo(effects, seat)) {
        if (message.type !== "wantRange") continue;
        const prunedBelow = respond(message.from);
        if (prunedBelow !== null) handle(it.hear(seat, { type: "range", from: message.from, blocks: [], prunedBelow }));
      }
  }
  for (; second < SECONDS; second++) {
    for (const { seat, linkSecond } of all) if (linkSecond === second) it.link(seat);
    it.wait(1_000);
    handle(it.dispatch({ type: "timer", timer: { type: "retry" }, lateMs: 0 }));
  }
  return { givenUp, isReported: it.node.history.backfill.isReportedPruned };
}

type Case = [string, TestNodeOptions, Record<number, Peer>];
const ALONE = { n: 1, seat: 0 };

test("P22: a validator gives up skipped blocks at once if all its peers have pruned them", () => {
  expect(run({}, { 0: pruned, 2: pruned })).toEqual({ givenUp: 1, isReported: true });
});

test.each<Case>([
  ["one validator has pruned them and another has skipped them", {}, { 0: pruned, 2: skipped }],
  ["one validator has pruned them and another has its anchor among them", {}, { 0: pruned, 2: anchoredInside }],
  ["it is the only validator, and its observers have pruned or skipped them", ALONE, { 8: pruned, 9: skipped }],
])("P22: a validator gives up skipped blocks after a minute if %s", (_, options, peers) => {
  expect(run(options, peers)).toEqual({ givenUp: 61, isReported: true });
});

test.each<Case>([
  ["no peer has pruned them", {}, { 0: skipped, 2: skipped }],
  ["a peer times out", {}, { 0: pruned, 2: slow }],
  ["a peer times out only on the request that it can serve", {}, { 0: pruned, 2: slowWithFewCertificates }],
  ["only f validators and an observer have pruned them", {}, { 0: pruned, 9: pruned }],
  ["the other validator of two is away", { n: 2, seat: 0 }, { 9: pruned }],
  ["it is the only validator, and an archive connects late", ALONE, { 8: pruned, 9: { ...slow, linkSecond: 50 } }],
])("P22: a validator keeps waiting for skipped blocks if %s", (_, options, peers) => {
  expect(run(options, peers)).toEqual({ givenUp: null, isReported: false });
});
