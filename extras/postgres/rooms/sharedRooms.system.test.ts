/** Two servers over one real database: what one of them answers, the other knows. Real people sign. */
import pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { POSTGRES_FOLDER, type Postgres, runSql, startPostgres, urlAt } from "@/extras/postgres/testing/postgres";
import type { StreamId } from "@/lib/network/signaling/fields";
import type { RoomSnapshot, SignalMessage } from "@/lib/network/signaling/messages";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { watchSplits } from "@/lib/server/relay/splits";
import { keyOf } from "@/lib/server/rooms/entry";
import { type ApiClient, streamId } from "@/lib/server/testing/serverFixtures";
import { type SharedServer, startSharedServer } from "@/lib/server/testing/sharedServer";
import { SIGNS_CHANNEL } from "./signs";

/** What servers do once a second, on a busy machine. */
const SOON = { timeout: 10_000 };

/** Each test has streams of its own, because the database is the same. */
let streams = 0;
let ADAS: StreamId;
let BENS: StreamId;

let postgres: Postgres;
let people: readonly [Person, Person];
const open: SharedServer[] = [];
const complaints: string[] = [];

async function start(url = postgres.url): Promise<SharedServer> {
  const server = await startSharedServer(url, (what) => complaints.push(what));
  open.push(server);
  return server;
}

