/** P19: a busy validator of a large table with near peers sends its transactions through the proposer. */

import { expect, test } from "vitest";
import { committerOf } from "@/lib/protocol/chain/delegation";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { carrying, commitment, nullified, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { FEATURES } from "@/lib/validator/machine/features";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo } from "@/lib/validator/machine/testing/testNode";
import { onRoundBegan } from "./spreading";

const OWN = 3;
const OTHERS = [0, 1, 2, 4, 5, 6];
const ADA = txOf("pay ada");

function busyValidator() {
  const node = createTestNode({ n: 7, seat: OWN });
  for (const seat of OTHERS) node.link(seat);
  for (const seat of OTHERS) node.dispatch({ type: "near", peer: peerOf(seat) });
  node.node.latenessMs = 10;
  /** The seats to which these effects, and those that follow from them, send transactions. */
  function receiversOf(effects: readonly NodeEffect[]): number[] {
    const all = [...effects, ...node.settle(effects)];
    return OTHERS.filter((seat) =>
      sentTo(all, seat).some(({ type }) => type === "transactions" || type === "announce"),
    );
  }
  return {
    node,
    receiversOf,
    submit: (...txs: Transaction[]) => receiversOf(node.dispatch({ type: "submit", request: 0, txs })),
    draw: (proposer: number) =>
      receiversOf(node.hear(committerOf(node.table, 1, 0), carrying(commitment(node.table, proposer, { round: 0 })))),
  };
}

test("a busy validator holds a transaction, sends it only to the proposer once known, and broadcasts it if the round fails", () => {
  const { node, receiversOf, submit, draw } = busyValidator();
  expect([submit(ADA), draw(5)]).toEqual([[], [5]]);
  expect(receiversOf(node.hear(0, carrying(nullified([0, 1, 2, 4, 5], { round: 0 }))))).toEqual(OTHERS);
});

test.each([
  ["a large transaction", [txOf("large", 2_000)]],
  ["a large batch", Array.from({ length: 9 }, (_, at) => txOf(`pay ${at}`))],
])("a busy validator broadcasts %s at once, without waiting to learn the proposer", (_, txs) => {
  expect(busyValidator().submit(...txs)).toEqual(OTHERS);
});

test("a busy validator broadcasts a transaction if it has no connection to the proposer", () => {
  const { node, submit, draw } = busyValidator();
  node.dispatch({ type: "peerDown", peer: peerOf(5) });
  expect([submit(ADA), draw(5)]).toEqual([[], [0, 1, 2, 4, 6]]);
});

test("a busy validator that holds a transaction for a still unknown proposer broadcasts it after two whole rounds", () => {
  const { node, receiversOf, submit } = busyValidator();
  submit(ADA);
  function beginRound(): number[] {
    const out: NodeEffect[] = [];
    onRoundBegan({ node: node.node, now: { monotonicMs: 0, wallMs: 0 }, out, queue: [], features: FEATURES });
    return receiversOf(out);
  }
  expect([beginRound(), beginRound(), beginRound()]).toEqual([[], [], OTHERS]);
});

test("a validator that holds a transaction for the proposer broadcasts it as soon as its CPU load drops", () => {
  const { node, receiversOf, submit } = busyValidator();
  submit(ADA);
  node.node.latenessMs = 0;
  expect(receiversOf(node.dispatch({ type: "exitIdle" }))).toEqual(OTHERS);
});

test("a busy validator that becomes the proposer sends the block's transactions ahead of the proposal", () => {
  const { node, submit, draw } = busyValidator();
  expect([submit(ADA), draw(OWN)]).toEqual([[], []]);
  node.wait(100);
  const effects = node.dispatch({ type: "timer", timer: { type: "gather" }, lateMs: 10 });
  const sent = sentTo([...effects, ...node.settle(effects)], 0);
  expect(sent.slice(0, 2)).toMatchObject([{ type: "transactions", txs: [ADA] }, { type: "proposal" }]);
});
