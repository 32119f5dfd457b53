/** P43: a revival with too few survivors begins an era, and messages of the branch that it has given up change nothing. */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { eraAt, eraOf, roundInEra } from "@/lib/protocol/chain/era";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { RevivalReport } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { forkIn } from "@/lib/protocol/consensus/state";
import { finalized, nullified } from "@/lib/protocol/consensus/testing/testMessages";
import { createTestNode, effectsOf, sentTo, type TestNode } from "@/lib/validator/machine/testing/testNode";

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
      const lists = { vouched: [], motions: [], bound: null };
      it.settle(
        it.hear(seat, { type: "standing", release, lostUntil: 4, ...lists, revival: { report: own, promised } }),
      );
    }
  };
  tell(null);
  it.settle(it.dispatch({ type: "wish", wish: { type: "revive", tipId, without: [] } }));
  tell(present(it.node.seating.requests.revival, "the request").promised);
  return it;
}

test.each<[string, Peers, number]>([
  ["too few survivors begin the next era", {}, 1],
  ["two survivors stay in their era", { report: (seat) => ({ isLost: seat > 0 }) }, 0],
  ["participants of release 2.0.0 stay in their era", { release: "2.0.0" }, 0],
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
