/** A server without a network: the real routes over a hub whose clock is ours, and a reader of its event streams. */

import { createSignalChecks } from "@/lib/network/signaling/checks";
import { type ServerEvent, serverEventSchema } from "@/lib/network/signaling/events";
import { parse, type RoomCode, recordField, type StreamId } from "@/lib/network/signaling/fields";
import { readIceServers } from "@/lib/network/signaling/ice";
import {
  type Created,
  createdSchema,
  type SignalMessage,
  signalMessageSchema,
  toJson,
} from "@/lib/network/signaling/messages";
import { GENESIS_HEADER, type Presence } from "@/lib/network/signaling/presence";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { Endpoint } from "@/lib/server/costs";
import { createHub, type Hub, sweep } from "@/lib/server/hub";
import { momentFiles } from "@/lib/server/moments/momentFiles";
import { createMoments } from "@/lib/server/moments/moments";
import type { RoomFiles } from "@/lib/server/rooms/roomFiles";
import { createRoutes, ROUTES, type Routes } from "@/lib/server/routes";

export const START_MS = 1_700_000_000_000;
const ORIGIN = "http://table.example";

type Ask = { readonly code?: RoomCode; readonly headers?: Record<string, string>; readonly query?: string };

/** Speaks the signaling API as browsers do. */
export interface ApiClient {
  /** A request to an endpoint: a body makes it a POST; text is sent as it is. */
  ask(endpoint: Endpoint, body?: unknown, about?: Ask): Promise<Response>;
  /** The response's JSON. @throws if it is a problem. */
  tell<T>(endpoint: Endpoint, body: unknown, about?: Ask): Promise<T>;
  room(about?: object): Promise<Created>;
  join(code: RoomCode, stream: StreamId, presence: Presence, record?: SignedGenesis): Promise<Response>;
  signal(code: RoomCode, stream: StreamId, ...messages: readonly SignalMessage[]): Promise<Response>;
  listen(stream: StreamId, after?: string): Promise<Listener>;
}

/** With a clock of its own. */
export interface Server extends ApiClient {
  readonly hub: Hub;
  /** Lets time pass, and sweeps once afterwards. */
  pass(ms: number): void;
  /** Somebody sets the machine's clock, by so much. */
  setClock(byMs: number): void;
}

export interface Settings {
  readonly iceServers?: string;
  readonly roomFiles?: RoomFiles;
  /** A folder for shared moments. */
  readonly moments?: string;
}

export function startServer(settings: Settings = {}): Server {
  let nowMs = 0;
  let setMs = START_MS;
  const clock = {
    now: () => nowMs,
    dateMs: () => nowMs + setMs,
    random: (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes)),
  };
  const hub = createHub({
    ...clock,
    checks: createSignalChecks(crypto.subtle),
    iceServers: readIceServers(settings.iceServers),
    ...(settings.roomFiles === undefined ? {} : { roomFiles: settings.roomFiles }),
    ...(settings.moments === undefined ? {} : { moments: createMoments(momentFiles(settings.moments), clock) }),
  });
  return {
    ...clientOf(createRoutes(() => hub)),
    hub,
    pass(ms) {
      nowMs += ms;
      sweep(hub);
    },
    setClock(byMs) {
      setMs += byMs;
      sweep(hub);
    },
  };
}

export function clientOf(routes: Routes): ApiClient {
  const server: ApiClient = {
    ask(endpoint, body, { code = "ZZZZZZZZ", headers = {}, query = "" } = {}) {
      const method = body === undefined ? "GET" : "POST";
      const text = typeof body === "string" || body instanceof Uint8Array ? body : JSON.stringify(body);
      const init = {
        method,
        headers: { [GENESIS_HEADER]: "3", ...headers },
        ...(body === undefined ? {} : { body: text as BodyInit }),
      };
      const path = ROUTES[endpoint].path.replace(":code", encodeURIComponent(code));
      return routes(new Request(`${ORIGIN}${path}${query}`, init));
    },
    async tell(endpoint, body, about) {
      const response = await server.ask(endpoint, body, about);
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    async room(about = {}) {
      const created = parse(createdSchema, await server.tell("rooms", about));
      if (!created.ok) throw new Error(created.error.detail);
      return created.value;
    },
    join(code, stream, presence, record) {
      const along = record === undefined ? {} : { record: toJson(recordField, record) };
      return server.ask("join", { stream, presence, ...along }, { code });
    },
    signal: (code, stream, ...messages) =>
      server.ask("signal", { stream, messages: messages.map((m) => toJson(signalMessageSchema, m)) }, { code }),
    async listen(stream, after) {
      const query = `?stream=${stream}`;
      const headers: Record<string, string> = after === undefined ? {} : { "last-event-id": after };
      return listenerOf(await server.ask("events", undefined, { query, headers }));
    },
  };
  return server;
}

export const streamId = (n: number): StreamId => n.toString(16).padStart(32, "0") as StreamId;

export interface Listener {
  /** The id of the last event read. */
  readonly lastId: string;
  /** The next event; waits for it. */
  next(): Promise<ServerEvent>;
  /** The next event of this type; passes over others. */
  nextOf<T extends ServerEvent["type"]>(type: T): Promise<ServerEvent & { type: T }>;
  /** The next raw block, comments included. */
  nextBlock(): Promise<string>;
  close(): Promise<void>;
}

export function listenerOf(response: Response): Listener {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (reader === undefined || !response.ok) throw new Error(`got ${response.status}, want a stream`);
  let text = "";
  let lastId = "";
  const listener: Listener = {
    get lastId() {
      return lastId;
    },
    async nextBlock() {
      for (let end = text.indexOf("\n\n"); ; end = text.indexOf("\n\n")) {
        if (end >= 0) {
          const block = text.slice(0, end);
          text = text.slice(end + 2);
          return block;
        }
        const { done, value } = await reader.read();
        if (done) throw new Error("the stream has ended");
        text += value;
      }
    },
    async next() {
      const [, id, data] = /^id: (\S+)\ndata: (.+)$/.exec(await listener.nextBlock()) ?? [];
      if (id === undefined || data === undefined) return listener.next();
      lastId = id;
      const event = parse(serverEventSchema, JSON.parse(data));
      if (!event.ok) throw new Error(event.error.detail);
      return event.value;
    },
    async nextOf<T extends ServerEvent["type"]>(type: T) {
      for (;;) {
        const event = await listener.next();
        if (event.type === type) return event as ServerEvent & { type: T };
      }
    },
    close: () => reader.cancel(),
  };
  return listener;
}
