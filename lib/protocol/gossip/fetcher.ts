/**
 * Decides which transactions and blocks to request by ID, from which peer, and when. An ID that this node is trying to
 * fetch is a "want", and a peer that may have it is a "holder". Each ID has one request in flight at a time. If that
 * request gets no response, the fetcher asks the next holder. The fetcher serves both mempool gossip and the
 * transactions of proposed blocks. The fetcher's state is plain data, and only the functions in this file change it.
 */
import type { PeerId } from "@/lib/base/peer";

export interface Fetcher<Id extends string> {
  readonly byId: Map<Id, Want>;
  /**
   * For each peer, how many of the IDs being fetched were first announced by that peer. The number is limited to
   * `WANTS_PER_ANNOUNCER_MAX`. IDs that a block needs are not counted.
   */
  readonly announced: Map<PeerId, number>;
  /** For each peer, when it last delivered an item that this node was fetching, on the monotonic clock. */
  readonly deliveredAtMs: Map<PeerId, number>;
  /**
   * For each peer, when this node sent the latest request that the peer has answered. The fetcher uses this time to
   * detect lost requests. A peer answers in order, so an older request that is still unanswered is lost.
   */
  readonly answeredMs: Map<PeerId, number>;
  /**
   * For each peer, an estimate of how long one delivery takes, based on its recent deliveries. A delivery is timed from
   * the request or from the peer's previous delivery, whichever was later.
   */
  readonly gapMs: Map<PeerId, number>;
  /**
   * The stream that this node is receiving, if any. A stream is a series of transactions that an observer sends to all
   * validators, without being asked.
   * - `peer` is the observer.
   * - `atMs` is the time of the observer's last delivery.
   * - `isAwaited` is true while this node waits for the stream to bring a proposed block's missing transactions.
   */
  stream?: { readonly peer: PeerId; readonly atMs: number; isAwaited: boolean } | undefined;
  /**
   * When a stream last failed to bring a proposed block's missing transactions in time. For `STREAM_DOUBT_MS`
   * afterwards, this node requests missing transactions at once instead of waiting for a stream.
   */
  streamFailedAtMs?: number;
}

interface Want {
  /**
   * The peers that may have the transaction or block. The first of them, `holders[0]`, is the peer that this node has
   * asked most recently. If `askedAtMs` is null, it is the peer to ask next.
   */
  readonly holders: PeerId[];
  /**
   * When this node requested the ID from `holders[0]`, on the monotonic clock; null if it has not asked that peer yet.
   */
  askedAtMs: number | null;
  attempts: number;
  /** True if a block of the current height needs the ID. The fetcher then never stops retrying. */
  needed: boolean;
  /**
   * The peer that announced the ID. The ID counts towards that peer's `WANTS_PER_ANNOUNCER_MAX`. Null while a block
   * needs the ID, because such IDs have no limit.
   */
  announcer: PeerId | null;
  /**
   * True if this node has not requested the transaction, because it expects an observer (`holders[0]`) to send it
   * unasked. See {@link need}.
   */
  isExpected?: boolean;
  /**
   * The peer that announced the ID, saved here because `announcer` is set to null while a block needs the ID. When no
   * block needs the ID any more, this peer becomes the `announcer` again.
   */
  formerAnnouncer?: PeerId;
  /** The time at which {@link due} first saw that a block needs the ID, on the monotonic clock. */
  neededAtMs?: number | undefined;
}

/** The minimum time to wait for a response before asking the next peer. It allows a few round trips on a bad link. */
export const FETCH_RETRY_MS = 400;
/**
 * The retry interval quadruples with each attempt, up to a cap. The cap is this constant times the number of missing
 * IDs: with 1,000 missing IDs, it is 3 seconds. A few missing IDs are thus requested again quickly, while thousands of
 * slow or nonexistent IDs do not cause megabytes of retries.
 *
 * The missing IDs are counted in separate groups: one for the IDs that blocks need, and one for each announcing peer.
 */
const RETRY_PER_WANT_MS = 3;
/** The maximum retry interval for an ID. */
const RETRY_MAX_MS = 30_000;
/**
 * How long the fetcher waits for a requested transaction while the peer is still delivering earlier ones. The
 * transaction is probably in that peer's send queue, so a second request would produce a duplicate. After this time,
 * the fetcher asks another holder if there is one, because a faulty peer can deliver slowly on purpose.
 */
export const DELIVERING_MAX_MS = 5_000;
/**
 * How long the fetcher waits for a transaction that a block needs, while the asked peer is still delivering other
 * transactions. This wait applies only once every peer that may have the transaction has been asked. Until then, the
 * fetcher moves on to the next peer after `FETCH_RETRY_MS`.
 */
