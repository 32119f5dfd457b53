import { expect, test } from "vitest";
import { silencesOf } from "@/components/inspect/selectors/silences";
import { timelineOf } from "@/components/timeline/selectors/timeline";
import { keyOf } from "@/lib/protocol/chain/testing/samples";
import { createHistory } from "@/lib/trace/history";
import { seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { block, counted, entered, tableOf, viewOf } from "@/lib/trace/testing/samples";
import { numbered } from "@/lib/trace/testing/testFacts";
import type { TraceFact } from "@/lib/trace/trace";
import { missedSince, stoppedSince } from "./roundsGrid";

const TABLE = tableOf();
const final = (height: number, signers: number[] | null = [0, 1, 2]): TraceFact => ({
  type: "final",
  block: block(height, { signers }),
  synced: signers === null,
});
const paused = (seat: number): TraceFact => ({
  type: "fault",
  id: 1,
  seat,
  fault: { type: "pause" },
  sinceMs: 0,
  untilMs: 9,
});
/** Ada misses her turn and is removed. The others move down by one seat. */
const REMOVAL: TraceFact[] = [
  entered(),
  ...[1, 2, 3].map((seat) => counted("nullify", seat)),
  entered(1, "nullified"),
  { type: "final", block: block(1, { finalRound: 1 }), synced: false },
  { type: "seated", from: 2, seat: null, validators: TABLE.validators.slice(1), peers: [] },
  entered(0, "decided", 2),
];

test("after a removal, failed rounds and votes stay with the validators that had the seats", () => {
  const view = viewOf(REMOVAL);
  const { columns, marks, stretches } = timelineOf(numbered([paused(0), ...REMOVAL]), view.table, null, TABLE);
  expect(columns[0]?.words).toBe("✕ no commitment from Ada");
  expect(columns[1]?.words).toContain("3/4");
  expect(marks.map(({ seat }) => seat)).toEqual([0, 1, 2]);
  expect(stretches).toEqual([]);
  expect(silencesOf(view).causes).toEqual([{ seat: null, words: "Ada", rounds: 1 }]);
});

test("a validator does not inherit the last vote of its seat's former owner", () => {
  const summaries = seatSummaries(viewOf(REMOVAL.slice(-3)), { members: [], online: null });
  expect(summaries.map(({ head }) => head)).toEqual([block(1).id, block(1).id, null]);
});

test("an injected fault moves with its validator, and ends under the seat at which it began", () => {
  const facts = [paused(0), paused(3), ...REMOVAL];
  expect(viewOf(facts).faults).toMatchObject([{ seat: 2 }]);
  expect(viewOf([...facts, { type: "healed", id: 1, seat: 3, why: "asked" }]).faults).toEqual([]);
});

test("the history knows the validator set of each event", () => {
  const history = createHistory(null);
  history.restart({ ...viewOf([]), seq: 0 });
  history.take(numbered(REMOVAL));
  expect([1, 6, 7, 8].map((seq) => history.tableAt(seq)?.validators[0]?.name)).toEqual(["Ada", "Ada", "Ben", "Ben"]);
});

test("a tab that has passed over heights does not say at which one a validator stopped", () => {
  const view = viewOf([
    entered(),
    counted("finality", 3),
    final(1),
    final(2, null),
    final(3),
    entered(0, "decided", 4),
  ]);
  expect(stoppedSince(view, keyOf(3))).toBeNull();
});

test("a validator whose votes were not needed counts as stopped only from its missed turn", () => {
  const facts = [
    entered(),
    counted("attest", 3),
    ...[1, 2, 3].flatMap((at) => [final(at), entered(0, "decided", at + 1)]),
  ];
  const nullifies = [0, 1, 2].map((seat) => ({ ...counted("nullify", seat), height: 4 }) as TraceFact);
  expect(missedSince(viewOf(facts), keyOf(3))).toBeNull();
  expect(missedSince(viewOf([...facts, ...nullifies, entered(1, "nullified", 4)]), keyOf(3))).toBe(4);
});
