/** Web servers over a real Postgres that loses data or notifications: they say so, and their tables go on. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { startRelay } from "@/extras/postgres/testing/databaseRelay";
import {
  newDatabase,
  PATIENT,
  POSTGRES_FOLDER,
  type Postgres,
  QUICK,
  runSql,
  startPostgres,
  urlAt,
} from "@/extras/postgres/testing/postgres";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { readIceServers } from "@/lib/network/signaling/ice";
import type { RoomSnapshot } from "@/lib/network/signaling/messages";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { createHub } from "@/lib/server/hub";
import { createRoutes } from "@/lib/server/routes";
import { type ApiClient, clientOf, streamId } from "@/lib/server/testing/serverFixtures";
import { connectDatabase } from "./connect";

const SOON = { timeout: 20_000, interval: 50 };
/** A server that does not check its rooms by itself while a test runs. */
const UNAWARE = { ...PATIENT, beatMs: 600_000 };

let postgres: Postgres;

async function start(url: string, timing = PATIENT) {
  const log: string[] = [];
  const database = await connectDatabase(url, "00000000", (line) => log.push(line), timing);
  onTestFinished(database.close);
  const hub = createHub({
    now: () => performance.now(),
    dateMs: Date.now,
    random: (bytes) => crypto.getRandomValues(new Uint8Array(bytes)),
    checks: createSignalChecks(crypto.subtle),
    iceServers: readIceServers(undefined),
    openRooms: database.openRooms,
    remotes: database.remotes,
    database: database.status,
  });
  return { ...clientOf(createRoutes(() => hub)), hub, log };
}

let streams = 0;

async function join(server: ApiClient, code: string, name: string, stream = streamId(++streams)): Promise<void> {
  const presence = await (await createPerson(name)).presence(code, { issuedAtMs: Date.now() });
  expect((await server.join(code, stream, presence)).status).toBe(200);
}

async function membersAt(server: ApiClient, code: string): Promise<readonly string[] | number> {
  const response = await server.ask("room", undefined, { code });
  return response.ok ? ((await response.json()) as RoomSnapshot).members.map(({ name }) => name) : response.status;
}

