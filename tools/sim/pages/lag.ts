/**
 * Whether a node is behind, by what really happened to it. No node can know of blocks of which no word has reached it, so
 * a lag counts only if the proof has arrived, read or not, or if the node has just returned.
 */

import { indexOfPeer } from "@/extras/simulator/network/network";
import { faultyMax } from "@/extras/simulator/oracle/ownCodec";
import { sizeAt } from "@/extras/simulator/oracle/setBooks";
import { type Delivery, type Host, isCorrect, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { EventOf, TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";

/** Times are those of the world. */
export interface Lag {
  isPaused: boolean;
  /** When its last pause or freeze ended, and the same moment on its own clock. */
  wokeMs: number;
  wokeAt: number;
  /** True if it was then the only validator of its table. It may seat a second one right afterwards. */
  wokeAlone: boolean;
  /** When the node last restarted, joined or resumed. */
  returnedMs: number;
  /** The table's height at that time. */
  missedUntil: number;
  /** When the node last had a reason to catch up: a return, the first link after it, a lag, or a message that had waited. */
  disturbedMs: number;
  /** False from a return until the node reads a message or gets a link. */
  isReached: boolean;
  /** The greatest height that a Status has proved to the node. */
  proved: number;
}

export const noLag = (): Lag => ({
  isPaused: false,
  returnedMs: Number.NEGATIVE_INFINITY,
  wokeMs: Number.NEGATIVE_INFINITY,
  wokeAt: 0,
  wokeAlone: false,
  missedUntil: 0,
  disturbedMs: Number.NEGATIVE_INFINITY,
  isReached: true,
  proved: 0,
});

/** A shorter lag is over before anybody could read of it. */
export const LAG_MIN = 3;
/** A reader does not notice a page that is wrong for a shorter time. */
const GLANCE_MS = 1_000;
/** How long a reader may be told "Catching up" without a reason, if the node has a link, and if it is still looking for one. */
const TIMEOUT_MS = { linked: 5_000, alone: 20_000 };

export function followLag(world: World, host: Host, lag: Lag, event: TraceEvent): void {
  const { nowMs, oracle } = world;
  const tip = host.node?.core.tip.height ?? 0;
  const hasWoken = event.type === "mode" && lag.isPaused && event.mode.type !== "paused";
  if (hasWoken) Object.assign(lag, { wokeMs: nowMs, wokeAt: event.at, wokeAlone: isOnlyValidator(host) });
  if (event.type === "began" || hasWoken) {
    Object.assign(lag, {
      returnedMs: event.type === "began" && isFounding(host, event) ? Number.NEGATIVE_INFINITY : nowMs,
      missedUntil: oracle.chain.size,
      disturbedMs: nowMs,
      isReached: false,
      proved: 0,
    });
  }
  if (event.type === "mode") lag.isPaused = event.mode.type === "paused";
  const isRead = event.type === "message" && event.direction === "in";
  // Until then, the node cannot know whether it has missed any block.
  if (!lag.isReached && (isRead || event.type === "peerUp"))
    Object.assign(lag, { isReached: true, disturbedMs: nowMs });
  const hasWaited = isRead && event.at - (event.recvAt ?? event.at) > GLANCE_MS;
  // A faulty validator may send the certificate of a block that no correct node has finalized yet.
  const finalHeight = Math.max(oracle.chain.size, isRead ? certifiedBy(event) : 0);
  if (finalHeight - tip >= LAG_MIN || hasWaited) lag.disturbedMs = nowMs;
  const sender = isRead && event.kind === "status" && event.verified && world.hosts[indexOfPeer(event.peer as PeerId)];
  if (sender && isCorrect(sender)) lag.proved = Math.max(lag.proved, (event.height ?? 0) - 1);
}

/** The height that a message proves to be final, or 0. */
function certifiedBy({ kind, of, height, verified }: EventOf<"message">): number {
  if (!verified || height === null) return 0;
  if (kind === "status") return height - 1;
  return kind === "certificate" && of === "finality" ? height : 0;
}

/** The founders of a table start within a few seconds, and none can tell that it is the last. */
const FOUNDING_MS = 5_000;

const isFounding = ({ incarnation }: Host, { seat, tip, at, table }: EventOf<"began">): boolean =>
  incarnation === 1 && seat !== null && tip.height === 0 && at - table.genesisTimeMs <= FOUNDING_MS;

/** Whether the node has long been level with the table, with nothing left to read. */
export const isStuck = ({ nowMs }: World, { node }: Host, { disturbedMs }: Lag): boolean =>
  nowMs - disturbedMs > TIMEOUT_MS[node?.peers.size ? "linked" : "alone"];

/** Whether the node receives nothing, or has just begun to receive again. The only validator of a table misses nothing. */
export const isOutOfTouch = ({ nowMs }: World, host: Host, { isPaused, wokeMs, wokeAlone }: Lag): boolean =>
  isPaused || (!wokeAlone && !isOnlyValidator(host) && nowMs - wokeMs < GLANCE_MS / 2);

const isOnlyValidator = ({ node }: Host): boolean => node?.table.n === 1 && node.core.seat !== null;

export function isBehind(world: World, host: Host, lag: Lag, { tip }: View): boolean {
  if (lag.isPaused) return false;
  const isReturning = lag.missedUntil - tip.height >= LAG_MIN;
  if (isReturning && world.nowMs - lag.returnedMs < GLANCE_MS) return true;
  // A node that has not been away may take a round, or two glances, to notice that it is overloaded.
  const waitedMs = GLANCE_MS + (isReturning ? 0 : Math.max(2 * GLANCE_MS, world.config.params.roundMs));
  return Math.max(lag.proved, unreadHeight(world, host, world.nowMs - waitedMs)) - tip.height >= LAG_MIN;
}

/** The height that f + 1 correct validators had proved by `byMs`, in Status messages that the node has yet to read. */
function unreadHeight(world: World, host: Host, byMs: number): number {
  const heights = new Map<number, number>();
  const waiting = [...host.backlog, ...[...host.inboxes.values()].flatMap((it) => it.waiting)];
  for (const { from, message, epoch, heldMs, arrivedMs } of waiting.filter(
    (it): it is Delivery => it.type === "deliver",
  )) {
    const sender = world.hosts[from];
    if (
      message.type !== "status" ||
      sender?.seat == null ||
      !isCorrect(sender) ||
      host.links.get(from)?.epoch !== epoch
    )
      continue;
    if ((heldMs ?? arrivedMs ?? byMs) < byMs) heights.set(from, message.status.height - 1);
  }
  return [...heights.values()].sort((a, b) => b - a)[faultyMax(sizeAt(world, world.oracle.chain.size + 1))] ?? 0;
}