describe.skipIf(POSTGRES_FOLDER === undefined)("two servers over one database", () => {
  let one: SharedServer;
  let two: SharedServer;
  beforeAll(async () => {
    postgres = await startPostgres({ fsync: "off" });
    people = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
  });
  afterAll(() => postgres.remove());
  beforeEach(async () => {
    [one, two] = [await start(), await start()];
    [ADAS, BENS] = [streamId(++streams), streamId(++streams)];
  });
  afterEach(async () => {
    for (const server of open.splice(0)) await server.close();
    expect(complaints.splice(0)).toEqual([]);
  });

  const look = (server: ApiClient, code: string) => server.tell<RoomSnapshot>("room", undefined, { code });
  const dated = { issuedAtMs: Date.now() };
  const say = async (server: ApiClient, code: string, stream: typeof ADAS, message: SignalMessage) =>
    (await (await server.signal(code, stream, message)).json()).refused.map(
      (it: { problem: { code: string } }) => it.problem.code,
    );

  test("if a room's relay connections are split over both servers, the server with the older connections closes them", async () => {
    const move = vi.fn();
    const deps = { move, onLastingSplit() {} };
    watchSplits(two.hub, { ...deps, newestAgeMs: (room) => (room === "SP11T000" ? 60_000 : null) });
    // A server may not be listening yet, so the notices are repeated.
    await vi.waitFor(() => {
      const noRoute = watchSplits(one.hub, { ...deps, newestAgeMs: () => 0 });
      noRoute("0PEN1NG0");
      noRoute("SP11T000");
      expect(move).toHaveBeenCalled();
    }, SOON);
    expect(move.mock.calls).toEqual([["SP11T000"]]);
  });

  test("a database in LATIN1 stores names in any script", async () => {
    await runSql(postgres.url, "create database older encoding 'LATIN1' locale 'C' template template0");
    const url = urlAt(postgres.port, "older");
    const [writer, kim] = [await start(url), await createPerson("Kim 金")];
    const { code } = await writer.room({ seats: 2, name: "Kim’s table 🎲" });
    expect((await writer.join(code, ADAS, await kim.presence(code, dated))).status).toBe(200);
    const stored = JSON.stringify(await look(await start(url), code));
    for (const name of ["Kim’s table 🎲", "Kim 金"]) expect(stored).toContain(name);
  });

  test("clients can create, join, signal in and leave a room through either server", async () => {
    const [ada, ben] = people;
    const { code } = await one.room({ seats: 3 });
    // Ada's stream is at one, and her requests reach the other.
    const adas = await one.listen(ADAS);
    expect(await adas.next()).toMatchObject({ type: "hello", boot: "00000000", sessions: [] });
    expect((await two.join(code, ADAS, await ada.presence(code, dated))).status).toBe(200);
    expect((await one.join(code, BENS, await ben.presence(code, dated))).status).toBe(200);
    expect((await look(two, code)).members.map(({ name }) => name)).toEqual(["Ada", "Ben"]);
    const bens = await two.listen(BENS);
    expect(await bens.next()).toMatchObject({ type: "hello", sessions: [ben.session] });
    expect(await bens.next()).toMatchObject({
      type: "snapshot",
      snapshot: { members: [{ name: "Ada" }, { name: "Ben" }] },
    });
    for (const [server, stream, from, to, events] of [
      [one, ADAS, ada, ben, bens],
      [two, ADAS, ada, ben, bens],
      [two, BENS, ben, ada, adas],
    ] as const) {
      const dialMessage = await from.dialMessage(to.session, code, dated);
      expect(await say(server, code, stream, { type: "envelope", envelope: dialMessage })).toEqual([]);
      expect((await events.nextOf("envelope")).envelope).toEqual(dialMessage);
    }
    expect(await say(one, code, BENS, { type: "leave", session: ben.session })).toEqual([]);
    expect((await adas.nextOf("left")).session).toBe(ben.session);
    expect(await say(two, code, BENS, { type: "links", session: ben.session, seats: [] })).toEqual(["unknown-session"]);
  });

  test("a joiner that one server admits has a seat at the other, and at a server that starts later", async () => {
    const { code, starter } = await one.room({ seats: 3, byInvitation: true });
    const [adas, bens] = [await people[0].presence(code, dated), await people[1].presence(code, dated)];
    await two.join(code, ADAS, adas);
    const seatKey = adas.seatKey ?? expect.fail("a seat key");
    expect(await say(one, code, BENS, { type: "admit", starter, seatKey })).toEqual([]);
    const late = await start();
    expect((await late.join(code, BENS, bens)).status).toBe(200);
    for (const server of [one, two, late]) expect((await look(server, code)).seats).toEqual([seatKey]);
  });

  test("a table starts even if its validators send their genesis signatures to different servers", async () => {
    const { code } = await one.room({ seats: 2 });
    const [ada, ben] = people;
    await Promise.all([
      one.join(code, ADAS, await ada.presence(code, dated)),
      two.join(code, BENS, await ben.presence(code, dated)),
    ]);
    const events = await two.listen(ADAS);
    const { draft } = (await events.nextOf("snapshot")).snapshot;
    if (draft === null) return expect.fail("a draft");
    for (const [server, stream, person] of [
      [two, ADAS, ada],
      [one, BENS, ben],
    ] as const) {
      const acknowledgement = await person.acknowledge(draft);
      expect(await say(server, code, stream, { type: "acknowledge", acknowledgement })).toEqual([]);
    }
    expect((await events.nextOf("sealed")).record.genesis).toEqual(draft.genesis);
    expect((await look(one, code)).records).toEqual((await look(two, code)).records);
  });

  test("of forty concurrent joins for four seats, four succeed, and both servers agree on the seats", async () => {
    const { code } = await one.room({ seats: 4 });
    const many = await Promise.all(Array.from({ length: 40 }, (_, at) => createPerson(`Person ${at}`)));
    const responses = await Promise.all(
      many.map(async (person, at) =>
        [one, two][at % 2]?.join(code, streamId(1_000 + at), await person.presence(code, dated)),
      ),
    );
    expect(responses.filter((response) => response?.status === 200)).toHaveLength(4);
    expect((await look(one, code)).seats).toEqual((await look(two, code)).seats);
  });

  test("a table that both servers restore concurrently is added once", async () => {
    const { code } = await one.room({ seats: 3 });
    const entry = one.hub.rooms.get(code) ?? (await one.hub.rooms.find(code));
    if (entry === undefined) return expect.fail("the table");
    await one.hub.rooms.remove(code);
    const added = await Promise.all([one, one, two].map(({ hub }) => hub.rooms.add(entry)));
    expect(added.filter((response) => response.ok && response.value)).toHaveLength(1);
  });

  test("a server skips a room update of a type from a newer release, and loads the room state saved with that update", async () => {
    const [ada, ben] = people;
    const { code } = await one.room({ seats: 3 });
    await one.join(code, ADAS, await ada.presence(code, dated));
    const client = new pg.Client({ connectionString: postgres.url });
    await client.connect();
    const write = (seq: number) =>
      client.query(
        "insert into room_inputs (room, seq, at_ms, date_ms, kind, input) values ($1, $2, 0, 0, 'paint', '{\"colour\":1}')",
        [code, seq],
      );
    await write(2);
    await Promise.all(people.map(() => look(one, code)));
    expect(complaints.splice(0)).toEqual([expect.stringContaining("an input of the type paint")]);

    // What a state of it may look like: a field more, and another name.
    const { rows } = await client.query("select state from room_states where room = $1", [code]);
    const state = JSON.stringify({ ...rows[0].state, name: "Painted", colour: 1 });
    // In one transaction, because a server that read the input before the state would complain again.
    await client.query("begin");
    await write(3);
    await client.query("update room_states set seq = 3, state = $2 where room = $1", [code, state]);
    await client.query("commit");
    await client.end();
    for (const server of [one, two]) expect((await look(server, code)).name).toBe("Painted");
    expect((await two.join(code, BENS, await ben.presence(code, dated))).status).toBe(200);
    expect((await look(one, code)).members.map(({ name }) => name)).toEqual(["Ben"]);
  });

  test("time in which no server reached the database does not count towards session timeouts", async () => {
    const [ada] = people;
    const { code } = await one.room({ seats: 3 });
    await one.join(code, ADAS, await ada.presence(code, dated));
    const client = new pg.Client({ connectionString: postgres.url });
    await client.connect();
    // As if the last one had been an hour ago, and then as if somebody had set the clock back by one.
    for (const byMs of [-3_600_000, 7_200_000]) {
      await client.query("update room_clock set beat_ms = beat_ms + $1, paused_ms = paused_ms + $1", [byMs]);
      const other = await start();
      expect((await look(other, code)).seats).toEqual([ada.seatKey]);
    }
    await client.end();
  });

  test("a member stays only as long as its browser sends keep-alives to either server", {
    tags: "long",
  }, async () => {
    const [ada, ben] = people;
    const { code } = await one.room({ seats: 3 });
    await one.join(code, ADAS, await ada.presence(code, dated));
    await two.join(code, BENS, await ben.presence(code, dated));
    const membersAt = async (server: ApiClient) => (await look(server, code)).members.map(({ name }) => name);
    const client = new pg.Client({ connectionString: postgres.url });
    await client.connect();
    await client.query(`listen ${SIGNS_CHANNEL}`);
    const told: string[] = [];
    client.on("notification", ({ payload = "" }) => told.push(payload));
    // Each time the clock of rooms goes on by 30 s. The first time the servers may not have begun to listen.
    for (let times = 0; times < 3; times++) {
      const rooms = [{ room: code, sessions: [ada.session] }];
      expect(await [one, two][times % 2]?.tell("alive", { stream: ADAS, rooms })).toEqual({ unknown: [] });
      await expect.poll(() => told.splice(0).some((payload) => payload.includes(keyOf(ADAS))), SOON).toBe(true);
      const clocks = open.map(({ hub }) => ({ rooms: hub.rooms, beforeMs: hub.rooms.now() }));
      await client.query("update room_clock set paused_ms = paused_ms - 30000");
      await expect.poll(() => clocks.every(({ rooms, beforeMs }) => rooms.now() > beforeMs + 25_000), SOON).toBe(true);
    }
    await expect.poll(() => membersAt(one), SOON).toEqual(["Ada"]);
    expect(await membersAt(two)).toEqual(["Ada"]);
    await client.end();
  });

  test("an uploaded event recording and a phone's remote-control messages can be read from the other server", async () => {
    const remote = { code: "ab".repeat(16) };
    const hear = (server: ApiClient, side: string, after: number) =>
      server.tell("remote", undefined, { ...remote, query: `?side=${side}&after=${after}` });
    const coming = hear(one, "phone", 0);
    await two.ask("remote", { side: "page", word: "one" }, remote);
    expect(await coming).toEqual({ number: 1, word: "one" });
    await one.ask("remote", { side: "page", word: "two" }, remote);
    expect(await hear(two, "phone", 1)).toEqual({ number: 2, word: "two" });

    const bytes = new Uint8Array(1_000).map((_, at) => at);
    const { id } = await one.tell<{ id: string }>("moments", bytes);
    const kept = await two.ask("moment", undefined, { code: id });
    expect(new Uint8Array(await kept.arrayBuffer())).toEqual(bytes);
  });
});
