/**
 * P22: schedules block sync. Ranges of blocks are requested from several peers at once and applied in order. The
 * certificate of a range's last block proves the range, and a peer that sends an invalid range is banned. If the blocks
 * right after the tip are late, a second peer is asked for them, so that no single peer can stall the sync. A node that
 * is far behind requests an outline instead, which has only the transaction IDs of the blocks that it skips. The state
 * is plain data. lib/validator/machine checks the signatures, the transactions and the log.
 */
import { doubled } from "@/lib/base/doubled";
import type { PeerId } from "@/lib/base/peer";
import { eraOf } from "@/lib/protocol/chain/era";
import type { Height, Round } from "@/lib/protocol/chain/ids";
import { RANGE_BLOCKS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";
import type { Outline, Range } from "@/lib/protocol/wire/message";
import {
  type Arrived,
  type Coverage,
  countIn,
  FAR_BEHIND,
  type Gap,
  gaps,
  IN_ORDER,
  outlineGaps,
  type Reach,
  type Request,
} from "./gaps";
import { bodyBytes, expectedMs, type Transfer, transferOf } from "./transfer";

export interface Sync extends Reach, Coverage {
  /** Each peer's last request that timed out. A late response to that request is still accepted. */
  readonly overdue: Map<PeerId, Request>;
  /** Peers that have timed out but may still be sending their response, each with the time when sync stops waiting. */
  readonly sending: Map<PeerId, number>;
  /** The size and duration of each peer's last large response, from which sync estimates the peer's bandwidth. */
  readonly transfers: Map<PeerId, Transfer>;
  /**
   * The height of the last block whose download sync postponed, and the time at which the wait began. Sync waits while
   * the block's transactions are arriving through the mempool, to avoid downloading them twice.
   */
  postponed: { readonly height: Height; readonly sinceMs: number } | null;
  readonly banned: Set<PeerId>;
  /**
   * Peers that responded with no blocks, and when each of them was asked. Such a peer has pruned the blocks or cannot
   * prove them yet.
   */
  readonly empty: Map<PeerId, number>;
  /** The height of a block that no peer could send whole, or 0. Sync requests an outline that starts at this height. */
  lacked: Height;
  /** The next block that this node needs, and when the node first noticed that a peer lacks it. See `noteLack`. */
  refused?: { readonly height: Height; readonly sinceMs: number };
  /** Expected response time of each peer in milliseconds; the quickest free peer is asked first. */
  readonly paces: Map<PeerId, number>;
  /** The highest final height that a peer has proven with a certificate, or that the checkpoint names. */
  goal: Height;
  /** How many validator set changes this node has applied since a peer proved the height `goal`. See `ageGoal`. */
  goalAge: number;
  /**
   * P43: the newest era that this node has learned from a revival or a certificate. An era is a range of round numbers.
   * A revival that may discard final blocks starts a new era. Certificates of older eras do not raise `goal`, because
   * their blocks may have been discarded.
   */
  era: number;
  /** How long a response may take before another peer is asked. */
  timeoutMs: number;
  /** The state of the request for the newest blocks; null unless the validator is far behind. */
  newest: Newest | null;
}

/**
 * The state of the request for the newest blocks. A node that is far behind fetches them first, for its UI (newest.ts).
 */
export interface Newest {
  /** The first height of the last request. */
  readonly from: Height;
  readonly askedAtMs: number;
  /** The minimum delay before the next request. */
  readonly pauseMs: number;
  /** The height up to which the newest blocks have been received and verified. */
  readonly shown: Height;
}

/**
 * Bounds of the request timeout. After a response, the timeout is set to twice the time that the response took. When a
 * request times out, the timeout doubles. The cause may be this node's own slow link, and repeating requests too soon
 * would slow that link further.
 */
const TIMEOUT_MIN_MS = 5_000;
const TIMEOUT_MAX_MS = 80_000;
/** The minimum wait before a second peer is asked for the blocks right after the tip. */
const SECOND_ASKED_MIN_MS = 1_000;
/**
 * The number of blocks to request from a second peer when the first peer is late. The number is small because the first
 * peer's response may still arrive. It doubles with each such request, from `first` up to `most`. If the second peer is
 * known to be quicker, it is asked for the whole range instead.
 */
const SAMPLE_BLOCKS = { first: 4, most: 64 };
/**
 * A peer whose last large response took longer than this counts as having a slow link. Sync avoids sending such a peer
 * duplicate requests, which would slow the link down further.
 */
const LATENCY_MAX_MS = 2_000;
/**
 * The minimum time before a response counts as lost. Its peer may then be asked again. The time is enough to send the
 * largest range at 0.7 Mbit/s. A long wait costs little, because only a restart or a full buffer loses a response.
 */
const LOST_MIN_MS = 20_000;

/** Creates the sync state. By default, sync skips no blocks: it fetches each with its transactions, in order. */
export const createSync = (reach: Reach = { landmark: 0, wholeUntil: IN_ORDER }): Sync => ({
  ...reach,
  heads: new Map(),
  requests: new Map(),
  overdue: new Map(),
  sending: new Map(),
  transfers: new Map(),
  postponed: null,
  ranges: new Map(),
  banned: new Set(),
  empty: new Map(),
  lacked: 0,
  paces: new Map(),
  goal: reach.landmark,
  goalAge: 0,
  era: 0,
  timeoutMs: TIMEOUT_MIN_MS,
  newest: null,
});

/**
 * P43: records that the table has entered a later era (see {@link Sync.era}). Forgets the heights that peers have
 * proven so far, because the revival that began the era may have discarded those blocks.
 */
export function noteEra(sync: Sync, era: number, tipHeight: Height): void {
  if (era <= sync.era) return;
  sync.era = era;
  sync.goal = Math.max(tipHeight, sync.landmark);
  sync.heads.clear();
}

/** Records that a peer has proven this height to be final. */
export function noteHead(sync: Sync, peer: PeerId, height: Height): void {
  if (height >= sync.goal) [sync.goal, sync.goalAge] = [height, 0];
  if (!sync.banned.has(peer)) setHead(sync, peer, Math.max(height, sync.heads.get(peer) ?? 0));
}

/**
 * P34: counts validator set changes, and resets `goal` and `era` after `changesMax` changes. The certificate that
 * proved them is then too old to trust, because all of its honest signers may have left the set. Returns true if `goal`
 * was lowered.
 *
 * `goal` falls back to the tip or the checkpoint, whichever is higher. `era` falls back to the tip's era. A peer can
 * raise both again with a new certificate.
 * @param tip the certificate of the newest final block
 */
export function ageGoal(
  sync: Sync,
  changesMax: number,
  tip: { readonly height: Height; readonly round: Round },
  changes = 1,
): boolean {
  sync.goalAge += changes;
  if (sync.goalAge >= changesMax) sync.era = eraOf(tip.round);
  const certain = Math.max(tip.height, sync.landmark);
  if (sync.goalAge < changesMax || sync.goal <= certain) return false;
  sync.goal = certain;
  return true;
}

/**
 * Records that a peer claims this height, although the claim cannot be verified yet (P33). The peer becomes a source of
 * blocks. The claim does not raise `goal`, which only counts proven heights.
 */
export function noteClaim(sync: Sync, peer: PeerId, height: Height): void {
  if (!sync.banned.has(peer) && !sync.heads.has(peer)) setHead(sync, peer, height);
}

function setHead(sync: Sync, peer: PeerId, height: Height): void {
  // Reset the shared request timeout when a new peer appears. An unresponsive peer may have made the timeout long,
  // which would delay the first request to the new peer.
  if (!sync.heads.has(peer) && !sync.paces.has(peer)) sync.timeoutMs = TIMEOUT_MIN_MS;
  sync.heads.set(peer, height);
}

/** Forgets everything about a peer whose link has closed. Peer IDs are never reused. */
export function dropPeer(sync: Sync, peer: PeerId): void {
  sync.heads.delete(peer);
  sync.requests.delete(peer);
  sync.overdue.delete(peer);
  sync.sending.delete(peer);
  sync.transfers.delete(peer);
  sync.banned.delete(peer);
  sync.empty.delete(peer);
  sync.paces.delete(peer);
}

/**
 * Stops waiting for a peer's response. The response may be lost, because the peer has restarted or this node was
 * disconnected. A late response is still accepted.
 *
 * Also ranks the peer last for future requests. Otherwise the peer could stall sync by feigning a restart after each
 * request.
 */
export function forgetRequest(sync: Sync, peer: PeerId, nowMs: number): void {
  const request = sync.requests.get(peer);
  sync.sending.delete(peer);
  if (request === undefined) return;
  sync.requests.delete(peer);
  sync.overdue.set(peer, request);
  putLast(sync, peer, nowMs);
}

/** Never asks this peer again, and drops the ranges it sent (P22). */
export function ban(sync: Sync, peer: PeerId): void {
  dropPeer(sync, peer);
  sync.banned.add(peer);
  for (const [from, arrived] of sync.ranges) if (arrived.peer === peer) sync.ranges.delete(from);
}

/** True if this range was requested from this peer and has not arrived yet. */
export const isAwaited = ({ requests, overdue }: Sync, peer: PeerId, range: Range | Outline): boolean =>
  respondsTo(range, overdue.get(peer)) || respondsTo(range, requests.get(peer));

/** Accepts a peer's response to a sync request, even if it is late. Returns false if it matches no request. */
export function arrive(sync: Sync, peer: PeerId, range: Range | Outline, nowMs: number): boolean {
  // The response can match two requests, if the peer timed out and was then asked for the same range again. In that
  // case, measure the response time from the first request.
  const all = [sync.overdue, sync.requests].filter((requests) => respondsTo(range, requests.get(peer)));
  const request = all[0]?.get(peer);
  if (request === undefined) return false;
  // Only a response that is complete and has not timed out adjusts the timeout. If other responses counted too, a
  // faulty peer could lengthen the timeout, which all peers share.
  if (!isComplete(range, request)) putLast(sync, peer, nowMs);
  else if (all.includes(sync.requests)) {
    sync.paces.set(peer, nowMs - request.askedAtMs);
    sync.timeoutMs = bounded(2 * (nowMs - request.askedAtMs));
  }
  const transfer = transferOf(range, nowMs - request.askedAtMs);
  if (transfer !== null) sync.transfers.set(peer, transfer);
  for (const requests of all) requests.delete(peer);
  const count = countIn(range);
  const held = sync.ranges.get(range.from);
  if (count === 0) {
    sync.empty.set(peer, request.askedAtMs);
    // The peer sent no blocks. A response must end with a certified block, and the peer may have a certificate only for
    // a block after the requested ones, so a longer request may succeed. Drop the downloaded range that follows the
    // requested blocks, so that the next request can extend into that range's heights.
    sync.ranges.delete(request.from + request.count);
  } else if (held === undefined || count > countIn(held.range)) sync.ranges.set(range.from, { peer, range });
  if (range.type === "range" && count > 0 && request.count > RANGE_BLOCKS_MAX)
    sync.wholeUntil = range.from + (sync.farBehind ?? FAR_BEHIND);
  return true;
}

/**
 * True if a response is as large as can be expected from an honest peer. Each of these is enough:
 * - The response is an outline (the transaction IDs of skipped blocks).
 * - It has all requested blocks, or the maximum number of blocks for one response.
 * - It fills at least half of the byte limit, so the next block may have been too large to fit.
 */
const isComplete = (range: Range | Outline, { count }: Request): boolean =>
  range.type === "outline" ||
  range.blocks.length === Math.min(count, RANGE_BLOCKS_MAX) ||
  bodyBytes(range.blocks) >= RANGE_BYTES / 2;

/** Makes this peer the last choice for requests, by giving it a longer expected response time than any other. */
function putLast(sync: Sync, peer: PeerId, nowMs: number): void {
  sync.paces.set(peer, TIMEOUT_MAX_MS + nowMs);
}

const bounded = (timeoutMs: number): number => Math.min(TIMEOUT_MAX_MS, Math.max(TIMEOUT_MIN_MS, timeoutMs));

const respondsTo = (range: Range | Outline, request: Request | undefined): boolean => {
  const count = countIn(range);
  const [least, most] = range.type === "range" ? [0, RANGE_BLOCKS_MAX] : [1, Number.POSITIVE_INFINITY];
  return (
    request !== undefined && request.from === range.from && count >= least && count <= Math.min(most, request.count)
  );
};

/**
 * Removes and returns the downloaded range that continues the chain after the tip, or null if there is none. Drops
 * downloaded blocks at or below the tip.
 */
export function nextRange(sync: Sync, tipHeight: Height): Arrived | null {
  const next = tipHeight + 1;
  for (const [from, { peer, range }] of sync.ranges) {
    if (from > next) continue;
    sync.ranges.delete(from);
    if (range.type === "outline") {
      if (from === next) return { peer, range };
      continue;
    }
    const blocks = range.blocks.slice(next - from);
    if (blocks.length > 0) return { peer, range: { ...range, from: next, blocks } };
  }
  return null;
}

export interface Due {
  readonly to: PeerId;
  readonly from: Height;
  readonly count: number;
}

/**
 * Returns the requests to send now. Each free peer is asked for one missing range, up to the highest height that any
 * peer has reported. If the blocks right after the tip are late, a second peer is asked for them too.
 * @param appliedTo the last height that is already being checked and stored; requests start above it
 */
export function requestsDue(sync: Sync, tipHeight: Height, nowMs: number, appliedTo = tipHeight): Due[] {
  if (sync.heads.size === 0 && sync.requests.size === 0) return []; // Fast path for the usual case.
  giveUpLate(sync, nowMs);
  releaseSenders(sync, tipHeight, nowMs);
  for (const [peer, head] of sync.heads) if (head <= tipHeight) sync.heads.delete(peer);
  // Once the node has caught up, forget the peers' measured bandwidths. They would be out of date by the next sync.
  if (sync.heads.size === 0 && tipHeight >= sync.goal) sync.transfers.clear();
  for (const [peer, atMs] of sync.empty) if (nowMs - atMs >= TIMEOUT_MIN_MS) sync.empty.delete(peer);
  const requests: Due[] = [];
  const last = Math.max(tipHeight, appliedTo);
  noteLack(sync, last + 1, nowMs);
  for (const gap of outlineGaps(sync, last) ?? gaps(sync, last)) {
    const due = ask(sync, gap, nowMs);
    if (due === null) break;
    requests.push(due);
  }
  const due = askSecond(sync, last + 1, nowMs);
  return due === null ? requests : [...requests, due];
}

/**
 * Switches to requesting an outline if every peer has responded that it lacks the next block. The peers may have
 * skipped that block too, and have only its transaction IDs. Without the switch, this node could wait forever, while
 * the other validators may need its vote for a quorum.
 */
function noteLack(sync: Sync, next: Height, nowMs: number): void {
  const { heads, requests, ranges, empty, lacked, wholeUntil } = sync;
  if (lacked === next || wholeUntil === IN_ORDER || empty.size === 0 || heads.size === 0) return;
  if (sync.refused?.height !== next) sync.refused = { height: next, sinceMs: nowMs };
  const isLacked = [...heads.keys()].every((peer) => empty.has(peer) || sync.sending.has(peer));
  // Switch to an outline when every peer lacks the block and no request is open. Also switch if the first empty
  // response is `2 * TIMEOUT_MAX_MS` old, because a peer that keeps reconnecting always has an open request.
  if (!(isLacked && requests.size + ranges.size === 0) && nowMs - sync.refused.sinceMs < 2 * TIMEOUT_MAX_MS) return;
  for (const peer of [...requests.keys()]) forgetRequest(sync, peer, nowMs);
  sync.lacked = next;
  sync.wholeUntil = 0;
  empty.clear();
}

/** Returns the free peers (those that may be asked now) that have reported at least this height, quickest first. */
export function freePeers({ heads, requests, sending, empty, paces }: Sync, height: Height): readonly PeerId[] {
  const paceOf = (peer: PeerId): number => paces.get(peer) ?? SECOND_ASKED_MIN_MS;
  return [...heads]
    .filter(([peer, head]) => head >= height && !requests.has(peer) && !sending.has(peer) && !empty.has(peer))
    .map(([peer]) => peer)
    .sort((a, b) => paceOf(a) - paceOf(b));
}

/**
 * Requests a run of missing blocks (`gap`) from the quickest free peer that has the first of them. Returns null if
 * there is no such peer.
 */
export function ask(sync: Sync, gap: Gap, nowMs: number): Due | null {
  const [to] = freePeers(sync, gap.from);
  return to === undefined ? null : askPeer(sync, to, gap, nowMs);
}

function askPeer(sync: Sync, to: PeerId, { from, count: wanted, least = 1 }: Gap, nowMs: number): Due {
  const count = Math.max(least, Math.min(wanted, (sync.heads.get(to) as Height) - from + 1));
  sync.requests.set(to, { from, count, askedAtMs: nowMs });
  return { to, from, count };
}

/**
 * If the request for the blocks right after the tip is late, asks a second peer for them too. These blocks are urgent,
 * because no later range can be applied without them.
 *
 * The wait before asking depends on the second peer's bandwidth, and not on the late peer's. A faulty peer therefore
 * cannot prolong the wait by appearing slow.
 */
function askSecond(sync: Sync, next: Height, nowMs: number): Due | null {
  const { requests, ranges, paces, transfers, timeoutMs } = sync;
  const holdsNext = (from: Height, count: number): boolean => from <= next && next < from + count;
  if ([...ranges].some(([from, { range }]) => holdsNext(from, countIn(range)))) return null;
  const asked = [...requests.values()].filter(({ from, count }) => holdsNext(from, count));
  const [first, latest] = [asked[0], asked.at(-1)];
  if (first === undefined || latest === undefined) return null;
  // Wait before sending a duplicate request, so that duplicates do not congest this node's own link. The delay grows
  // with the quickest peer's response time. If even that peer is slow, the link is probably the bottleneck. From the
  // third duplicate on, the delay doubles each time.
  const usualMs = Math.max(SECOND_ASKED_MIN_MS, Math.min(timeoutMs / 2, 2 * Math.min(...paces.values())));
  const waitedMs = nowMs - latest.askedAtMs;
  if (waitedMs < doubled(usualMs, Number.POSITIVE_INFINITY, Math.max(0, asked.length - 2))) return null;
  const free = freePeers(sync, next);
  const quicker = free.find((peer) => {
    const transfer = transfers.get(peer);
    return asked.every((request) => !transfer || nowMs - request.askedAtMs >= allowedMs(transfer, request));
  });
  const to = quicker ?? free.find((peer) => (transfers.get(peer)?.tookMs ?? 0) <= LATENCY_MAX_MS);
  if (to === undefined) return null;
  const count = first.from + first.count - next;
  const sample = Math.min(count, SAMPLE_BLOCKS.most, Math.max(SAMPLE_BLOCKS.first, next - first.from));
  // The late peer may still be sending if it has delivered a large response before, or if `putLast` has not ranked it
  // last. A full request to the second peer could then download the range twice.
  const mayBeSending = [...requests].some(
    ([peer, request]) => request === first && (transfers.has(peer) || (paces.get(peer) ?? 0) < TIMEOUT_MAX_MS),
  );
  // A sample has only a few blocks, and an outline has more than `RANGE_BLOCKS_MAX`. Never request a sample while an
  // outline is late. The sample would advance the tip, and an outline is useless unless it starts right after the tip.
  const isSample = mayBeSending && (to !== quicker || !transfers.has(to)) && first.count <= RANGE_BLOCKS_MAX;
  if (to !== quicker && first.count > RANGE_BLOCKS_MAX) return null;
  return askPeer(sync, to, { from: next, count: isSample ? sample : count }, nowMs);
}

const allowedMs = (transfer: Transfer, { count }: Request): number =>
  Math.min(TIMEOUT_MAX_MS, 2 * expectedMs(transfer, count));

/**
 * Returns the timeout of a request: the shared `timeoutMs`, or longer if the request is large. A large request gets
 * twice the time that the peer with the best measured bandwidth would need to respond, up to `TIMEOUT_MAX_MS`.
 */
function timeoutOf({ timeoutMs, transfers }: Sync, request: Request): number {
  const allowed = [...transfers.values()].map((transfer) => allowedMs(transfer, request));
  return allowed.length === 0 ? timeoutMs : Math.max(timeoutMs, Math.min(...allowed));
}

function giveUpLate(sync: Sync, nowMs: number): void {
  const late = [...sync.requests].filter(([, request]) => nowMs - request.askedAtMs >= timeoutOf(sync, request));
  if (late.length === 0) return;
  sync.timeoutMs = doubled(sync.timeoutMs, TIMEOUT_MAX_MS);
  for (const [peer, request] of late) {
    const before = sync.overdue.get(peer);
    sync.heads.delete(peer);
    sync.requests.delete(peer);
    const transfer = sync.transfers.get(peer);
    sync.sending.set(peer, request.askedAtMs + Math.max(LOST_MIN_MS, transfer ? 2 * allowedMs(transfer, request) : 0));
    sync.overdue.set(peer, before?.from === request.from ? { ...request, askedAtMs: before.askedAtMs } : request);
    putLast(sync, peer, nowMs);
  }
}

/**
 * Lets peers be asked again after a timeout. A peer whose request has timed out is listed in `sending`, and gets no new
 * request, because it may still be sending the response. The peer leaves that list once the response has arrived, is no
 * longer needed, or counts as lost.
 */
function releaseSenders({ sending, overdue }: Sync, tipHeight: Height, nowMs: number): void {
  for (const [peer, lostAtMs] of sending) {
    const request = overdue.get(peer);
    if (!request || request.from + request.count <= tipHeight + 1 || nowMs >= lostAtMs) sending.delete(peer);
  }
}

/**
 * The number of final blocks that this node lacks and no peer can deliver. Returns 0 while any request is open. Also
 * returns 0 if only one block is missing, because a node is often briefly one block behind.
 */
export function unserved({ goal, heads, requests, ranges, empty }: Sync, tipHeight: Height): number {
  if (goal <= tipHeight + 1) return 0; // Fast path for the usual case.
  const isWaiting = requests.size > 0 || ranges.size > 0 || [...heads.keys()].some((peer) => !empty.has(peer));
  return isWaiting ? 0 : goal - tipHeight;
}

/**
 * True if the validator is downloading blocks that it needs before it can vote. An unproven height does not count
 * (P33), because the peer that claims it may never deliver.
 */
export const isCatchingUp = (sync: Sync, tipHeight: Height): boolean =>
  sync.goal > tipHeight + 1 && unserved(sync, tipHeight) === 0;

/**
 * True if sync can make progress: downloaded blocks are waiting, or some peer is ahead of this node and has neither
 * timed out nor sent an empty response.
 */
export const hasSource = ({ heads, ranges, empty, overdue }: Sync): boolean =>
  ranges.size > 0 || [...heads.keys()].some((peer) => !empty.has(peer) && !overdue.has(peer));

export const isSyncing = (sync: Sync): boolean => sync.heads.size > 0 || sync.ranges.size > 0;