export const BLOCK_DELIVERING_MAX_MS = 2_000;
/**
 * How long a peer may deliver nothing before the fetcher stops waiting for its response. The wait is `gaps` times the
 * recent interval between the peer's deliveries, but at least `FETCH_RETRY_MS` and at most `maxMs`. At 500 kbit/s, two
 * 64 KiB messages of transactions take about `maxMs`.
 */
const QUIET = { gaps: 4, maxMs: 2_000 } as const;
/** An observer's stream of transactions counts as ended once the observer has delivered nothing for this long. */
const STREAM_GAP_MS = 200;
/**
 * How long the fetcher distrusts streams after one has stalled. During this time, {@link need} postpones no request.
 * The distrust covers every peer's stream, because a peer could fake a stream and then reconnect under a new identity.
 */
const STREAM_DOUBT_MS = 30_000;
/** Ids that no block needs are dropped after this many requests. */
const ATTEMPTS_MAX = 5;
/**
 * The maximum number of IDs that this node fetches at a time because of one peer's announcements. That many IDs fill
 * one message, and take about 1 MiB of memory. An ID counts against the peer that announced it first. IDs over the
 * limit are ignored, and the peer will announce them again. Each peer has its own limit, so that a peer that announces
 * invented IDs cannot crowd out the others (P23).
 */
const WANTS_PER_ANNOUNCER_MAX = 4_096;
/**
 * The maximum number of holders that the fetcher records from announcements of one ID. If a block needs the ID and
 * those holders do not deliver it, {@link due} adds further peers beyond this limit.
 */
const HOLDERS_MAX = 8;

export const createFetcher = <Id extends string>(): Fetcher<Id> => ({
  byId: new Map(),
  announced: new Map(),
  deliveredAtMs: new Map(),
  answeredMs: new Map(),
  gapMs: new Map(),
});

/**
 * Records that this node wants to fetch `id`, and that the peers in `holders` may have it.
 * @param needed true if a block needs the ID. The limits on a peer's announced IDs and on retries then do not apply.
 */
export function want<Id extends string>(
  fetcher: Fetcher<Id>,
  id: Id,
  holders: readonly PeerId[],
  needed: boolean,
): void {
  const known = fetcher.byId.get(id);
  if (known === undefined) {
    const announcer = needed ? null : (holders[0] ?? null);
    if (announcer !== null && (fetcher.announced.get(announcer) ?? 0) >= WANTS_PER_ANNOUNCER_MAX) return;
    charge(fetcher, announcer, 1);
    const wanted = { holders: holders.slice(0, HOLDERS_MAX), askedAtMs: null, attempts: 0, needed, announcer };
    fetcher.byId.set(id, wanted);
    return;
  }
  const [announcer] = holders;
  if (known.isExpected && !needed && announcer !== undefined) {
    stopExpecting(known);
    if (!known.holders.includes(announcer)) known.holders.unshift(announcer);
    known.formerAnnouncer = announcer;
  }
  for (const holder of holders)
    if (known.holders.length < HOLDERS_MAX && !known.holders.includes(holder)) known.holders.push(holder);
  if (!needed) return;
  if (!known.needed) known.attempts = Math.min(1, known.attempts);
  known.needed = true;
  if (known.announcer !== null) known.formerAnnouncer = known.announcer;
  move(fetcher, known, null);
}

/**
 * Records that a proposed block needs this transaction, so that the fetcher requests it.
 *
 * The fetcher postpones the request if no peer has announced the transaction and an observer is sending a stream. The
 * transaction is then probably still queued in that stream, because proposals have priority on a link and can overtake
 * their transactions. The fetcher waits as if it had asked the observer.
 */
export function need<Id extends string>(fetcher: Fetcher<Id>, id: Id, holders: readonly PeerId[], nowMs: number): void {
  const { stream, byId, streamFailedAtMs = Number.NEGATIVE_INFINITY } = fetcher;
  const isTrusted = nowMs - streamFailedAtMs >= STREAM_DOUBT_MS;
  if (isTrusted && stream !== undefined && nowMs - stream.atMs < STREAM_GAP_MS && !byId.has(id)) {
    byId.set(id, {
      holders: [stream.peer],
      askedAtMs: nowMs,
      attempts: 1,
      needed: true,
      announcer: null,
      isExpected: true,
    });
    stream.isAwaited = true;
  }
  want(fetcher, id, holders, true);
}

