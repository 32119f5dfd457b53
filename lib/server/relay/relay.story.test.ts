/** The relay behind the real front, on loopback. The hub's clock stands still unless a test moves it. */
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { type ClientOptions, WebSocket } from "ws";
import { present } from "@/lib/base/assert";
import type { SessionId, StreamId } from "@/lib/network/signaling/fields";
import { PACKET_BYTES_MAX, ROUTE, relayPath } from "@/lib/network/signaling/relayPacket";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { REFUSAL_BUCKET } from "@/lib/server/costs";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import type { RelayNews } from "@/lib/server/hub";
import { startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { RELAY_LIMITS, type RelayLimits } from "./limits";
import { CLOSINGS } from "./relay";

interface Joined {
  readonly code: string;
  readonly session: SessionId;
  readonly stream: StreamId;
}

async function startRelay(limits: Partial<RelayLimits> = {}, isOn = true, relayNews?: RelayNews) {
  const api = startServer();
  Object.assign(api.hub, { relayNews });
  const http = createServer(FRONT_OPTIONS);
  const receive = createFront(http, { hub: api.hub, trustsProxy: true, relaying: { isOn, limits } })(
    async (_, response) => void response.end("page"),
  );
  await once(http.on("request", receive).listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(http.address() as AddressInfo).port}`;
  onTestFinished(() => {
    api.hub.relay?.stop();
    http.close().closeAllConnections();
  });
  let streams = 0;
  const dial = ({ code, session, stream }: Joined, options?: ClientOptions) =>
    new WebSocket(`ws://${host}${relayPath(code, session, stream)}`, options);

  async function join(code: string): Promise<Joined> {
    const [person, stream] = [await createPerson("Ada"), streamId(++streams)];
    expect((await api.join(code, stream, await person.presence(code))).status).toBe(200);
    return { code, session: person.session, stream };
  }

  async function open(joined: Joined, options?: ClientOptions) {
    const socket = dial(joined, options);
    onTestFinished(() => socket.terminate());
    const got: Buffer[] = [];
    const closed = once(socket, "close").then(([code, reason]) => [code, String(reason)]);
    socket.on("message", (packet: Buffer) => got.push(packet));
    const [[response]] = await Promise.all([once(socket, "upgrade"), once(socket, "open")]);
    const wire: Socket = response.socket;
    const send = (to: Joined, body: string | Buffer) => socket.send(packetOf(ROUTE.onward, to, body));
    return { ...joined, socket, wire, got, closed, send };
  }

  return {
    api,
    host,
    counts: present(api.hub.relay, "the relay").counts,
    join,
    open,
    room: async () => (await api.room({ seats: 8 })).code,
    member: async (code: string, options?: ClientOptions) => open(await join(code), options),
    async refusal(joined: Joined, options?: ClientOptions) {
      const [, response] = await once(dial(joined, options), "unexpected-response");
      return JSON.parse(await text(response));
    },
  };
}

const packetOf = (route: number, { session }: Joined, body: string | Buffer = ""): Buffer =>
  Buffer.concat([Buffer.of(route), Buffer.from(session.slice(0, 16), "hex"), Buffer.from("link"), Buffer.from(body)]);

function spyOnWarnings() {
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  return warn;
}

const until = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 5 });

test("the relay forwards packets in order, and names their sender", async () => {
  const relay = await startRelay();
  const code = await relay.room();
  const [ada, ben] = [await relay.member(code), await relay.member(code)];
  const bodies = ["", "one", Buffer.alloc(PACKET_BYTES_MAX - 13, 7), "two"];
  for (const body of bodies) ada.send(ben, body);
  await until(() => expect(ben.got).toHaveLength(4));
  expect(ben.got).toEqual(bodies.map((body) => packetOf(ROUTE.arrived, ada, body)));
  expect(ada.socket.extensions).toBe("");
});

test("the relay reports 'no route' for a recipient that is in another room or has no socket", async () => {
  const relay = await startRelay();
  const [one, two] = [await relay.room(), await relay.room()];
  const [ada, ben, cy] = [await relay.member(one), await relay.member(two), await relay.join(one)];
  ada.send(ben, "hello");
  ada.send(cy, "hello");
  await until(() => expect(ada.got).toEqual([packetOf(ROUTE.none, ben), packetOf(ROUTE.none, cy)]));
  expect(ben.got).toEqual([]);
});

