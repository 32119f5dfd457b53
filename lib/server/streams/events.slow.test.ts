/** The stream: every event once and in order while it can be, a snapshot where it can't, and no reader left behind. */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { StreamId } from "@/lib/network/signaling/fields";
import type { Poll } from "@/lib/network/signaling/polls";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import {
  type Listener,
  listenerOf,
  type Server,
  START_MS,
  startServer,
  streamId,
} from "@/lib/server/testing/serverFixtures";
import { RING_EVENTS_MAX } from "./ring";
import { EVENTS_KEPT_MS, STREAM_IDLE_MS, STREAMS_PER_ADDRESS_MAX } from "./streams";

let server: Server;
let code: string;
let ada: Person;
let ben: Person;
const [ADAS, BENS] = [streamId(1), streamId(2)];

beforeAll(async () => {
  [ada, ben] = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
});
beforeEach(async () => {
  server = startServer();
  ({ code } = await server.room());
});

const enter = async (person: Person, stream: StreamId, seq = 0) =>
  server.join(code, stream, await person.presence(code, { seq }));
/** Ben says something new about himself. */
async function speak(seq: number): Promise<void> {
  const presence = await ben.presence(code, { seq, name: `Ben ${seq}` });
  const response = await server.signal(code, BENS, { type: "presence", presence });
  expect(await response.json()).toEqual({ refused: [], unknown: [] });
}

describe("an event stream", () => {
  test("sends hello first, then the events of its rooms", async () => {
    const stream = await server.listen(ADAS);
    expect(await stream.next()).toEqual({ type: "hello", boot: server.hub.boot, sessions: [] });
    await enter(ada, ADAS);
    await enter(ben, BENS);
    expect(await stream.next()).toMatchObject({ type: "presence", presence: { name: "Ada" } });
    expect(await stream.next()).toMatchObject({ type: "presence", presence: { name: "Ben" }, seats: [{}, {}] });
    expect(stream.lastId).toBe(`${server.hub.boot}:2`);
  });

  test("has headers that disable proxy buffering", async () => {
    const response = await server.ask("events", undefined, { query: `?stream=${ADAS}` });
    expect(Object.fromEntries(response.headers)).toMatchObject({
      "content-type": "text/event-stream; charset=utf-8",
      "cache-control": "no-cache, no-transform",
      "x-accel-buffering": "no",
    });
  });

  test("may be opened after the join: nothing is lost in between", async () => {
    await enter(ada, ADAS);
    const stream = await server.listen(ADAS);
    expect(await stream.next()).toMatchObject({ type: "hello", sessions: [ada.session] });
    expect(await stream.next()).toMatchObject({ type: "presence", presence: { name: "Ada" } });
  });

  test("gets no events of rooms that it has not joined", async () => {
    const other = await server.room();
    await enter(ada, ADAS);
    const stream = await server.listen(ADAS);
    await server.join(other.code, BENS, await ben.presence(other.code));
    await server.signal(code, ADAS, { type: "leave", session: ada.session });
    expect((await stream.nextOf("left")).session).toBe(ada.session);
  });

  test("delivers a WebRTC signaling message only to its recipient", async () => {
    await enter(ada, ADAS);
    await enter(ben, BENS);
    const [adas, bens] = [await server.listen(ADAS), await server.listen(BENS)];
    const dialMessage = await ada.dialMessage(ben.session, code, { issuedAtMs: START_MS });
    await server.signal(code, ADAS, { type: "envelope", envelope: dialMessage });
    expect(await bens.nextOf("envelope")).toEqual({ type: "envelope", room: code, envelope: dialMessage });
    await speak(1);
    await adas.nextOf("hello");
    const types = [(await adas.next()).type, (await adas.next()).type, (await adas.next()).type];
    expect(types).toEqual(["presence", "presence", "presence"]);
  });
});

/** Both enter, and Ada's reader has seen them and gone. */
async function readBoth(): Promise<Listener> {
  await enter(ada, ADAS);
  await enter(ben, BENS);
  const reader = await server.listen(ADAS);
  for (const _ of [ada, ben]) await reader.nextOf("presence");
  await reader.close();
  return reader;
}

