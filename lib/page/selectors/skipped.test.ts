/** P44: what the page says about a silent validator and its skipped rounds. */
import { expect, test } from "vitest";
import { silentSeats } from "@/lib/trace/phase";
import { pushMark } from "@/lib/trace/roundMarks";
import { counted, drawn, entered, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { announcement, explain } from "./explain";
import { ghostBefore } from "./ghosts";
import { hasLapsed } from "./lapsed";
import { gridColumns } from "./roundsGrid";
import { failedWords, silencesOf } from "./silences";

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
  expect(explain(viewOf(skipping), 0)).toEqual([`${SKIPPED}.`]);
  expect(ghostBefore(viewOf(skipped), 1, null)).toMatchObject({ round: 1, words: SKIPPED, isSkipped: true });
  expect(announcement(viewOf(skipping), viewOf(skipped))).toBeNull();
});

test("a skipped committer whose commitment arrives late is not blamed for another validator's proposal", () => {
  const late: TraceFact[] = [{ type: "skipped", height: 1, round: 0, seat: 0 }, entered(1, "nullified"), drawn(2)];
  expect(gridColumns(viewOf([entered(0), ...late]), 2)[0]?.cells).toEqual([["commit"], [], [], []]);
});

test("failed and skipped rounds are counted separately", () => {
  expect(failedWords(silencesOf(viewOf(skipped)))).toBe("1 of the last 2 rounds failed, and 1 was skipped");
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
