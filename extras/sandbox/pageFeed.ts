/**
 * The page's feed of a sandbox: the events of one seat, in batches like a live validator's, and the state of the table.
 * At most two batches are sent before the page has drawn them; later events wait.
 */

import { digestOf } from "@/extras/simulator/world/digest";
import { present } from "@/lib/base/assert";
import type { Seat } from "@/lib/protocol/chain/ids";
import { reduceAll } from "@/lib/trace/reduce";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { FromSandbox, Instant, SandboxStatus } from "@/lib/validator/port/sandbox";
import { hostIndexOf, poolOf, replay, type Sandbox, type Seen, seatedViews, wallMs, watch } from "./table";
import { copyOf, type Timeline } from "./timeline";

interface Goal extends Pick<Instant, "commands" | "events"> {
  readonly wallMs?: number;
  /** The height of a round that the page is to show. */
  readonly heldHeight?: number | undefined;
  /** The observed seat's events since shortly before that height, and its view before them. */
  kept?: { readonly base: View; readonly events: TraceEvent[] };
}

export interface PageFeed {
  timeline: Timeline;
  seat: Seat;
  /** The validator that had this seat when it was chosen: the page stays with it when the seat changes hands. */
  host: number;
  readonly pace: Pace;
  /** The moment that a link or a jump has asked for, until it is reached. */
  goal: Goal | null;
  /** Events of the observed seat that are not sent yet. */
  waiting: TraceEvent[];
  /** Events that were sent, as far as they are kept for the page to ask for, and the view before them. */
  past: TraceEvent[];
  base: View;
  undrawn: number;
  toldMs: number;
  /** Least time between two batches, longer for a page that draws slowly. */
  intervalMs: number;
  /** The views of all seats are sent, not only the observed one's. */
  surveys: boolean;
  /** The page has the view of another table or seat, and needs a snapshot. */
  isNew: boolean;
}

/** Least time between two batches for a page that keeps up. */
const INTERVAL_MS_MIN = 100;
/** A page spends one part in so many of its time on drawing batches; the rest is for input and animation. */
const DRAWING_SHARE = 8;
/** Longest time between two batches, however slow the page is. */
const INTERVAL_MS_MAX = 1_000;
/** Events kept for the page to ask for, as many as a live validator keeps. */
const PAST_MAX = 20_000;
const UNDRAWN_MAX = 2;

export function createPageFeed(timeline: Timeline, seat: Seat): PageFeed {
  const host = hostIndexOf(timeline.sandbox, seat);
  const base = timeline.sandbox.views[host] as View;
  watch(timeline.sandbox, host);
  return {
    timeline,
    seat,
    host,
    pace: createPace(),
    goal: null,
    waiting: [],
    past: [],
    base,
    undrawn: 0,
    toldMs: Number.NEGATIVE_INFINITY,
    intervalMs: INTERVAL_MS_MIN,
    surveys: false,
    isNew: true,
  };
}

export function note(feed: PageFeed, seen: readonly Seen[]): void {
  for (const { host, event } of seen) if (host === feed.host) feed.waiting.push(event);
}

/** The events of a held round's height start at least this many heights earlier. */
const HEIGHTS_BEFORE = 2;

/** Collects the events that explain the goal's held round, while the sandbox computes its way there. */
export function noteOnTheWay({ goal, host, timeline }: PageFeed, seen: readonly Seen[]): void {
  if (goal?.heldHeight === undefined) return;
  const { kept } = goal;
  const base = timeline.sandbox.views[host] as View;
  if (kept === undefined) {
    if (base.tip.height + 1 >= goal.heldHeight - HEIGHTS_BEFORE) goal.kept = { base, events: [] };
  } else if (kept.events.length <= PAST_MAX) for (const it of seen) if (it.host === host) kept.events.push(it.event);
}

/** Starts a renewed feed with the events that were collected, unless they are more than it keeps. */
export function restoreKept(feed: PageFeed, { kept }: Pick<Goal, "kept">): void {
  if (kept === undefined || kept.events.length > PAST_MAX) return;
  feed.base = kept.base;
  feed.waiting = kept.events;
}

/** Switches the feed to another timeline or another seat. */
export function renew(feed: PageFeed, timeline: Timeline, seat: Seat): void {
  const host = hostIndexOf(timeline.sandbox, seat);
  watch(timeline.sandbox, host);
  const base = timeline.sandbox.views[host] as View;
  Object.assign(feed, { timeline, seat, host, waiting: [], past: [], base, isNew: true });
  feed.pace.jump();
}

