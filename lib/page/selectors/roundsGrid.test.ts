import { expect, test } from "vitest";
import { gapsAroundMissedTurns, withAbsences, withStopped } from "@/components/rounds/selectors/gridGaps";
import { gridRows } from "@/components/rounds/selectors/gridRows";
import { statementsOf } from "@/components/rounds/selectors/signed";
import { present } from "@/lib/base/assert";
import { hexId, keyOf } from "@/lib/protocol/chain/testing/samples";
import { block, counted, drawn, entered, peerUp, proposed, tableOf, viewOf } from "@/lib/trace/testing/samples";
import type { BlockSummary, TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { gridPlan } from "./gridPlan";
import { fixedColumns, gridColumns, isOutdated, pausedAt, steadyView } from "./roundsGrid";

const final = (height: number, about?: Partial<BlockSummary>): TraceFact => ({
  type: "final",
  block: block(height, about),
  synced: false,
});
const decided = (height: number) => [final(height), entered(0, "decided", height + 1)];
const HEALTHY = [entered(), drawn(2), proposed(2), ...[0, 1, 2, 3].map((seat) => counted("attest", seat))];
const FIRST = { height: 1, round: 0 };
const heads = (...given: Parameters<typeof gridColumns>) =>
  gridColumns(...given).map(({ height, round, outcome }) => `${height}/${round} ${outcome}`);
const firstCells = (view: View) => gridColumns(view, 9)[0]?.cells.map((marks) => marks?.join(" ") ?? null);
const rowsOf = (view: View, paused: number, live = view) =>
  gridRows(view, live, { members: [], online: null }, [{ seat: paused, isPaused: true }]);

test("a final round is one column, before and after the next height begins", () => {
  const before = viewOf([...HEALTHY, final(1)]);
  const after = viewOf([...HEALTHY, ...decided(1)]);
  expect(heads(before, 9)).toEqual(["1/0 final"]);
  expect(heads(after, 9)).toEqual(["1/0 final", "2/0 open"]);
  for (const view of [before, after])
    expect(firstCells(view)).toEqual([
      "commit attest finality",
      "attest finality",
      "propose attest finality",
      "attest",
    ]);
});

test.each([
  { cause: "no commitment", blamed: "the committer", reason: 1, facts: [], cells: ["noCommit", "skip", "", ""] },
  {
    cause: "no proposal",
    blamed: "the proposer",
    reason: 2,
    facts: [drawn(2)],
    cells: ["commit", "skip", "noProposal", ""],
  },
  { cause: "too few votes", blamed: "no validator", reason: 5, facts: [], cells: ["", "skip", "", ""] },
] as const)(
  "after a vote to give up the round for $cause, the grid marks $blamed as having missed its turn",
  ({ reason, facts, cells }) => {
    const view = viewOf([entered(), ...facts, counted("nullify", 1, { reason }), entered(1, "nullified")]);
    expect(heads(view, 9)).toEqual(["1/0 failed", "1/1 open"]);
    expect(firstCells(view)).toEqual(cells);
  },
);

test("a round is shown as final, not failed, if it finalizes its block after this tab has entered the next round", () => {
  expect(heads(viewOf([...HEALTHY, entered(1, "nullified"), final(1)]), 9)).toEqual(["1/0 final"]);
});

test("with blocks but no recorded votes, as after a reload, the grid shows only what the blocks prove", () => {
  const view = viewOf([final(1), final(2, { finalRound: 1 }), final(3, { finalRound: null, signers: null })]);
  expect(heads(view, 9)).toEqual(["1/0 final", "2/0 failed", "2/1 final", "3/null final"]);
  expect(firstCells(view)).toEqual(["propose finality", "finality", "finality", ""]);
  expect(gridColumns(view, 9).filter(({ isRecorded }) => isRecorded)).toEqual([]);
  expect(rowsOf(view, 1)[1]).toMatchObject({ note: "paused", lastVote: 2 });
});

test("a validator's last vote does not date a pause that the page did not see begin", () => {
  const view = viewOf([...HEALTHY, ...[1, 2, 3].flatMap(decided)]);
  expect(rowsOf(view, 3)[3]).toMatchObject({ note: "paused", since: null, lastVote: 1 });
});

test("a past round shows a paused validator as paused only after the validator's last vote", () => {
  const live = viewOf([...HEALTHY, ...[1, 2, 3].flatMap(decided)]);
  expect(pausedAt(viewOf(HEALTHY), live, [2, 3])).toEqual([]);
  expect(pausedAt(viewOf([...HEALTHY, ...decided(1)]), live, [2, 3])).toEqual([3]);
});

test("after a validator set change, the grid shows a validator's votes and buttons in the row of its new seat", () => {
  const validators = [...tableOf().validators.slice(1), { name: "Eve", signingKey: keyOf(9) }];
  const before = [...HEALTHY, ...decided(1)];
  const view = viewOf([...before, { type: "seated", from: 2, seat: null, validators, peers: [] }]);
  expect(firstCells(view)).toEqual(["attest finality", "propose attest finality", "attest", null]);
  expect(rowsOf(viewOf(before), 1, view).map(({ control }) => control?.seat ?? null)).toEqual([null, null, 1, null]);
});

test("a round that the user selects stays visible, and the grid stops advancing once that round's height is final", () => {
  const open = viewOf(HEALTHY);
  const next = viewOf([...HEALTHY, ...decided(1)]);
  const late = viewOf([...HEALTHY, ...[1, 2, 3].flatMap(decided)]);
  expect(heads(late, 2)).toEqual(["3/0 final", "4/0 open"]);
  expect(heads(late, 2, FIRST)).toEqual(["1/0 final", "2/0 final"]);
  expect(steadyView(FIRST, open, next, open)).toBe(next);
  expect(steadyView(FIRST, next, late, open)).toBe(next);
  const outdated = (live: View) => gridColumns(next, 2).map((it) => isOutdated(it, FIRST, live));
  expect(outdated(next)).toEqual([false, false]);
  expect(outdated(late)).toEqual([false, true]);
});

test.each([
  { screen: "a phone", widthRem: 22.3, seats: 8, isTouched: true, parts: 1, columns: 4 },
  { screen: "a laptop", widthRem: 32, seats: 4, isTouched: false, parts: 1, columns: 6 },
  { screen: "a projector", widthRem: 42, seats: 30, isTouched: false, parts: 2, columns: 5 },
])("on $screen, the grid of votes has room for $columns rounds of $seats validators", ({ parts, columns, ...room }) => {
  expect(gridPlan({ ...room, digits: 3, hasButtons: true })).toMatchObject({ parts, columns });
});

const LINKED = [1, 2, 3].map(peerUp);
/** Dee's cells in the decided rounds. */
const cellsOfDee = (view: View, paused: number, gaps = gapsAroundMissedTurns(view)) =>
  gridColumns(view, 9)
    .slice(0, -1)
    .map((it) => withAbsences(it, rowsOf(view, paused), gaps).cells[3]?.join(" "));
const NOBODY = -1;

test("a vote that is missing from a finalized round is shown as “not needed” only if its validator is known to be online", () => {
  const facts = [...HEALTHY.slice(0, -1), ...decided(1)];
  expect(cellsOfDee(viewOf([...LINKED, ...facts]), NOBODY)).toEqual(["spareAttest spareFinality"]);
  expect(cellsOfDee(viewOf(facts), NOBODY)).toEqual([""]);
});

test("a vote is shown as “not needed” only beside a quorum of its kind", () => {
  const twoAttest = [...LINKED, ...HEALTHY.slice(0, -2)];
  expect(cellsOfDee(viewOf([...twoAttest, ...decided(1)]), NOBODY)).toEqual(["spareFinality"]);
  const unsigned = [final(1, { signers: null }), entered(0, "decided", 2)];
  expect(cellsOfDee(viewOf([...twoAttest, ...unsigned]), NOBODY)).toEqual([""]);
});

test("a pause is marked from the height at which the page saw it start, and stays marked after Resume", () => {
  const [paused, resumed] = [
    [1, 2, 3],
    [1, 2, 3, 4, 5],
  ].map((heights) => viewOf([...LINKED, ...HEALTHY, ...heights.flatMap(decided)])) as [View, View];
  const ranAt = new Map([[keyOf(3), 3]]);
  const rows = gridRows(paused, paused, { members: [], online: null }, [{ seat: 3, isPaused: true }], ranAt);
  const gaps = withStopped(withStopped([], rows, paused.height), rowsOf(resumed, NOBODY), resumed.height);
  const spare = "spareFinality";
  expect(cellsOfDee(resumed, NOBODY, gaps)).toEqual(["attest spareFinality", spare, "paused", "commit paused", spare]);
});

test("a validator that missed its turn is marked as stopped between its last and next votes", () => {
  const missed = [{ ...counted("nullify", 1), height: 4 } as TraceFact, entered(1, "nullified", 4)];
  const after = [final(4, { finalRound: 1 }), entered(0, "decided", 5), final(5, { signers: [0, 1, 3] })];
  const view = viewOf([...LINKED, ...HEALTHY, ...[1, 2, 3].flatMap(decided), ...missed, ...after]);
  expect(gapsAroundMissedTurns(view)).toEqual([{ signingKey: keyOf(3), from: 2, to: 4, mark: "stopped" }]);
});

test("frozen grid columns keep their positions and votes while the chain advances", () => {
  const drawn = gridColumns(viewOf([...HEALTHY, ...decided(1)]), 3);
  const later = (blocks: number) =>
    viewOf([...HEALTHY, ...Array.from({ length: blocks }, (_, at) => decided(at + 1)).flat()]);
  const standing = fixedColumns(fixedColumns(drawn, later(5), 3), later(99), 3);
  expect(standing.map(({ height, outcome, isRecorded }) => [height, outcome, isRecorded])).toEqual(
    [1, 2, 3].map((height) => [height, "final", true]),
  );
});

test("attestations of two different blocks are labelled A and B, and each cell's details say what was signed", () => {
  const other = { ...counted("attest", 1), blockId: hexId(0xb0) } as TraceFact;
  const view = viewOf([entered(), drawn(2), proposed(2), counted("attest", 0), other]);
  expect(firstCells(view)).toEqual(["commit attest A", "attest B", "propose", ""]);
  const said = (seat: number) => statementsOf(view, present(gridColumns(view, 9)[0], "a column"), seat);
  expect(said(1)).toMatchObject([{ text: "Ben attested block b0b0 at height 1, round 0." }]);
  expect(said(0)[0]?.details.at(-1)).toEqual(["Draw", "0x9f…c2 mod 4 = 2, the seat of Cai"]);
});

test("a final block shows its committer's mark, even if the commitment did not arrive here", () => {
  expect(firstCells(viewOf([entered(), ...decided(1)], { seat: null }))?.[0]).toContain("commit");
});
