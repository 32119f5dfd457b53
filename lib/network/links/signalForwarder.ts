/**
 * The signal relay: neighbours forward signed presences and dial messages when the server can't. Signals are signed, so
 * relays need not be trusted; rate limits keep them from being flooded. A signal travels at most two hops. Pure:
 * functions return the messages to send.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { dropOldest } from "@/lib/base/recent";
import { fullBucket, spend, type TokenBucket, type TokenRate } from "@/lib/base/tokenBucket";
import type { SessionId } from "@/lib/network/signaling/fields";
import { sha256 } from "@/lib/protocol/crypto/hash";

/** A full mesh needs one hop; the second is for missing links and for observers served by observers. */
const HOPS_MAX = 2;
/** Neighbours asked to forward a signal whose addressee is none of them; seats that a seat passes one for everybody on to. */
const CARRIERS_MAX = 3;
/** A dial message is at most 16 KiB of SDP and some signatures, as JSON. */
export const SIGNAL_BYTES_MAX = 40 * 1024;
/** Recent signals remembered, to forward none twice. */
const SEEN_MAX = 1_024;
/** Signals accepted from one neighbour: the presences of a full room at once, or many dials, then a steady rate. */
const SIGNALS: TokenRate = { burst: 128, perSecond: 8 };

export interface SignalForwarder {
  readonly self: SessionId;
  /** P42: a carrier can read what it forwards, which may be a message between pages. */
  readonly mayCarry: (neighbour: SessionId) => boolean;
  /** By a signal's hash, the most hops that a copy of it had left. */
  readonly seen: Map<string, number>;
  readonly allowances: Map<SessionId, TokenBucket>;
}

export interface Outgoing {
  readonly to: SessionId;
  readonly bytes: Bytes;
}

export interface Incoming {
  /** Null if it is not for this tab. */
  readonly signal: Bytes | null;
  readonly forward: readonly Outgoing[];
}

export const createSignalForwarder = (
  self: SessionId,
  mayCarry: SignalForwarder["mayCarry"] = () => true,
): SignalForwarder => ({
  self,
  mayCarry,
  seen: new Map(),
  allowances: new Map(),
});

/** @param to null: to everybody. @param neighbours sessions with a healthy link */
export function post(
  forwarder: SignalForwarder,
  to: SessionId | null,
  signal: Bytes,
  neighbours: readonly SessionId[],
): Outgoing[] {
  assert(signal.length > 0 && signal.length <= SIGNAL_BYTES_MAX, "a signal is within its bound");
  noteCopy(forwarder, to, signal, HOPS_MAX);
  return route(forwarder, to, signal, HOPS_MAX, neighbours);
}

/**
 * Handles a message of a neighbour. Drops signals that are malformed, seen before or above the rate limit.
 * @param mesh neighbours that have links with each other, as this tab has with them: seats, if it is one
 */
export function receive(
  forwarder: SignalForwarder,
  from: SessionId,
  bytes: Bytes,
  neighbours: readonly SessionId[],
  nowMs: number,
  mesh: ReadonlySet<SessionId> = new Set(),
): Incoming {
  const hops = bytes[0] ?? 0;
  const signal = bytes.slice(HEADER_BYTES);
  const isSound = hops >= 1 && hops <= HOPS_MAX && signal.length > 0 && signal.length <= SIGNAL_BYTES_MAX;
  if (!isSound || !isAllowed(forwarder, from, nowMs)) return NOTHING;
  const address = toHex(bytes.subarray(1, HEADER_BYTES)) as SessionId;
  const to = address === EVERYBODY ? null : address;
  // A copy on its last hop can overtake the sender's own copy, which must still be forwarded.
  const hopsBefore = noteCopy(forwarder, to, signal, hops);
  if (hops <= hopsBefore) return NOTHING;
  const others = neighbours.filter((neighbour) => neighbour !== from);
  const onward = to === null ? shareOf(forwarder.self, others, mesh) : others;
  return {
    signal: hopsBefore === 0 && (to === null || to === forwarder.self) ? signal : null,
    forward: to === forwarder.self || hops === 1 ? [] : route(forwarder, to, signal, hops - 1, onward),
  };
}

/** Drops the state of a neighbour that left. */
export function forget(forwarder: SignalForwarder, neighbour: SessionId): void {
  forwarder.allowances.delete(neighbour);
}

const HEADER_BYTES = 33;
const EVERYBODY = "0".repeat(64);
const NOTHING: Incoming = { signal: null, forward: [] };

function route(
  { mayCarry }: SignalForwarder,
  to: SessionId | null,
  signal: Bytes,
  hops: number,
  neighbours: readonly SessionId[],
): Outgoing[] {
  const bytes = concatBytes(new Uint8Array([hops]), fromHex(to ?? EVERYBODY), signal);
  const carriers =
    to === null ? neighbours : neighbours.includes(to) ? [to] : neighbours.filter(mayCarry).slice(0, CARRIERS_MAX);
  return carriers.map((neighbour) => ({ to: neighbour, bytes }));
}

/**
 * The peers to which this tab forwards a broadcast: in a mesh, the few that follow it in the order of session keys. Each peer
 * thus gets several copies, even without a link to the sender. Forwarding to all peers would take n² messages.
 */
function shareOf(self: SessionId, others: readonly SessionId[], mesh: ReadonlySet<SessionId>): readonly SessionId[] {
  const inOrder = others.filter((other) => mesh.has(other)).sort();
  const next = inOrder.filter((other) => other > self);
  const followers = [...next, ...inOrder].slice(0, Math.min(CARRIERS_MAX, inOrder.length));
  return [...others.filter((other) => !mesh.has(other)), ...followers];
}

/** Returns the most hops that an earlier copy had left, or 0 for a new signal. */
function noteCopy(forwarder: SignalForwarder, to: SessionId | null, signal: Bytes, hops: number): number {
  const id = toHex(sha256(concatBytes(fromHex(to ?? EVERYBODY), signal)));
  const hopsBefore = forwarder.seen.get(id) ?? 0;
  forwarder.seen.set(id, Math.max(hops, hopsBefore));
  dropOldest(forwarder.seen, SEEN_MAX);
  return hopsBefore;
}

function isAllowed(forwarder: SignalForwarder, from: SessionId, nowMs: number): boolean {
  const bucket = forwarder.allowances.get(from) ?? fullBucket();
  forwarder.allowances.set(from, bucket);
  const isWithin = spend(bucket, SIGNALS, 1, nowMs) >= 0;
  // A refused signal costs nothing: a neighbour that sends too many gets its steady rate through.
  if (!isWithin) bucket.tokens++;
  return isWithin;
}
