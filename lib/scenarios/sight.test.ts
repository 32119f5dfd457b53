/** A scenario judges only what has happened since its start. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { counted, entered, viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { scenarioOf } from "./all";
import { advance, beginPlay, type Sight } from "./play";
import type { Scene } from "./scenario";
import { failedRounds, isSafe } from "./sight";

const SEATS = [0, 1, 2, 3];

const sightOf = (view: View, nowMs = STARTED_MS): Sight => ({
  nowMs,
  view,
  cast: SEATS,
  liars: [0],
  views: new Map(SEATS.map((seat) => [seat, view])),
});

function sceneOf(first: View, now: View, id = "happy"): Scene {
  const { play } = advance(beginPlay(present(scenarioOf(id), id), sightOf(first)), sightOf(first));
  return { ...play, ...sightOf(now, now.at) };
}

const holds = (id: string, step: number, first: View, now = first) =>
  scenarioOf(id)?.steps[step]?.expect?.holds(sceneOf(first, now, id));

function withCounts(seat: number, counts: Partial<View["seats"][number]>): View {
  const view = viewOf([entered()]);
  return { ...view, seats: view.seats.map((it, each) => (each === seat ? { ...it, ...counts } : it)) };
}

test("the equivocation scenario needs new evidence", () => {
  const [once, twice] = [withCounts(0, { evidence: 1 }), withCounts(0, { evidence: 2 })];
  expect([holds("equivocation", 0, once), holds("equivocation", 0, once, twice)]).toEqual([false, true]);
});

test("only new evidence against an honest seat fails a scenario", () => {
  const [once, twice] = [withCounts(2, { evidence: 1 }), withCounts(2, { evidence: 2 })];
  expect([isSafe(sceneOf(once, once)), isSafe(sceneOf(once, twice))]).toEqual([true, false]);
});

test("the whitepaper scenario counts no earlier turns", () => {
  const [once, twice] = [withCounts(0, { proposed: 1 }), withCounts(0, { proposed: 2 })];
  expect([holds("whitepaper", 1, once), holds("whitepaper", 1, once, twice)]).toEqual([false, true]);
});

test("a round that was given up before the start does not count, even if its deadline comes later", () => {
  const votes = [1, 2, 3].map((seat) => counted("nullify", seat, { reason: 1 }));
  const failed = viewOf([entered(), ...votes, entered(1, "nullified")]);
  const firsts = [viewOf([entered()]), viewOf([entered(), ...votes]), failed];
  expect(firsts.map((first) => failedRounds(sceneOf(first, failed)).length)).toEqual([1, 0, 0]);
  expect(holds("forged-vrf", 0, failed)).toBe(false);
});

test("the partition scenario does not pass at once on a table that was stuck before", () => {
  const stuck = { ...viewOf([entered(), counted("nullify", 1, { reason: 1 })]), at: STARTED_MS + 600_000 };
  const later = { ...stuck, at: stuck.at + 600_000 };
  expect([holds("partition", 0, stuck), holds("partition", 0, stuck, later)]).toEqual([false, true]);
});

test("the late joiner must miss its blocks during the scenario", () => {
  const start = viewOf([entered()]);
  const ahead = { ...start, tip: { ...start.tip, height: 9 } };
  const views = new Map<number, View>([[0, { ...start, mode: { type: "paused" } }]]);
  const misses = (first: View) =>
    scenarioOf("late-joiner")?.steps[0]?.expect?.holds({ ...sceneOf(first, ahead), views });
  expect([misses(ahead), misses(start)]).toEqual([false, true]);
});

test("the equivocation scenario does not start when the validators would store no further evidence", () => {
  const obstacleAt = (evidence: number) => {
    const view = viewOf([]);
    const seats = view.seats.map((it) => ({ ...it, evidence }));
    return scenarioOf("equivocation")?.obstacle?.({ view: { ...view, seats }, cast: [1], liars: [1] });
  };
  expect(obstacleAt(15)).toBeNull();
  expect(obstacleAt(16)).toMatch(/^It needs a new table/);
});
