/**
 * The rounds of `npm run chaos -- servers`. In each round, members join new tables and send dial messages while a server or
 * the database is killed. After the restart, every server must have everything that any server acknowledged.
 */
import { setTimeout as pause } from "node:timers/promises";
import { parse } from "@/lib/network/signaling/fields";
import { type Created, createdSchema, type RoomSnapshot } from "@/lib/network/signaling/messages";
import type { Fleet, WebServer } from "./fleet";
import { createMember, type Member } from "./member";

interface Table extends Created {
  readonly members: readonly Member[];
  readonly hasStarted: boolean;
}

export interface Tally {
  rounds: number;
  tables: number;
  members: number;
  envelopes: number;
  /** The longest time from a restart until all data was available again, in milliseconds. */
  slowestMs: number;
}

export interface RoundsOptions {
  readonly rounds: number;
  /** How long Postgres stays down when it is killed. */
  readonly outageMs: number;
  say(line: string): void;
}

const PEOPLE = 3;
/** The number of tables that are kept between rounds. The members of older tables leave. */
const TABLES_MAX = 3;
/** The interval between two dial messages at one table. A session may send ten per second. */
const APART_MS = 40;
/** The recovery timeout. Clients reconnect with backoff, normally within seconds. */
const SETTLE_MS = 90_000;

/** Resolves to descriptions of everything that was lost. The list is empty if nothing was lost. */
export async function playRounds(fleet: Fleet, options: RoundsOptions, tally: Tally): Promise<readonly string[]> {
  let tables: readonly Table[] = [];
  let errors: readonly string[] = [];
  for (let round = 0; round < options.rounds; round++) {
    // Every second table starts before the kill. The other tables stay in the lobby.
    tables = [...tables, await openTable(fleet, round % 2 === 1)];
    const talk = speak(tables);
    await pause(200);
    const [what, mend] = await strike(fleet, round, options.outageMs);
    // Members also join during the outage.
    const late = openTable(fleet, false);
    await mend();
    tables = [...tables, await late];
    await talk.end();
    const startedMs = performance.now();
    const lost = await settle(fleet, tables);
    const tookMs = performance.now() - startedMs;
    tally.slowestMs = Math.max(tally.slowestMs, tookMs);
    tally.rounds += 1;
    tally.tables += 2;
    options.say(`round ${round + 1}: ${what}; recovered after ${(tookMs / 1_000).toFixed(1)} s`);
    const [leaving, staying] = [tables.slice(0, -TABLES_MAX), tables.slice(-TABLES_MAX)];
    errors = (lost.length > 0 ? lost : await part(fleet, leaving)).map(
      (line) => `round ${round + 1}, ${what}: ${line}`,
    );
    if (errors.length > 0) break;
    for (const member of leaving.flatMap(({ members }) => members)) count(tally, member);
    tables = staying;
  }
  // Also after a loss, because a member that stays keeps the process alive.
  for (const { members } of tables)
    for (const member of members) {
      count(tally, member);
      member.leave();
    }
  return errors;
}

function count(tally: Tally, { accepted }: Member): void {
  tally.members += 1;
  for (const seqs of accepted.values()) tally.envelopes += seqs.size;
}

async function openTable({ fetch }: Fleet, hasStarted: boolean): Promise<Table> {
  const created = await untilDone(async () => {
    const body = JSON.stringify({ seats: hasStarted ? PEOPLE : 16, preset: "fast" });
    const response = await fetch("http://table.invalid/api/rooms", { method: "POST", body });
    return response.status === 201 ? parse(createdSchema, await response.json()) : undefined;
  });
  if (!created?.ok) throw new Error("No server created a table.");
  const names = Array.from({ length: PEOPLE }, (_, at) => `Person ${at + 1}`);
  const members = await Promise.all(names.map((name) => createMember(created.value.code, name, fetch)));
  await Promise.all(members.map((member) => member.join()));
  if (hasStarted) await untilDone(async () => members.every(({ networkId }) => networkId !== null) || undefined);
  return { ...created.value, members, hasStarted };
}

