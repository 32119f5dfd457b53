/**
 * Introductions: two headless peers meet over one TCP connection, without the server. They exchange greetings with their
 * presences, and prove their session keys with the handshake of links, so a replayed presence is refused. The connection
 * then carries their dial messages and their encrypted link. Whether there will be a link is decided as for any other peer
 * (calls.ts). contacts.ts decides which addresses to call.
 */
import type { Bytes } from "@/lib/base/bytes";
import { spend, type TokenRate, tokensAt } from "@/lib/base/tokenBucket";
import { dialMessageSchema } from "@/lib/network/signaling/dialMessage";
import { parse, type SessionId } from "@/lib/network/signaling/fields";
import { type Presence, presenceSchema } from "@/lib/network/signaling/presence";
import { decodeFrame, encodeFrame, NONCE_BYTES } from "./frames";
import { createHandshake, type Handshake } from "./handshake";
import type { Introduction, PeerSet } from "./peerSet";
import { type Greeting, NO_CONNECTION, type SessionKeys } from "./ports";
import { encodeSignal, jsonObject } from "./signalJson";

/** A connection that carries no link is closed at this age. */
export const INTRODUCTION_MS = 10_000;
/** Incoming introductions that carry no link. One more closes the oldest, so that strangers cannot hold all places. */
export const INCOMING_MAX = 64;
/** Incoming greetings that are answered. Each costs one signature and three verifications. */
const GREETINGS: TokenRate = { burst: 128, perSecond: 16 };
/** A dial takes three dial messages, and some of them may be repeated. */
const SIGNALS_MAX = 32;
/** The handshake's fingerprints. No link has this one, so a proof from an introduction is useless for a link. */
const NO_FINGERPRINT = "0".repeat(64);

/** Connects to an address and greets. Returns null while this session does not know its network. */
export function callAddress(set: PeerSet, address: string): Introduction | null {
  const greeting = set.deps.greeter?.greeting() ?? null;
  if (set.tcp === null || greeting === null) return null;
  const introduction = add(set, set.tcp.call(address), true);
  say(set, introduction, encodeSignal(greeting));
  return introduction;
}

/** Handles a message that belongs to no link. */
export function onIntroduction(set: PeerSet, transport: string, message: Bytes): void {
  const introduction = set.introductions.get(transport) ?? add(set, transport, false);
  const { handshake, peer } = introduction;
  if (peer !== null) return onSignal(set, introduction, peer.session, message);
  if (handshake === null) return onGreeting(set, introduction, message);
  const frame = decodeFrame(message);
  if (frame.ok && (frame.value.type === "hello" || frame.value.type === "proof" || frame.value.type === "ready"))
    handshake.receive(frame.value);
  else hangUp(set, introduction);
}

/** The newest introduction in which this session has proved its key. */
export const introductionOf = ({ introductions }: PeerSet, session: SessionId): Introduction | undefined =>
  [...introductions.values()].findLast(({ peer }) => peer?.session === session);

/** Sends a signed dial message to a peer that has been introduced; does nothing for any other peer. */
export function signalIntroduced(set: PeerSet, to: SessionId, signal: Bytes): void {
  const introduction = introductionOf(set, to);
  if (introduction !== undefined) say(set, introduction, signal);
}

export function expireIntroductions(set: PeerSet): void {
  const nowMs = set.deps.world.nowMs();
  for (const each of withoutLink(set)) if (nowMs - each.sinceMs >= INTRODUCTION_MS) hangUp(set, each);
}

/** The connection has ended. */
export function forgetIntroduction({ introductions }: PeerSet, transport: string): void {
  introductions.get(transport)?.handshake?.stop();
  introductions.delete(transport);
}

function add(set: PeerSet, transport: string, isCaller: boolean): Introduction {
  const sinceMs = set.deps.world.nowMs();
  const introduction = { transport, isCaller, sinceMs, handshake: null, peer: null, isSelf: false, signals: 0 };
  set.introductions.set(transport, introduction);
  return introduction;
}

function onGreeting(set: PeerSet, introduction: Introduction, message: Bytes): void {
  const own = set.deps.greeter?.greeting() ?? null;
  const theirs = own === null ? null : presenceIn(message, own);
  // A caller that does not know the network gets no answer, and costs no signature.
  if (own === null || theirs === null) return hangUp(set, introduction);
  if (!introduction.isCaller) {
    if (!makeRoom(set)) return hangUp(set, introduction);
    say(set, introduction, encodeSignal(own));
  }
  introduction.isSelf = theirs.session === own.presence.session;
  if (introduction.isSelf) hangUp(set, introduction);
  else introduction.handshake = startHandshake(set, introduction, theirs);
}

/** The unverified presence in a greeting; null if the greeting is malformed or of another table. */
function presenceIn(message: Bytes, own: Greeting): Presence | null {
  const { networkId, presence } = jsonObject(message);
  const parsed = parse(presenceSchema, presence);
  if (networkId !== own.networkId || !parsed.ok) return null;
  const isOurs = parsed.value.room === own.presence.room && (parsed.value.networkId ?? networkId) === networkId;
  return isOurs ? parsed.value : null;
}

/** Whether one more incoming greeting may be answered. */
function makeRoom(set: PeerSet): boolean {
  const nowMs = set.deps.world.nowMs();
  if (tokensAt(set.greetings, GREETINGS, nowMs) < 1) return false;
  spend(set.greetings, GREETINGS, 1, nowMs);
  const incoming = withoutLink(set).filter(({ isCaller }) => !isCaller);
  for (const oldest of incoming.slice(0, -INCOMING_MAX)) hangUp(set, oldest);
  return true;
}

function startHandshake(set: PeerSet, introduction: Introduction, presence: Presence): Handshake {
  const { self, keys, world, greeter, emit } = set.deps;
  const binding = {
    connectionId: NO_CONNECTION,
    role: introduction.isCaller ? "offerer" : "answerer",
    self: self.session,
    remote: presence.session,
    fingerprints: { self: NO_FINGERPRINT, remote: NO_FINGERPRINT },
  } as const;
  // A proof counts only together with the signatures of the presence.
  const verify: SessionKeys["verify"] = async (...proof) =>
    (await greeter?.isSigned(presence)) === true && keys.verify(...proof);
  return createHandshake(binding, { sign: keys.sign, verify }, world.randomBytes(NONCE_BYTES), {
    send: (frame) => say(set, introduction, encodeFrame(frame)),
    done() {
      introduction.peer = presence;
      emit({ type: "introduced", presence });
    },
    failed: () => hangUp(set, introduction),
  });
}

/** Only the peer's own dial messages are passed on: a peer without a link may not relay for others. */
function onSignal(set: PeerSet, introduction: Introduction, from: SessionId, message: Bytes): void {
  if (++introduction.signals > SIGNALS_MAX) return;
  const dialMessage = parse(dialMessageSchema, jsonObject(message).envelope);
  if (dialMessage.ok && dialMessage.value.from === from)
    set.deps.emit({ type: "forwardedSignal", bytes: encodeSignal({ envelope: dialMessage.value }) });
}

function withoutLink({ introductions, encrypted }: PeerSet): Introduction[] {
  const used = new Set([...encrypted.values()].map(({ transport }) => transport));
  return [...introductions.values()].filter(({ transport }) => !used.has(transport));
}

function say({ tcp }: PeerSet, { transport }: Introduction, message: Bytes): void {
  tcp?.send(transport, NO_CONNECTION, message);
}

function hangUp(set: PeerSet, { transport }: Introduction): void {
  forgetIntroduction(set, transport);
  set.tcp?.hangUp(transport);
}
