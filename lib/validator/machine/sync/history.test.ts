/**
 * Tests the limits on the history fetcher's jobs (P22). runtime/backfill.slow.test.ts and repair.slow.test.ts test complete
 * downloads.
 */
import { expect, test } from "vitest";
import { peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { chainOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, effectsOf } from "@/lib/validator/machine/testing/testNode";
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
