/** Generates the load of `npm run bench:servers`, and measures its cost. */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { percentiles } from "@/tools/bench/statistics";
import { type Started, startProcess } from "@/tools/harness/process";
import { type Fleet, startFleet } from "./fleet";
import type { FromVisitors, ToVisitors } from "./visitors";

export interface LoadOptions {
  readonly rooms: number;
  readonly joins: number;
  readonly envelopes: number;
  readonly seconds: number;
}

export interface LoadFigures extends LoadOptions {
  readonly members: number;
  readonly servers: number;
  readonly joinMs: Felt;
  readonly envelopeMs: Felt;
  /** The time from sending a dial message until the recipient has it. */
  readonly deliveryMs: Felt;
  /** The sum of failed requests, lost dial messages, and members that a server wrongly removed. */
  readonly failed: number;
  /** One server's memory growth, divided by the number of members on all servers. */
  readonly kibAMember: number;
  /** CPU use while all members are connected and send only heartbeats. */
  readonly idle: Processors;
  /** CPU use while dial messages are sent. */
  readonly processor: Processors;
}

/** CPU use as fractions of one CPU: per server, for Postgres, and for all simulated browsers together. */
export interface Processors {
  readonly server: number;
  readonly postgres: number;
  readonly browsers: number;
}

type Felt = Record<"p50" | "p99", number | null>;

const SERVERS = 2;
const VISITORS = 2;
const MEMBERS_A_ROOM = 4;

export async function measureLoad(options: LoadOptions, say: (line: string) => void): Promise<LoadFigures> {
  const fleet = await startFleet(SERVERS);
  const visitors = Array.from({ length: VISITORS }, () =>
    startProcess(process.execPath, ["--import", "tsx", "tools/servers/visitors.ts"], { ipc: true }),
  );
  try {
    const before = await memoryOf(fleet);
    const codes = await makeRooms(fleet, options.rooms);
    say(`${options.rooms} tables were created`);
    const order = (type: ToVisitors["type"], perSecond: number) =>
      visitors.map((visitor, at): [Started, ToVisitors] => {
        const share = options.rooms / VISITORS;
        const ports = fleet.servers.map(({ origin }) => Number(new URL(origin).port));
        const rooms = codes.slice(at * share, (at + 1) * share);
        return [visitor, { type, ports, rooms, perSecond: perSecond / VISITORS, seconds: options.seconds }];
      });
    const joined = await told(order("join", options.joins));
    say(`${joined.answeredMs.length} members have joined, ${joined.failed} have not`);
    const load = { ...fleet, visitors };
    const [idle] = await during(load, () => pause(1_000 * options.seconds));
    const [processor, spoken] = await during(load, () => told(order("speak", options.envelopes)));
    say(`${spoken.answeredMs.length} dial messages were acknowledged, ${spoken.lost} of them did not arrive`);
    say(`${spoken.gone} members were wrongly removed or lost their event stream`);
    say(`the browsers used ${idle.browsers} CPUs while idle and ${processor.browsers} while signaling`);
    const after = await memoryOf(fleet);
    const members = options.rooms * MEMBERS_A_ROOM;
    return {
      ...options,
      members,
      servers: SERVERS,
      failed: joined.failed + spoken.failed + spoken.lost + spoken.gone,
      joinMs: percentiles(joined.answeredMs, 50, 99),
      envelopeMs: percentiles(spoken.answeredMs, 50, 99),
      deliveryMs: percentiles(spoken.deliveredMs, 50, 99),
      kibAMember: Math.round(((after - before) / SERVERS / members / 1_024) * 10) / 10,
      idle,
      processor,
    };
  } finally {
    await Promise.all(visitors.map((visitor) => visitor.end("SIGKILL")));
    await fleet.end();
  }
}

interface Load extends Fleet {
  readonly visitors: readonly Started[];
}

/** Measures the CPU use of the servers, Postgres and the browsers while `run` executes. */
async function during<T>(load: Load, run: () => Promise<T>): Promise<readonly [Processors, T]> {
  const [before, startedMs] = [processorOf(load), performance.now()];
  const result = await run();
  const [after, tookMs] = [processorOf(load), performance.now() - startedMs];
  const used = (of: keyof Processors): number => share((after[of] - before[of]) / tookMs);
  return [{ server: used("server"), postgres: used("postgres"), browsers: used("browsers") }, result];
}

const share = (value: number): number => Math.round(value * 1_000) / 1_000;

async function makeRooms({ fetch }: Fleet, count: number): Promise<readonly string[]> {
  const codes: string[] = [];
  const make = async (at: number): Promise<void> => {
    const headers = { "x-forwarded-for": `2001:db8:${at.toString(16)}::1` };
    const response = await fetch("http://table.invalid/api/rooms", { method: "POST", body: '{"seats":16}', headers });
    codes.push(((await response.json()) as { code: string }).code);
  };
  for (let at = 0; at < count; at += 50)
    await Promise.all(Array.from({ length: Math.min(50, count - at) }, (_, i) => make(at + i)));
  return codes;
}

async function told(orders: readonly [Started, ToVisitors][]): Promise<FromVisitors> {
  const responses = await Promise.all(orders.map(([visitor, order]) => visitor.ask<FromVisitors>(order)));
  return {
    answeredMs: responses.flatMap(({ answeredMs }) => answeredMs),
    deliveredMs: responses.flatMap(({ deliveredMs }) => deliveredMs),
    failed: responses.reduce((sum, { failed }) => sum + failed, 0),
    lost: responses.reduce((sum, { lost }) => sum + lost, 0),
    gone: responses.reduce((sum, { gone }) => sum + gone, 0),
  };
}

/** The total resident memory of all servers in bytes, after garbage collection. */
async function memoryOf({ servers }: Fleet): Promise<number> {
  const usages = await Promise.all(servers.map(({ process }) => process.ask<NodeJS.MemoryUsage>("memory")));
  return usages.reduce((sum, { rss }) => sum + rss, 0);
}

/**
 * CPU milliseconds so far: the average per server, the total of all Postgres processes, and the total of all browsers.
 */
function processorOf({ servers, postgres, visitors }: Load): Processors {
  const used = { server: 0, postgres: 0, browsers: 0 };
  for (const id of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const { parent, usedMs } = statOf(id);
    const isOf = ({ pid }: Started): boolean => pid === Number(id);
    if (servers.some(({ process }) => isOf(process))) used.server += usedMs / servers.length;
    else if (visitors.some(isOf)) used.browsers += usedMs;
    else if (postgres.pid === Number(id) || postgres.pid === parent) used.postgres += usedMs;
  }
  return used;
}

/** Linux counts in hundredths of a second (proc(5)). */
function statOf(id: string): { readonly parent: number; readonly usedMs: number } {
  try {
    const [, rest = ""] = readFileSync(`/proc/${id}/stat`, "utf8").split(") ");
    const fields = rest.split(" ").map(Number);
    // Includes the time of child processes that have exited, because Postgres starts a process for each connection.
    const ticks = fields.slice(11, 15).reduce((sum, field) => sum + field, 0);
    return { parent: fields[1] ?? 0, usedMs: 10 * ticks };
  } catch {
    return { parent: 0, usedMs: 0 };
  }
}
