/**
 * Serves one page: advances the simulated table at the speed the page chooses, carries out its commands and answers its
 * questions. The clock and the port are parameters.
 */

import { finalsIn } from "@/extras/simulator/hosts/finals";
import { present, unreachable } from "@/lib/base/assert";
import { withSigners } from "@/lib/validator/machine/evidence";
import { EVENTS_PER_RESPONSE_MAX, type NodeResponse, type Question } from "@/lib/validator/port/port";
import {
  type Command,
  type FromSandbox,
  SPEED_MAX,
  SPEED_MIN,
  type Submitted,
  type ToSandbox,
} from "@/lib/validator/port/sandbox";
import { bootImageOf } from "@/lib/validator/storage/tables";
import { checkIn, contentIn, detailIn } from "./blocks";
import { lookAt } from "./envelopes";
import type { Dapp } from "./ethereum/dapp";
import {
  createPageFeed,
  emit,
  note,
  noteOnTheWay,
  onDrawn,
  type PageFeed,
  recall,
  renew,
  restoreKept,
} from "./pageFeed";
import { advance, idOfNext, isSubmission, nextMs, type Seen, step, takes, wallMs } from "./table";
import { furthest, keep, openInstant, runTo, seek, turn } from "./timeline";

export interface SandboxPlatform {
  readonly post: (message: FromSandbox) => void;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  readonly after: (delayMs: number, run: () => void) => void;
}

/** Work without a pause lasts a frame at most, so that messages wait no longer. */
const SLICE_MS = 16;
/** Leaves a third of the time to the page, which may share a processor with the worker and its garbage collector. */
const PAUSE_MS = 8;
/** The pause of a table that is on time and no faster than real time. The page gets a batch at most half as often. */
const REST_MS = 50;
/** Virtual time until an empty block in idle mode (P14). */
const IDLE_BLOCK_MS = 60_000;
/** A jump that takes longer than this continues in slices, so that the page can show its progress and stop it. */
const JUMP_MS = 1_000;
/** Longer than SLICE_MS, because the page redraws everything after each slice of a jump. */
const JUMP_SLICE_MS = 250;
/** Events between two looks at the clock. */
const CHUNK = 32;

export function createSandboxHost(platform: SandboxPlatform, dapp?: Dapp): (message: ToSandbox) => void {
  const { post, nowMs, after } = platform;
  let feed: PageFeed | null = null;
  let isSeen = true;
  let isDue = false;

  /** Advances for one slice, then pauses so that messages are handled. A clock that stands still needs no timer. */
  function runSlice(): void {
    isDue = false;
    if (feed === null || !isSeen || !isMoving(feed)) return;
    const isJumping = feed.goal !== null;
    if (isJumping) approach(feed, nowMs, JUMP_SLICE_MS);
    const isOnTime = !isJumping && move(feed, nowMs);
    emit(feed, nowMs(), isJumping && feed.goal === null, post);
    plan(isOnTime && feed.pace.speed() <= 1 ? REST_MS : PAUSE_MS);
  }

  function plan(delayMs: number): void {
    if (!isDue) after(delayMs, runSlice);
    isDue = true;
  }

  return (message) => {
    if (message.type === "open") {
      const { instant, seat, heldHeight } = message;
      feed = createPageFeed(openInstant({ ...instant, events: 0 }, dapp), seat);
      feed.goal = { ...instant, heldHeight };
      approach(feed, nowMs, JUMP_MS);
      emit(feed, nowMs(), true, post);
    } else if (message.type === "see") {
      if (message.isSeen !== isSeen) feed?.pace.jump();
      isSeen = message.isSeen;
    } else if (feed !== null) onMessage(feed, message, platform);
    if (isSeen && feed !== null && isMoving(feed)) plan(PAUSE_MS);
  };
}

const isMoving = ({ goal, pace }: PageFeed): boolean => goal !== null || pace.speed() > 0;

/** Computes events until the goal is reached or the time is up. */
function approach(feed: PageFeed, nowMs: () => number, forMs: number): void {
  const { timeline, goal } = feed;
  const { sandbox } = timeline;
  const { world } = sandbox;
  if (goal === null) return;
  const untilMs = nowMs() + forMs;
  const isThere = (): boolean => world.events >= goal.events || nextMs(sandbox) === Number.POSITIVE_INFINITY;
  do runTo(timeline, goal.commands, Math.min(goal.events, world.events + CHUNK), (seen) => noteOnTheWay(feed, seen));
  while (!isThere() && nowMs() < untilMs);
  if (isThere()) {
    world.nowMs += Math.max(0, (goal.wallMs ?? 0) - wallMs(sandbox));
    feed.goal = null;
  }
  renew(feed, timeline, feed.seat);
  if (feed.goal === null) restoreKept(feed, goal);
}

function freeze(feed: PageFeed): void {
  feed.pace.set(0);
  feed.goal = null;
}

/** Advances virtual time until it is where the speed wants it, or the slice is over. Returns whether it got there. */
function move(feed: PageFeed, nowMs: () => number): boolean {
  const { timeline, pace } = feed;
  const { sandbox } = timeline;
  const startedMs = nowMs();
  const untilMs = pace.due(startedMs, sandbox.world.nowMs);
  if (untilMs === null) return true;
  while (nextMs(sandbox) <= untilMs && nowMs() - startedMs < SLICE_MS) {
    note(feed, advance(sandbox, untilMs, CHUNK));
    keep(timeline);
  }
  if (nextMs(sandbox) > untilMs) sandbox.world.nowMs = Math.max(sandbox.world.nowMs, untilMs);
  pace.reached(nowMs(), sandbox.world.nowMs);
  return nextMs(sandbox) > untilMs;
}