test("the relay refuses a WebSocket handshake with wrong session credentials, or from another site", async () => {
  const warn = spyOnWarnings();
  const relay = await startRelay();
  const [ada, ben] = [await relay.join(await relay.room()), await relay.join(await relay.room())];
  const refusals = await Promise.all([
    relay.refusal({ ...ada, stream: ben.stream }),
    relay.refusal({ ...ada, code: ben.code }),
    relay.refusal({ ...ada, code: "ZZZZZZZZ" }),
    relay.refusal({ ...ada, stream: "none" as StreamId }),
    relay.refusal(ada, { origin: "https://elsewhere.example" }),
  ]);
  expect(refusals.map(({ code }) => code)).toEqual([
    "foreign-session",
    "unknown-session",
    "unknown-room",
    "malformed",
    "foreign-origin",
  ]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining("must set X-Forwarded-Host")]]);
  const mangled = { finishRequest: (request) => request.setHeader("sec-websocket-key", "none").end() } as ClientOptions;
  expect(await relay.refusal(ada, mangled)).toMatchObject({ code: "malformed" });
  await relay.open(ada, { origin: `http://${relay.host}` });
});

test.each([
  ["text", (socket: WebSocket) => socket.send("hello")],
  ["malformed", (socket: WebSocket) => socket.send(Buffer.alloc(12, ROUTE.onward))],
  ["malformed", (socket: WebSocket) => socket.send(Buffer.alloc(13, ROUTE.arrived))],
  ["too-large", (socket: WebSocket) => socket.send(Buffer.alloc(PACKET_BYTES_MAX + 1, ROUTE.onward))],
  ["too-many-frames", (socket: WebSocket) => Array.from({ length: 21 }, () => socket.ping())],
  [
    "too-many-frames",
    (socket: WebSocket) => Array.from({ length: 40 }, () => socket.send(Buffer.of(), { fin: false })),
  ],
] as const)(
  "the relay closes only the socket of a misbehaving sender, with the reason '%s'",
  async (closing, misbehave) => {
    const relay = await startRelay();
    const code = await relay.room();
    const [ada, ben, eve] = [await relay.member(code), await relay.member(code), await relay.member(code)];
    misbehave(eve.socket);
    expect(await eve.closed).toEqual(CLOSINGS[closing]);
    ada.send(ben, "hello");
    await until(() => expect(ben.got).toHaveLength(1));
  },
);

test("a session's socket ends when a newer one opens, when the session leaves, and when the server stops", async () => {
  const relay = await startRelay();
  const code = await relay.room();
  const [ada, ben] = [await relay.member(code), await relay.member(code)];
  const again = await relay.open(ada);
  expect(await ada.closed).toEqual(CLOSINGS.replaced);
  ben.send(ada, "hello");
  await until(() => expect(again.got).toHaveLength(1));
  await relay.api.signal(code, ada.stream, { type: "leave", session: ada.session });
  expect(await again.closed).toEqual(CLOSINGS.left);
  relay.api.hub.relay?.stop();
  expect(await ben.closed).toEqual(CLOSINGS.stopping);
});

test("with RELAY=0, the server accepts a socket and closes it with the reason", async () => {
  const relay = await startRelay({}, false);
  expect(await (await relay.member(await relay.room())).closed).toEqual(CLOSINGS.off);
});

test("if a proxy strips the Upgrade header, the server warns once, counts the refusals, and still serves pages", async () => {
  const warn = spyOnWarnings();
  const relay = await startRelay();
  const { code, session, stream } = await relay.join(await relay.room());
  const retries = REFUSAL_BUCKET.burst + 1;
  for (let retry = 0; retry < retries; retry++) {
    const response = await fetch(`http://${relay.host}${relayPath(code, session, stream)}`);
    expect(await response.json()).toMatchObject({ status: 400, detail: expect.stringContaining("headers Upgrade") });
  }
  expect(warn.mock.calls).toEqual([[expect.stringContaining("headers Upgrade")]]);
  expect(relay.counts.refusals).toEqual({ "no-upgrade": retries });
  expect(await (await fetch(`http://${relay.host}/`)).text()).toBe("page");
});

test("if a room's relay sockets are split over two servers, the older sockets close, and a second split logs a warning", async () => {
  const warn = spyOnWarnings();
  const news = new EventEmitter();
  const relay = await startRelay({}, true, {
    emit: (text) => void news.emit("told", text),
    listen: (hear) => void news.on("heard", hear),
  });
  const [code, other] = [await relay.room(), await relay.room()];
  const balanced = { headers: { "x-forwarded-proto": "https" } };
  const [ada, cy] = [await relay.member(code, balanced), await relay.member(other, balanced)];
  relay.api.pass(2_000);
  const gateway = await relay.member(code);
  const told = once(news, "told");
  news.emit("heard", `elsewhere ${code} 3000`);
  expect(await told).toEqual([`${relay.api.hub.boot} ${code} 2000`]);
  expect(relay.counts.sockets).toBe(3);

  news.emit("heard", `elsewhere ${code} 1000`);
  expect(await ada.closed).toEqual(CLOSINGS.moved);
  expect(warn).not.toHaveBeenCalled();

  await relay.open(ada, balanced);
  news.emit("heard", `elsewhere ${code} 0`);
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`room ${code} have relay sockets at different servers`)]]);
  expect(relay.counts).toMatchObject({ sockets: 3, refusals: { moved: 1 } });
  for (const { socket } of [cy, gateway]) expect(socket.readyState).toBe(WebSocket.OPEN);
});

