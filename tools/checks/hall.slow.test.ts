/**
 * A lecture hall that opens a table at once, behind one address: the server's routes, buckets and streams with the
 * tabs' signaling clients, dispatch and mesh, over virtual time. Links are simulated, and nothing is signed. It stands
 * here because only this layer may import both sides.
 */
import { expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { createDispatch } from "@/lib/network/links/dispatch";
import { createMesh } from "@/lib/network/links/mesh";
import type { LinkFactory } from "@/lib/network/links/ports";
import { createMemoryNetwork } from "@/lib/network/links/testing/memoryLinks";
import { createVirtualTime, type VirtualTime } from "@/lib/network/links/testing/virtualTime";
import { TICK_MS } from "@/lib/network/meshPort";
import { createFetchStream } from "@/lib/network/signaling/eventStream";
import type { SessionId, StreamId } from "@/lib/network/signaling/fields";
import { readIceServers } from "@/lib/network/signaling/ice";
import { GENESIS_HEADER, type Presence } from "@/lib/network/signaling/presence";
import { problemOf } from "@/lib/network/signaling/problem";
import { createSignalingClient } from "@/lib/network/signaling/signaling";
import type { FromStream } from "@/lib/network/signaling/signalingPort";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { ENDPOINT_COST } from "@/lib/server/costs";
import { CHARGED_HEADER, receiptOf } from "@/lib/server/http/exchange";
import { charge, contextOf, createHub, sweep } from "@/lib/server/hub";
import { createRoutes, ROUTES } from "@/lib/server/routes";
import { attach } from "@/lib/server/streams/stream";

const EPOCH_MS = 1_700_000_000_000;
const SEED = 7;
/** The address of everybody here. */
const HALL = "203.0.113.7";
/** Of one way between a tab and the server. */
const LATENCY_MS = [10, 60] as const;
/** All tabs have opened the page by then. */
const COMING_MS = 8_000;
/** Candidates that come after their description, as those of a distant STUN server for an address of each family. */
const LATE_CANDIDATES = 2;
const KEEP_ALIVE_MS = 15_000;
const SWEEP_MS = 1_000;

/** Accepts everything. The cast stands for the checked type of each message. */
const believed = async (value: unknown) => ({ ok: true, value }) as never;
const checks = {
  presence: believed,
  dialMessage: believed,
  acknowledgement: believed,
  record: believed,
  offer: believed,
};

type Posted = "rooms" | "join" | "signal";

interface HallServer {
  post(what: Posted, code: string, body: string): Promise<Response>;
  /** Calls back with each event, a while later, until there are no more. */
  listen(stream: StreamId, hear: (event: unknown) => void): "heard" | "refused";
  /** A request for events through a tunnel that passes a response on only when it has ended. */
  getHeldBack(url: string, init: RequestInit): Promise<Response>;
  /** Requests that were refused for the rate limit. */
  readonly refusals: number;
}

/**
 * With the front of the server as far as it counts: it charges first, and answers refusals late and in turn (front.ts).
 */
function createServer(time: VirtualTime): HallServer {
  const hub = createHub({
    now: time.nowMs,
    dateMs: () => EPOCH_MS + Math.floor(time.nowMs()),
    random: time.randomBytes,
    checks,
    iceServers: readIceServers(undefined),
  });
  const routes = createRoutes(() => hub);
  time.every(SWEEP_MS, () => sweep(hub));
  const wait = (ms: number) => new Promise<void>((done) => time.after(ms, done));
  const travel = () => wait(time.between(...LATENCY_MS));
  let heldUntilMs = 0;
  let refusals = 0;
  return {
    get refusals() {
      return refusals;
    },
    async getHeldBack(url, { headers, signal }) {
      await travel();
      const request = new Request(url, { headers: { ...headers, "x-forwarded-for": HALL } });
      const response = await routes(request);
      if (response.status === 429) refusals++;
      const body = await new Response(
        response.body?.pipeThrough(new TransformStream(), { signal: signal as AbortSignal }),
      ).text();
      await travel();
      return new Response(body, response);
    },
    async post(what, code, body) {
      await travel();
      const refusal = charge(hub, HALL, ENDPOINT_COST[what]);
      if (refusal !== undefined) {
        refusals++;
        heldUntilMs = Math.max(time.nowMs() + 1_000, heldUntilMs + 5);
        await wait(heldUntilMs - time.nowMs());
        return Response.json(problemOf(refusal), { status: 429 });
      }
      const headers = {
        [CHARGED_HEADER]: receiptOf(hub.pass, ENDPOINT_COST[what]),
        "x-forwarded-for": HALL,
        [GENESIS_HEADER]: "3",
      };
      const request = new Request(`http://table.example${ROUTES[what].path.replace(":code", code)}`, {
        method: "POST",
        body,
        headers,
      });
      const response = await routes(request);
      await travel();
      return response;
    },
    listen(id, hear) {
      const stream = hub.streams.take(id, HALL, hub.now());
      if (charge(hub, HALL, ENDPOINT_COST.events) !== undefined || !stream.ok) return "refused";
      void deliver(attach(stream.value, null, contextOf(hub)), (event) => time.after(LATENCY_MS[0], () => hear(event)));
      return "heard";
    },
  };
}

/** Each chunk is one event, or a comment. */
async function deliver(events: ReadableStream<Uint8Array>, hear: (event: unknown) => void): Promise<void> {
  const reader = events.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    const data = /\ndata: (.+)\n\n$/.exec(new TextDecoder().decode(next.value))?.[1];
    if (data !== undefined) hear(JSON.parse(data));
  }
}

