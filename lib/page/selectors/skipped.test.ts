/** P44: what the page says about a silent validator and its skipped rounds. */
import { expect, test } from "vitest";
import { describeFailed, silencesOf } from "@/components/inspect/selectors/silences";
import { PRESETS } from "@/lib/protocol/chain/params";
import { silentSeats } from "@/lib/trace/phase";
import { pushMark } from "@/lib/trace/roundMarks";
import { announcement, explain, explainOutcome, plain } from "@/lib/trace/selectors/explain";
import { describeSeat, hasLapsed, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { lingerMs, shownRound } from "@/lib/trace/selectors/shownRound";
import { counted, drawn, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { roundSteps } from "./roundSteps";
import { gridColumns } from "./roundsGrid";

const SKIPPED = "Skipped: no vote from Cai in time since round 1/0";
const failure: TraceFact[] = [
  entered(0),
  drawn(2),
  counted("nullify", 1, { reason: 2 }),
  { type: "silent", height: 1, round: 0, seat: 2 },
  entered(1, "nullified"),
];
const skipping = [...failure, drawn(2, 1)];
const skipped: TraceFact[] = [...skipping, { type: "skipped", height: 1, round: 1, seat: 2 }, entered(2, "nullified")];

test("the first round that an offline proposer misses is announced to screen readers as a failed round", () => {
  expect(announcement(viewOf(failure.slice(0, 3)), viewOf(failure))).toBe(
    "Round 0 of block 1 failed: no proposal from Cai.",
  );
});

test("a round skipped for an unresponsive leader shows since when the leader is silent, without a screen reader announcement", () => {
  expect(gridColumns(viewOf(skipped), 3)[1]).toMatchObject({ round: 1, outcome: "skipped", why: SKIPPED });
  expect(announcement(viewOf(skipping), viewOf(skipped))).toBeNull();
});

/** What the ring's sentence says this long after the last event. */
function saidAfter(ms: number, view: View): string {
  const nowMs = view.at + ms;
  const round = shownRound(view, lingerMs(view, nowMs) > 0);
  return plain(round?.outcome ? explainOutcome(round, view) : explain(view, nowMs), nowMs);
}

const marked = (seat: number): TraceFact[] => [peerUp(seat), { type: "silent", height: 1, round: 0, seat }];

test.each<[string, TraceFact[], string]>([
  ["committer", [...marked(2), entered(0, "decided", 3)], "Without its commitment the round times out in 6 s."],
  ["proposer", [...marked(2), entered(0), drawn(2)], "Without a block the round times out in 6 s."],
])("round 0 of a silent %s has a countdown, unless the table has no clearing phase", (_, facts, countdown) => {
  const view = viewOf(facts);
  expect(saidAfter(1_500, view)).toBe(`Cai is not voting. ${countdown}`);
  const fast = { ...view, table: view.table && { ...view.table, params: { ...PRESETS.lecture, clearingMs: 0 } } };
  expect(saidAfter(1_500, fast)).toContain("this round does not wait");
});

test("a round that too few validators give up shows the missing votes, and is not called skipped", () => {
  expect(saidAfter(3_000, viewOf([...skipping, counted("nullify", 0, { round: 1, reason: 2 })]))).toBe(
    "Cai is not voting, so this round does not wait. 1 of 4 seats has voted to give up round 1, 3 are needed.",
  );
});

const skip = (round: number, seat = 2): TraceFact[] => [
  { type: "skipped", height: 1, round, seat },
  entered(round + 1, "nullified"),
];

test.each<[TraceFact[], string]>([
  [[], "The next round is starting."],
  [skip(1), "Round 1 was skipped without waiting for Cai."],
  [[...skip(1), ...skip(2)], "Rounds 1 and 2 were skipped without waiting for Cai."],
  [[...skip(1), ...skip(2, 1), ...skip(3)], "Rounds 1 to 3 were skipped without waiting for Ben and Cai."],
])("a failed round names the skipped rounds after it (%#)", (facts, words) => {
  expect(saidAfter(0, viewOf([...failure, ...facts]))).toBe(`Round 0 failed: no proposal from Cai. ${words}`);
});

test("a failed round stays while the next one draws a silent proposer, and through the clearing phase after that", () => {
  const cleared = [...failure, { type: "pass", ms: 1_000 } as const, drawn(2, 1)];
  expect(saidAfter(50, viewOf(cleared))).toMatch(/^Round 0 failed/);
  const next = viewOf([peerUp(1), ...cleared, ...skip(1), drawn(1, 2)]);
  expect(saidAfter(900, next)).toMatch(/Round 1 was skipped/);
  expect(saidAfter(1_100, next)).toMatch(/^Ben waits for a transaction/);
});

test("the steps of a round that was skipped in its clearing phase show no moment after its end", () => {
  const view = viewOf([...marked(1), entered(1), { type: "skipped", height: 1, round: 1, seat: 1 }]);
  const { steps } = roundSteps({ first: view, events: [], view, hasFailed: true }, view);
  expect(Math.max(...steps.map(({ atMs }) => atMs))).toBeLessThanOrEqual(view.at);
});

test("a silent validator is described by its link, without a claim about its turns", () => {
  const wordsOf = (facts: TraceFact[]) =>
    seatSummaries(viewOf(facts), { members: [], online: true }).map((it) => describeSeat(it))[2];
  expect(wordsOf(marked(2))).toBe("Seat 2, Cai, not voting");
  expect(wordsOf(marked(2).slice(1))).toBe("Seat 2, Cai, offline");
});

test("a skipped committer whose commitment arrives late is not blamed for another validator's proposal", () => {
  const late: TraceFact[] = [{ type: "skipped", height: 1, round: 0, seat: 0 }, entered(1, "nullified"), drawn(2)];
  expect(gridColumns(viewOf([entered(0), ...late]), 2)[0]?.cells).toEqual([["commit"], [], [], []]);
});

test("failed and skipped rounds are counted separately", () => {
  expect(describeFailed(silencesOf(viewOf(skipped)))).toBe("1 of the last 2 rounds failed, and 1 was skipped");
});

test("the history slider marks a round that timed out as a failure, but not a round skipped for a silent leader", () => {
  const events = skipped.map((fact, seq) => ({ ...fact, seq, at: seq, causeSeq: null }));
  expect(events.reduce(pushMark, []).map(({ afterFailure }) => afterFailure)).toEqual([false, true, false]);
});

test("a validator counts as silent until its next message arrives", () => {
  expect(
    [skipped, [...skipped, { type: "heardAgain", seat: 2 } as const]].map((it) => silentSeats(viewOf(it))),
  ).toEqual([1, 0]);
});

test("an observer stops calling a skipped validator not voting when that validator is heard again", () => {
  const hasLapsedAfter = (facts: readonly TraceFact[]) => hasLapsed({ ...viewOf(facts), seat: null }, 2);
  expect([skipped, [...skipped, { type: "heardAgain", seat: 2 } as const]].map(hasLapsedAfter)).toEqual([true, false]);
});
