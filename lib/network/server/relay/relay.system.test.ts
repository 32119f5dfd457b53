/** The relay behind the real front, on loopback. The hub's clock stands still unless a test moves it. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { type ClientOptions, WebSocket } from "ws";
import { FRONT_OPTIONS } from "@/lib/network/http/serverOptions";
import { createFront } from "@/lib/network/server/front/front";
import { startServer, streamId } from "@/lib/network/server/testing/serverFixtures";
import type { SessionId, StreamId } from "@/lib/network/signaling/fields";
import { PACKET_BYTES_MAX, ROUTE, relayPath } from "@/lib/network/signaling/relayPacket";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { CLOSINGS } from "./closings";
import type { RelayLimits } from "./limits";

interface Joined {
  readonly code: string;
  readonly session: SessionId;
  readonly stream: StreamId;
}

async function startRelay(limits: Partial<RelayLimits> = {}, isOn = true) {
  const api = startServer();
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
    await once(
      socket.on("message", (packet: Buffer) => got.push(packet)),
      "open",
    );
    const send = (to: Joined, body: string | Buffer) => socket.send(packetOf(ROUTE.onward, to, body));
    return { ...joined, socket, got, closed, send };
  }

  return {
    api,
    host,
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
const until = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 5 });

test("forwards packets in order, and names their sender", async () => {
  const relay = await startRelay();
  const code = await relay.room();
  const [ada, ben] = [await relay.member(code), await relay.member(code)];
  const bodies = ["", "one", Buffer.alloc(PACKET_BYTES_MAX - 13, 7), "two"];
  for (const body of bodies) ada.send(ben, body);
  await until(() => expect(ben.got).toHaveLength(4));
  expect(ben.got).toEqual(bodies.map((body) => packetOf(ROUTE.arrived, ada, body)));
  expect(ada.socket.extensions).toBe("");
});

test("has no route to a member of another room, or to a member without a socket", async () => {
  const relay = await startRelay();
  const [one, two] = [await relay.room(), await relay.room()];
  const [ada, ben, cy] = [await relay.member(one), await relay.member(two), await relay.join(one)];
  ada.send(ben, "hello");
  ada.send(cy, "hello");
  await until(() => expect(ada.got).toEqual([packetOf(ROUTE.none, ben), packetOf(ROUTE.none, cy)]));
  expect(ben.got).toEqual([]);
});

test("refuses a handshake without the session's proof, or from another site", async () => {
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
] as const)("closes only the sender's socket, and says why: %s", async (closing, misbehave) => {
  const relay = await startRelay();
  const code = await relay.room();
  const [ada, ben, eve] = [await relay.member(code), await relay.member(code), await relay.member(code)];
  misbehave(eve.socket);
  expect(await eve.closed).toEqual(CLOSINGS[closing]);
  ada.send(ben, "hello");
  await until(() => expect(ben.got).toHaveLength(1));
});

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