interface HallTab {
  readonly isSeat: boolean;
  readonly links: Map<string, string>;
  /** How often its event stream was lost. */
  outages: number;
}

interface Hall {
  readonly time: VirtualTime;
  readonly server: HallServer;
  readonly code: string;
  readonly isHeldBack: boolean;
  linksOf(name: string): LinkFactory;
}

/** A tab that joins now. */
function enter({ time, server, code, isHeldBack, linksOf }: Hall, name: string, isSeat: boolean): HallTab {
  const session = toHex(time.randomBytes(32)) as SessionId;
  const key = () => toHex(time.randomBytes(32)) as PublicKey;
  const seatKey = isSeat ? key() : null;
  const links = new Map<string, string>();
  const tab = { isSeat, links, outages: 0 };
  const client = createSignalingClient({
    origin: "",
    checks,
    now: time.nowMs,
    random: time.random,
    schedule: (run, ms) => cancellable(time, ms, run),
    fetch: (url, init) => server.post(String(url).endsWith("join") ? "join" : "signal", code, String(init?.body)),
    openStream: (about, hear) => {
      if (isHeldBack)
        return heldBackStream(
          time,
          server,
          code,
        )(about, (message) => {
          if (message.type === "offline" || message.type === "unknown") tab.outages++;
          hear(message);
        });
      openStream(time, server, { session, code }, hear);
      return { post: () => undefined, close: () => undefined };
    },
  });
  const sessionKey = { sign: async () => new Uint8Array(64) };
  const dateMs = () => EPOCH_MS + Math.floor(time.nowMs());
  const dispatch = createDispatch({ session, room: code, sessionKey, client, checks, onIceServers: () => {}, dateMs });
  const mesh = createMesh({
    self: { session, seatKey },
    links: linksOf(name),
    openData: () => null,
    openRelay: () => null,
    path: dispatch.path,
    keys: { ...sessionKey, verify: async () => true },
    channelHalf: async () => createChannelHalf(time.randomBytes(32)),
    world: time,
    onPageHide: () => () => undefined,
  });
  dispatch.attach(mesh);
  mesh.on((event) => {
    if (event.type === "linkUp") links.set(event.peer, event.session);
    if (event.type === "linkDown") links.delete(event.peer);
  });
  time.every(TICK_MS, () => mesh.obey({ type: "pulse" }));
  const presence: Presence = {
    version: 1,
    room: code,
    session,
    name,
    practice: false,
    networkId: null,
    seq: 0,
    issuedAtMs: dateMs(),
    role: isSeat ? "seat" : "observer",
    seatKey,
    vrfKey: isSeat ? key() : null,
    sessionSignature: "0".repeat(128),
    seatSignature: isSeat ? "0".repeat(128) : null,
  } as Presence;
  void client.join(presence);
  return tab;
}

function cancellable(time: VirtualTime, ms: number, run: () => void): () => void {
  let isOn = true;
  time.after(ms, () => isOn && run());
  return () => {
    isOn = false;
  };
}

/** The stream of a headless peer, which polls by the same rules as public/stream.js. */
const heldBackStream = (time: VirtualTime, server: HallServer, code: string) =>
  createFetchStream({
    origin: "http://table.example",
    random: time.random,
    after: (ms, run) => cancellable(time, ms, run),
    fetch: (url, init = {}) =>
      init.method === "POST" ? server.post("signal", code, String(init.body)) : server.getHeldBack(String(url), init),
  });