test("the health endpoint counts the traffic and the refusals", async () => {
  const relay = await startRelay();
  const code = await relay.room();
  const [ada, ben] = [await relay.member(code), await relay.member(code)];
  ada.send(ben, "hello");
  ada.socket.send("text");
  await ada.closed;
  const health = await relay.api.tell("health", undefined);
  expect(health).toMatchObject({ relay: { sockets: 1, packets: 1, bytes: 18, refusals: { text: 1 } } });
  const metrics = await (await relay.api.ask("health", undefined, { query: "?format=prometheus" })).text();
  expect(metrics).toContain("\nroundtable_relay_bytes_total 18\n");
  expect(metrics).toContain('\nroundtable_relay_refusals_total{reason="text"} 1\n');
});

const FULL = Buffer.alloc(16 * 1024 - 13);
const UNLIMITED = { burst: 2 ** 40, perSecond: 1 };
const NO_RATES = { room: UNLIMITED, server: UNLIMITED };
const IMPATIENT = { ...NO_RATES, patience: { burst: 0, perSecond: 1 } };
/** 16 MiB, which is more than the operating system buffers on loopback. */
const FLOOD = 1_024;
function flood(from: { send(to: Joined, body: Buffer): void }, to: Joined, packets = FLOOD): void {
  for (let sent = 0; sent < packets; sent++) from.send(to, FULL);
}

/** The queued bytes include the sender's inbox, so forwarding must have stopped too. */
async function untilBlocked(counts: { packets: number; queuedBytes: number }): Promise<void> {
  const seen: number[] = [];
  await until(() => {
    seen.push(counts.queuedBytes > RELAY_LIMITS.queueBytesMax / 2 ? counts.packets : -1);
    expect(seen.at(-4)).toBe(counts.packets);
  });
}

test("a sender waits for a slow receiver and loses nothing, while other senders' packets overtake its queue", async () => {
  const relay = await startRelay(NO_RATES);
  const code = await relay.room();
  const [ada, ben, eve] = [await relay.member(code), await relay.member(code), await relay.member(code)];
  ben.socket.pause();
  flood(eve, ben);
  await untilBlocked(relay.counts);
  ada.send(ben, "vote");
  await until(() => expect(relay.counts.bytes % (16 * 1024)).toBe(17));
  const { packets } = relay.counts;
  ben.socket.resume();
  await until(() => expect(ben.got).toHaveLength(FLOOD + 1));
  expect(ben.got.findIndex(({ length }) => length === 17)).toBeLessThan(packets - 10);
  expect(relay.counts.dropped).toBe(0);
});

test("a receiver that never reads blocks its sender only briefly, and only their link is lost", async () => {
  const relay = await startRelay(NO_RATES);
  const code = await relay.room();
  const [ada, ben, eve] = [await relay.member(code), await relay.member(code), await relay.member(code)];
  eve.socket.pause();
  flood(ada, eve);
  ada.send(ben, "vote");
  await untilBlocked(relay.counts);
  await vi.waitFor(
    () => {
      relay.api.pass(RELAY_LIMITS.patience.burst / 4);
      expect(ben.got).toHaveLength(1);
    },
    { timeout: 20_000, interval: 250 },
  );
  await until(() => expect(ada.got).toContainEqual(packetOf(ROUTE.none, eve)));
  expect(relay.counts.queuedBytes).toBeLessThan(RELAY_LIMITS.queueBytesMax + 32 * 1024);
});

test.each(["receiverBytesMax", "totalBytesMax"])(
  "when queued bytes reach the limit %s, the relay drops the longest queue first",
  async (limit) => {
    const bytesMax = 256 * 1024;
    const relay = await startRelay({ ...IMPATIENT, queueBytesMax: Number.POSITIVE_INFINITY, [limit]: bytesMax });
    const code = await relay.room();
    const [ada, ben, eve] = [await relay.member(code), await relay.member(code), await relay.member(code)];
    ben.socket.pause();
    for (const round of [1, 2]) {
      flood(eve, ben);
      ada.send(ben, "vote");
      await until(() => expect(relay.counts.packets).toBe(round * (FLOOD + 1)));
      expect(relay.counts.queuedBytes).toBeLessThanOrEqual(bytesMax);
    }
    ben.socket.resume();
    await until(() => expect(ben.got.filter(({ length }) => length === 17)).toHaveLength(2));
    await until(() => expect(relay.counts.queuedBytes).toBe(0));
    expect(eve.got).toContainEqual(packetOf(ROUTE.none, ben));
    expect(ada.got).toEqual([]);
  },
);

