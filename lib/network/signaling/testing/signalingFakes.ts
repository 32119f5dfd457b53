/** A session's surroundings for tests: a server that answers as the test says, a stream that delivers, a clock. */
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { type ServerEvent, serverEventSchema } from "@/lib/network/signaling/events";
import type { SessionId, StreamId } from "@/lib/network/signaling/fields";
import { parse } from "@/lib/network/signaling/fields";
import {
  type Join,
  joinedSchema,
  joinSchema,
  type RoomSnapshot,
  type Signal,
  signalSchema,
  toJson,
} from "@/lib/network/signaling/messages";
import type { Presence } from "@/lib/network/signaling/presence";
import { type ProblemCode, problemOf, refuse } from "@/lib/network/signaling/problem";
import { createSignalingClient, type SignalingClient } from "@/lib/network/signaling/signaling";
import type { SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { FromStream, ToStream } from "@/lib/network/signaling/signalingPort";

export const ROOM = "ABCD2345";
export const STREAM = "0".repeat(32) as StreamId;

/** JSON, a response, or a promise of either; throws when unreachable. */
type Responses = {
  join(body: Join): unknown;
  signal(body: Signal): unknown;
};

export interface Surroundings {
  readonly client: SignalingClient;
  /** Events told, oldest first. */
  readonly told: SignalingEvent[];
  /** What was posted to the stream's worker. */
  readonly said: ToStream[];
  readonly joins: Join[];
  /** Of every request. */
  readonly headers: Headers[];
  readonly signals: Signal[];
  readonly responses: Responses;
  /** From the stream's worker; resolves when everything has been dealt with. */
  deliver(message: FromStream): Promise<void>;
  event(event: ServerEvent): Promise<void>;
  /** Lets time pass, timer by timer. */
  pass(ms: number): Promise<void>;
  settled(): Promise<void>;
}

export function createSurroundings(room: () => RoomSnapshot): Surroundings {
  const clock = createClock();
  const told: SignalingEvent[] = [];
  const said: ToStream[] = [];
  const joins: Join[] = [];
  const headers: Headers[] = [];
  const signals: Signal[] = [];
  const responses: Responses = {
    join: () => toJson(joinedSchema, { room: room(), seat: 0, iceServers: [] }),
    signal: () => ({ refused: [], unknown: [] }),
  };
  let receive = (_message: FromStream): void => {};

  const fetch: typeof globalThis.fetch = async (url, init) => {
    const body: unknown = JSON.parse(String(init?.body));
    headers.push(new Headers(init?.headers));
    const isJoin = String(url).endsWith("/join");
    if (isJoin) joins.push(read(parse(joinSchema, body)));
    else signals.push(read(parse(signalSchema, body)));
    const response = await (isJoin ? responses.join(joins.at(-1) as Join) : responses.signal(signals.at(-1) as Signal));
    return response instanceof Response ? response : Response.json(response);
  };
  const client = createSignalingClient({
    origin: "http://table.example",
    fetch,
    openStream: (_about, onMessage) => {
      receive = onMessage;
      queueMicrotask(() => onMessage({ type: "stream", stream: STREAM }));
      return { post: (message) => said.push(message), close: () => said.push({ type: "leave" }) };
    },
    // Without WebCrypto nothing waits for another thread, so that a test knows when all is done.
    checks: createSignalChecks(),
    now: clock.now,
    schedule: clock.schedule,
    random: () => 0.5,
  });
  client.on((event) => told.push(event));
  return {
    client,
    told,
    said,
    joins,
    headers,
    signals,
    responses,
    settled,
    pass: clock.pass,
    async deliver(message) {
      receive(message);
      await settled();
    },
    async event(event) {
      receive({ type: "event", path: "server", event: JSON.parse(JSON.stringify(toJson(serverEventSchema, event))) });
      await settled();
    },
  };
}

/** What a test reads off its surroundings and tells them; they are made anew for each test. */
export const talkWith = (here: () => Surroundings) => ({
  types: () => here().told.map(({ type }) => type),
  problems: () => here().told.flatMap((event) => (event.type === "problem" ? [[event.about, event.problem.code]] : [])),
  messages: () => here().signals.flatMap((signal) => signal.messages),
  hello: (...sessions: readonly SessionId[]) =>
    here().event({ type: "hello", boot: "00000001", sessions: [...sessions] }),
});

export const unreachable = (): never => {
  throw new TypeError("Failed to fetch");
};

/** The response to a join: an observer's, in this room. */
export const joinedResponse = (room: RoomSnapshot): unknown =>
  toJson(joinedSchema, { room, seat: null, iceServers: [] });

/** What a server says no with. */
export function problemResponse(code: ProblemCode, retryAfterMs?: number): Response {
  const problem = problemOf(refuse(code, "said the test", retryAfterMs === undefined ? {} : { retryAfterMs }));
  return Response.json(problem, { status: problem.status });
}

export const emptyRoom = (members: readonly Presence[] = [], revision = 0): RoomSnapshot => ({
  code: ROOM,
  revision,
  name: "A table",
  params: {
    roundMs: 2_000,
    clearingMs: 200,
    idleMs: 1_000,
    maxDriftMs: 60_000,
    maxTxBytes: 65_536,
    maxBlockBytes: 1_048_576,
    maxBlockTxs: 10_000,
    maxLogSize: 16_777_216,
    delegation: "fair",
  },
  seatsMax: 4,
  phase: "open",
  seats: members.flatMap(({ seatKey }) => seatKey ?? []),
  members: [...members],
  draft: null,
  acknowledged: [],
  records: [],
  nowMs: 0,
});

/** Until no promise has anything left to do. */
async function settled(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setImmediate(resolve));
}

function createClock() {
  let nowMs = 1_000_000;
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>();
  return {
    now: () => nowMs,
    schedule(callback: () => void, delayMs: number) {
      const timer = { atMs: nowMs + delayMs, callback };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
    async pass(ms: number) {
      const untilMs = nowMs + ms;
      for (;;) {
        const [next] = [...timers].filter(({ atMs }) => atMs <= untilMs).toSorted((a, b) => a.atMs - b.atMs);
        if (next === undefined) break;
        timers.delete(next);
        nowMs = Math.max(nowMs, next.atMs);
        next.callback();
        await settled();
      }
      nowMs = untilMs;
    },
  };
}

function read<T>(result: { ok: true; value: T } | { ok: false; error: { detail: string } }): T {
  if (!result.ok) throw new Error(result.error.detail);
  return result.value;
}
