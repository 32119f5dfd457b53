/**
 * Tests the limits on the history fetcher's jobs (P22). runtime/backfill.slow.test.ts and repair.slow.test.ts test complete
 * downloads.
 */
import { expect, test } from "vitest";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { Job } from "@/lib/validator/machine/state/historyState";
import { chainOf, rangeBlock } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf } from "@/lib/validator/machine/testing/testNode";
import { onBackfilled } from "./backfill";
import { RESPONSE_TIMEOUT_MS } from "./historyJob";

const CHAIN = chainOf(createTestNode().table, [["a"], ["b"]]);
const TIP = CHAIN.length;

const askedIn = (effects: readonly NodeEffect[]) =>
  effectsOf(effects, "send").flatMap(({ to, message }) => (message.type === "wantRange" ? to : []));

test("an unresponsive non-validator peer cannot prolong the download of a damaged block by reconnecting repeatedly", () => {
  const { node, link, dispatch, wait } = createTestNode({ chain: CHAIN });
  link(10);
  const effects = dispatch({ type: "history", input: { type: "damaged", height: TIP } });
  // Each connection has a new peer ID.
  for (let connection = 10; connection < 20; connection++) {
    wait(RESPONSE_TIMEOUT_MS - 1);
    effects.push(...link(connection + 1), ...dispatch({ type: "peerDown", peer: peerOf(connection) }));
  }
  expect([askedIn(effects), node.history.job]).toEqual([[peerOf(10)], null]);
});

test("a block that cannot be read from the store is downloaded again, unless its height is above the node's latest block", () => {
  const { link, dispatch } = createTestNode({ chain: CHAIN });
  link(2);
  const askedFor = (height: number) => askedIn(dispatch({ type: "history", input: { type: "damaged", height } }));
  expect([askedFor(TIP + 5), askedFor(TIP)]).toEqual([[], [peerOf(2)]]);
});

test.each([
  ["is used", TIP - 1, "check"],
  ["does not end the next peer's turn if it is useless", TIP, "peer"],
])("a response that arrives after its timeout %s", (_, start, stage) => {
  const { node, link, dispatch, wait, hear } = createTestNode({ chain: CHAIN });
  for (const other of [2, 3, 10]) link(other);
  const effects = dispatch({ type: "history", input: { type: "damaged", height: TIP } });
  wait(RESPONSE_TIMEOUT_MS);
  effects.push(...link(11));
  effects.push(...hear(2, { type: "range", from: TIP, blocks: CHAIN.slice(start).map(rangeBlock), prunedBelow: 0 }));
  expect([askedIn(effects), node.history.job?.stage.type]).toEqual([[peerOf(2), peerOf(3)], stage]);
});

test.each([32, 24])(
  "backfill that got %i of 32 large blocks next asks for half of what fits into a response",
  (got) => {
    const { node } = createTestNode();
    const job = {
      task: { type: "newest", from: 100, until: 132, count: 32 },
      beganMs: 0,
      blockBytes: 48 * 1024,
    } as Job;
    onBackfilled({ node, now: { monotonicMs: 0, wallMs: 0 }, out: [], queue: [], features: [] }, job, got);
    expect(node.history.backfill).toMatchObject({ count: 16, beyond: 0 });
  },
);
