/** Peer links over simulated links on virtual time. */
import { describe, expect, test } from "vitest";
import type { SessionId } from "@/lib/network/signaling/fields";
import { BUFFER_HIGH_BYTES, encodeFrame } from "./frames";
import { HANDSHAKE_MS } from "./handshake";
import { creditBytes, LANES } from "./lanes";
import { CONNECT_MS } from "./negotiation";
import { createPeerLink, HELD_FRAMES_MAX } from "./peerLink";
import type { LinkFactory } from "./ports";
import { createMemoryNetwork, FAST, type NetworkShape } from "./testing/memoryLinks";
import { meet, SESSION_STORIES, type Stage } from "./testing/sessionStories";
import { createVirtualTime, type VirtualTime } from "./testing/virtualTime";

/** Links in memory have no second channel. */
const unasked = (): null => null;

function stageOf(seed: number, shape: NetworkShape = FAST): Stage & { readonly world: VirtualTime } {
  const world = createVirtualTime(seed);
  const network = createMemoryNetwork(world, shape);
  return {
    world,
    host: network.host,
    openData: unasked,
    every: world.every,
    until: (isDone) => world.runUntilDone(isDone, world.nowMs() + 60_000),
  };
}

describe("over an in-memory transport", () => {
  test.each(SESSION_STORIES)("$name", async ({ play }) => {
    for (let seed = 0; seed < 5; seed++) await play(stageOf(seed));
  });

  test.each(SESSION_STORIES)("$name, over a slow network", async ({ play }) => {
    await play(stageOf(1, { latencyMs: [150, 300], bytesPerMs: 1_000 }));
  });
});

describe("a link attempt times out", () => {
  test("without an SDP answer", async () => {
    const { world, ...stage } = stageOf(1);
    const { ada } = await meet({ ...stage, world, host: (name) => (name === "ben" ? deaf : stage.host(name)) });
    await world.runUntil(CONNECT_MS - 1);
    expect(ada.ended).toBeNull();
    await world.runUntil(CONNECT_MS);
    expect(ada.ended).toEqual({ code: "unreachable", detail: "no answer within 15000 ms" });
  });

  test("without a connection", async () => {
    const { world, ...stage } = stageOf(2);
    const { ben } = await meet({
      ...stage,
      world,
      host: (name) => (name === "ada" ? mute(stage.host(name)) : stage.host(name)),
    });
    await world.runUntil(CONNECT_MS + 1_000);
    expect(ben.ended).toEqual({ code: "unreachable", detail: "no connection within 15000 ms" });
  });

  test("without a handshake proof", async () => {
    const stage = stageOf(3);
    const { world } = stage;
    const { ada } = await meet({
      ...stage,
      host: (name) => (name === "ben" ? silent(stage.host(name)) : stage.host(name)),
    });
    await world.runUntil(HANDSHAKE_MS + 1_000);
    expect(ada.ended).toEqual({ code: "handshake", detail: "no handshake proof within 15000 ms" });
  });
});

describe("before the handshake is over", () => {
  test(`more than ${HELD_FRAMES_MAX} frames that came before the channel was open are refused`, () => {
    let hear = (_: Uint8Array<ArrayBuffer>): void => undefined;
    const ended: unknown[] = [];
    const time = createVirtualTime(4);
    createPeerLink(
      {
        connectionId: "ab".repeat(16),
        role: "answerer",
        isMutual: true,
        self: "aa".repeat(32) as SessionId,
        remote: "bb".repeat(32) as SessionId,
        links: (_, events) => {
          hear = events.data;
          return deaf(false, events);
        },
        openData: unasked,
        keys: { sign: async (bytes) => bytes, verify: async () => true },
        world: time,
        slowness: () => 1,
      },
      {
        signal: () => undefined,
        live: () => undefined,
        message: () => undefined,
        ended: (reason) => ended.push(reason),
      },
    );
    const hello = encodeFrame({ type: "hello", nonce: time.randomBytes(32) });
    for (let held = 0; held < HELD_FRAMES_MAX; held++) hear(hello);
    expect(ended).toEqual([]);
    hear(hello);
    expect(ended).toMatchObject([{ code: "handshake" }]);
  });

  test("a message is refused", async () => {
    const stage = stageOf(5);
    const early = encodeFrame({ type: "start", lane: "votes", id: 0, total: 1, chunk: new Uint8Array(1) });
    const { ben } = await meet({
      ...stage,
      host: (name) => (name === "ada" ? saying(stage.host(name), early) : stage.host(name)),
    });
    expect(await stage.until(() => ben.ended !== null)).toBe(true);
    expect(ben.ended?.code).toBe("handshake");
    expect(ben.lives).toBe(0);
  });
});

