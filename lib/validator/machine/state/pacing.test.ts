import { expect, test } from "vitest";
import { carrying, nullified } from "@/lib/protocol/consensus/testing/testMessages";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode, sentTo } from "@/lib/validator/machine/testing/testNode";
import type { NodeEffect } from "./effect";
import { proposalDelayMs } from "./pacing";

const [ADA, BEN, EVE] = [txOf("pay ada"), txOf("pay ben"), txOf("pay eve")];

/** A validator whose timer lag is `lagMs`, and which has low-latency links to `near` of the other validators. */
function validatorAt(n: number, near: number, lagMs: number) {
  const node = createTestNode({ n, seat: 1 });
  for (let seat = 0; seat < n; seat++) if (seat !== 1) node.link(seat);
  for (const peer of [...node.node.peers.keys()].slice(0, near)) node.dispatch({ type: "near", peer });
  node.node.latenessMs = lagMs;
  const forwarded = (effects: NodeEffect[]) =>
    sentTo(node.settle(effects), 0).flatMap((sent) => (sent.type === "transactions" ? sent.txs : []));
  /** Submits a transaction 100 ms after the previous one, and returns the transactions that are forwarded. */
  function submit(tx: typeof ADA, request = 0) {
    node.wait(100);
    return forwarded(node.dispatch({ type: "submit", request, txs: [tx] }));
  }
  const submitPair = () => forwarded(node.dispatch({ type: "submit", request: 9, txs: [ADA, txOf("pay dee")] }));
  return { node, forwarded, submit, submitPair };
}

test.each([
  ["a little CPU load", 3, 2],
  ["a saturated CPU, whose submissions come one by one,", 2, 10],
  ["a saturated CPU and mostly distant peers", 1, 10],
])("P19: a validator with %s forwards each submission without waiting for the next round", (_, near, lagMs) => {
  expect([ADA, BEN, EVE].map(validatorAt(4, near, lagMs).submit)).toEqual([[ADA], [BEN], [EVE]]);
});

test("P19: a CPU-bound validator with low-latency peers forwards its first batch, and batches the rest until the next round", () => {
  const { node, forwarded, submit, submitPair } = validatorAt(4, 2, 10);
  expect(submitPair()).toHaveLength(2);
  expect([BEN, EVE].map(submit)).toEqual([[], []]);
  expect(forwarded(node.hear(0, carrying(nullified([0, 2, 3], { round: 0 }))))).toEqual([BEN, EVE]);
});

test("P19: a CPU-bound validator forwards its batched submissions after 300 ms if the round has not ended", () => {
  const { node, forwarded, submit, submitPair } = validatorAt(4, 3, 10);
  submitPair();
  expect(submit(BEN)).toEqual([]);
  node.wait(200);
  expect(forwarded(node.dispatch({ type: "timer", timer: { type: "admission" }, lateMs: 10 }))).toEqual([BEN]);
});

test.each([
  [4, 3, 30],
  [7, 6, 52.5],
  [16, 15, 75],
  [16, 7, 75],
])(
  "P7: at a table of %i, a CPU-bound validator with %i low-latency peers waits %i ms before it proposes",
  (n, near, delayMs) => {
    const { node, submit } = validatorAt(n, near, 10);
    // Without submissions of its own, a validator does not expect batches from the others either.
    expect(proposalDelayMs(node.node)).toBe(75);
    submit(ADA);
    expect(proposalDelayMs(node.node)).toBe(delayMs);
  },
);

test.each([
  ["small", 100],
  ["2,000-byte", 2_000],
])(
  "P23: a validator that exchanges a stream of %s transactions with a peer sends at most 200 gossip messages a second",
  (_, bytes) => {
    const at = (seat: number) => createTestNode({ seat, params: { maxBlockTxs: 1_000 } });
    const nodes = [at(0), at(1)] as const;
    let messages = 0;
    function deliver(from: 0 | 1, effects: NodeEffect[]): void {
      const to = from === 0 ? 1 : 0;
      for (const message of sentTo([...effects, ...nodes[from].settle(effects)], to)) {
        if (message.type !== "announce" && message.type !== "want" && message.type !== "transactions") continue;
        if (from === 0) messages++;
        deliver(to, nodes[to].hear(from, message));
      }
    }
    nodes[0].link(1);
    nodes[1].link(0);
    // Each validator gets 200 submissions per second. The first second uses up the burst, and the next one is counted.
    for (let request = 0; request < 400; request++) {
      if (request === 200) messages = 0;
      for (const seat of [0, 1] as const) {
        nodes[seat].wait(5);
        deliver(seat, nodes[seat].dispatch({ type: "submit", request, txs: [txOf(`${seat} ${request}`, bytes)] }));
      }
    }
    expect(messages).toBeGreaterThan(100);
    expect(messages).toBeLessThanOrEqual(200);
  },
);