function onMessage(
  feed: PageFeed,
  message: Exclude<ToSandbox, { type: "open" | "see" }>,
  { post, nowMs }: Pick<SandboxPlatform, "post" | "nowMs">,
): void {
  const { timeline, pace } = feed;
  const { world } = timeline.sandbox;
  const host = present(world.hosts[feed.host], "the observed host");
  const postLater = (result: Promise<FromSandbox>): void =>
    void result.then(post, (error: unknown) => post({ type: "failed", detail: String(error) }));
  switch (message.type) {
    case "run":
      if (message.speed === 0) freeze(feed);
      else pace.set(Math.min(SPEED_MAX, Math.max(SPEED_MIN, message.speed)));
      return emit(feed, nowMs(), true, post);
    case "step":
      freeze(feed);
      note(feed, message.until === "event" ? step(timeline.sandbox) : stepRound(feed));
      keep(timeline);
      return emit(feed, nowMs(), true, post);
    case "seek":
      pace.set(0);
      feed.timeline = seek(timeline, Math.min(message.events, furthest(timeline)));
      feed.goal = { events: message.events, commands: [] };
      approach(feed, nowMs, JUMP_MS);
      if (feed.goal === null) recall(feed);
      return emit(feed, nowMs(), true, post);
    case "align":
      feed.seat = message.seat;
      feed.goal = { events: world.events, commands: [], ...feed.goal, wallMs: message.wallMs };
      approach(feed, nowMs, JUMP_MS);
      return emit(feed, nowMs(), true, post);
    case "observe":
      renew(feed, timeline, message.seat);
      return emit(feed, nowMs(), true, post);
    case "command": {
      // The command is meant for the table that the page shows.
      feed.goal = null;
      const submitted = done(feed, message.command);
      // The batch comes first, so that the page knows after which event the command was applied.
      emit(feed, nowMs(), true, post);
      return post({ type: "done", id: message.id, submitted });
    }
    case "survey":
      feed.surveys = message.all;
      return emit(feed, nowMs(), message.all, post);
    case "drawn":
      return onDrawn(feed, message.batches, message.tookMs);
    case "look":
      return post({ type: "looked", id: message.id, look: lookAt(world, host, message.txId) });
    case "check": {
      const { id, block } = message;
      return postLater(checkIn(world, host, block, nowMs).then((checked) => ({ type: "checked", id, checked })));
    }
    case "ask": {
      const { id, question } = message;
      const respond = (response: NodeResponse): FromSandbox => ({ type: "response", id, response });
      if (question.type !== "block") return post(respond(respondFrom(feed, question)));
      return postLater(detailIn(host, question.height).then((block) => respond({ type: "block", block })));
    }
    default:
      return unreachable(message);
  }
}

function done(feed: PageFeed, command: Command): Submitted | null {
  const { sandbox } = feed.timeline;
  // A refused transaction is no command of the history.
  if (isSubmission(command) && !takes(sandbox, command.seat)) return null;
  const txId = isSubmission(command) ? idOfNext(sandbox, command) : null;
  const duplicate = sandbox.commands.some((it) => isSameTransaction(it.command, command));
  note(feed, turn(feed.timeline, command));
  return txId === null ? null : { txId, duplicate };
}

/** Each envelope is a new transaction, even for the same text. */
const isSameTransaction = (a: Command, b: Command): boolean =>
  a.type === "submit" &&
  b.type === "submit" &&
  !a.sealed &&
  !b.sealed &&
  a.text === b.text &&
  (a.salt ?? "") === (b.salt ?? "") &&
  (a.namespace ?? 0) === (b.namespace ?? 0);

/** Advances until the observed seat enters another round, or for as long as the longest round lasts (P14). */
function stepRound({ timeline: { sandbox }, host }: PageFeed): Seen[] {
  const limitMs = sandbox.world.nowMs + IDLE_BLOCK_MS + 16 * sandbox.world.table.params.roundMs;
  const seen: Seen[] = [];
  while (nextMs(sandbox) <= limitMs) {
    const now = step(sandbox);
    seen.push(...now);
    if (now.some((it) => it.host === host && it.event.type === "entered")) break;
  }
  return seen;
}

/** The limits of one response with blocks. */
const BLOCKS_MAX = 256;
const BLOCKS_BYTES = 2 ** 20;

const NOT_HERE = {
  type: "error",
  code: "sandbox",
  detail: "got a request that needs a real validator: the sandbox does not use real signatures",
} as const;

/** Answers from the view and the disk of the observed seat. */
function respondFrom({ timeline, host: index, past, base }: PageFeed, question: Question): NodeResponse {
  const { world, views } = timeline.sandbox;
  const host = world.hosts[index];
  switch (question.type) {
    case "transaction": {
      const status = views[index]?.transactions.find(({ id }) => id === question.txId)?.status;
      const place = host?.disk.places.get(question.txId);
      return { type: "transaction", status: status ?? (place ? { type: "final", ...place } : { type: "unknown" }) };
    }
    case "content":
      return { type: "content", content: host === undefined ? null : contentIn(host, question.txId) };
    case "blocks": {
      const count = Math.min(question.count ?? BLOCKS_MAX, BLOCKS_MAX);
      return host === undefined
        ? NOT_HERE
        : { type: "blocks", blocks: finalsIn(host, question.from, count, BLOCKS_BYTES) };
    }
    case "evidence":
      return host?.node
        ? { type: "evidence", evidence: withSigners(host.node, bootImageOf(host.disk).evidence) }
        : NOT_HERE;
    case "trace": {
      const events = past.filter(({ seq }) => seq >= question.fromSeq).slice(0, EVENTS_PER_RESPONSE_MAX);
      return { type: "trace", events, base };
    }
    default:
      return NOT_HERE;
  }
}
