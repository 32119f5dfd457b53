/**
 * One link with one other tab, from the first signal to its end: connect (negotiation.ts), authenticate (handshake.ts), then exchange
 * messages (mux.ts) until the heartbeat stops (heartbeat.ts). It never reconnects; peers.ts replaces it by a new one.
 * There are no timers: timeouts are checked in `tick`.
 */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import type { LinkDownReason, Traffic } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { LinkDownCode, LinkStats } from "@/lib/trace/linkFacts";
import type { DataPath, OpenData } from "./dataPath";
import { BUFFER_HIGH_BYTES, decodeFrame, encodeFrame, type Frame, NONCE_BYTES } from "./frames";
import { createHandshake, HANDSHAKE_MS, type Handshake, type HandshakeFrame, type Role } from "./handshake";
import {
  beat,
  canWait,
  createHeartbeat,
  earliestReportMs,
  type Health,
  type Heartbeat,
  health,
  heard,
  lostReach,
  probe,
  responded,
  spoke,
} from "./heartbeat";
import { isOfPages, type Lane } from "./lanes";
import { createMux, type Mux } from "./mux";
import { createNegotiation, type Negotiation } from "./negotiation";
import type { ConnectionId, Link, LinkFactory, SessionKeys, World } from "./ports";
import { NEAR_MS } from "./roundTrip";
import type { LinkSignalKind } from "./sdp";

/** Frames kept from before this side's channel is open; an honest peer sends only its `hello` by then. */
export const HELD_FRAMES_MAX = 4;

export interface PeerLinkDeps {
  readonly connectionId: ConnectionId;
  readonly role: Role;
  /** See negotiation.ts. */
  readonly isMutual: boolean;
  readonly self: SessionId;
  readonly remote: SessionId;
  readonly links: LinkFactory;
  readonly openData: OpenData;
  readonly keys: SessionKeys;
  readonly world: World;
  /** Of the heartbeat (heartbeat.ts). */
  readonly slowness: () => number;
}

export interface PeerLinkEvents {
  /** To be delivered to the other side's {@link PeerLink.signal}. */
  signal(kind: LinkSignalKind, body: string): void;
  /** The other side is authenticated as `remote`. */
  live(): void;
  message(lane: Lane, bytes: Bytes): void;
  /** The link may no longer be calm, and needs a tick. */
  stirred?(): void;
  /** At most once, and the last event. Not after {@link PeerLink.close}. */
  ended(reason: LinkDownReason): void;
}

export interface PeerLink {
  /** A signal from the other side, its sender verified. A malformed body ends the link. */
  signal(kind: LinkSignalKind, body: string): void;
  /** The other side seems to lack this side's offer or answer: says it again while the channel is not open. */
  repeat(): void;
  /** Pings a live link, which becomes suspect unless the other side responds soon. */
  probe(): void;
  /** Whether a live link has received nothing for so long, and the other machine does not answer below it either. */
  isUnheardFor(ms: number): boolean;
  /** Only while live. Returns false if the queue is full and the message was dropped. */
  send(lane: Lane, bytes: Uint8Array): boolean;
  consumed(lane: Lane, bytes: number): void;
  /** @param direct what the worker has seen on the data channel, if it has that */
  tick(direct?: Traffic): void;
  close(): void;
  readonly isLive: boolean;
  /** The other side has answered, and no path to it was found. It keeps its last value when the link ends. */
  readonly lacksPath: boolean;
  /** It has lacked a path for so long that another way should be tried. */
  readonly isOverdue: boolean;
  /** The worker has the data channel: only the lanes of the pages pass through here. */
  readonly isDirect: boolean;
  readonly health: Health;
  /** A message there and back has taken little time once (P35). */
  readonly isNear: boolean;
  /** As of the last tick, the next one can wait for IDLE_TICK_MS. */
  isIdle(): boolean;
  stats(): Omit<LinkStats, "peer">;
}

