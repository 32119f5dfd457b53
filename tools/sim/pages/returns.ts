/** Runs in which a slow validator returns from a pause, a freeze or a restart. The swarm's absences are too short for the page. */

import { crash, pauseFor } from "@/extras/simulator/faults/failures";
import { dispatch } from "@/extras/simulator/hosts/host";
import { advance } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { chance, integer, pick, randomStream } from "@/extras/simulator/world/random";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { type Params, PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { awaitCalm, stateOf, verdictOf, watchPages } from "./watch";

export interface Return {
  readonly params: Params;
  readonly seats: number;
  readonly how: "pause" | "freeze" | "close";
  readonly absentMs: number;
  /** What each input costs the node after its return. */
  readonly cpuMs: number;
  /** The node that returns is an observer, and not the last validator. */
  readonly isObserver?: boolean;
  /** No tab is visible, so the table enters idle mode. */
  readonly isIdle?: boolean;
  /** So many other validators stop for good, half-way through the absence. */
  readonly stopping?: readonly Return["how"][];
}

/** The pace of a lecture's tabs, at which a short pause leaves a long backlog. */
export const BRISK: Params = { ...PRESETS.fast, clearingMs: 20, idleMs: 100 };

function returnOf(seed: number): Return {
  const random = randomStream(seed, "return");
  const params = pick(random, [PRESETS.steady, PRESETS.steady, PRESETS.live, PRESETS.fast, BRISK]);
  const seats = pick(random, [1, 3, 4, 4, 4, 4, 4, 7]);
  const how = () => pick(random, ["pause", "close"] as const);
  const isLong = params.clearingMs >= PRESETS.live.clearingMs && chance(random, 0.6);
  return {
    params,
    seats,
    how: how(),
    absentMs: isLong ? integer(random, 95_000, 150_000) : integer(random, 100, 25_000),
    cpuMs: pick(random, [0, 0.2, 0.6, 1]) * Math.min(40, (params.idleMs * 4) / seats / 50),
    isObserver: chance(random, 0.15),
    isIdle: chance(random, 0.2),
    stopping: Array.from({ length: chance(random, 0.25) ? integer(random, 0, seats - 1) : 0 }, how),
  };
}

const BEFORE_MS = 3_000;
/** Longer than any page may need to catch up, or to give up. */
const AFTER_MS = 30_000;
/** A visible tab keeps the table out of idle mode. */
const EXIT_IDLE_MS = 5_000;

export function returnWithPages(seed: number, plan = returnOf(seed), afterMs = AFTER_MS) {
  const calm = calmConfig(plan.seats, unboundedParams(plan.params));
  const config = { ...calm, variant: seed, observers: plan.isObserver ? 1 : 0, chaosMs: Number.MAX_SAFE_INTEGER };
  const world = createWorld(seed, config, { recorded: true });
  const host = present(world.hosts.at(-1), "a host");
  const watch = watchPages(world, plan.how === "freeze" ? host : undefined);
  pass(world, plan, BEFORE_MS);
  leave(world, host, plan.how, plan.absentMs);
  pass(world, plan, plan.absentMs / 2);
  for (const [index, how] of (plan.stopping ?? []).entries())
    leave(world, present(world.hosts[index], "a host"), how, Number.MAX_SAFE_INTEGER);
  host.cpuMs = plan.cpuMs;
  pass(world, plan, plan.absentMs / 2 + afterMs);
  if (!plan.stopping?.length) awaitCalm(world, watch);
  return { violation: verdictOf(watch), views: watch.pages.map((page) => stateOf(world, page).view) };
}

function leave(world: World, host: Host, how: Return["how"], forMs: number): void {
  if (how !== "close") return pauseFor(world, host, forMs);
  crash(world, host);
  put(world.heap, world.nowMs + forMs, { type: "restart", host: host.index });
}

function pass(world: World, { isIdle }: Return, ms: number): void {
  for (const untilMs = world.nowMs + Math.ceil(ms); world.nowMs < untilMs; ) {
    const visible = world.hosts.find(({ node, paused }) => node !== null && paused === null);
    if (!isIdle && visible) dispatch(world, visible, { type: "exitIdle" });
    advance(world, Math.min(untilMs, world.nowMs + EXIT_IDLE_MS), () => false);
  }
}
