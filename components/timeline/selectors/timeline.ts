/**
 * The trace as a timeline: a column for each round, a lane for each validator, a mark for each action, and the
 * intervals in which a seat was offline or faulty. Positions on the screen are computed in timelinePlan.ts.
 */

import type { EventSign } from "@/lib/page/selectors/eventText";
import { movedSeat, seatOfKey, tableAfter } from "@/lib/trace/seating";
import { calledIn } from "@/lib/trace/selectors/names";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { createSeatFaults, type SeatFaults } from "./seatFaults";
import { whyFailed } from "./whyFailed";

export interface Timeline {
  readonly columns: readonly Column[];
  readonly marks: readonly Mark[];
  readonly stretches: readonly Stretch[];
  /** Times of the first and last event. */
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Column {
  readonly height: number;
  readonly round: number;
  readonly startMs: number;
  /** Null for the current round. */
  readonly endMs: number | null;
  /** `left`: it ended, but these events do not show how. */
  readonly outcome: "open" | "final" | "failed" | "skipped" | "carried" | "left";
  /** "✓ 3/4 in 1.42 s", "✕ no commitment from Ada" */
  readonly words: string;
  readonly seq: number;
}

export interface Mark {
  readonly seq: number;
  readonly at: number;
  readonly seat: number;
  readonly sign: EventSign;
  /** Index of its column. Votes may come before or after their round. */
  readonly column: number;
}

/** An interval in which a seat was offline, paused or faulty. */
export interface Stretch {
  readonly seat: number;
  readonly type: "offline" | "paused" | "fault";
  readonly fromMs: number;
  /** Null if it has not ended. */
  readonly untilMs: number | null;
}

interface Open {
  columns: Column[];
  readonly marks: Mark[];
  stretches: Stretch[];
  readonly seatFaults: SeatFaults;
  readonly byRound: Map<string, number>;
  /** Index of the first event of each column. */
  readonly begins: number[];
  readonly silentSince: Map<number, string>;
  readonly failed: {
    readonly column: number;
    readonly height: number;
    readonly round: number;
    readonly table: View["table"];
  }[];
  /** The table to which the seats of the current event refer. */
  table: View["table"];
  readonly lanes: View["table"];
  /** The lane of each injected fault, by the seat and id with which it began. */
  readonly faultLanes: Map<string, number | null>;
}

/**
 * @param lanes the table to which `self` and the seats of marks and stretches refer. Former validators have no lane.
 * @param first the table at the first event (P28)
 */
export function timelineOf(
  events: readonly TraceEvent[],
  lanes: View["table"],
  self: number | null,
  first = lanes,
): Timeline {
  const seatFaults = createSeatFaults();
  const open: Open = {
    columns: [],
    marks: [],
    stretches: [],
    seatFaults,
    byRound: new Map(),
    begins: [],
    failed: [],
    silentSince: new Map(),
    table: first,
    lanes,
    faultLanes: new Map(),
  };
  for (const [at, event] of events.entries()) {
    open.table = tableAfter(open.table, event);
    column(open, event, at);
    mark(open, event, self);
    stretch(open, event, self);
  }
  for (const { column: at, height, round, table } of open.failed)
    explain(open, at, whyFailed(near(events, open, at), height, round, table)?.words);
  const fromMs = events[0]?.at ?? 0;
  const { columns, marks, stretches } = open;
  return { columns, marks, stretches, fromMs, untilMs: events.at(-1)?.at ?? fromMs };
}

function column(open: Open, event: TraceEvent, at: number): void {
  const { table } = open;
  const last = open.columns.length - 1;
  if (event.type === "entered") {
    const { height, round, cause } = event;
    if (cause === "roused" && open.byRound.has(`${height}/${round}`)) return;
    leave(open, last, event);
    open.begins.push(at);
    open.byRound.set(`${height}/${round}`, open.columns.length);
    open.columns.push({ height, round, startMs: event.at, endMs: null, outcome: "open", words: "…", seq: event.seq });
  } else if (event.type === "silent") open.silentSince.set(event.seat, `round ${event.height}/${event.round}`);
  else if (event.type === "heardAgain") open.silentSince.delete(event.seat);
  else if (event.type === "skipped") {
    const since = open.silentSince.get(event.seat) ?? `round ${event.height}/${Math.max(0, event.round - 1)}`;
    const words = `Skipped: no vote from ${calledIn(table?.validators, event.seat)} in time since ${since}`;
    end(open, open.byRound.get(`${event.height}/${event.round}`) ?? -1, event.at, "skipped", words);
  } else if (event.type === "final" && last >= 0 && open.columns[last]?.height === event.block.height) {
    const { signers } = event.block;
    const took = ((event.at - (open.columns[last] as Column).startMs) / 1_000).toFixed(2);
    const by = signers === null ? "with a later block" : `${signers.length}/${table?.n ?? "?"}`;
    end(open, last, event.at, "final", `✓ ${by} in ${took} s`);
  }
}

/** Another round begins: closes the column of the one before, with the outcome that the new round's cause shows. */
function leave(
  open: Open,
  at: number,
  { height, round, cause, at: atMs }: Extract<TraceEvent, { type: "entered" }>,
): void {
  const before = open.columns[at];
  if (before?.outcome !== "open") return;
  const isNext = before.height === height && before.round === round - 1;
  if (cause === "nullified" && isNext) {
    end(open, at, atMs, "failed", "✕ failed");
    open.failed.push({ column: at, height, round: before.round, table: open.table });
  } else if (cause === "grace" && isNext) end(open, at, atMs, "carried", "attested, not yet final");
  else end(open, at, atMs, "left", LEFT[cause]);
}

/** P11: a certificate of a later round moves a validator past the rounds in between, whose outcome it does not see. */
const LEFT = {
  start: "cut short",
  restart: "cut short by a restart",
  decided: "ended: the next height began",
  nullified: "ended: a later round was given up",
  attested: "ended: a later round is attested",
  grace: "ended: a later round is attested",
  roused: "ended: the table left idle mode",
} as const;

function end({ columns }: Open, at: number, endMs: number, outcome: Column["outcome"], words: string): void {
  const known = columns[at];
  if (known !== undefined) columns[at] = { ...known, endMs, outcome, words };
}

function explain({ columns }: Open, at: number, why: string | undefined): void {
  const known = columns[at];
  if (known !== undefined && why !== undefined) columns[at] = { ...known, words: `✕ ${why}` };
}

/** The events of a round and the start of the next one, which show why it failed. */
function near(events: readonly TraceEvent[], { begins }: Open, at: number): readonly TraceEvent[] {
  const [from = 0, next = events.length] = begins.slice(at, at + 2);
  return events.slice(Math.max(0, from - EARLY_EVENTS), next + 1);
}

/** Votes of a round may come before it is entered. */
const EARLY_EVENTS = 60;

const laneOf = ({ table, lanes }: Open, seat: number): number | null => movedSeat(table, seat, lanes);

function mark(open: Open, event: TraceEvent, self: number | null): void {
  const found = markOf(open, event, self);
  if (found === null) return;
  const { seat, sign, height, round } = found;
  const at = open.byRound.get(`${height}/${round}`) ?? open.columns.length - 1;
  if (at >= 0 && seat !== null) open.marks.push({ seq: event.seq, at: event.at, seat, sign, column: at });
}

interface Found {
  readonly seat: number | null;
  readonly sign: EventSign;
  readonly height: number;
  readonly round: number;
}

function markOf(open: Open, event: TraceEvent, self: number | null): Found | null {
  switch (event.type) {
    case "drawn":
      return { seat: laneOf(open, event.committer), sign: "commit", height: event.height, round: event.round };
    case "proposed":
      return {
        seat: laneOf(open, event.proposer),
        sign: event.carriedFrom === null ? "propose" : "carried",
        height: event.height,
        round: event.round,
      };
    case "counted":
      return { seat: laneOf(open, event.seat), sign: SIGNS[event.kind], height: event.height, round: event.round };
    case "accused": {
      const seat = event.signingKey === undefined ? laneOf(open, event.seat) : seatOfKey(open.lanes, event.signingKey);
      return { seat, sign: "fault", height: event.height, round: event.round };
    }
    case "refused":
      return self === null ? null : { seat: self, sign: "failed", height: event.height, round: event.round };
    case "final":
      return self === null
        ? null
        : { seat: self, sign: "final", height: event.block.height, round: event.block.finalRound ?? 0 };
    default:
      return null;
  }
}

const SIGNS = { attest: "attest", finality: "finality", nullify: "failed" } as const;

/** An event about a link or a fault, with the lane in place of the seat; null if there is no such lane. */
function inLane(open: Open, event: TraceEvent): TraceEvent | null {
  if (event.type === "peerUp" || event.type === "peerDown")
    return event.seat === null ? null : { ...event, seat: laneOf(open, event.seat) };
  if (event.type !== "fault" && event.type !== "healed") return event;
  const name = `${event.seat}/${event.id}`;
  if (event.type === "fault") open.faultLanes.set(name, laneOf(open, event.seat));
  const seat = open.faultLanes.get(name) ?? null;
  return seat === null ? null : { ...event, seat };
}

function stretch(open: Open, recorded: TraceEvent, self: number | null): void {
  const event = inLane(open, recorded);
  // A lane keeps its validator when the seats change.
  if (event === null || event.type === "seated") return;
  const { seatFaults } = open;
  seatFaults.take(event);
  if (event.type === "mode" && self !== null)
    stretchWhile(open, self, "paused", event.mode.type === "paused", event.at);
  else if ((event.type === "peerUp" || event.type === "peerDown") && event.seat !== null)
    stretchWhile(open, event.seat, "offline", seatFaults.lost(event.seat) !== undefined, event.at);
  else if (event.type === "fault" || event.type === "healed")
    stretchWhile(open, event.seat, "fault", seatFaults.faults(event.seat).length > 0, event.at);
}

function stretchWhile(open: Open, seat: number, type: Stretch["type"], isSo: boolean, atMs: number): void {
  if (isSo) begin(open, seat, type, atMs);
  else finish(open, seat, type, atMs);
}

function begin({ stretches }: Open, seat: number, type: Stretch["type"], fromMs: number): void {
  if (!stretches.some((it) => it.seat === seat && it.type === type && it.untilMs === null))
    stretches.push({ seat, type, fromMs, untilMs: null });
}

function finish(open: Open, seat: number, type: Stretch["type"], untilMs: number): void {
  open.stretches = open.stretches.map((it) =>
    it.seat === seat && it.type === type && it.untilMs === null ? { ...it, untilMs } : it,
  );
}