/** Starts to connect. No event is emitted before the call returns. */
export function createPeerLink(deps: PeerLinkDeps, events: PeerLinkEvents): PeerLink {
  const core: Core = {
    deps,
    events,
    link: deps.links(deps.role === "offerer", {
      signal: (kind, body) => core.negotiation.say(kind, body),
      open: () => onOpen(core),
      data: (frame) => onData(core, frame),
      drained: () => core.stage.type === "live" && core.stage.mux.pump(),
      reachChanged: () => events.stirred?.(),
      closed: (detail) => onClosed(core, detail),
    }),
    data: null,
    stage: { type: "connecting", held: [] },
    negotiation: createNegotiation({
      ...deps,
      link: () => core.link,
      nowMs: deps.world.nowMs,
      signal: events.signal,
      failed: (code, detail) => end(core, code, detail),
    }),
    hasPath: false,
    isWatched: false,
    isIdle: false,
    bytesIn: 0,
    bytesOut: 0,
  };
  if (core.link.data !== null)
    core.data = deps.openData(deps.connectionId, core.link.data, {
      message: events.message,
      broken: ({ code, detail }) => end(core, code, detail),
    });
  return {
    signal(kind, body) {
      if (core.stage.type !== "ended") core.negotiation.hear(kind, body);
    },
    repeat() {
      if (core.stage.type === "connecting") core.negotiation.repeat();
    },
    probe: () => sendProbe(core),
    isUnheardFor: (ms) => isUnheardFor(core, ms),
    send(lane, bytes) {
      assert(core.stage.type === "live", "only a live link sends");
      return pathOf(core, core.stage.mux, lane).send(lane, bytes);
    },
    consumed(lane, bytes) {
      if (core.stage.type === "live") pathOf(core, core.stage.mux, lane).consumed(lane, bytes);
    },
    tick: (direct) => tick(core, direct),
    close: () => stop(core),
    isDirect: isDirect(core),
    get isLive() {
      return core.stage.type === "live";
    },
    get lacksPath() {
      return !core.hasPath && core.negotiation.fingerprints.remote !== null;
    },
    get isOverdue() {
      return !core.hasPath && core.negotiation.isOverdue();
    },
    get health() {
      return core.stage.type === "live" ? healthOf(core, core.stage) : "well";
    },
    get isNear() {
      return core.stage.type === "live" && isNear(core, core.stage.heart);
    },
    isIdle: () => core.isIdle,
    stats: () => statsOf(core),
  };
}

interface Core {
  readonly deps: PeerLinkDeps;
  readonly events: PeerLinkEvents;
  readonly link: Link;
  /** The second channel, if there is one and the worker did not take it. */
  data: DataPath | null;
  readonly negotiation: Negotiation;
  stage: Stage;
  /** The channel has opened, or the other machine has answered below it. */
  hasPath: boolean;
  /** Both sides accept rare pings, and ICE reached the peer at the last tick. */
  isWatched: boolean;
  isIdle: boolean;
  bytesIn: number;
  bytesOut: number;
}

type Stage =
  | { readonly type: "connecting"; readonly held: Bytes[] }
  | { readonly type: "proving"; readonly sinceMs: number; readonly handshake: Handshake }
  | { readonly type: "live"; readonly mux: Mux; readonly heart: Heartbeat }
  | { readonly type: "ended" };

/** The multiplexer that carries a lane: those of the pages never go over the data channel. */
const pathOf = ({ data }: Core, mux: Mux, lane: Lane): Pick<Mux, "send" | "consumed"> =>
  isOfPages(lane) || data === null ? mux : (data as Pick<Mux, "send" | "consumed">);

function onOpen(core: Core): void {
  const { stage, negotiation, deps } = core;
  assert(stage.type === "connecting", "a link opens once");
  core.hasPath = true;
  const { self, remote } = negotiation.fingerprints;
  assert(self !== null && remote !== null, "a link opens after both descriptions");
  const binding = { ...deps, fingerprints: { self, remote } };
  const handshake = createHandshake(binding, deps.keys, deps.world.randomBytes(NONCE_BYTES), {
    send: (frame) => sendFrame(core, encodeFrame(frame)),
    done: () => onProven(core),
    failed: (detail) => end(core, "handshake", detail),
  });
  // Sending `hello` may have found the channel closed and ended this link.
  if (core.stage !== stage) return handshake.stop();
  core.stage = { type: "proving", sinceMs: deps.world.nowMs(), handshake };
  for (const frame of stage.held) onFrame(core, frame);
}