/** After a rewind, computes the events since the newest failed round again, so that the page has its steps. */
export function recall(feed: PageFeed): void {
  const { sandbox, copies, spacing } = feed.timeline;
  const { host, base } = feed;
  const height = base.rounds.length > 1 ? base.height : base.failed.at(-1)?.height;
  if (height === undefined) return;
  const from = copies.findLast((it) => it.events === 0 || (it.sandbox.views[host]?.height ?? 0) < height - 1);
  if (from === undefined || sandbox.world.events - from.events > RECALLED_COPIES * spacing) return;
  const again = copyOf(from.sandbox);
  const kept = { base: again.views[host] as View, events: [] as TraceEvent[] };
  replay(again, sandbox.commands, sandbox.world.events, (seen) => {
    for (const it of seen) if (it.host === host) kept.events.push(it.event);
  });
  // Events are numbered differently if the page has observed another seat meanwhile.
  if (again.views[host]?.seq === base.seq) restoreKept(feed, { kept });
}

/** Bounds the time that `recall` adds to a rewind. */
const RECALLED_COPIES = 8;

/** Sends a batch if one is due. @param force also if it is not */
export function emit(feed: PageFeed, atMs: number, force: boolean, post: (message: FromSandbox) => void): void {
  const isIdle = !feed.isNew && feed.waiting.length === 0 && feed.pace.speed() === 0;
  if (!force && (isIdle || atMs - feed.toldMs < feed.intervalMs || feed.undrawn >= UNDRAWN_MAX)) return;
  const { sandbox } = feed.timeline;
  const events = feed.waiting;
  const snapshot = feed.isNew ? feed.base : null;
  remember(feed, events);
  Object.assign(feed, { waiting: [], isNew: false, toldMs: atMs });
  feed.undrawn++;
  const status = sandboxStatusOf(sandbox, feed);
  post({ type: "batch", status, snapshot, events });
}

/** The page has drawn, and reports how long that took: the interval adapts to it. */
export function onDrawn(feed: PageFeed, batches: number, tookMs: number): void {
  feed.undrawn = Math.max(0, feed.undrawn - batches);
  feed.intervalMs = Math.min(INTERVAL_MS_MAX, Math.max(INTERVAL_MS_MIN, DRAWING_SHARE * tookMs));
}

/** Drops half at once, since dropping one by one would move the whole array each time. */
function remember(feed: PageFeed, events: readonly TraceEvent[]): void {
  feed.past.push(...events);
  if (feed.past.length <= PAST_MAX + PAST_MAX / 2) return;
  feed.base = reduceAll(feed.base, feed.past.splice(0, PAST_MAX / 2));
}

/** The state of the sandbox as the page shows it. */
function sandboxStatusOf(sandbox: Sandbox, { seat, host, pace, goal, surveys }: PageFeed): SandboxStatus {
  const { settings, commands, world, views } = sandbox;
  return {
    instant: { settings, commands: [...commands], events: world.events },
    seat,
    wallMs: wallMs(sandbox),
    speed: pace.speed(),
    goal: goal?.events ?? null,
    pace: pace.measured(),
    // `digestOf` changes the world's digest, so it gets a copy.
    digest: digestOf({ ...world, digest: [...world.digest] }),
    network: { delayMs: world.config.network.delay.meanMs, lossPercent: Math.round(100 * world.config.network.loss) },
    view: present(views[host], "the view of a seat"),
    views: surveys ? seatedViews(sandbox) : null,
    pool: poolOf(sandbox, host),
  };
}

interface Pace {
  speed(): number;
  /** Virtual seconds per real second; 0 stands still. */
  set(speed: number): void;
  /** Up to where to advance, in virtual milliseconds; null while standing still. */
  due(realMs: number, virtualMs: number): number | null;
  reached(realMs: number, virtualMs: number): void;
  /** Virtual time has jumped: starts measuring anew. */
  jump(): void;
  /** Virtual seconds per real second over the last while. */
  measured(): number;
}

/** A machine that lags by more than this does not have to catch up. */
const LAG_MAX_MS = 100;
const MEASURE_MS = 1_000;

/** The speed of virtual time: how far it should be by the real clock, and the speed that is reached. */
function createPace(): Pace {
  let speed = 0;
  let anchor: { readonly realMs: number; readonly virtualMs: number } | null = null;
  let since: { readonly realMs: number; readonly virtualMs: number } | null = null;
  let measured = 0;
  return {
    speed: () => speed,
    set(next) {
      speed = next;
      [anchor, since, measured] = [null, null, 0];
    },
    due(realMs, virtualMs) {
      if (speed === 0) return null;
      anchor ??= { realMs, virtualMs };
      since ??= anchor;
      // Virtual time is whole milliseconds: blocks carry it.
      return Math.floor(anchor.virtualMs + (realMs - anchor.realMs) * speed);
    },
    reached(realMs, virtualMs) {
      if (anchor === null || since === null) return;
      const dueMs = anchor.virtualMs + (realMs - anchor.realMs) * speed;
      if (dueMs - virtualMs > LAG_MAX_MS * speed) anchor = { realMs, virtualMs };
      if (realMs - since.realMs < MEASURE_MS) return;
      measured = (virtualMs - since.virtualMs) / (realMs - since.realMs);
      since = { realMs, virtualMs };
    },
    jump() {
      [anchor, since] = [null, null];
    },
    measured: () => measured,
  };
}
