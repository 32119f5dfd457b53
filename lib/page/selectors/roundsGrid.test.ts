import { expect, test } from "vitest";
import { keyOf } from "@/lib/protocol/chain/testing/samples";
import { block, counted, drawn, entered, proposed, tableOf, viewOf } from "@/lib/trace/testing/samples";
import type { BlockSummary, TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { gridPlan } from "./gridPlan";
import { gridRows } from "./gridRows";
import { gridColumns, isOutdated, pausedAt, steadyView } from "./roundsGrid";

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
  { reason: 1, facts: [], cells: ["noCommit", "skip", "", ""] },
  { reason: 2, facts: [drawn(2)], cells: ["commit", "skip", "noProposal", ""] },
  { reason: 5, facts: [], cells: ["", "skip", "", ""] },
] as const)("a turn is missed only if the votes to skip say so: reason $reason", ({ reason, facts, cells }) => {
  const view = viewOf([entered(), ...facts, counted("nullify", 1, { reason }), entered(1, "nullified")]);
  expect(heads(view, 9)).toEqual(["1/0 failed", "1/1 open"]);
  expect(firstCells(view)).toEqual(cells);
});

test("a round that decides after this tab left it has not failed", () => {
  expect(heads(viewOf([...HEALTHY, entered(1, "nullified"), final(1)]), 9)).toEqual(["1/0 final"]);
});

test("blocks alone, as after a reload, show only what they prove", () => {
  const view = viewOf([final(1), final(2, { finalRound: 1 }), final(3, { finalRound: null, signers: null })]);
  expect(heads(view, 9)).toEqual(["1/0 final", "2/0 failed", "2/1 final", "3/null final"]);
  expect(firstCells(view)).toEqual(["propose finality", "finality", "finality", ""]);
  expect(gridColumns(view, 9).filter(({ isRecorded }) => isRecorded)).toEqual([]);
  expect(rowsOf(view, 1)[1]).toMatchObject({ note: "paused", lastVote: 2 });
});

test("a paused validator's gap begins after its last vote", () => {
  const view = viewOf([...HEALTHY, ...[1, 2, 3].flatMap(decided)]);
  expect(rowsOf(view, 3)[3]).toMatchObject({ note: "paused since #2", since: 2, lastVote: 1 });
});

test("a held round shows a validator as paused only within its gap", () => {
  const live = viewOf([...HEALTHY, ...[1, 2, 3].flatMap(decided)]);
  expect(pausedAt(viewOf(HEALTHY), live, [2, 3])).toEqual([]);
  expect(pausedAt(viewOf([...HEALTHY, ...decided(1)]), live, [2, 3])).toEqual([3]);
});

test("marks and buttons follow a validator to its new seat", () => {
  const validators = [...tableOf().validators.slice(1), { name: "Eve", signingKey: keyOf(9) }];
  const before = [...HEALTHY, ...decided(1)];
  const view = viewOf([...before, { type: "seated", from: 2, seat: null, validators, peers: [] }]);
  expect(firstCells(view)).toEqual(["attest finality", "propose attest finality", "attest", null]);
  expect(rowsOf(viewOf(before), 1, view).map(({ control }) => control?.seat ?? null)).toEqual([null, null, 1, null]);
});

test("a held round stays in sight, and the grid stands still once its height is decided", () => {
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
])("$screen shows $columns rounds of $seats seats", ({ parts, columns, ...room }) => {
  expect(gridPlan({ ...room, digits: 3, hasButtons: true })).toMatchObject({ parts, columns });
});