test("pings keep an idle socket, and end a socket that is silent or reads nothing", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const pingMs = 3_600_000;
  const relay = await startRelay({ ...IMPATIENT, queueBytesMax: 2 ** 30, receiverBytesMax: 2 ** 30, pingMs });
  const code = await relay.room();
  const [ada, eve] = [await relay.member(code), await relay.member(code)];
  const silent = await relay.member(code, { autoPong: false });
  eve.socket.pause();
  flood(eve, eve);
  await until(() => expect(relay.counts.packets).toBe(FLOOD));
  // Eve keeps sending, so only her queue shows that she has stalled. The operating system may still take a few packets.
  while (relay.counts.sockets > 1) {
    vi.advanceTimersByTime(pingMs);
    await once(ada.socket, "ping");
    // The reply to Ada's own ping shows that the server has read her pong.
    ada.socket.ping();
    eve.send(ada, "vote");
    await once(ada.socket, "pong");
    relay.api.pass(1_000);
  }
  expect(await silent.closed).toEqual(CLOSINGS.stalled);
  expect(relay.counts.refusals).toEqual({ stalled: 2 });
  expect(ada.socket.readyState).toBe(WebSocket.OPEN);
});

/** Lets ten of the largest packets pass at once, and ten more each second. */
const TEN = { burst: 10 * 17 * 1024, perSecond: 10 * 17 * 1024 };

test.each(["room", "server"])(
  "the per-%s rate limit slows a flooding sender without starving other senders",
  async (bucket) => {
    const relay = await startRelay({ ...NO_RATES, [bucket]: TEN });
    const [code, other] = [await relay.room(), await relay.room()];
    const [ada, eve, cy] = [await relay.member(code), await relay.member(code), await relay.member(other)];
    flood(eve, eve, 25);
    await until(() => expect(relay.counts).toMatchObject({ packets: 10, slowed: 1 }));
    ada.send(ada, "vote");
    cy.send(cy, "vote");
    const isAlone = bucket === "room";
    await until(() => expect(relay.counts).toMatchObject(isAlone ? { packets: 11, slowed: 2 } : { slowed: 3 }));
    relay.api.pass(300);
    await until(() => expect([ada.got.length, cy.got.length]).toEqual([1, 1]));
    expect(eve.got.length).toBeLessThanOrEqual(13);
    await until(() => {
      relay.api.pass(100);
      expect(eve.got).toHaveLength(25);
    });
  },
);

test("the relay throttles an IP address near its byte limit, then disconnects it, and accepts it again later", async () => {
  const address = { burst: 8 * 16 * 1024, perSecond: 100, keysMax: 10 };
  const relay = await startRelay({ address });
  const code = await relay.room();
  const from = (ip: string) => ({ headers: { "x-forwarded-for": ip } });
  const [ada, eve] = [await relay.member(code, from("192.0.2.1")), await relay.member(code, from("192.0.2.2"))];
  flood(eve, ada, 9);
  await until(() => expect(relay.counts).toMatchObject({ packets: 7, slowed: 1 }));
  await until(() => {
    relay.api.pass(250);
    expect(relay.counts.sockets).toBe(1);
  });
  expect(await eve.closed).toEqual(CLOSINGS.budget);
  expect(await (await relay.open(eve, from("192.0.2.2"))).closed).toEqual(CLOSINGS.budget);
  ada.send(ada, "vote");
  await until(() => expect(ada.got).toHaveLength(9));
  relay.api.pass(300_000);
  const later = await relay.member(await relay.room(), from("192.0.2.2"));
  later.send(later, "vote");
  await until(() => expect(later.got).toHaveLength(1));
});

test("an address has a limited number of sockets", async () => {
  const relay = await startRelay({ socketsPerAddressMax: 1 });
  const code = await relay.room();
  await relay.member(code);
  expect(await (await relay.member(code)).closed).toEqual(CLOSINGS.full);
});

test("packets that wait for their sender's turn count towards the total, and only the longest queue is lost", async () => {
  const relay = await startRelay({ room: { burst: 0, perSecond: 1 }, totalBytesMax: 8 * 1024 });
  const code = await relay.room();
  const [ada, eve] = [await relay.member(code), await relay.member(code)];
  ada.send(ada, "vote");
  await until(() => expect(relay.counts.queuedBytes).toBeGreaterThan(0));
  const { queuedBytes } = relay.counts;
  // One write, because the relay reads no more once a packet waits, and TCP may pace small writes.
  eve.wire.cork();
  for (let sent = 0; sent < 1_000; sent++) eve.send(eve, "");
  eve.wire.uncork();
  expect(await eve.closed).toEqual(CLOSINGS.full);
  expect(relay.counts).toMatchObject({ sockets: 1, queuedBytes });
});