test("responses to a flood of pings stop at the channel's buffer limit", async () => {
  const stage = stageOf(6, { latencyMs: [5, 5], bytesPerMs: 1 });
  const { ada, ben } = await meet(stage);
  await stage.until(() => ada.peerLink.isLive && ben.peerLink.isLive);
  for (let id = 0; id < 50_000; id++) ada.link().send(encodeFrame({ type: "ping", id }));
  let buffered = 0;
  stage.every(10, () => {
    buffered = Math.max(buffered, ben.link().bufferedBytes);
  });
  await stage.world.runUntil(stage.world.nowMs() + 60_000);
  expect(buffered).toBeLessThan(BUFFER_HIGH_BYTES + 100);
});

test("a received message is not delivered if the link closes while sending the flow-control acknowledgement", async () => {
  const stage = stageOf(7);
  const { ada, ben } = await meet({
    ...stage,
    host: (name) => (name === "ben" ? breaking(stage.host(name)) : stage.host(name)),
  });
  await stage.until(() => ada.peerLink.isLive && ben.peerLink.isLive);
  ada.peerLink.send("mesh", new Uint8Array(creditBytes(LANES.mesh)));
  await stage.until(() => ben.ended !== null);
  expect([ben.ended, ben.got]).toEqual([{ code: "closed", detail: "it was gone" }, []]);
});

test("if WebRTC reports a failed connection to an unresponsive peer, the link closes with the code 'silent'", async () => {
  const stage = stageOf(8);
  let isStopped = false;
  let giveUp = (): void => undefined;
  const watched: LinkFactory = (initiator, events) => {
    giveUp = () => events.closed("Connection failed.");
    const link = stage.host("ada")(initiator, { ...events, data: (frame) => isStopped || events.data(frame) });
    return { ...link, isReached: false };
  };
  const { ada, ben } = await meet({ ...stage, host: (name) => (name === "ada" ? watched : stage.host(name)) });
  await stage.until(() => ada.peerLink.isLive && ben.peerLink.isLive);
  isStopped = true;
  await stage.until(() => ada.peerLink.health === "suspect");
  giveUp();
  expect(ada.ended?.code).toBe("silent");
});

const deaf: LinkFactory = () => ({
  data: null,
  isReached: false,
  roundTripMs: null,
  bufferedBytes: 0,
  signal: () => undefined,
  send: () => undefined,
  close: () => undefined,
});

/** Its candidates get lost. */
const mute =
  (make: LinkFactory): LinkFactory =>
  (initiator, events) =>
    make(initiator, { ...events, signal: (kind, body) => kind !== "candidate" && events.signal(kind, body) });

/** Connects, and never says anything. */
const silent =
  (make: LinkFactory): LinkFactory =>
  (initiator, events) => {
    const link = make(initiator, events);
    return { ...link, bufferedBytes: 0, send: () => undefined };
  };

/** Is closed when it gives credit. */
const breaking =
  (make: LinkFactory): LinkFactory =>
  (initiator, events) => {
    const link = make(initiator, events);
    const isCredit = (frame: Uint8Array): boolean =>
      frame[0] === encodeFrame({ type: "credit", lane: "mesh", bytes: 1 })[0];
    return {
      ...link,
      bufferedBytes: 0,
      send: (frame) => (isCredit(frame) ? events.closed("it was gone") : link.send(frame)),
    };
  };

/** Says this instead of a hello. */
const saying =
  (make: LinkFactory, frame: Uint8Array<ArrayBuffer>): LinkFactory =>
  (initiator, events) => {
    const link = make(initiator, events);
    return { ...link, bufferedBytes: 0, send: () => link.send(frame) };
  };
