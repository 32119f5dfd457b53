import { expect, test } from "vitest";
import { phaseCards } from "@/components/learn/selectors/phaseCards";
import { PRESETS } from "@/lib/protocol/chain/params";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { block, counted, drawn, entered, peerUp, proposed, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { explain, headline, plain } from "./explain";
import { lingerMs, shownRound } from "./shownRound";

function shownAt(ms: number, steps: readonly TraceFact[]) {
  const view = viewOf(steps);
  const round = shownRound(view, lingerMs(view, STARTED_MS + ms) > 0);
  return { ...round, headline: plain(headline(round, view), 0) };
}

const SIGNED = [entered(), drawn(2), proposed(2), counted("finality", 1)];
const NEXT: TraceFact[] = [...SIGNED, { type: "final", block: block(1), synced: false }, entered(0, "decided", 2)];
const SKIPPED: TraceFact[] = [{ type: "skipped", height: 2, round: 0, seat: 1 }, entered(1, "nullified", 2)];

test.each<[string, number, TraceFact[], unknown[]]>([
  ["the finished round during the pause that begins the next round", 900, NEXT, [1, 0, "final"]],
  ["the finished round even if the next commitment arrives early", 900, [...NEXT, drawn(3)], [1, 0, "final"]],
  ["the finished round even if a silent leader's round is skipped", 900, [...NEXT, ...SKIPPED], [1, 0, "final"]],
  ["the finished round while the next commitment is in transit", 1_100, NEXT, [1, 0, "final"]],
  ["the next round after that round's initial pause", 1_100, [...NEXT, drawn(3)], [2, 0, null]],
  ["the next round when the commitment is late", 1_500, NEXT, [2, 0, null]],
  ["the next round once a block is proposed", 900, [...NEXT, proposed(3)], [2, 0, null]],
  ["the next round in a paused tab", 900, [...NEXT, { type: "mode", mode: { type: "paused" } }], [2, 0, null]],
  ["the next round once that round has failed", 900, [...NEXT, entered(1, "nullified", 2)], [2, 0, "failed"]],
])("after a block is finalized, the page shows %s", (_, ms, steps, wanted) => {
  const { height, round, outcome } = shownAt(ms, steps);
  expect([height, round, outcome]).toEqual(wanted);
});

test("at the Fast pace the finished round stays, unless the next round is stuck or the viewer has slowed time", () => {
  const view = viewOf([...NEXT, drawn(3), proposed(3)]);
  const fast = { ...view, table: view.table && { ...view.table, params: PRESETS.fast } };
  expect(lingerMs(fast, STARTED_MS + 300)).toBeGreaterThan(0);
  expect(lingerMs(fast, STARTED_MS + 2_000)).toBe(0);
  expect(lingerMs(fast, STARTED_MS + 300, false)).toBe(0);
});

test("a final round has each signer of its certificate once", () => {
  expect(shownAt(900, NEXT).finality?.map(({ seat }) => seat)).toEqual([1, 0, 2]);
});

test("the headline names the committer and then its draw, and stays until the next round is shown", () => {
  expect(shownAt(0, [entered()]).headline).toBe("Block 1: Ada is due to draw the proposer.");
  expect(shownAt(0, [entered(), { type: "mode", mode: { type: "paused" } }]).headline).toBe("");
  expect(shownAt(0, [entered(), drawn(0)]).headline).toBe(
    "Block 1: VRF commitment 0x9f…c2 mod 4 = 0, so Ada is proposer.",
  );
  expect(shownAt(0, [entered(), entered(1, "nullified")]).headline).toBe("Block 1: Ada was due to draw the proposer.");
  for (let count = 2; count <= NEXT.length; count++)
    expect(shownAt(900, NEXT.slice(0, count)).headline).toBe(
      "Block 1: VRF commitment 0x9f…c2 mod 4 = 2, so Cai is proposer.",
    );
});

test.each<[number, TraceFact[], string]>([
  [1, [], "Ada is the committer. This tab watches without a link to Ada, so it may not see the draw."],
  [0, [], "Ada is due to draw the proposer. Ada is the committer. Without its commitment"],
  [0, [drawn(2)], "without a link to Cai, so it may not see the proposal."],
  [2, [drawn(2)], "Cai must propose a block."],
])("an observer calls a message due only if it has a link to the sender (%#)", (linked, steps, words) => {
  const view = viewOf([peerUp(linked), entered(), ...steps], { seat: null });
  const [round, nowMs] = [shownRound(view, false), STARTED_MS + 4_500];
  expect(plain([...headline(round, view), " ", ...explain(view, nowMs)], nowMs)).toContain(words);
  expect(phaseCards(round, view, "commit").step).toBe(linked === 0 ? "commit" : null);
});