function onProven(core: Core): void {
  const { world } = core.deps;
  const link = {
    send: (frame: Bytes) => sendFrame(core, frame),
    get bufferedBytes() {
      return core.link.bufferedBytes;
    },
  };
  const mux = createMux(link, world, {
    message: (lane, bytes) => onMessage(core, lane, bytes),
    broken: ({ code, detail }) => end(core, code, detail),
  });
  core.stage = { type: "live", mux, heart: createHeartbeat(world.nowMs()) };
  core.events.live();
  core.data?.open();
}

function onMessage(core: Core, lane: Lane, bytes: Bytes): void {
  // Messages of the pages are consumed at once, the others when the worker reports it.
  if (isOfPages(lane) && core.stage.type === "live") core.stage.mux.consumed(lane, bytes.length);
  // Giving credit may have found the channel closed, and nothing comes after the end.
  if (core.stage.type === "live") core.events.message(lane, bytes);
}

function onData(core: Core, frame: Bytes): void {
  core.bytesIn += frame.length;
  if (core.stage.type !== "connecting") return onFrame(core, frame);
  if (core.stage.held.length >= HELD_FRAMES_MAX)
    return end(core, "handshake", `got more than ${HELD_FRAMES_MAX} frames before the channel was open`);
  core.stage.held.push(frame);
}

function onFrame(core: Core, bytes: Bytes): void {
  const { stage } = core;
  const decoded = decodeFrame(bytes);
  if (stage.type === "proving") {
    if (!decoded.ok) return end(core, "handshake", decoded.error);
    if (isHandshake(decoded.value)) return stage.handshake.receive(decoded.value);
    return end(core, "handshake", `got ${decoded.value.type} before the handshake completed`);
  }
  if (stage.type !== "live") return;
  if (decoded.ok) onLiveFrame(core, stage, decoded.value);
  else end(core, "fault", decoded.error);
}

const isHandshake = (frame: Frame): frame is HandshakeFrame =>
  frame.type === "hello" || frame.type === "proof" || frame.type === "ready";

function onLiveFrame(core: Core, { mux, heart }: Stage & { type: "live" }, frame: Frame): void {
  const nowMs = core.deps.world.nowMs();
  switch (frame.type) {
    case "ping":
      heard(heart, nowMs);
      // Answer a flood of pings only while the channel's buffer has room.
      if (core.link.bufferedBytes < BUFFER_HIGH_BYTES) sendFrame(core, encodeFrame({ type: "pong", id: frame.id }));
      return;
    case "pong":
      return responded(heart, frame.id, nowMs);
    case "start":
      if (core.link.data !== null && !isOfPages(frame.lane))
        return end(core, "fault", `got a message of ${frame.lane} on the pages' data channel`);
      heard(heart, nowMs);
      return mux.receive(frame, nowMs);
    case "next":
      heard(heart, nowMs);
      return mux.receive(frame, nowMs);
    case "credit":
      return mux.receive(frame, nowMs);
    case "hello":
    case "proof":
    case "ready":
      return end(core, "fault", `got ${frame.type} after the handshake`);
  }
}