/**
 * Records another message of the stream that the observer `peer` is sending.
 *
 * The fetcher may be waiting for this stream to bring a block's missing transactions (see {@link need}). If the message
 * has no wanted transaction, that wait ends, because the stream has probably moved past the missing transactions.
 * @param wasWanted whether the message contained a transaction that this node was fetching
 * @returns true if the wait has ended, so that requests are now due
 */
export function noteStream<Id extends string>(
  fetcher: Fetcher<Id>,
  peer: PeerId,
  wasWanted: boolean,
  nowMs: number,
): boolean {
  const isAwaited = fetcher.stream?.isAwaited === true;
  if (isAwaited && fetcher.stream?.peer !== peer) return false;
  fetcher.stream = { peer, atMs: nowMs, isAwaited: isAwaited && wasWanted };
  if (!isAwaited || wasWanted) return false;
  for (const wanted of fetcher.byId.values()) if (wanted.isExpected) stopExpecting(wanted);
  return true;
}

function stopExpecting(wanted: Want): void {
  wanted.holders.shift();
  Object.assign(wanted, { isExpected: false, askedAtMs: null, attempts: 0 });
}

/** Records that the peer has delivered a wanted ID. Call this before {@link got}. */
export function noteDelivery<Id extends string>(fetcher: Fetcher<Id>, peer: PeerId, id: Id, nowMs: number): void {
  const wanted = fetcher.byId.get(id);
  const gapMs = nowMs - Math.max(fetcher.deliveredAtMs.get(peer) ?? 0, wanted?.askedAtMs ?? nowMs);
  if (gapMs > 0) fetcher.gapMs.set(peer, Math.max(gapMs, (fetcher.gapMs.get(peer) ?? 0) / 2));
  fetcher.deliveredAtMs.set(peer, nowMs);
  if (wanted?.holders[0] === peer && wanted.attempts === 1 && !wanted.isExpected)
    fetcher.answeredMs.set(peer, wanted.askedAtMs ?? 0);
}

/** Removes an ID that has arrived or is no longer wanted. Returns true if the ID was wanted. */
export function got<Id extends string>(fetcher: Fetcher<Id>, id: Id): boolean {
  const wanted = fetcher.byId.get(id);
  if (wanted === undefined) return false;
  move(fetcher, wanted, null);
  return fetcher.byId.delete(id);
}

/**
 * Stops fetching the IDs that the previous height's blocks needed. The exception is an ID that a peer has also
 * announced: the fetcher keeps that ID, because its transaction is probably still on its way.
 */
export function forgetNeeded<Id extends string>(fetcher: Fetcher<Id>): void {
  if (fetcher.stream !== undefined) fetcher.stream.isAwaited = false;
  for (const [id, wanted] of fetcher.byId) {
    if (!wanted.needed) continue;
    const announcer = wanted.holders.find((holder) => holder === wanted.formerAnnouncer);
    if (announcer === undefined || (fetcher.announced.get(announcer) ?? 0) >= WANTS_PER_ANNOUNCER_MAX)
      fetcher.byId.delete(id);
    else {
      Object.assign(wanted, { needed: false, neededAtMs: undefined, attempts: Math.min(1, wanted.attempts) });
      wanted.holders.splice(0, wanted.holders.length, announcer);
      move(fetcher, wanted, announcer);
    }
  }
}

/**
 * Discards this peer's announcements. Each ID that the peer announced first is now requested from another peer that has
 * announced it, or dropped if there is none. IDs that a block needs are not affected.
 */
export function forgetAnnounced<Id extends string>(fetcher: Fetcher<Id>, peer: PeerId): void {
  if (!fetcher.announced.has(peer)) return;
  for (const [id, wanted] of fetcher.byId) {
    if (wanted.announcer !== peer) continue;
    dropHolder(fetcher, wanted, peer);
    if (wanted.holders.length === 0) got(fetcher, id);
  }
}

export function forgetHolder<Id extends string>(fetcher: Fetcher<Id>, peer: PeerId): void {
  for (const wanted of fetcher.byId.values()) dropHolder(fetcher, wanted, peer);
  fetcher.announced.delete(peer);
  fetcher.deliveredAtMs.delete(peer);
  fetcher.answeredMs.delete(peer);
  fetcher.gapMs.delete(peer);
  if (fetcher.stream?.peer === peer) fetcher.stream = undefined;
}

