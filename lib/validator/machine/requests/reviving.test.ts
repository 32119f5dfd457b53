/** P43: one survivor in seat 1, and what it answers to the standings of the other three. */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import type { RevivalReport, Standing } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { attested, nullifyVote, status } from "@/lib/protocol/consensus/testing/testMessages";
import { createTestNode, effectsOf, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { stuckOf, validateRevival, weakenedOf } from "./reviving";

const OTHERS = [0, 2, 3];
const BLANK: Standing = {
  type: "standing",
  release: "3.0.0",
  lostUntil: 0,
  vouched: [],
  motions: [],
  revival: null,
  bound: null,
};

function linked(): TestNode {
  const survivor = createTestNode();
  for (const seat of OTHERS) survivor.link(seat);
  return survivor;
}

/** Seats 2 and 3 have lost memory. */
function report(survivor: TestNode, seat: number, change: Partial<RevivalReport> = {}, promised: string | null = null) {
  const isLost = seat > 1;
  const own = { nonce: 1, tipId: survivor.node.core.tip.id, without: [], round: 0, vote: null, isLost, ...change };
  const effects = survivor.hear(seat, { ...BLANK, lostUntil: isLost ? 4 : 0, revival: { report: own, promised } });
  return [...effects, ...survivor.settle(effects)];
}

/** The survivor has promised the plan for round 2. */
function promising(): TestNode {
  const survivor = linked();
  for (const seat of OTHERS) report(survivor, seat);
  revive(survivor);
  return survivor;
}

const ownOf = ({ tables }: TestNode) => {
  const request = tables.requests?.items.find(({ request }) => request.type === "revive")?.request;
  return present(request?.type === "revive" ? request : null, "a stored revival");
};

test("a validator stores its promise to follow a revival plan (a restart after lost disks) before it sends that promise", () => {
  const survivor = linked();
  for (const seat of OTHERS) report(survivor, seat);
  const effects = survivor.dispatch({
    type: "operatorRequest",
    request: { type: "revive", tipId: survivor.node.core.tip.id, without: [] },
  });
  expect(effectsOf(effects, "write").map(({ batch }) => Object.keys(batch))).toEqual([["revival", "requests"]]);
  expect(sentTo(effects, 0)).toMatchObject([{ revival: { promised: null } }]);
  expect(sentTo(survivor.settle(effects), 0).at(-1)).toMatchObject({ revival: { promised: ownOf(survivor).promised } });
});

test("a validator moves a planned revival to a later round if a peer reports a higher round or a new operator request", () => {
  const survivor = promising();
  report(survivor, 0, { round: 1 });
  expect([ownOf(survivor).report.round, survivor.tables.revival?.round]).toEqual([0, 3]);
  report(survivor, 2, { nonce: 2 });
  expect([ownOf(survivor).report.round, survivor.tables.revival?.round]).toEqual([3, 5]);
});

test("a validator votes in a revival's round only after all participants have promised to follow the same plan", () => {
  const survivor = promising();
  const certificate = attested(hashOf("block"), OTHERS, { round: 2 });
  const early = [
    ...survivor.hear(0, { type: "certificate", certificate }),
    ...[0, 2].flatMap((seat) => survivor.hear(seat, { type: "vote", vote: nullifyVote(seat, { round: 2 }) })),
  ];
  expect(effectsOf(early, "write").filter(({ vote }) => vote !== null)).toEqual([]);
  const { promised } = ownOf(survivor);
  const opened = OTHERS.flatMap((seat) => report(survivor, seat, {}, promised));
  expect(effectsOf(opened, "write").flatMap(({ vote }) => vote ?? [])).toMatchObject([{ type: "nullify", round: 2 }]);
});

test("after a revival, a lagging peer gets the certificate of the block that the revival preserves, and none from an abandoned round", () => {
  const survivor = linked();
  const [carried, skipped] = [0, 1].map((round) => attested(hashOf(`block ${round}`), OTHERS, { round }));
  for (const certificate of [carried, skipped]) if (certificate) survivor.hear(0, { type: "certificate", certificate });
  const revival = { height: 1, round: 3, finalRound: 0, isOpen: true, wasLost: false };
  survivor.node.core = { ...survivor.node.core, revival };
  const sent = sentTo(survivor.hear(2, { type: "status", status: status() }), 2);
  expect(sent.filter(({ type }) => type === "certificate")).toEqual([{ type: "certificate", certificate: carried }]);
});

test("a table of four counts as stuck if two peers report a revival that the rest have not begun, but not if only one peer does", () => {
  const survivor = linked();
  const bound = { height: 1, round: 2, finalRound: null, isOpen: true, wasLost: false };
  survivor.hear(0, { ...BLANK, bound });
  expect(stuckOf(survivor.node)).toBeNull();
  survivor.hear(2, { ...BLANK, bound });
  survivor.hear(3, { ...BLANK, bound: { ...bound, isOpen: false } });
  expect(stuckOf(survivor.node)).toEqual({ lost: [], apart: [1, 3], absent: [], isCertain: true });
});

test("if all peers claim that a revival has begun, a request for a second revival is refused unless it excludes a validator", () => {
  const survivor = promising();
  const { node, table } = survivor;
  const bound = { height: 1, round: 2, finalRound: null, isOpen: true, wasLost: false };
  for (const seat of OTHERS) survivor.hear(seat, { ...BLANK, bound });
  const liar = present(table.validators[0], "seat 0").signingKey;
  expect({ stuck: stuckOf(node), weakened: weakenedOf(node) }).toMatchObject({
    stuck: null,
    weakened: { lost: [], apart: [1] },
  });
  expect(validateRevival(node, node.core.tip.id, [])).toMatch(/not stuck/);
  expect(validateRevival(node, node.core.tip.id, [liar])).toBeUndefined();
});

/** All four have opened the plan for round 2, and have then nullified that round. */
function afterFailedRound(vote: RevivalReport["vote"]): TestNode {
  const survivor = promising();
  if (vote !== null)
    survivor.settle(
      survivor.hear(0, { type: "certificate", certificate: attested(vote.blockId, OTHERS, { round: 0 }) }),
    );
  report(survivor, 0, { vote });
  const { promised } = ownOf(survivor);
  for (const seat of OTHERS) report(survivor, seat, seat === 0 ? { vote } : {}, promised);
  const bound = present(survivor.tables.revival, "an opened plan");
  for (const seat of OTHERS) survivor.hear(seat, { ...BLANK, bound: { ...bound, wasLost: seat > 1 } });
  expect(stuckOf(survivor.node)).toBeNull();
  for (const seat of OTHERS) survivor.hear(seat, { type: "vote", vote: nullifyVote(seat, { round: 2 }) });
  return survivor;
}

test("a revived table counts as stuck again if no validator supplies the possibly final block that the revival must preserve", () => {
  expect(stuckOf(afterFailedRound(null).node)).toBeNull();
  const { node } = afterFailedRound({ round: 0, blockId: hashOf("block"), hasBlock: true });
  expect(stuckOf(node)).toEqual({ lost: [2, 3], apart: [0, 1], absent: [], isCertain: true });
});

test("validators that lost their data before a revival still count as lost if the table gets stuck again at that height", () => {
  const survivor = afterFailedRound(null);
  survivor.hear(0, { ...BLANK, lostUntil: Number.MAX_SAFE_INTEGER });
  expect(stuckOf(survivor.node)).toBeNull();
  survivor.dispatch({ type: "forgot" });
  expect(stuckOf(survivor.node)?.lost).toEqual([0, 1, 2, 3]);
});

test("P41: a validator sends its release and operator requests to a peer in response to the peer's hello", () => {
  const validator = createTestNode();
  expect(sentTo(validator.link(0), 0).map(({ type }) => type)).toContain("standing");
});

const revive = (survivor: TestNode, without: readonly PublicKey[] = []) =>
  survivor.settle(
    survivor.dispatch({
      type: "operatorRequest",
      request: { type: "revive", tipId: survivor.node.core.tip.id, without },
    }),
  );

test.each<readonly [string, (survivor: TestNode) => void]>([
  [
    "reports a round number close to the maximum",
    (survivor) => report(survivor, 0, { nonce: 2, round: ROUNDS_MAX - 3 }),
  ],
  [
    "changes its request again and again",
    (survivor) => {
      for (let nonce = 2; nonce < ROUNDS_MAX / 16 + 4; nonce++) report(survivor, 0, { nonce });
    },
  ],
])("after a faulty validator %s, the other validators can still plan a revival without it", (_, lie) => {
  const survivor = promising();
  lie(survivor);
  const without = [present(survivor.table.validators[0], "the liar").signingKey];
  revive(survivor, without);
  for (const seat of [2, 3]) report(survivor, seat, { nonce: 2, without });
  expect(ownOf(survivor).promised).not.toBeNull();
  expect(roundInEra(present(survivor.tables.revival, "a promise").round)).toBeLessThan(ROUNDS_MAX / 8);
});

test("a faulty validator that reports ever higher rounds cannot exhaust the round numbers: a revival that excludes it is still planned", () => {
  const survivor = promising();
  for (let round = 253; round < ROUNDS_MAX; round += 256) {
    revive(survivor);
    report(survivor, 0, { round });
  }
  const used = present(survivor.tables.revival, "a promise").round;
  expect(used).toBeGreaterThan(ROUNDS_MAX / 2);
  const without = [present(survivor.table.validators[0], "the liar").signingKey];
  revive(survivor, without);
  for (const seat of [2, 3]) report(survivor, seat, { nonce: 2, without });
  expect(ownOf(survivor).promised).not.toBeNull();
  expect(survivor.tables.revival?.round).toBe(ROUNDS_MAX + used + 2);
});

test("a revival plan may jump ahead by at most 256 rounds for each operator request, even if peers report a higher round", () => {
  const survivor = promising();
  report(survivor, 0, { round: 200 });
  const { promised } = ownOf(survivor);
  for (const seat of OTHERS) report(survivor, seat, seat === 0 ? { round: 200 } : {}, promised);
  expect(survivor.tables.revival).toMatchObject({ round: 202, isOpen: true });
  for (const seat of OTHERS) report(survivor, seat, { nonce: 2, round: 600 });
  revive(survivor);
  expect(survivor.tables.revival?.round).toBe(202);
  revive(survivor);
  expect(survivor.tables.revival?.round).toBe(602);
});

test("a revival plan uses a peer's reported finality vote only after a certificate shows that a quorum attested the block", () => {
  const survivor = linked();
  const blockId = hashOf<BlockId>("block");
  for (const seat of OTHERS) report(survivor, seat, seat === 0 ? { vote: { round: 0, blockId, hasBlock: true } } : {});
  revive(survivor);
  expect(survivor.tables.revival).toBeUndefined();
  survivor.settle(survivor.hear(0, { type: "certificate", certificate: attested(blockId, OTHERS, { round: 0 }) }));
  expect(survivor.tables.revival).toMatchObject({ finalRound: 0 });
});
