/** Tests when a validator considers another validator absent (P31). */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { withSet } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { contextAt, createTestNode, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { isAway } from "./absence";
import { renewSeating } from "./seating";

const AWAY_MS = 120_000;

/** Creates a validator in seat 1 of 4, connected to all other validators. The test controls the validator's clock. */
function begin(): TestNode & { now(): number; look(ms: number): void } {
  const own = createTestNode({ params: { awayMs: AWAY_MS } });
  for (const seat of [0, 2, 3]) own.link(seat);
  return {
    ...own,
    now: () => own.node.seating.awakeMs,
    /** Advances the clock by `ms`, finalizes a block, and checks for absent validators. */
    look(ms) {
      own.wait(ms);
      own.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 });
      own.node.seating.decidedMs = own.node.seating.awakeMs;
    },
  };
}

test("a validator that sends nothing while blocks are finalized eventually counts as absent", () => {
  const { node, look, now } = begin();
  for (let ms = 0; ms < AWAY_MS - 5_000; ms += 5_000) look(5_000);
  expect(isAway(node, 2, now())).toBe(false);
  look(5_000);
  expect(isAway(node, 2, now())).toBe(true);
});

test("time during which this validator was suspended does not count towards a peer's absence", () => {
  const { node, look, now } = begin();
  look(2 * AWAY_MS);
  expect([0, 2, 3].filter((seat) => isAway(node, seat, now()))).toEqual([]);
  for (let ms = 0; ms < AWAY_MS; ms += 5_000) look(5_000);
  expect(isAway(node, 2, now())).toBe(true);
});

test("a new validator's absence is measured from when it got its seat", () => {
  const { node, look, now } = begin();
  for (let ms = 0; ms < 2 * AWAY_MS; ms += 5_000) look(5_000);
  const before = node.table;
  const newcomer = {
    signingKey: hashOf("signs") as string as PublicKey,
    vrfKey: hashOf("draws") as string as PublicKey,
    name: "Eve",
  };
  node.table = withSet(before, { from: 9, seats: before.validators.with(2, newcomer) });
  renewSeating(contextAt(node, now()), before);
  look(5_000);
  expect([2, 3].map((seat) => isAway(node, seat, now()))).toEqual([false, true]);
  expect(present(node.table.validators[2], "the newcomer").name).toBe("Eve");
});

test("a validator starts timing its peers' absence once a validator set change leaves it connected to a quorum", () => {
  const { node, link, dispatch } = createTestNode({ params: { awayMs: AWAY_MS } });
  link(0);
  const before = node.table;
  expect(node.seating.watchingSinceMs).toBeNull();
  node.table = withSet(before, { from: 9, seats: before.validators.slice(0, 2) });
  renewSeating(contextAt(node, node.seating.awakeMs), before);
  dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 });
  expect(node.seating.watchingSinceMs).toBe(node.seating.awakeMs);
});
