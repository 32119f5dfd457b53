/** S16, P19: validators finalize transactions in the order of acceptance, under random faults and a high load. */
import { expect, test } from "vitest";
import { configOf } from "@/extras/simulator/faults/swarm";
import type { SimConfig } from "@/extras/simulator/world/config";
import { run } from "./run";

const PACE = { roundMs: 1_000, clearingMs: 0, idleMs: 250 };

/** A run without faulty validators, in which about half of the transactions are announced by ID. */
function dense(seed: number): SimConfig {
  const config = configOf(seed, 4);
  return { ...config, weak: [], chaosMs: Math.min(config.chaosMs, 6_000), load: { transactions: 200, sizeMax: 2_000 } };
}

test.each([2, 3, 4, 5, 6])("seed %i: each node's transactions become final in the order of submission", (seed) => {
  expect(run(seed, dense(seed)).violation).toBeNull();
});

test.each([2, 3, 4])(
  "seed %i: transactions that are submitted to two nodes do not reorder other transactions",
  (seed) => {
    const config = dense(seed);
    expect(run(seed, { ...config, load: { ...config.load, shared: 0.3 } }).violation).toBeNull();
  },
);

test("S25, L12: a node with a full mempool serves its clients in turn, and keeps each client's transactions in order", () => {
  const marks = new Set<string>();
  for (const seed of [1, 2, 3]) {
    const config = configOf(seed, 4, (params) => ({ ...params, maxBlockTxs: 2, ...PACE }));
    const result = run(seed, {
      ...config,
      weak: [],
      chaosMs: 4_000,
      load: { transactions: 5, sizeMax: 40, crowds: 2 },
    });
    expect(result.violation).toBeNull();
    for (const mark of Object.keys(result.marks)) marks.add(mark);
  }
  expect([...marks]).toEqual(
    expect.arrayContaining(["clients took turns", "a block made room for a waiting submission"]),
  );
});
