/**
 * Simulates the browsers that load the servers of `npm run bench:servers`. It is a separate process, because one
 * process may have only 20,000 connections. Each browser has an event stream and tabs at two tables, uses real keys,
 * and calls the signaling API over HTTP. The parent process sends commands by IPC.
 */
import { generateKeyPair, sign } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import type { DialMessage } from "@/lib/network/signaling/dialMessage";
import type { AliveResponse } from "@/lib/network/signaling/messages";
import type { Problem } from "@/lib/network/signaling/problem";
import { createPersonWith, type MakeKey, type Person } from "@/lib/network/signaling/testing/fixtures";
import { listen, post } from "./wire";

export interface ToVisitors {
  readonly type: "join" | "speak";
  /** The servers' ports, which requests use in turn. */
  readonly ports: readonly number[];
  /** The room codes, in pairs. Each browser has a tab at both tables of a pair. */
  readonly rooms: readonly string[];
  /** Joins or dial messages per second. */
  readonly perSecond: number;
  readonly seconds: number;
}

export interface FromVisitors {
  /** The response time of each request, in milliseconds. */
  readonly answeredMs: readonly number[];
  /** The delivery time of each dial message, in milliseconds. */
  readonly deliveredMs: readonly number[];
  /** The number of requests that were rejected or got no response. */
  readonly failed: number;
  /** The number of dial messages that were acknowledged but not delivered. */
  readonly lost: number;
  /** The number of members that a server has removed so far, plus the event streams that a server has closed. */
  readonly gone: number;
}

interface Tab {
  readonly room: string;
  readonly person: Person;
  readonly browser: Browser;
}

interface Browser {
  readonly stream: string;
  readonly address: string;
  readonly tabs: Tab[];
}

/** Four browsers share each pair of tables, so each table has four members. */
const BROWSERS_A_PAIR = 4;
const KEEP_ALIVE_MS = 15_000;
/** The maximum number of attempts for a request that is rejected with a retryable error. */
const TRIES_MAX = 10;
/** How long to wait for dial messages that are still in transit. */
const ARRIVAL_MS = 10_000;
const NOBODY_GONE = '{"unknown":[]}';
const tabs = new Map<string, Tab[]>();
/** When each dial message was sent, by its body. */
const sentMs = new Map<string, number>();
let deliveredMs: number[] = [];
let gone = 0;
let turn = 0;

const nextOf = (ports: readonly number[]): number => ports[turn++ % ports.length] ?? 0;

/** Resolves to the elapsed milliseconds, including retries. Throws if the request is rejected. */
async function ask(ports: readonly number[], path: string, address: string, body: unknown): Promise<number> {
  const startedMs = performance.now();
  const sent = JSON.stringify(body);
  for (let tried = 1; ; tried++) {
    const { status, text } = await post({ port: nextOf(ports), path, address }, sent);
    if (status === 200 && !text.startsWith('{"refused":[{')) return performance.now() - startedMs;
    const { retryable = false, retryAfterMs = 1_000 } = JSON.parse(text) as Partial<Problem>;
    if (!retryable || tried === TRIES_MAX) throw new Error(text.slice(0, 300));
    await pause(retryAfterMs);
  }
}

/** Uses OpenSSL, because key generation and signing in JavaScript would use more CPU time than the servers do. */
const makeKey: MakeKey = async () => {
  const { publicKey, privateKey } = await promisify(generateKeyPair)("ed25519", {});
  return {
    // Node 20 can deadlock when it exports a new key as JWK.
    publicKey: Uint8Array.from(publicKey.export({ format: "der", type: "spki" }).subarray(-32)),
    sign: async (message) => Uint8Array.from(sign(null, message, privateKey)),
  };
};

function openBrowser(ports: readonly number[], number: number): Browser {
  const stream = Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString("hex");
  const address = `2001:db8:${(process.pid & 0xffff).toString(16)}:${number.toString(16)}::1`;
  const browser: Browser = { stream, address, tabs: [] };
  listen({ port: nextOf(ports), path: `/api/events?stream=${stream}`, address }, hear, () => {
    gone += 1;
  });
  setInterval(() => void keep(ports, browser), KEEP_ALIVE_MS);
  return browser;
}

