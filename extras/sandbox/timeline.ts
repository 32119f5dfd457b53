/**
 * A sandbox that can go back in time. A copy is kept every so many events, and any moment is reached by replaying from
 * the copy before it. Going back undoes later commands. Copies from after that moment stay if no command was undone, so
 * that going forward again is as fast as going back.
 */

import { copyWorld } from "@/extras/simulator/world/copy";
import { assert } from "@/lib/base/assert";
import type { Command, Instant, Settings } from "@/lib/validator/port/sandbox";
import type { Dapp } from "./ethereum/dapp";
import { createSandbox, type OnSeen, perform, replay, type Sandbox, type Seen } from "./table";

export interface Timeline {
  readonly sandbox: Sandbox;
  /**
   * Copies, oldest first; the first is the beginning. Those after the present show what follows without another
   * command, so they have the commands so far.
   */
  readonly copies: Copy[];
  /** Events between two copies near the present. */
  readonly spacing: number;
}

interface Copy {
  readonly events: number;
  readonly sandbox: Sandbox;
}

/**
 * Events between two copies near the present, for each seat. Copies of larger tables take longer: with 16 seats 5 ms
 * after 50 ms of events, with 64 seats 40 ms after 150 ms.
 */
const SPACING_PER_SEAT = 100;
const SPACING_MIN = 500;
const SPACING_MAX = 3_200;
/** Copies within this many events before the present are all kept. */
const NEAR_EVENTS = 20_000;
/** A copy of 16 seats takes 1 to 2 MB. More than NEAR_EVENTS / SPACING_MIN, so that one can always be dropped. */
const COPIES_MAX = 64;

export function createTimeline(settings: Settings, dapp?: Dapp): Timeline {
  const sandbox = createSandbox(settings, dapp);
  const spacing = Math.min(SPACING_MAX, Math.max(SPACING_MIN, SPACING_PER_SEAT * settings.seats));
  return { sandbox, copies: [{ events: 0, sandbox: copyOf(sandbox) }], spacing };
}

/** Keeps a copy if the last one is far enough back; called while the table advances. */
export function keep({ copies, sandbox, spacing }: Timeline): void {
  const { events } = sandbox.world;
  const before = copies.findLastIndex((copy) => copy.events <= events);
  if (events < (copies[before]?.events ?? 0) + spacing) return;
  copies.splice(before + 1, 0, { events, sandbox: copyOf(sandbox) });
  if (copies.length > COPIES_MAX) thin(copies, events);
}

/**
 * Drops one copy that is not near the present: the one whose removal leaves the smallest gap in relation to its
 * distance. So gaps grow with the distance, and so does the time to go back.
 */
function thin(copies: Copy[], present: number): void {
  const missed = copies.map(({ events }, at) => {
    const [before, after] = [copies[at - 1], copies[at + 1]];
    const isNear = events <= present && present - events < NEAR_EVENTS;
    // The first and the last copy are kept.
    if (before === undefined || after === undefined || isNear) return Number.POSITIVE_INFINITY;
    return (after.events - before.events) / Math.max(1, Math.abs(present - events));
  });
  const least = Math.min(...missed);
  assert(least < Number.POSITIVE_INFINITY, "there are more copies than those near the present");
  copies.splice(missed.indexOf(least), 1);
}

/** Goes to the moment after so many events, back or ahead, and undoes later commands. */
export function seek({ sandbox, copies, spacing }: Timeline, events: number): Timeline {
  const commands = sandbox.commands.filter(({ afterEvents }) => afterEvents <= events);
  // A copy from after that moment is valid only if no command lies between the two.
  const alike = copies.filter((copy) => copy.events <= events || copy.sandbox.commands.length <= commands.length);
  const from = alike.findLast((copy) => copy.events <= events) as Copy;
  const isOnTheWay = sandbox.world.events <= events && from.events <= sandbox.world.events;
  const begin = isOnTheWay ? sandbox : copyOf(from.sandbox);
  return runTo({ sandbox: begin, copies: alike, spacing }, commands, events);
}

/** Carries out a command, and drops copies from after the present, which no longer follow from it. */
export function turn({ sandbox, copies }: Timeline, command: Command): Seen[] {
  const { events } = sandbox.world;
  const beyond = copies.findIndex((copy) => copy.events > events);
  if (beyond >= 0) copies.splice(beyond);
  return perform(sandbox, command);
}

export const openInstant = ({ settings, commands, events }: Instant, dapp?: Dapp): Timeline =>
  runTo(createTimeline(settings, dapp), commands, events);

/** The furthest event that has been computed. A `seek` up to there takes no longer than running has. */
export const furthest = ({ sandbox, copies }: Timeline): number =>
  Math.max(sandbox.world.events, copies.at(-1)?.events ?? 0);

/** Advances to the moment after so many events, with the commands on the way. */
export function runTo(
  timeline: Timeline,
  commands: Instant["commands"],
  events: number,
  onSeen: OnSeen = () => undefined,
): Timeline {
  const { sandbox } = timeline;
  while (sandbox.world.events < events) {
    const before = sandbox.world.events;
    replay(sandbox, commands, Math.min(events, before + timeline.spacing), onSeen);
    if (sandbox.world.events === before) break;
    keep(timeline);
  }
  replay(sandbox, commands, sandbox.world.events, onSeen);
  return timeline;
}

/** Views and commands are immutable, so only the world is copied in depth. */
export const copyOf = ({ settings, world, commands, views, dapp, payment, awaited }: Sandbox): Sandbox => ({
  settings,
  dapp,
  payment,
  awaited,
  world: copyWorld(world),
  commands: [...commands],
  views: [...views],
});
