/**
 * Plays a scenario, as a pure state machine: each look at the scene gives the next state and the acts to carry out. The
 * caller supplies the looks and carries out the acts: the lab, Playwright, or a sandbox.
 */
import { FAULT_MS_MAX } from "@/lib/trace/fault";
import type { View } from "@/lib/trace/view";
import { namesOf } from "./people";
import type { Act, Chains, Comparison, Exhibit, Place, Scenario, Scene, Sent, Step } from "./scenario";
import type { Reading } from "./swaps";
import { about } from "./waiting";

export type Verdict = "open" | "pass" | "fail";

export interface Play extends Pick<Scene, "extraBefore" | "extraFirst" | "firstViews"> {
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
  /** For each sentence, the observer's event that shows it, the block that it names, and the chains before its act. */
  readonly moments: readonly {
    readonly seq: number;
    readonly block?: number | null | undefined;
    readonly chains?: Play["chains"];
    readonly comparison?: Play["comparison"];
  }[];
  readonly shown: readonly Exhibit[];
  readonly chains?: Chains | undefined;
  readonly comparison?: Comparison | undefined;
  /** What the present step waits for, and about how long. */
  readonly wait: string | null;
  /** The seats of the people whom the present step has asked to press a button. */
  readonly asked: readonly number[];
  /** The round that the scenario has made fail. */
  readonly failed: { readonly height: number; readonly round: number } | null;
  /** The seat that the present step is about. */
  readonly focus: number | null;
  /** Why it failed or was aborted. */
  readonly why: string | null;
}

export type Sight = Omit<Scene, "before" | "first" | "firstViews" | "told" | "sent" | "read" | "places">;

export interface Advanced {
  readonly play: Play;
  readonly acts: readonly Act[];
}

export function beginPlay(scenario: Scenario, { view, views, nowMs, extra }: Sight): Play {
  return {
    scenario,
    state: "running",
    at: 0,
    begun: false,
    sinceMs: nowMs,
    first: view,
    firstViews: views,
    before: view,
    extraFirst: extra,
    extraBefore: extra,
    told: [],
    sent: [],
    read: null,
    places: new Map(),
    verdicts: scenario.steps.map(({ expect }) => (expect === undefined ? null : "open")),
    said: [],
    moments: [],
    shown: [],
    wait: null,
    asked: [],
    failed: null,
    focus: null,
    why: null,
  };
}

/** How long a step waits for other people. Its faults last a minute longer. */
const PEOPLE_MS = 240_000;

/** Takes one look. At most one step begins or ends, so that its acts are carried out before the next look. */
export function advance(given: Play, sight: Sight): Advanced {
  if (given.state !== "running") return { play: given, acts: [] };
  const looked = lookedFor(given, sight);
  const { before, first, firstViews, told, sent, read, places, extraBefore, extraFirst } = looked;
  const scene: Scene = { ...sight, before, first, firstViews, told, sent, read, places, extraBefore, extraFirst };
  const chains = looked.scenario.chains?.(scene, looked.chains ?? null);
  const comparison = looked.scenario.compare?.(scene, looked.comparison ?? null);
  const play = chains ? { ...looked, chains } : comparison ? { ...looked, comparison } : looked;
  const step = play.scenario.steps[play.at];
  if (step === undefined) return { play: { ...play, state: "passed" }, acts: [] };
  if (!play.begun && step.when(scene)) return beginStep(play, step, scene);
  if (play.begun && (step.expect?.holds(scene) ?? true)) return { play: endStep(play, step, scene), acts: [] };
  const plusMs = (step.plusMs ?? 0) + (step.asks?.(scene).length ? PEOPLE_MS : 0);
  const isLate = sight.nowMs - play.sinceMs > step.within * roundMs(sight.view) + plusMs;
  if (isLate || hasExpired(play, step, sight)) return failed(play, describeLate(play, step, scene));
  const acts = (play.begun && step.meanwhile?.(scene)) || [];
  const wait =
    askedToPause(play).length > 0
      ? `Waiting for them to pause, then for a timeout of ${about(roundMs(sight.view))}.`
      : (step.waits?.(scene) ?? null);
  return { play: acts.length === 0 && wait === play.wait ? play : { ...play, wait, told: [...told, ...acts] }, acts };
}

