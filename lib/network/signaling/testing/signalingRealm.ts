/** A simulated worker environment for tests of streamWorker.ts: clock, locks and server. */

import { present } from "@/lib/base/assert";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { FromStream, StreamSign, ToStream } from "@/lib/network/signaling/signalingPort";
import { serveTabs } from "@/lib/network/signaling/streamWorker";

/** A request for the event stream. */
export interface RealmSource {
  readonly url: string;
  closed: boolean;
  write(text: string): Promise<void>;
  /** The server ends the response. */
  end(): Promise<void>;
  ping(): Promise<void>;
}

export interface RealmTab {
  readonly heard: (FromStream | StreamSign)[];
  say(message: ToStream): void;
}

export interface RealmPost {
  readonly url: string;
  readonly body: { readonly stream: string; readonly messages?: readonly unknown[] };
}

export interface Realm {
  readonly sources: RealmSource[];
  readonly posts: RealmPost[];
  /** Lock requests that were not granted yet, the worker's own among them; calling grants. */
  readonly locks: Map<string, () => void>;
  readonly server: { respond: (url: string) => Promise<Response> };
  /** The latest connection. */
  source(): RealmSource;
  receive(event: object, lastEventId?: string): Promise<void>;
  tab(): RealmTab;
  enter(session: string, room?: string, lock?: string | null): RealmTab;
  pass(ms: number): Promise<void>;
  /** The machine sleeps: nothing runs, and the clock goes on. */
  sleep(ms: number): void;
}

export function createRealm(): Realm {
  const clock = createClock();
  const sources: RealmSource[] = [];
  const posts: RealmPost[] = [];
  const locks = new Map<string, () => void>();
  const server: Realm["server"] = { respond: async () => Response.json({ refused: [], unknown: [] }) };
  const accept = serveTabs({
    origin: "",
    async fetch(url, init = {}) {
      if (init.method !== "POST") return respondWithEvents(sources, String(url), init.signal);
      posts.push({ url: String(url), body: JSON.parse(String(init.body)) });
      return server.respond(String(url));
    },
    locks: { request: async (name, granted) => void locks.set(name, granted) },
    after: clock.after,
    dateMs: clock.dateMs,
    random: () => 0.5,
  });
  const tab = (): RealmTab => {
    const heard: RealmTab["heard"] = [];
    const port = {
      postMessage: (m: FromStream | StreamSign) => heard.push(m),
      onmessage: (_event: MessageEvent<ToStream>) => {},
    };
    accept(port);
    return { heard, say: (message) => port.onmessage({ data: message } as MessageEvent<ToStream>) };
  };
  const source = () => present(sources.at(-1), "a connection");
  return {
    sources,
    posts,
    locks,
    server,
    source,
    tab,
    pass: clock.pass,
    sleep: clock.sleep,
    receive: (event, lastEventId = "") => source().write(`id: ${lastEventId}\ndata: ${JSON.stringify(event)}\n\n`),
    enter(session, room = "ROOM0001", lock = `lock/${session}`) {
      const entered = tab();
      entered.say({ type: "enter", session: session as SessionId, room, lock });
      return entered;
    },
  };
}

/** A request, its response, and the response's body. */
async function settle(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise((done) => setImmediate(done));
}

function respondWithEvents(sources: RealmSource[], url: string, signal: AbortSignal | null | undefined): Response {
  const start = (body: ReadableStreamDefaultController<Uint8Array>): void => {
    const source: RealmSource = {
      url,
      closed: false,
      write: (text) => (source.closed ? settle() : Promise.resolve(body.enqueue(Buffer.from(text))).then(settle)),
      ping: () => source.write("event: ping\ndata:\n\n"),
      end() {
        if (!source.closed) body.close();
        source.closed = true;
        return settle();
      },
    };
    signal?.addEventListener("abort", () => {
      source.closed = true;
      body.error(signal.reason);
    });
    sources.push(source);
  };
  return new Response(new ReadableStream({ start }));
}

interface Timer {
  atMs: number;
  readonly callback: () => void;
}

function createClock() {
  const timers = new Set<Timer>();
  let nowMs = 0;
  return {
    after(delayMs: number, callback: () => void) {
      const timer = { atMs: nowMs + delayMs, callback };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
    dateMs: () => nowMs,
    sleep(ms: number) {
      nowMs += ms;
      for (const timer of timers) timer.atMs += ms;
    },
    async pass(ms: number) {
      const untilMs = nowMs + ms;
      await settle();
      for (;;) {
        const [next] = [...timers].filter(({ atMs }) => atMs <= untilMs).toSorted((a, b) => a.atMs - b.atMs);
        if (next === undefined) break;
        nowMs = next.atMs;
        timers.delete(next);
        next.callback();
        await settle();
      }
      nowMs = untilMs;
    },
  };
}