/** The members of each table take turns sending dial messages to each other, until `end` is called. */
function speak(tables: readonly Table[]): { end(): Promise<void> } {
  let isOver = false;
  const speakers = tables.map(async ({ members }) => {
    for (let turn = 0; !isOver; turn++) {
      const [from, to] = [members[turn % PEOPLE], members[(turn + 1 + (turn % (PEOPLE - 1))) % PEOPLE]];
      if (from !== undefined && to !== undefined && from !== to) await from.send(to.session);
      await pause(APART_MS);
    }
  });
  return {
    async end() {
      isOver = true;
      await Promise.all(speakers);
    },
  };
}

/** Kills this round's processes. Returns a description of the fault and a function that restarts them. */
async function strike(
  { servers, postgres }: Fleet,
  round: number,
  outageMs: number,
): Promise<readonly [string, () => Promise<void>]> {
  const [one, two] = servers as readonly [WebServer, WebServer];
  const kill = async (...struck: readonly WebServer[]) => {
    await Promise.all(struck.map((server) => server.kill()));
    return async () => void (await Promise.all(struck.map((server) => server.restart())));
  };
  switch (round % 5) {
    case 0:
      return ["a server was killed", await kill(one)];
    case 1:
      return ["the other server was killed", await kill(two)];
    case 2:
      await postgres.kill();
      return [`Postgres was killed for ${outageMs / 1_000} s`, () => pause(outageMs).then(() => postgres.start())];
    case 3:
      return ["all servers were killed", await kill(one, two)];
    default: {
      const mend = await kill(one);
      await postgres.kill();
      return ["a server and Postgres were killed", () => postgres.start().then(mend)];
    }
  }
}

/** Waits until nothing is missing, or for SETTLE_MS. Resolves to whatever is still missing. */
async function settle(fleet: Fleet, tables: readonly Table[]): Promise<readonly string[]> {
  let missing: readonly string[] = [];
  for (const untilMs = performance.now() + SETTLE_MS; performance.now() < untilMs; await pause(200)) {
    missing = (await Promise.all(tables.map((table) => missingOf(fleet, table)))).flat();
    if (missing.length === 0) return [];
  }
  return missing;
}

async function missingOf({ servers }: Fleet, { code, members, hasStarted }: Table): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const { accepted, session } of members)
    for (const [to, seqs] of accepted) {
      const received = members.find((member) => member.session === to)?.received.get(session);
      const lost = [...seqs].filter((seq) => !received?.has(seq));
      if (lost.length > 0)
        missing.push(`${code}: dial messages ${lost.slice(0, 5).join(", ")} of ${session.slice(0, 8)}`);
    }
  for (const { origin } of servers) {
    const room = await look(origin, code);
    if (room === undefined) missing.push(`${code}: the table, at ${origin}`);
    else
      for (const { session, seatKey } of members) {
        if (!room.members.some((member) => member.session === session)) missing.push(`${code}: a member, at ${origin}`);
        if (!room.seats.includes(seatKey)) missing.push(`${code}: a seat, at ${origin}`);
      }
    if (hasStarted && room?.phase !== "sealed") missing.push(`${code}: its signed genesis, at ${origin}`);
  }
  return missing;
}

/** Makes the members leave. Once a member's departure is acknowledged, no server may list that member. */
async function part({ servers }: Fleet, tables: readonly Table[]): Promise<readonly string[]> {
  for (const { members } of tables) for (const member of members) member.leave();
  await untilDone(async () => tables.every(({ members }) => members.every(({ hasLeft }) => hasLeft)) || undefined);
  const stuck: string[] = [];
  for (const { code, members } of tables)
    for (const { origin } of servers) {
      const room = await look(origin, code);
      for (const { session } of members)
        if (room?.members.some((member) => member.session === session))
          stuck.push(`${code}: a member that left is still listed`);
    }
  return stuck;
}

async function look(origin: string, code: string): Promise<RoomSnapshot | undefined> {
  const response = await fetch(`${origin}/api/rooms/${code}`, { headers: { "x-forwarded-for": "192.0.2.1" } }).catch(
    () => undefined,
  );
  return response?.ok ? ((await response.json()) as RoomSnapshot) : undefined;
}

async function untilDone<T>(attempt: () => Promise<T | undefined>): Promise<T | undefined> {
  for (const untilMs = performance.now() + SETTLE_MS; performance.now() < untilMs; await pause(100)) {
    const done = await attempt().catch(() => undefined);
    if (done !== undefined) return done;
  }
  return undefined;
}
