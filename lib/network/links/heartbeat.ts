/**
 * Whether the other end of a link is alive, as pure state. WebRTC reports a lost connection late and may take it back,
 * so an application heartbeat decides. Regular pings are sent on the worker's `pulse`, and only pings and messages count
 * as signs of life. Pongs do not: a page answers pings even when its worker is dead. Who has just sent a message can leave
 * its ping out; at a large busy table pings and pongs would be a quarter of all messages.
 */
import { IDLE_TICK_MS, TICK_MS } from "@/lib/network/meshPort";

export const PING_MS = 2_000;
/**
 * The interval on a steady link, which is near and which ICE watches too. Pings are the largest cost of an idle tab. The
 * timeouts count from the last sign of life, so a dead link is noticed no later.
 */
export const STEADY_PING_MS = 16_000;
/** ICE reports a lost path within this time. */
const ICE_LAG_MS = 10_000;
/** One ping in so many is never left out, since it measures the round trip. */
export const MEASURED_EVERY = 8;
/** Nor is the one after a longer round trip. That is mostly a page that was busy, and would stay on the screen. */
const DOUBTFUL_MS = 100;
/** Three pings missed: a replacement is dialled, and the link stays until that is live. */
export const SUSPECT_MS = 6_000;
/** A link that does not answer a probe in this time plus two round trips is suspect, at a table of any size. */
const PROBE_MS = 1_500;
/** The link is closed. */
export const SILENT_MS = 15_000;

/**
 * By how much longer a neighbour may be silent whose machine answers below the level of messages. It is busy, and a new
 * connection would only give it more to do.
 */
const BUSY_TOLERANCE = 4;

/** With up to so many seats these times hold. */
const QUICK_SEATS = 8;
/** Above that they are twice as long at least, and grow by their own length for every so many seats. */
const SEATS_PER_STEP = 16;

/**
 * By how much they are longer at a larger table. A seat has a link to every other one, and would else spend more on pings
 * than on votes.
 */
export const slownessOf = (seats: number): number =>
  seats <= QUICK_SEATS ? 1 : Math.max(2, Math.ceil(seats / SEATS_PER_STEP));

export interface Heartbeat {
  /** See {@link slownessOf}. */
  slowness: number;
  heardAtMs: number;
  /** See {@link lostReach}. */
  excusedUntilMs: number;
  tickedAtMs: number;
  /** The last ping sent; the first one goes out at once. */
  pingId: number;
  pingedAtMs: number;
  /** When the unanswered probe was sent; null if there is none. */
  probedAtMs: number | null;
  /** When the last message went out that stands for a ping. */
  spokeAtMs: number;
  /** Round-trip time of the last answered ping; null before the first. */
  rttMs: number | null;
  /** The shortest so far. */
  leastRttMs: number | null;
}

export type Health = "well" | "suspect" | "silent";

export const createHeartbeat = (nowMs: number): Heartbeat => ({
  slowness: 1,
  heardAtMs: nowMs,
  excusedUntilMs: Number.NEGATIVE_INFINITY,
  tickedAtMs: nowMs,
  pingId: 0,
  pingedAtMs: Number.NEGATIVE_INFINITY,
  probedAtMs: null,
  spokeAtMs: Number.NEGATIVE_INFINITY,
  rttMs: null,
  leastRttMs: null,
});

/** A ping or a chunk of a message arrived. */
export function heard(heart: Heartbeat, nowMs: number): void {
  heart.heardAtMs = nowMs;
  // An earlier message may have arrived before the probe, because the worker reports traffic late.
  if (heart.probedAtMs !== null && nowMs - heart.probedAtMs >= 2 * TICK_MS) heart.probedAtMs = null;
}

/**
 * ICE no longer reaches a peer that may ping rarely, so the short limits apply again. The pause between two of its pings does
 * not count against them, up to the time at which the path surely worked. A short outage would otherwise close the link.
 */