/** What public/stream.js does for a browser with one tab. */
function openStream(
  time: VirtualTime,
  server: HallServer,
  { session, code }: { readonly session: SessionId; readonly code: string },
  hear: (message: FromStream) => void,
): void {
  const stream = toHex(time.randomBytes(16)) as StreamId;
  const open = (): void => {
    const outcome = server.listen(stream, (event) => hear({ type: "event", path: "server", event }));
    if (outcome === "heard") return;
    hear({ type: "offline" });
    time.after(time.between(500, 5_000), open);
  };
  time.after(0, () => hear({ type: "stream", stream }));
  time.after(1, open);
  const keepAlive = async (): Promise<void> => {
    const alive = JSON.stringify({ stream, messages: [{ type: "alive", sessions: [session] }] });
    const { unknown = [] } = await (await server.post("signal", code, alive)).json();
    if (unknown.includes(session)) hear({ type: "unknown" });
  };
  time.every(KEEP_ALIVE_MS, () => void keepAlive());
}

/** Links whose descriptions have candidates in them (lib/network/links/link.ts), and of which more come later. */
const talkative =
  (links: LinkFactory): LinkFactory =>
  (isInitiator, events) => {
    let told = 0;
    return links(isInitiator, {
      ...events,
      signal(kind, body) {
        if (kind !== "candidate") events.signal(kind, `${body}a=candidate:1 1 udp 1 192.0.2.1 9 typ host\r\n`);
        else for (; told < LATE_CANDIDATES; told++) events.signal(kind, body);
      },
    });
  };

const linkedWithinMs = async (seats: number, observers: number, withinMs: number): Promise<number> =>
  (await gather(seats, observers, withinMs)).tookMs;

/** Runs until every seat has a link to every other one, and every observer has one at all. */
async function gather(seats: number, observers: number, withinMs: number, isHeldBack = false) {
  const time = createVirtualTime(SEED);
  const network = createMemoryNetwork(time);
  const server = createServer(time);
  const made = server.post("rooms", "", JSON.stringify({ seats: seats + 1 }));
  await time.runUntil(1_000);
  const { code } = (await (await made).json()) as { code: string };
  const hall: Hall = { time, server, code, isHeldBack, linksOf: (name) => talkative(network.host(name)) };
  const tabs: HallTab[] = [];
  for (let at = 0; at < seats + observers; at++)
    time.after(time.between(1, COMING_MS), () => tabs.push(enter(hall, `tab ${at}`, at < seats)));
  const isDone = (): boolean =>
    tabs.length === seats + observers &&
    tabs.every(({ isSeat, links }) => (isSeat ? links.size >= seats - 1 : links.size > 0));
  const startedMs = time.nowMs();
  const isInTime = await time.runUntilDone(isDone, startedMs + withinMs);
  return { ...hall, tabs, tookMs: isInTime ? time.nowMs() - startedMs : Number.POSITIVE_INFINITY };
}

/** The times in these tests are virtual. A busy machine may take this long to compute them. */
const WALL_MS = 120_000;

test("15 validators that join from one IP address within 8 seconds are all connected 2 seconds later", async () => {
  expect(await linkedWithinMs(15, 0, 120_000)).toBeLessThan(COMING_MS + 2_000);
});

test("45 non-voting nodes that join with 15 validators from one IP address each connect to a peer within 30 seconds", {
  tags: "long",
  timeout: WALL_MS,
}, async () => {
  expect(await linkedWithinMs(15, 45, 180_000)).toBeLessThan(30_000);
});

test("40 validators behind one IP address open all 780 peer connections within 30 seconds", {
  tags: "long",
  timeout: WALL_MS,
}, async () => {
  expect(await linkedWithinMs(40, 0, 120_000)).toBeLessThan(30_000);
});

test("30 validators behind a tunnel that buffers event streams connect, and stay online without hitting the rate limit", {
  timeout: WALL_MS,
}, async () => {
  const { time, server, tabs, tookMs } = await gather(30, 0, 120_000, true);
  expect(tookMs).toBeLessThan(COMING_MS + 6_000);
  // Longer than every timeout of sessions and streams.
  await time.runUntil(time.nowMs() + 60_000);
  expect(server.refusals).toBe(0);
  expect(tabs.map(({ outages }) => outages)).toEqual(tabs.map(() => 0));
});
