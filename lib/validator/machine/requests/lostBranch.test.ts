/** P43: a revival with too few survivors begins an era, and messages of the branch that it has given up change nothing. */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { eraAt, eraOf, roundInEra } from "@/lib/protocol/chain/era";
import type { BlockId, PublicKey } from "@/lib/protocol/chain/ids";
import type { RevivalReport } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { forkIn } from "@/lib/protocol/consensus/state";
import { finalized, nullified, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import { createTestNode, effectsOf, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";
import { stuckOf, validateRevival } from "./reviving";

const OTHERS = [0, 2, 3];
const [LOST, KEPT, FORKED] = [hashOf<BlockId>("lost"), hashOf<BlockId>("kept"), hashOf<BlockId>("forked")];

interface Peers {
  readonly release?: string;
  readonly report?: (seat: number) => Partial<RevivalReport>;
}

function linked(): TestNode {
  const it = createTestNode();
  for (const seat of OTHERS) it.link(seat);
  return it;
}

/** Seat 1 asks for a revival, and the others, which have lost memory unless `report` says otherwise, promise what it promises. */
function revived({ release = "3.0.0", report }: Peers = {}, it = linked()): TestNode {
  const tipId = it.node.core.tip.id;
  const tell = (promised: string | null): void => {
    for (const seat of OTHERS) {
      const own = { nonce: 1, tipId, without: [], round: 0, vote: null, isLost: true, ...report?.(seat) };
      const lists = { vouched: [], motions: [], bound: null, lostUntil: own.isLost ? 4 : 0 };
      it.settle(it.hear(seat, { type: "standing", release, ...lists, revival: { report: own, promised } }));
    }
  };
  tell(null);
  it.settle(it.dispatch({ type: "operatorRequest", request: { type: "revive", tipId, without: [] } }));
  tell(present(it.node.seating.requests.revival, "the request").promised);
  return it;
}

test.each<[string, Peers, number]>([
  ["too few survivors begin the next era", {}, 1],
  ["two survivors stay in their era", { report: (seat) => ({ isLost: seat > 0 }) }, 0],
  [
    "two survivors need no upgrade from release 2.0.0",
    { release: "2.0.0", report: (seat) => ({ isLost: seat > 0 }) },
    0,
  ],
  ["a reported era is not used again", { report: () => ({ round: 7 * ROUNDS_MAX }) }, 8],
])("in a revival, %s", (_, peers, era) => {
  const { round } = revived(peers).node.core.current;
  expect([eraOf(round), roundInEra(round)]).toEqual([era, 2]);
});

test("a later hour gives a later era, so that a second revival from the same backup does not repeat the first one's", () => {
  const [first, second] = [Date.UTC(2030, 0, 1, 10, 59), Date.UTC(2030, 0, 1, 11, 59)];
  expect(eraAt(second)).toBe(eraAt(first) + 1);
});

test("one participant cannot lead a revival with enough survivors into another era", () => {
  const it = revived({ report: (seat) => (seat === 0 ? { isLost: false, round: ROUNDS_MAX } : {}) });
  expect(it.tables.revival).toBeUndefined();
});

test.each([
  ["a finality certificate of the current height", finalized(LOST, [0, 1, 2], { round: 5 })],
  ["a finality certificate of a later height", finalized(LOST, [0, 1, 2], { height: 9, round: 0 })],
  ["a nullification certificate", nullified([0, 1, 2], { round: 2 })],
])("after a revival, %s from the lost branch changes nothing", (_, certificate) => {
  const it = revived();
  const before = it.node.core;
  it.hear(0, { type: "certificate", certificate });
  expect([it.node.core, it.node.sync.goal]).toEqual([before, 0]);
});

test("a revival drops the decision for a lost block that no peer can deliver", () => {
  const it = linked();
  it.hear(0, { type: "certificate", certificate: finalized(LOST, OTHERS, { round: 0 }) });
  expect(revived({}, it).node.core.current).toMatchObject({ decision: null, round: ROUNDS_MAX + 2 });
});

test("a second final block in the revival's era halts the validator, which tells its peers before it writes", () => {
  const it = revived();
  const { round } = it.node.core.current;
  const show = (blockId: BlockId, at: number) =>
    it.hear(0, { type: "certificate", certificate: finalized(blockId, OTHERS, { round: at }) });
  show(KEPT, round);
  show(LOST, 0);
  expect(forkIn(it.node.core)).toBeUndefined();
  const effects = show(FORKED, round + 1);
  expect(sentTo(effects, 2)).toMatchObject([{ certificate: { blockId: KEPT } }, { certificate: { blockId: FORKED } }]);
  expect(effects.at(-1)).toBe(effectsOf(effects, "write").find(({ batch }) => batch.fork));
});

const LOST_STORE = { type: "standing", release: "3.0.0", lostUntil: 4, vouched: [], motions: [], bound: null } as const;

function report(it: TestNode, seat: number, changes: Partial<RevivalReport> = {}): void {
  const own = { nonce: 1, tipId: it.node.core.tip.id, without: [], round: 0, vote: null, isLost: true, ...changes };
  it.settle(it.hear(seat, { ...LOST_STORE, revival: { report: own, promised: null } }));
}

const ask = (it: TestNode, without: readonly PublicKey[] = []) =>
  it.settle(it.dispatch({ type: "operatorRequest", request: { type: "revive", tipId: it.node.core.tip.id, without } }));

const promisedEra = ({ tables }: TestNode) => tables.revival && eraOf(tables.revival.round);

/** Seat 1 has asked for a revival, and all others but seat 0 have asked too. */
function asked(changes: Partial<RevivalReport> = {}): TestNode {
  const it = linked();
  for (const seat of [2, 3]) report(it, seat, changes);
  ask(it);
  return it;
}

test("a liar that keeps asking anew cannot lead a participant through the eras", () => {
  const it = asked();
  for (let nonce = 1; nonce <= 20; nonce++) report(it, 0, { nonce, round: nonce * 200 * ROUNDS_MAX });
  expect(promisedEra(it)).toBe(201);
});

test("a repeated request reaches the era to which a liar has led another participant", () => {
  const it = asked();
  report(it, 0, { round: 255 * ROUNDS_MAX });
  expect(promisedEra(it)).toBeUndefined();
  ask(it);
  expect(promisedEra(it)).toBe(256);
});

test("a participant whose clock was far behind follows the plan once its clock is right", () => {
  const nonce = Date.UTC(2030, 0, 1);
  const it = asked({ nonce });
  report(it, 0, { nonce });
  expect(promisedEra(it)).toBeUndefined();
  it.wait(nonce - it.table.genesis.genesisTimeMs);
  report(it, 0, { nonce });
  expect(promisedEra(it)).toBe(eraAt(nonce));
});

test("a revival that may lose blocks is refused while a participant runs release 2.0.0, which has no eras", () => {
  const it = linked();
  for (const seat of OTHERS) it.hear(seat, { ...LOST_STORE, release: seat ? "3.0.0" : "2.0.0", revival: null });
  const refusal = (without: readonly PublicKey[]) => validateRevival(it.node, it.node.core.tip.id, without);
  expect(refusal([])).toMatch(/release 2\.0\.0 in seat 0/);
  expect(refusal([present(it.table.validators[0], "seat 0").signingKey])).toBeUndefined();
});

test("a participant that claims an old release after the request cannot keep the revival in its era", () => {
  const it = asked();
  const own = { nonce: 1, tipId: it.node.core.tip.id, without: [], round: 0, vote: null, isLost: true };
  it.settle(it.hear(0, { ...LOST_STORE, release: "2.0.0", revival: { report: own, promised: null } }));
  expect(promisedEra(it)).toBe(1);
});

test.each<[string, (it: TestNode, show: () => void) => void]>([
  ["leaves", (it) => it.dispatch({ type: "peerDown", peer: peerOf(9) })],
  [
    "repeats it, but delivers no block",
    (it, show) => {
      it.wait(6_000);
      show();
      show();
    },
  ],
])("an observer that shows a lost certificate and %s cannot prevent the revival", (_, then) => {
  const it = linked();
  for (const seat of OTHERS) report(it, seat);
  it.link(9);
  const show = () => it.hear(9, { type: "certificate", certificate: finalized(LOST, OTHERS, { height: 9, round: 0 }) });
  show();
  expect(stuckOf(it.node)).toBeNull();
  then(it, show);
  expect(revived({}, it).node.core.current.round).toBe(ROUNDS_MAX + 2);
});