function dropHolder<Id extends string>(fetcher: Fetcher<Id>, wanted: Want, peer: PeerId): void {
  const at = wanted.holders.indexOf(peer);
  if (at < 0) return;
  wanted.holders.splice(at, 1);
  if (at === 0) Object.assign(wanted, { isExpected: false, askedAtMs: null });
  if (wanted.announcer === peer) move(fetcher, wanted, wanted.holders[0] ?? null);
}

/**
 * Returns the requests that are due now, by peer, and records them as sent.
 * @param anyone the peers to ask for IDs that a block needs, if the known holders do not deliver them
 */
export function due<Id extends string>(
  fetcher: Fetcher<Id>,
  nowMs: number,
  anyone: readonly PeerId[],
): Map<PeerId, Id[]> {
  const requests = new Map<PeerId, Id[]>();
  let needed = 0;
  for (const wanted of fetcher.byId.values()) needed += wanted.needed ? 1 : 0;
  for (const [id, wanted] of fetcher.byId) {
    if (wanted.needed) wanted.neededAtMs ??= nowMs;
    const many = wanted.needed ? needed : (fetcher.announced.get(wanted.announcer as PeerId) ?? 0);
    if (wanted.askedAtMs !== null && nowMs - wanted.askedAtMs < retryMs(wanted.attempts, many)) continue;
    if (isOnItsWay(fetcher, wanted, nowMs)) continue;
    if (wanted.isExpected) {
      const deliveredAtMs = fetcher.deliveredAtMs.get(wanted.holders[0] as PeerId) ?? Number.NEGATIVE_INFINITY;
      if (nowMs - deliveredAtMs >= FETCH_RETRY_MS) fetcher.streamFailedAtMs = nowMs;
      stopExpecting(wanted);
    }
    if (wanted.askedAtMs !== null) rotate(wanted.holders);
    // A block needs this ID, and its known holders may be gone or lying. Once they have all been tried, add one more
    // peer as a holder on each retry, so that in the end every peer is asked.
    if (wanted.needed && wanted.attempts >= wanted.holders.length) addOneOf(anyone, wanted.holders);
    const [holder] = wanted.holders;
    if (!wanted.needed && (holder === undefined || wanted.attempts >= ATTEMPTS_MAX)) {
      got(fetcher, id);
      continue;
    }
    if (holder === undefined) continue;
    wanted.askedAtMs = nowMs;
    wanted.attempts++;
    const ids = requests.get(holder);
    if (ids === undefined) requests.set(holder, [id]);
    else ids.push(id);
  }
  return requests;
}

function isOnItsWay<Id extends string>(
  fetcher: Fetcher<Id>,
  { neededAtMs, askedAtMs, holders, attempts }: Want,
  nowMs: number,
): boolean {
  const [holder] = holders;
  if (askedAtMs === null || holder === undefined) return false;
  const quietMs = nowMs - (fetcher.deliveredAtMs.get(holder) ?? Number.NEGATIVE_INFINITY);
  const usualMs = Math.max(FETCH_RETRY_MS, Math.min(QUIET.maxMs, QUIET.gaps * (fetcher.gapMs.get(holder) ?? 0)));
  if (quietMs >= usualMs || (fetcher.answeredMs.get(holder) ?? askedAtMs) > askedAtMs) return false;
  if (neededAtMs === undefined) return holders.length === 1 || nowMs - askedAtMs < DELIVERING_MAX_MS;
  return (
    nowMs - Math.max(askedAtMs, neededAtMs) < (attempts < holders.length ? FETCH_RETRY_MS : BLOCK_DELIVERING_MAX_MS)
  );
}

const retryMs = (attempts: number, many: number): number =>
  Math.max(FETCH_RETRY_MS, Math.min(FETCH_RETRY_MS * 4 ** (attempts - 1), RETRY_PER_WANT_MS * many, RETRY_MAX_MS));

function move<Id extends string>(fetcher: Fetcher<Id>, wanted: Want, announcer: PeerId | null): void {
  charge(fetcher, wanted.announcer, -1);
  charge(fetcher, announcer, 1);
  wanted.announcer = announcer;
}

function charge<Id extends string>({ announced }: Fetcher<Id>, peer: PeerId | null, by: 1 | -1): void {
  if (peer === null) return;
  const count = (announced.get(peer) ?? 0) + by;
  if (count > 0) announced.set(peer, count);
  else announced.delete(peer);
}

function addOneOf(anyone: readonly PeerId[], holders: PeerId[]): void {
  const other = anyone.find((peer) => !holders.includes(peer));
  if (other !== undefined) holders.unshift(other);
}

function rotate(holders: PeerId[]): void {
  const [first] = holders.splice(0, 1);
  if (first !== undefined) holders.push(first);
}