function tick(core: Core, direct?: Traffic): void {
  const { stage } = core;
  const nowMs = core.deps.world.nowMs();
  if (stage.type === "connecting") {
    core.hasPath = core.link.isReached;
    return core.negotiation.tick();
  }
  if (stage.type === "proving" && nowMs - stage.sinceMs >= HANDSHAKE_MS)
    return end(core, "handshake", `no handshake proof within ${HANDSHAKE_MS} ms`);
  if (stage.type !== "live") return;
  const traffic = core.data?.tick() ?? direct;
  if (core.stage !== stage) return;
  if (traffic?.hasReceived) heard(stage.heart, core.isIdle ? earliestReportMs(stage.heart, nowMs) : nowMs);
  watchReach(core, stage.heart, nowMs);
  // Until a neighbour is known to be near, each ping may show that it is.
  const maySavePings = isNear(core, stage.heart);
  if (traffic?.hasSent && maySavePings) spoke(stage.heart, nowMs);
  const isSteady = maySavePings && core.isWatched;
  const ping = beat(stage.heart, nowMs, core.deps.slowness(), isSteady);
  if (healthOf(core, stage) === "silent") return endSilent(core, stage.heart);
  if (ping !== undefined) sendFrame(core, encodeFrame({ type: "ping", id: ping }));
  stage.mux.tick();
  core.isIdle = isSteady && stage.mux.queuedBytes === 0 && canWait(stage.heart, nowMs);
}

function watchReach(core: Core, heart: Heartbeat, nowMs: number): void {
  // Only browsers have direct links, and there `isReached` is cheap to read.
  const isWatched = isDirect(core) && core.negotiation.allowsRarePings() && core.link.isReached;
  if (core.isWatched && !isWatched) lostReach(heart, nowMs);
  core.isWatched = isWatched;
}

function sendProbe(core: Core): void {
  const { stage, deps } = core;
  if (stage.type === "live") sendFrame(core, encodeFrame({ type: "ping", id: probe(stage.heart, deps.world.nowMs()) }));
  core.events.stirred?.();
}

const isUnheardFor = ({ stage, deps, link }: Core, ms: number): boolean =>
  stage.type === "live" && deps.world.nowMs() - stage.heart.heardAtMs >= ms && !link.isReached;

/** Chromium gives a silent connection up after about 17 s, which is before the heartbeat does if the page has been busy. */
function onClosed(core: Core, detail: string): void {
  const { stage } = core;
  if (stage.type !== "live") end(core, "unreachable", detail);
  else if (healthOf(core, stage) === "well") end(core, "closed", detail);
  else endSilent(core, stage.heart);
}

const endSilent = (core: Core, { heardAtMs }: Heartbeat): void =>
  end(core, "silent", `received nothing for ${Math.round(core.deps.world.nowMs() - heardAtMs)} ms`);

const isDirect = ({ link, data }: Core): boolean => link.data !== null && data === null;

const isNear = ({ link }: Core, { leastRttMs }: Heartbeat): boolean =>
  [link.roundTripMs, leastRttMs].some((ms) => ms !== null && ms <= NEAR_MS);

/** In Node, `isReached` waits for another thread, so it is read only when it matters. */
const healthOf = ({ deps, link, isWatched }: Core, { heart }: Extract<Stage, { type: "live" }>): Health =>
  health(heart, deps.world.nowMs()) === "well"
    ? "well"
    : health(heart, deps.world.nowMs(), isWatched || link.isReached);

function sendFrame(core: Core, frame: Bytes): void {
  core.bytesOut += frame.length;
  core.link.send(frame);
}

function end(core: Core, code: LinkDownCode, detail: string): void {
  if (core.stage.type === "ended") return;
  stop(core);
  core.events.ended({ code, detail });
}

function stop(core: Core): void {
  if (core.stage.type === "proving") core.stage.handshake.stop();
  core.stage = { type: "ended" };
  core.data?.close();
  core.link.close();
}

function statsOf(core: Core): Omit<LinkStats, "peer"> {
  const { stage, bytesIn, bytesOut } = core;
  const isLive = stage.type === "live";
  const data = core.data?.stats();
  return {
    rttMs: isLive ? stage.heart.rttMs : null,
    bytesIn: bytesIn + (data?.bytesIn ?? 0),
    bytesOut: bytesOut + (data?.bytesOut ?? 0),
    queuedBytes: (isLive ? stage.mux.queuedBytes : 0) + (data?.queuedBytes ?? 0),
    dropped: (isLive ? stage.mux.dropped : 0) + (data?.dropped ?? 0),
    suspect: isLive && healthOf(core, stage) !== "well",
  };
}