export function lostReach(heart: Heartbeat, nowMs: number): void {
  heart.excusedUntilMs = Math.min(nowMs - ICE_LAG_MS, heart.heardAtMs + STEADY_PING_MS);
}

/** Whether no timeout can expire before the next slow pulse, as long as ICE reaches the peer. */
export const canWait = (heart: Heartbeat, nowMs: number): boolean =>
  heart.probedAtMs === null && health(heart, nowMs + IDLE_TICK_MS, true) === "well";

/** After a slow pulse, traffic may be much older than its report. This returns when a quick pulse would have reported it. */
export const earliestReportMs = ({ heardAtMs, tickedAtMs }: Heartbeat, nowMs: number): number =>
  Math.max(heardAtMs, nowMs - IDLE_TICK_MS, Math.min(nowMs, tickedAtMs + TICK_MS));

/** A message went out that the other side takes for a sign of life. */
export function spoke(heart: Heartbeat, nowMs: number): void {
  heart.spokeAtMs = nowMs;
}

/** The id of a ping to send now, or undefined. @param isSteady see {@link STEADY_PING_MS} */
export function beat(heart: Heartbeat, nowMs: number, slowness = heart.slowness, isSteady = false): number | undefined {
  heart.slowness = slowness;
  // This side was suspended, and frames received meanwhile may still be unread: restart where a link becomes suspect.
  if (nowMs - heart.tickedAtMs >= SUSPECT_MS)
    heart.heardAtMs = Math.max(heart.heardAtMs, nowMs - SUSPECT_MS * heart.slowness);
  // A stall of this side does not count against a probe, whose pong may be unread too.
  const stalledMs = nowMs - heart.tickedAtMs - TICK_MS;
  if (heart.probedAtMs !== null && stalledMs >= TICK_MS)
    heart.probedAtMs = Math.min(nowMs, heart.probedAtMs + stalledMs);
  heart.tickedAtMs = nowMs;
  const isPrompt = (heart.rttMs ?? 0) <= DOUBTFUL_MS;
  const everyMs = Math.max(PING_MS * heart.slowness, isSteady && isPrompt ? STEADY_PING_MS : 0);
  const mayLeaveOut = nowMs - heart.spokeAtMs < everyMs && isPrompt;
  const waitMs = mayLeaveOut ? MEASURED_EVERY * PING_MS * heart.slowness : everyMs;
  return nowMs - heart.pingedAtMs < waitMs ? undefined : nextPing(heart, nowMs);
}

/** The id of a ping to send now, because the link's path may be gone. */
export function probe(heart: Heartbeat, nowMs: number): number {
  heart.probedAtMs ??= nowMs;
  return nextPing(heart, nowMs);
}

const failsProbe = ({ probedAtMs, rttMs }: Heartbeat, nowMs: number): boolean =>
  probedAtMs !== null && nowMs - probedAtMs >= PROBE_MS + 2 * (rttMs ?? 0);

function nextPing(heart: Heartbeat, nowMs: number): number {
  heart.pingId = (heart.pingId + 1) >>> 0;
  heart.pingedAtMs = nowMs;
  return heart.pingId;
}

/** Measures the round trip. Only the response to the last ping counts. */
export function responded(heart: Heartbeat, id: number, nowMs: number): void {
  if (id !== heart.pingId) return;
  heart.probedAtMs = null;
  heart.rttMs = nowMs - heart.pingedAtMs;
  heart.leastRttMs = Math.min(heart.rttMs, heart.leastRttMs ?? heart.rttMs);
}

/** @param isReached whether the neighbour's machine answers below the level of messages */
export function health(heart: Heartbeat, nowMs: number, isReached = false): Health {
  const sinceMs = isReached ? heart.heardAtMs : Math.max(heart.heardAtMs, heart.excusedUntilMs);
  const silentMs = (nowMs - sinceMs) / heart.slowness / (isReached ? BUSY_TOLERANCE : 1);
  if (silentMs >= SILENT_MS) return "silent";
  return silentMs >= SUSPECT_MS || failsProbe(heart, nowMs) ? "suspect" : "well";
}