describe.skipIf(POSTGRES_FOLDER === undefined)("web servers over a failing database", () => {
  beforeAll(async () => {
    postgres = await startPostgres({ fsync: "off" });
  });
  afterAll(() => postgres.remove());
  const emptyUrl = async (): Promise<string> => urlAt(postgres.port, await newDatabase(postgres));

  test.each([
    ["is replaced by an empty one", "drop table room_clock, room_inputs, room_states, moments, remotes"],
    ["is restored without its rooms", "truncate room_clock, room_inputs, room_states"],
    [
      "goes back by an hour",
      "delete from room_inputs where seq > 1; update room_clock set beat_ms = beat_ms - 3600000",
    ],
  ])("if the database %s, the servers write their rooms back, and their shared clock continues", async (_, damage) => {
    const url = await emptyUrl();
    const [one, two] = await Promise.all([start(url), start(url)]);
    const { code } = await one.room({ seats: 8 });
    await join(one, code, "Ada");
    await join(two, code, "Ben");
    // Each server also holds a table that the other does not know.
    for (const server of [one, two]) await join(server, (await server.room({ seats: 8 })).code, "Di");
    const beforeMs = one.hub.rooms.now();
    // It is repeated if it loses a deadlock against a server's query.
    await vi.waitFor(() => runSql(url, damage), SOON);
    await expect
      .poll(() => runSql(url, "select max(seq)::int as seq from room_states having count(*) = 3").catch(String), SOON)
      .toEqual([{ seq: 2 }]);
    const three = await start(url);
    expect(await membersAt(three, code)).toEqual(["Ada", "Ben"]);
    expect(Math.abs(three.hub.rooms.now() - beforeMs)).toBeLessThan(600_000);
    await join(three, code, "Cy");
    for (const server of [one, two]) expect(await membersAt(server, code)).toEqual(["Ada", "Ben", "Cy"]);
    expect([...one.log, ...two.log].join()).toContain("has lost data");
  });

  test("if the database has lost a member's join, the server writes it again with the next join", async () => {
    const url = await emptyUrl();
    const one = await start(url, UNAWARE);
    const { code } = await one.room({ seats: 8 });
    for (const name of ["Ada", "Ben"]) await join(one, code, name);
    await runSql(url, "delete from room_inputs where seq = 2");
    await join(one, code, "Cy");
    expect(await membersAt(await start(url), code)).toEqual(["Ada", "Ben", "Cy"]);
  });

  test("if the database loses a join and another server reuses its sequence number, all servers adopt the new join", async () => {
    const url = await emptyUrl();
    const one = await start(url, UNAWARE);
    // A server checks its rooms once when it begins to listen, and would then restore the lost input.
    const listener =
      "select from pg_stat_activity where datname = current_database() and state = 'idle' and query like 'listen %'";
    await expect.poll(() => runSql(url, listener), SOON).toHaveLength(1);
    const { code } = await one.room({ seats: 8 });
    const adas = streamId(++streams);
    await join(one, code, "Ada", adas);
    await join(one, code, "Ben");
    const events = await one.listen(adas);
    await events.nextOf("snapshot");
    await runSql(url, "delete from room_inputs where seq = 2");
    const two = await start(url);
    await join(two, code, "Cy");
    await join(one, code, "Di");
    for (const server of [one, two]) expect(await membersAt(server, code)).toEqual(["Ada", "Cy", "Di"]);
    expect((await events.nextOf("snapshot")).snapshot.members.map(({ name }) => name)).toEqual(["Ada", "Cy"]);
  });

  test("without Postgres notifications, a server reports degraded health and polls until they resume", async () => {
    const name = await newDatabase(postgres);
    const relay = await startRelay(postgres.port);
    onTestFinished(relay.close);
    relay.set("deaf");
    const [deaf, other] = [
      await start(`${urlAt(relay.port, name)}?sslmode=disable`),
      await start(urlAt(postgres.port, name)),
    ];
    await expect
      .poll(() => deaf.tell("health", undefined), SOON)
      .toMatchObject({ status: "degraded", database: "no-notifications" });
    const metrics = await deaf.ask("health", undefined, { query: "?format=prometheus" });
    expect(await metrics.text()).toContain('roundtable_database_state{state="no-notifications"} 1');
    expect(deaf.log.join()).toContain("session mode");

    const { code } = await other.room({ seats: 8 });
    const adas = streamId(++streams);
    const events = await deaf.listen(adas);
    await join(other, code, "Ada", adas);
    await events.nextOf("snapshot");
    await join(other, code, "Ben");
    expect((await events.nextOf("presence")).presence.name).toBe("Ben");
    const remote = { code: "ab".repeat(16) };
    const word = deaf.tell("remote", undefined, { ...remote, query: "?side=phone&after=0" });
    await other.ask("remote", { side: "page", word: "next" }, remote);
    expect(await word).toEqual({ number: 1, word: "next" });

    relay.set("open");
    await expect.poll(() => deaf.tell("health", undefined), SOON).toMatchObject({ status: "ok", database: "ok" });
  });

  test("while the database hangs, requests get 503 with Retry-After", async () => {
    const relay = await startRelay(postgres.port);
    onTestFinished(relay.close);
    const one = await start(`${urlAt(relay.port, await newDatabase(postgres))}?sslmode=disable`, QUICK);
    relay.set("silent");
    const refused = await one.ask("rooms", { seats: 4 });
    expect([refused.status, refused.headers.get("retry-after")]).toEqual([503, "1"]);
    relay.set("open");
    await expect.poll(async () => (await one.ask("rooms", { seats: 4 })).status, SOON).toBe(201);
  });
});
