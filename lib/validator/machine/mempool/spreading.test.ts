/** Tests how often a validator at a large table forwards the transactions submitted to it (P19). */
import { expect, test } from "vitest";
import { carrying, nullified } from "@/lib/protocol/consensus/testing/testMessages";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo } from "@/lib/validator/machine/testing/testNode";

const OTHERS = [0, 2, 3, 4, 5, 6];
const [ADA, BEN, EVE] = [txOf("pay ada"), txOf("pay ben"), txOf("pay eve")];

/** The transactions sent to each of the other validators. */
const sentIn = (effects: readonly NodeEffect[]) =>
  OTHERS.map((seat) => sentTo(effects, seat).flatMap((sent) => (sent.type === "transactions" ? sent.txs : [])));

const toAll = (...txs: (typeof ADA)[]) => OTHERS.map(() => txs);

/** Submits three transactions to a validator whose timer lag is `latenessMs`, one after the other. */
function submitThree(latenessMs: number) {
  const node = createTestNode({ n: 7, seat: 1 });
  for (const seat of OTHERS) node.link(seat);
  node.node.latenessMs = latenessMs;
  const sent = [ADA, BEN, EVE].map((tx, request) => {
    node.wait(100);
    return sentIn(node.settle(node.dispatch({ type: "submit", request, txs: [tx] })));
  });
  return { node, sent };
}

test("a validator with spare CPU time broadcasts each transaction at once", () => {
  expect(submitThree(0).sent).toEqual([toAll(ADA), toAll(BEN), toAll(EVE)]);
});

test("a busy validator broadcasts once per round, and batches the other transactions for the next round", () => {
  const { node, sent } = submitThree(10);
  expect(sent).toEqual([toAll(ADA), toAll(), toAll()]);
  expect(sentIn(node.hear(0, carrying(nullified([0, 2, 3, 4, 5], { round: 0 }))))).toEqual(toAll(BEN, EVE));
});