/** Sends the heartbeat for all tabs of a browser. A failed heartbeat is not retried before the next interval. */
async function keep(ports: readonly number[], { stream, address, tabs }: Browser): Promise<void> {
  const rooms = tabs.map(({ room, person }) => ({ room, sessions: [person.session] }));
  if (rooms.length === 0) return;
  const about = { port: nextOf(ports), path: "/api/alive", address };
  const response = await post(about, JSON.stringify({ stream, rooms })).catch(() => undefined);
  if (response?.status !== 200 || response.text === NOBODY_GONE) return;
  const { unknown } = JSON.parse(response.text) as AliveResponse;
  gone += unknown.length;
  // A real tab would join again.
  const left = tabs.filter(({ person }) => !unknown.includes(person.session));
  tabs.splice(0, tabs.length, ...left);
}

function hear(text: string): void {
  // Most events are pings.
  if (!text.includes('"body":"load ')) return;
  for (const [, body = ""] of text.matchAll(/"body":"(load [^"]+)"/g)) {
    const atMs = sentMs.get(body);
    if (atMs !== undefined) deliveredMs.push(performance.now() - atMs);
    sentMs.delete(body);
  }
}

/** Starts requests at fixed times, so that slow responses do not lower the rate. */
async function pace(count: number, perSecond: number, run: (at: number) => Promise<number | undefined>) {
  const answeredMs: number[] = [];
  let failed = 0;
  const startedMs = performance.now();
  const runs: Promise<void>[] = [];
  for (let at = 0; at < count; at++) {
    await pause(Math.max(0, startedMs + (1_000 * at) / perSecond - performance.now()));
    const done = run(at).then(
      (tookMs) => void (tookMs !== undefined && answeredMs.push(tookMs)),
      (fault) => {
        if (failed++ === 0) console.error(fault);
      },
    );
    runs.push(done);
  }
  await Promise.all(runs);
  return { answeredMs, failed };
}

async function join({ ports, rooms, perSecond }: ToVisitors): Promise<FromVisitors> {
  const browsers: Browser[] = [];
  const result = await pace(2 * BROWSERS_A_PAIR * (rooms.length / 2), perSecond, async (at) => {
    // The four browsers first join one table of the pair, and then the other.
    const [pair, place] = [Math.floor(at / (2 * BROWSERS_A_PAIR)), at % (2 * BROWSERS_A_PAIR)];
    const seat = place % BROWSERS_A_PAIR;
    const number = pair * BROWSERS_A_PAIR + seat;
    const browser = browsers[number] ?? openBrowser(ports, number);
    browsers[number] = browser;
    const person = await createPersonWith(makeKey, `Person ${seat + 1}`);
    const room = rooms[2 * pair + Math.floor(place / BROWSERS_A_PAIR)] ?? "";
    const presence = await person.presence(room, { issuedAtMs: Date.now() });
    const tookMs = await ask(ports, `/api/rooms/${room}/join`, browser.address, { stream: browser.stream, presence });
    const tab = { room, person, browser };
    browser.tabs.push(tab);
    tabs.set(room, [...(tabs.get(room) ?? []), tab]);
    return tookMs;
  });
  return { ...result, deliveredMs: [], lost: 0, gone };
}

async function speak({ ports, rooms, perSecond, seconds }: ToVisitors): Promise<FromVisitors> {
  deliveredMs = [];
  const result = await pace(perSecond * seconds, perSecond, async (at) => {
    const [from, to] = tabs.get(rooms[(at * 7_919) % rooms.length] ?? "") ?? [];
    if (from === undefined || to === undefined) return undefined;
    const body = `load ${process.pid} ${at}`;
    const about = { seq: at, body, issuedAtMs: Date.now() };
    const dialMessage: DialMessage = await from.person.dialMessage(to.person.session, from.room, about);
    sentMs.set(body, performance.now());
    const { stream, address } = from.browser;
    const messages = [{ type: "envelope", envelope: dialMessage }];
    return ask(ports, `/api/rooms/${from.room}/signal`, address, { stream, messages }).catch((fault) => {
      sentMs.delete(body);
      throw fault;
    });
  });
  const untilMs = performance.now() + ARRIVAL_MS;
  while (sentMs.size > 0 && performance.now() < untilMs) await pause(100);
  const lost = sentMs.size;
  sentMs.clear();
  return { ...result, deliveredMs, lost, gone };
}

process.on("message", async (order: ToVisitors) => {
  process.send?.(await (order.type === "join" ? join(order) : speak(order)));
});
process.on("disconnect", () => process.exit());
