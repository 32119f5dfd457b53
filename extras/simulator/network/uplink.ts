/**
 * Finite uplinks. The links of all hosts at a site share the site's uplink, and their queues have no limit. As on a real link,
 * votes overtake queued transactions and blocks, except those in the channel's buffer.
 */
import { judgeCopies } from "@/extras/simulator/oracle/copies";
import { siteOf } from "@/extras/simulator/world/config";
import { put } from "@/extras/simulator/world/heap";
import { count, type Delivery, type Link, type Queued, type World } from "@/extras/simulator/world/world";
import { priorityOf } from "@/lib/protocol/wire/message";
import { encodedSizeOf } from "./wire";

const TICK_MS = 4;
/** As in lib/network/links/frames.ts. */
const BUFFER_BYTES = 64 * 1024;

const lineOf = ({ config }: World, host: number): number => siteOf(config.network, host) ?? host;

export const takesUplink = (world: World, from: number, to: number): boolean =>
  world.config.network.uplink !== undefined && !world.healed && lineOf(world, from) !== lineOf(world, to);

/** @param delayMs the time on the way, after the last byte has left */
export function enqueue(world: World, link: Link, delivery: Delivery, delayMs: number): void {
  if (world.uplinksTick !== true) put(world.heap, world.nowMs + 1, { type: "uplinks" });
  world.uplinksTick = true;
  link.queue ??= [];
  judgeCopies(world, link, delivery);
  const queued = { delivery, delayMs, bytes: encodedSizeOf(world, delivery.message) };
  count(world, "bytes on uplinks", queued.bytes);
  link.queue.splice(isBulk(queued) ? link.queue.length : urgentPlace(link.queue), 0, queued);
}

const isBulk = ({ delivery }: Queued): boolean => ["blocks", "sync"].includes(priorityOf(delivery.message));

function urgentPlace(queue: readonly Queued[]): number {
  let ahead = 0;
  const last = queue.findLastIndex((it) => !isBulk(it));
  for (const [at, { bytes }] of queue.entries()) {
    ahead += bytes;
    if (at > last && ahead > BUFFER_BYTES) return at;
  }
  return queue.length;
}

/** Sends what each uplink carries in one tick. After healing, that is everything. */
export function runUplinks(world: World): void {
  const lines = new Map<number, Link[]>();
  for (const { index, links } of world.hosts) {
    const line = lineOf(world, index);
    lines.set(line, [...(lines.get(line) ?? []), ...links.values()].filter(isBusy));
  }
  for (const links of lines.values()) {
    let budget = world.healed ? Number.MAX_SAFE_INTEGER : TICK_MS * (world.config.network.uplink ?? 0);
    for (let busy = links; busy.length > 0 && budget >= 1; busy = busy.filter(isBusy)) {
      const share = budget / busy.length;
      budget = busy.reduce((left, link) => left + drain(world, link, share), 0);
    }
  }
  world.uplinksTick = [...lines.values()].flat().some(isBusy);
  if (world.uplinksTick) put(world.heap, world.nowMs + TICK_MS, { type: "uplinks" });
}

const isBusy = ({ queue }: Link): boolean => queue !== undefined && queue.length > 0;

/** @returns the part of its share that the link has not used */
function drain(world: World, link: Link, share: number): number {
  let left = share;
  for (let next = link.queue?.[0]; next !== undefined; next = link.queue?.[0]) {
    [left, next.bytes] = [left - next.bytes, next.bytes - left];
    if (left < 0) return 0;
    link.queue?.shift();
    link.lastArrivalMs = Math.max(link.lastArrivalMs, world.nowMs + next.delayMs);
    put(world.heap, link.lastArrivalMs, next.delivery);
  }
  return left;
}