describe("a client that reconnects to its event stream", () => {
  test("resumes after the last event that it received", async () => {
    const first = await readBoth();
    await speak(1);
    await speak(2);
    const second = await server.listen(ADAS, first.lastId);
    expect(await second.next()).toMatchObject({ type: "hello", sessions: [ada.session] });
    expect(second.lastId).toBe(first.lastId);
    expect(await second.next()).toMatchObject({ presence: { name: "Ben 1" } });
    expect(await second.next()).toMatchObject({ presence: { name: "Ben 2" } });
  });

  test("can pass the last event ID in the query instead of a header", async () => {
    await enter(ada, ADAS);
    await enter(ben, BENS);
    const query = `?stream=${ADAS}&after=${server.hub.boot}:1`;
    const stream = listenerOf(await server.ask("events", undefined, { query }));
    expect((await stream.nextOf("presence")).presence.name).toBe("Ben");
  });

  test("gets one snapshot instead of the events evicted from the ring buffer", async () => {
    await enter(ada, ADAS);
    await enter(ben, BENS);
    const first = await server.listen(ADAS);
    await first.nextOf("presence");
    await first.close();
    for (let seq = 1; seq <= RING_EVENTS_MAX; seq++) await speak(seq);
    const second = await server.listen(ADAS, first.lastId);
    expect((await second.next()).type).toBe("hello");
    const { snapshot } = (await second.next()) as { type: "snapshot"; snapshot: { members: { name: string }[] } };
    expect(snapshot.members.map(({ name }) => name)).toEqual(["Ada", `Ben ${RING_EVENTS_MAX}`]);
    await speak(RING_EVENTS_MAX + 1);
    expect(await second.next()).toMatchObject({ presence: { name: `Ben ${RING_EVENTS_MAX + 1}` } });
  });

  test("with an event ID that was never sent starts from the beginning", async () => {
    await enter(ada, ADAS);
    const stream = await server.listen(ADAS, `${server.hub.boot}:7`);
    await stream.next();
    expect(await stream.next()).toMatchObject({ type: "presence", presence: { name: "Ada" } });
  });

  test.each(["ffffffff:7", "nonsense", "", "00000000:99999999999999999999"])(
    "with an invalid event ID or one from before a restart (%j) starts from the beginning",
    async (after) => {
      await enter(ada, ADAS);
      const stream = await server.listen(ADAS, after);
      expect(await stream.next()).toMatchObject({ type: "hello", boot: server.hub.boot });
      expect(await stream.next()).toMatchObject({ type: "presence", presence: { name: "Ada" } });
    },
  );

  test("after the stream expired and was recreated gets all events since then, with new IDs", async () => {
    const first = await readBoth();
    server.pass(STREAM_IDLE_MS);
    // The tab has joined again before its reader comes back.
    await enter(ada, ADAS, 1);
    await enter(ben, BENS, 1);
    await speak(2);
    const second = await server.listen(ADAS, first.lastId);
    expect(await second.next()).toMatchObject({ type: "hello", sessions: [ada.session] });
    expect(await second.next()).toMatchObject({ presence: { name: "Ada" } });
    expect(await second.next()).toMatchObject({ presence: { name: "Ben" } });
    expect(await second.next()).toMatchObject({ presence: { name: "Ben 2" } });
    // What nobody read, that both had gone, had ids too.
    expect([first.lastId, second.lastId]).toEqual([`${server.hub.boot}:2`, `${server.hub.boot}:7`]);
  });

  test("after the stream was recreated gets a snapshot if the ring buffer has overflowed", async () => {
    await enter(ada, ADAS);
    const first = await server.listen(ADAS);
    await first.nextOf("presence");
    await first.close();
    server.pass(STREAM_IDLE_MS);
    await enter(ada, ADAS, 1);
    await enter(ben, BENS);
    for (let seq = 1; seq <= RING_EVENTS_MAX; seq++) await speak(seq);
    const second = await server.listen(ADAS, first.lastId);
    const { snapshot } = await second.nextOf("snapshot");
    expect(snapshot.members.map(({ name }) => name)).toEqual(["Ada", `Ben ${RING_EVENTS_MAX}`]);
  });

  test("replaces its previous connection, which is closed", async () => {
    const first = await server.listen(ADAS);
    await first.next();
    const second = await server.listen(ADAS);
    await expect(first.next()).rejects.toThrow("ended");
    expect((await second.next()).type).toBe("hello");
    expect(server.hub.streams.byId.size).toBe(1);
  });
});

