/**
 * Plays a scenario, as a pure state machine: each look at the scene gives the next state and the acts to carry out. The
 * caller supplies the looks and carries out the acts: the lab, Playwright, or a sandbox.
 */
import type { View } from "@/lib/trace/view";
import { placesSeen } from "./places";
import type { Act, Exhibit, Scenario, Scene, Sent } from "./scenario";
import type { Reading } from "./swaps";

export type Verdict = "open" | "pass" | "fail";

export interface Play extends Pick<Scene, "bridgeBefore" | "bridgeFirst"> {
  readonly scenario: Scenario;
  readonly state: "running" | "passed" | "failed" | "aborted";
  /** The index of the present step, and whether its event has come. */
  readonly at: number;
  readonly begun: boolean;
  /** Wall clock at which the present wait began. */
  readonly sinceMs: number;
  readonly first: View;
  readonly before: View;
  readonly told: readonly Act[];
  readonly sent: readonly Sent[];
  readonly read: Reading | null;
  readonly places: Scene["places"];
  /** The verdict on each step, null where none is expected; and the narration so far. */
  readonly verdicts: readonly (Verdict | null)[];
  readonly said: readonly string[];
  readonly shown: readonly Exhibit[];
  /** The seat that the present step is about. */
  readonly focus: number | null;
  /** Why it failed or was aborted. */
  readonly why: string | null;
}

export type Sight = Omit<Scene, "before" | "first" | "told" | "sent" | "read" | "places">;

export interface Advanced {
  readonly play: Play;
  readonly acts: readonly Act[];
}

export function beginPlay(scenario: Scenario, { view, nowMs, bridge }: Sight): Play {
  return {
    scenario,
    state: "running",
    at: 0,
    begun: false,
    sinceMs: nowMs,
    first: view,
    before: view,
    bridgeFirst: bridge,
    bridgeBefore: bridge,
    told: [],
    sent: [],
    read: null,
    places: new Map(),
    verdicts: scenario.steps.map(({ expect }) => (expect === undefined ? null : "open")),
    said: [],
    shown: [],
    focus: null,
    why: null,
  };
}

/** How long a step waits for other people. Its faults last a minute longer. */
const PEOPLE_MS = 240_000;

/** Takes one look. At most one step begins or ends, so that its acts are carried out before the next look. */
export function advance(given: Play, sight: Sight): Advanced {
  if (given.state !== "running") return { play: given, acts: [] };
  const play = lookedFor(given, sight);
  const { before, first, told, sent, read, places, bridgeBefore, bridgeFirst } = play;
  const scene: Scene = { ...sight, before, first, told, sent, read, places, bridgeBefore, bridgeFirst };
  const step = play.scenario.steps[play.at];
  if (step === undefined) return { play: { ...play, state: "passed" }, acts: [] };
  const plusMs = (step.plusMs ?? 0) + (step.asks?.(scene).length ? PEOPLE_MS : 0);
  const isLate = sight.nowMs - play.sinceMs > step.within * roundMs(sight.view) + plusMs;
  if (!play.begun) {
    if (step.when(scene)) {
      // A sandbox calls its validators "seat 1", also where a sentence begins.
      const said = [...play.said, step.say(scene).replace(/^seat /, "Seat ")];
      // The expectation compares later views with the one before the act.
      const acts = step.act?.(scene) ?? [];
      const focus = step.focus?.(scene) ?? null;
      const begun = { begun: true, before: sight.view, sinceMs: sight.nowMs, told: [...told, ...acts], said, focus };
      const exhibit = step.show?.(scene) ?? null;
      const shown = exhibit === null ? play.shown : [...play.shown, exhibit];
      return { play: { ...play, ...begun, bridgeBefore: sight.bridge, shown }, acts };
    }
    return isLate ? failed(play, `step ${play.at + 1} did not happen`) : { play, acts: [] };
  }
  const holds = step.expect?.holds(scene) ?? true;
  if (holds) {
    const verdicts = play.verdicts.map((verdict, at) => (at === play.at && verdict !== null ? "pass" : verdict));
    const isLast = play.at === play.scenario.steps.length - 1;
    const state = isLast ? "passed" : "running";
    return { play: { ...play, state, at: play.at + 1, begun: false, sinceMs: sight.nowMs, verdicts }, acts: [] };
  }
  if (isLate) return failed(play, `not seen in time: ${step.expect?.text}`);
  const acts = step.meanwhile?.(scene) ?? [];
  return { play: acts.length === 0 ? play : { ...play, told: [...told, ...acts] }, acts };
}

/** Adds the places of transactions that this look shows. */
function lookedFor(play: Play, { views }: Sight): Play {
  const places = placesSeen(play.places, { sent: play.sent, views, first: play.first });
  return places === play.places ? play : { ...play, places };
}

/** Adds the result of an act: a submitted transaction, or the swaps that were read. */
export const withResult = (play: Play, result: Sent | Reading): Play =>
  "swaps" in result ? { ...play, read: result } : { ...play, sent: [...play.sent, result] };

export const abort = (play: Play, why: string): Play =>
  play.state === "running" ? { ...play, state: "aborted", why } : play;

function failed(play: Play, why: string): Advanced {
  const verdicts = play.verdicts.map((verdict, at) => (at === play.at && verdict !== null ? "fail" : verdict));
  return { play: { ...play, state: "failed", verdicts, why }, acts: [] };
}

/** The length of a round, which may have doubled up to four times (P14). */
const roundMs = ({ table, rounds }: View): number =>
  Math.max(table?.params.roundMs ?? 0, ...rounds.map(({ deadlineMs }) => deadlineMs));
