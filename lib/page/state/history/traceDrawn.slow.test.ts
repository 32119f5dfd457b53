/** Every trace file that the parser accepts must be renderable, even if its events are unrelated to each other. */
import { expect, test } from "vitest";
import { matches } from "@/components/events/selectors/eventMatch";
import { NUMBER_KEYS, parseQuery } from "@/components/events/selectors/eventQuery";
import { changesOf } from "@/components/inspect/selectors/viewDiff";
import { noticesOf } from "@/components/notices/notices";
import { timelineOf } from "@/components/timeline/selectors/timeline";
import { around, bounded, extentOf, latest } from "@/components/timeline/selectors/timelinePlan";
import { whyFailed } from "@/components/timeline/selectors/whyFailed";
import { describeBrowser, describeSpare, healthOf, rosterOf } from "@/components/validators/selectors/roster";
import { eventLine, isMainEvent } from "@/lib/page/selectors/eventText";
import { describeBlock } from "@/lib/page/selectors/finality";
import { createPoolMeter } from "@/lib/page/selectors/poolMeter";
import { votingOf } from "@/lib/page/selectors/quorum";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { phaseOf } from "@/lib/trace/phase";
import { BEFORE_ALL, reduce } from "@/lib/trace/reduce";
import { announcement, explain, plain } from "@/lib/trace/selectors/explain";
import { failureOf } from "@/lib/trace/selectors/failure";
import { failedRounds, lastFailed, nextChangeMs } from "@/lib/trace/selectors/rounds";
import { describeSeat, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import { numbered, someFact } from "@/lib/trace/testing/testFacts";
import { changed, pathsOf, SAMPLES } from "@/lib/trace/testing/traceSamples";
import type { TraceEvent } from "@/lib/trace/trace";
import { readBase } from "@/lib/trace/traceBase";
import { readEvent } from "@/lib/trace/traceEvents";
import type { View } from "@/lib/trace/view";

type Draw = (below: number) => number;

function diceOf(seed: number): Draw {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return (state >>> 8) % below;
  };
}

/** Boundary values that at least one field accepts. */
const ODD: readonly unknown[] = [
  ...[null, [], {}, "", "constructor", "__proto__", "0", true, false],
  ...[0, 1, 3, 4, 7, 63, 0.5, -1, 2 ** 31, 2 ** 32 - 1, Number.MAX_SAFE_INTEGER, 8.64e15, -8.64e15],
];
const KINDS = Object.values(SAMPLES);

function pick<T>(from: readonly T[], draw: Draw): T {
  return from[draw(from.length)] as T;
}

/** Replaces some fields with boundary values, keeping only changes that the file parser accepts. */
function spoilt<T>(value: T, draw: Draw, read: (value: unknown) => { readonly ok: boolean }): T {
  let odd = value;
  for (let tries = draw(8); tries > 0; tries--) {
    const next = changed(odd, pick(pathsOf(odd), draw), pick(ODD, draw));
    if (read(next).ok) odd = next as T;
  }
  return odd;
}

/** Half of the events are realistic, and the rest have any type. Their order need not make sense. */
function someEvents(count: number, draw: Draw): TraceEvent[] {
  const facts = Array.from({ length: count }, () =>
    draw(2) === 0 ? pick(pick(KINDS, draw), draw) : someFact(Array.from({ length: 8 }, () => draw(1_000))),
  );
  return numbered(facts).map((event) => spoilt(event, draw, (it) => readEvent(it, event.seq)));
}

const TERMS = ["type:counted,mode", "ok:true", "ok:false", "a", ...NUMBER_KEYS.map((key) => `${key}:>1`)].map(
  (query) => {
    const terms = parseQuery(query);
    if (!terms.ok) throw new Error(terms.error.detail);
    return terms.value;
  },
);

/** Runs the selectors that derive data from a view without needing a page. */
function drawView(view: View, before: View): void {
  const nowMs = view.at + 500;
  phaseOf(view, nowMs);
  plain(explain(view, nowMs), nowMs);
  announcement(before, view);
  for (const online of [true, false, null]) {
    const state = { ...initialPageState("7QK4MZ2X", "Ada", null), view, online, left: false };
    noticesOf(state);
    const rows = rosterOf(view, state, new Set());
    const health = healthOf(view, votingOf(state), rows, new Set());
    describeSpare(health);
    describeBrowser(health);
    seatSummaries(view, state).map((it) => describeSeat(it));
  }
  for (const round of [...view.rounds, ...failedRounds(view), ...view.failed]) failureOf(view, round);
  lastFailed(view);
  nextChangeMs(view, nowMs);
  for (const block of view.blocks) {
    describeBlock(block, "Ada");
    new Date(block.timestampMs).toISOString();
  }
  changesOf(before, view);
}

function drawEvents(events: readonly TraceEvent[], table: View["table"]): void {
  for (const event of events) {
    expect(eventLine(event, table).text).not.toContain("undefined");
    isMainEvent(event);
    new Date(event.at).toISOString();
    for (const terms of TERMS) matches(terms, event, table);
    if (event.type === "entered") whyFailed(events, event.height, event.round, table);
  }
  for (const self of [null, 0, 63]) {
    const timeline = timelineOf(events, table, self);
    for (const scale of ["true", "aligned"] as const) {
      bounded(extentOf(timeline, scale), timeline, scale);
      latest(timeline, scale, 6);
      around(events[0]?.at ?? 0, timeline, scale, 6);
    }
  }
  const meter = createPoolMeter();
  meter.take(events);
  meter.seconds(events.at(-1)?.at ?? 0, 60);
}

test.each(Array.from({ length: 40 }, (_, seed) => seed))(
  "random events that the history file parser accepts render without an error (seed %i)",
  (seed) => {
    const draw = diceOf(seed);
    const events = someEvents(150, draw);
    let view = BEFORE_ALL;
    for (const event of events) {
      const next = reduce(view, event);
      drawView(next, view);
      view = next;
    }
    drawEvents(events, view.table);
    // A view that was built from a file can be written to another file.
    expect(readBase(view)).toEqual({ ok: true, value: view });
  },
);

test.each(Array.from({ length: 40 }, (_, seed) => seed))(
  "a randomly corrupted state that the history file parser accepts renders without an error (seed %i)",
  (seed) => {
    const draw = diceOf(seed);
    const events = someEvents(100, draw);
    const base = spoilt(events.reduce(reduce, BEFORE_ALL), draw, readBase);
    const read = readBase(base);
    if (!read.ok) throw new Error(read.error);
    drawView(read.value, BEFORE_ALL);
    let view = read.value;
    for (const event of events) view = reduce(view, event);
    drawView(view, read.value);
  },
);