describe("event stream limits", () => {
  test("a slow client uses at most one ring buffer, and then gets a snapshot", async () => {
    await enter(ada, ADAS);
    await enter(ben, BENS);
    const slow = await server.listen(ADAS);
    const last = RING_EVENTS_MAX + 30;
    for (let seq = 1; seq <= last; seq++) await speak(seq);
    const ring = server.hub.streams.byId.get(ADAS)?.ring;
    expect((ring?.nextSeq ?? 0) - (ring?.firstSeq ?? 0)).toBe(RING_EVENTS_MAX);
    const { snapshot } = await slow.nextOf("snapshot");
    expect(snapshot.members.at(-1)?.name).toBe(`Ben ${last}`);
  });

  test("an open stream drops its events after the retention time", async () => {
    await enter(ada, ADAS);
    const stream = await server.listen(ADAS);
    await stream.nextOf("presence");
    const kept = () => {
      const ring = server.hub.streams.byId.get(ADAS)?.ring;
      return (ring?.nextSeq ?? 0) - (ring?.firstSeq ?? 0);
    };
    expect(kept()).toBeGreaterThan(0);
    server.pass(EVENTS_KEPT_MS);
    expect(kept()).toBeGreaterThan(0);
    server.pass(EVENTS_KEPT_MS);
    expect(kept()).toBe(0);
  });

  test("a silent connection is pinged every 15 s", async () => {
    const stream = await server.listen(ADAS);
    await stream.next();
    for (let s = 0; s < 15; s++) server.pass(1_000);
    expect(await stream.nextBlock()).toBe("event: ping\ndata:");
  });

  test("a stream without a client expires, and its sessions become unknown", async () => {
    await enter(ada, ADAS);
    server.pass(STREAM_IDLE_MS);
    expect(server.hub.streams.byId.size).toBe(0);
    const response = await server.signal(code, ADAS, { type: "alive", sessions: [ada.session] });
    expect(await response.json()).toEqual({ refused: [], unknown: [ada.session] });
  });

  test("a client that reads nothing for a minute is disconnected, and its queued events are dropped", async () => {
    const stream = await server.listen(ADAS);
    await enter(ada, ADAS);
    await enter(ben, BENS);
    for (let seq = 1; seq <= 20; seq++) await speak(seq);
    const isOpen = () => server.hub.streams.byId.get(ADAS)?.reader !== null;
    for (let s = 0; s < 59; s++) server.pass(1_000);
    expect(isOpen()).toBe(true);
    for (let s = 0; s < 2; s++) server.pass(1_000);
    expect(isOpen()).toBe(false);
    await expect(stream.nextOf("left")).rejects.toThrow("is not reading its events");
  });

  test("one address has a limited number of streams", async () => {
    const headers = { "x-forwarded-for": "203.0.113.7" };
    const open = (n: number) => server.ask("events", undefined, { query: `?stream=${streamId(n)}`, headers });
    for (let n = 0; n < STREAMS_PER_ADDRESS_MAX; n++) {
      server.pass(100);
      expect((await open(n)).status).toBe(200);
    }
    expect((await open(STREAMS_PER_ADDRESS_MAX)).status).toBe(429);
    expect((await open(0)).status).toBe(200);
  });

  test.each(["", "?stream=", "?stream=1", `?stream=${"g".repeat(32)}`])(
    "GET /api/events%s is refused",
    async (query) => {
      expect((await server.ask("events", undefined, { query })).status).toBe(400);
    },
  );
});

describe("a long poll for events", () => {
  const poll = (kind: Poll, after = "") =>
    server.ask("events", undefined, { query: `?stream=${ADAS}&after=${after}&poll=${kind}` });
  /** Resolves when the response has ended. */
  async function whole(response: Response) {
    const text = await response.text();
    const types = Array.from(
      text.matchAll(/^data: \{"type":"(\w+)"|^event: (ping)/gm),
      ([, type, ping]) => type ?? ping,
    );
    return { types, lastId: Array.from(text.matchAll(/^id: (.+)$/gm)).at(-1)?.[1] };
  }

  test("returns at once on a client's first request, and otherwise waits for an event or a ping", async () => {
    await enter(ada, ADAS);
    const first = await whole(await poll("first"));
    expect(first.types).toEqual(["hello", "presence"]);
    const waiting = await poll("next", first.lastId);
    await enter(ben, BENS);
    const second = await whole(waiting);
    expect(second.types).toEqual(["presence"]);
    const idle = await poll("next", second.lastId);
    server.pass(15_000);
    expect((await whole(idle)).types).toEqual(["ping"]);
  });

  test("returns all events since the last poll, and repeats them if its response was lost", async () => {
    await enter(ada, ADAS);
    await enter(ben, BENS);
    const { lastId } = await whole(await poll("first"));
    for (let seq = 1; seq <= 20; seq++) await speak(seq);
    for (const _attempt of [1, 2])
      expect((await whole(await poll("next", lastId))).types).toEqual(Array(20).fill("presence"));
  });

  test("returns a hello event at once after a server restart", async () => {
    expect((await whole(await poll("next", "0badcafe:7"))).types).toEqual(["hello"]);
  });
});