function beginStep(play: Play, step: Step, scene: Scene): Advanced {
  const acts = step.act?.(scene) ?? [];
  const exhibit = step.show?.(scene) ?? null;
  const begun: Play = {
    ...play,
    begun: true,
    // The expectation compares later views with the one before the act.
    before: scene.view,
    extraBefore: scene.extra,
    // Some views may be missing when a play starts.
    firstViews: play.at === 0 ? scene.views : play.firstViews,
    sinceMs: scene.nowMs,
    told: [...play.told, ...acts],
    // A validator without a name is called "seat 1", also where a sentence begins.
    said: [...play.said, step.say(scene).replace(/^seat /, "Seat ")],
    moments: [
      ...play.moments,
      { seq: scene.view.seq, block: step.block?.(scene), chains: play.chains, comparison: play.comparison },
    ],
    asked: step.asks?.(scene) ?? [],
    focus: step.focus?.(scene) ?? null,
    shown: exhibit === null ? play.shown : [...play.shown, exhibit],
  };
  return { play: begun, acts };
}

const endStep = (play: Play, step: Step, scene: Scene): Play => ({
  ...play,
  state: play.at === play.scenario.steps.length - 1 ? "passed" : "running",
  at: play.at + 1,
  begun: false,
  sinceMs: scene.nowMs,
  verdicts: play.verdicts.map((verdict, at) => (at === play.at && verdict !== null ? "pass" : verdict)),
  // The sentence of an act is shown by its outcome.
  moments:
    step.act === undefined
      ? play.moments
      : play.moments.with(-1, { ...play.moments.at(-1), seq: scene.view.seq, block: undefined }),
  wait: null,
  failed: play.failed ?? step.failed?.(scene) ?? null,
});

/** The people who should be paused now. A scenario asks for that in its first step, and lets them resume in the second. */
export const askedToPause = ({ state, said, asked }: Play): readonly number[] =>
  state === "running" && said.length === 1 ? asked : [];

/** No round fails for a fault that has expired. */
const hasExpired = ({ told, sinceMs }: Play, { waits }: Step, { nowMs, view }: Sight): boolean =>
  waits !== undefined && told.length > 0 && nowMs - sinceMs > FAULT_MS_MAX + roundMs(view);

function describeLate(play: Play, step: Step, scene: Scene): string {
  if (!play.begun) return `step ${play.at + 1} did not happen`;
  const asked = askedToPause(play);
  if (asked.length > 0) return `it needed ${namesOf(scene, asked)} to pause`;
  return hasExpired(play, step, scene)
    ? "its fault expired before a round failed"
    : `not seen in time: ${step.expect?.text}`;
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

// Collects where the transactions of a play are in the log. Views list the first transactions of recent blocks and the
// seat's own recent submissions, so each look may add places and none are removed.

/** @returns the same map if this look tells nothing new */
export function placesSeen(
  known: Scene["places"],
  { sent, views, first }: Pick<Scene, "sent" | "views" | "first">,
): Scene["places"] {
  if (sent.length === 0) return known;
  const places = new Map(sent.map(({ id }) => [id, known.get(id) ?? []]));
  let isNews = false;
  for (const view of views.values())
    for (const [id, place] of placesIn(view, first.tip.height)) {
      const before = places.get(id);
      if (before === undefined || before.some(({ index }) => index === place.index)) continue;
      places.set(id, [...before, place]);
      isNews = true;
    }
  return isNews ? places : known;
}

function* placesIn({ blocks, transactions }: View, above: number): Generator<readonly [string, Place]> {
  for (const { height, logSize, txCount, txIds } of blocks)
    if (height > above) for (const [at, id] of txIds.entries()) yield [id, { height, index: logSize - txCount + at }];
  for (const { id, status } of transactions)
    if (status.type === "final" && status.height > above) yield [id, { height: status.height, index: status.index }];
}
