/** Tests which peers learn of a pending transaction (P19, S40). */
import { expect, test } from "vitest";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";

const OBSERVER = 9;
const TX = txOf("pay ada");
const ORIGINS = [
  ["a validator", 2],
  ["an observer", null],
] as const;

const gossipTo = (effects: readonly NodeEffect[], peer: number) =>
  sentTo(effects, peer).flatMap(({ type }) => (type === "announce" || type === "transactions" ? type : []));

function submit(node: TestNode): NodeEffect[] {
  node.node.mempool.holdUntilMs = null;
  return node.settle(node.dispatch({ type: "submit", request: 0, txs: [TX] }));
}

const remind = (node: TestNode) => node.dispatch({ type: "timer", timer: { type: "remind" }, lateMs: 0 });

const request = (node: TestNode, from: number) =>
  gossipTo(node.hear(from, { type: "want", ids: [txIdOf(node.node.table.networkId, TX)] }), from);

test.each(ORIGINS)("%s offers what is pending to a new validator, but not to a faster observer", (_, seat) => {
  const node = createTestNode({ seat });
  submit(node);
  expect(gossipTo(node.link(OBSERVER), OBSERVER)).toEqual([]);
  expect(gossipTo(node.link(0), 0)).toEqual(["announce"]);
  expect(gossipTo(remind(node), OBSERVER)).toEqual([]);
});

test.each(ORIGINS)("%s does not give a pending transaction to an observer that knows its ID", (_, seat) => {
  const node = createTestNode({ seat });
  submit(node);
  for (const peer of [0, OBSERVER]) node.link(peer);
  expect(request(node, OBSERVER)).toEqual([]);
  expect(request(node, 0)).toEqual(["transactions"]);
});

test.each([1, 4])("a validator of %i that is linked only to an observer keeps its transactions", (n) => {
  const node = createTestNode({ n, seat: 0 });
  node.link(OBSERVER);
  expect(gossipTo([...submit(node), ...remind(node)], OBSERVER)).toEqual([]);
});

test("an observer without a link to a validator sends its transactions through another observer", () => {
  const [early, late] = [createTestNode({ seat: null }), createTestNode({ seat: null })];
  early.link(OBSERVER);
  expect(gossipTo(submit(early), OBSERVER)).toEqual(["transactions"]);
  submit(late);
  late.link(OBSERVER);
  expect(gossipTo(remind(late), OBSERVER)).toEqual(["announce"]);
  expect(request(late, OBSERVER)).toEqual(["transactions"]);
});
