/** A dial message that one server has acknowledged reaches its recipient at another server, whatever that server has missed. */
import pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { POSTGRES_FOLDER, type Postgres, startPostgres } from "@/extras/postgres/testing/postgres";
import type { RoomCode, StreamId } from "@/lib/network/signaling/fields";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { RING_EVENTS_MAX } from "@/lib/server/streams/ring";
import { STREAM_IDLE_MS } from "@/lib/server/streams/streams";
import { streamId } from "@/lib/server/testing/serverFixtures";
import { type SharedServer, startSharedServer } from "@/lib/server/testing/sharedServer";
import { OVERLAP_MS } from "./backlog";
import { createRoomLog, type RoomLog } from "./roomLog";
import type { SharedRooms } from "./sharedRooms";

vi.mock("./roomLog", { spy: true });

type Events = Awaited<ReturnType<SharedServer["listen"]>>;

let postgres: Postgres;
let database: pg.Client;
let one: SharedServer;
let two: SharedServer;
let ada: Person;
let ben: Person;
let code: RoomCode;
let ADAS: StreamId;
let BENS: StreamId;
let streams = 0;
let sent = 0;

async function join(): Promise<void> {
  await one.join(code, ADAS, await ada.presence(code, { issuedAtMs: Date.now() }));
  await one.join(code, BENS, await ben.presence(code, { issuedAtMs: Date.now() }));
}

/** Ben sends Ada dial messages, which are numbered from 0. */
async function dial(count = 1, server = one): Promise<void> {
  for (const end = sent + count; sent < end; sent++) {
    const dial = await ben.dialMessage(ada.session, code, { seq: sent, issuedAtMs: Date.now() });
    expect(await (await server.signal(code, BENS, { type: "envelope", envelope: dial })).json()).toMatchObject({
      refused: [],
    });
  }
}

/** The numbers of the dial messages that arrive, up to the one that was sent last. */
async function received(events: Events): Promise<readonly number[]> {
  const seqs: number[] = [];
  while (seqs.at(-1) !== sent - 1) seqs.push((await events.nextOf("envelope")).envelope.seq);
  return seqs;
}

/** Ada's browser has had its snapshot from server one, and has lost the connection. Resolves to its last event ID. */
async function joinAndDisconnect(): Promise<string> {
  await join();
  const events = await one.listen(ADAS);
  await events.nextOf("snapshot");
  await events.close();
  return events.lastId;
}

async function passOverlap(): Promise<void> {
  const dueMs = one.hub.rooms.now() + 1.5 * OVERLAP_MS;
  await database.query("update room_clock set paused_ms = paused_ms - $1", [2 * OVERLAP_MS]);
  await expect.poll(() => [one, two].every(({ hub }) => hub.rooms.now() > dueMs), { timeout: 10_000 }).toBe(true);
}

const roomsOfTwo = () => two.hub.rooms as SharedRooms;
const loseNotifications = () => vi.spyOn(roomsOfTwo(), "hear").mockImplementation(() => undefined);
const logOfTwo = (): RoomLog => vi.mocked(createRoomLog).mock.results.at(-1)?.value;
const failOnceAtTwo = (query: "load" | "roomsOf") =>
  vi.spyOn(logOfTwo(), query).mockRejectedValueOnce(new Error("no database"));

describe.skipIf(POSTGRES_FOLDER === undefined)("a browser gets its dial messages", () => {
  beforeAll(async () => {
    postgres = await startPostgres({ fsync: "off" });
    database = new pg.Client({ connectionString: postgres.url });
    await database.connect();
    [ada, ben] = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
  });
  afterAll(async () => {
    await database.end();
    await postgres.remove();
  });
  beforeEach(async () => {
    one = await startSharedServer(postgres.url, () => undefined);
    two = await startSharedServer(postgres.url, () => undefined);
    [ADAS, BENS, sent] = [streamId(++streams), streamId(++streams), 0];
    ({ code } = await one.room({ seats: 3 }));
  });
  afterEach(() => Promise.all([one.close(), two.close()]));

  test("after a snapshot, if it moves to another server", async () => {
    const lastId = await joinAndDisconnect();
    await dial();
    const events = await two.listen(ADAS, lastId);
    expect(await events.next()).toMatchObject({ type: "hello", boot: "00000000", sessions: [ada.session] });
    expect((await events.nextOf("snapshot")).snapshot.seats).toEqual([ada.seatKey, ben.seatKey]);
    await dial();
    expect(await received(events)).toEqual([0, 1]);
  });

  test("if its server loads the room before it hears of the join", async () => {
    loseNotifications();
    const events = await two.listen(ADAS);
    await join();
    await dial();
    await dial(1, two);
    expect(new Set(await received(events))).toEqual(new Set([0, 1]));
  });

  test("if its server fails to load the room at first", async () => {
    const events = await two.listen(ADAS);
    const load = failOnceAtTwo("load");
    await join();
    await dial();
    expect(await received(events)).toEqual([0]);
    expect(load).toHaveBeenCalledTimes(2);
  });

  test("if its server has heard nothing for longer than the overlap", async () => {
    loseNotifications();
    const events = await two.listen(ADAS);
    await join();
    await dial();
    await passOverlap();
    roomsOfTwo().findJoins();
    expect(await received(events)).toEqual([0]);
  });

  test("if its server has polled for joins with a clock that an outage has put ahead", async () => {
    await passOverlap();
    const joins = vi.spyOn(logOfTwo(), "joins");
    const ahead = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 6 * OVERLAP_MS);
    roomsOfTwo().findJoins();
    ahead.mockRestore();
    await expect.poll(() => joins.mock.settledResults[0]?.type).toBe("fulfilled");
    loseNotifications();
    const events = await two.listen(ADAS);
    await join();
    await dial();
    roomsOfTwo().findJoins();
    expect(await received(events)).toEqual([0]);
  });

  test("if an attempt to connect that it has given up loads the room", async () => {
    loseNotifications();
    let answer = (_: readonly RoomCode[]): void => {};
    const slow = vi.spyOn(logOfTwo(), "roomsOf").mockImplementationOnce(
      () =>
        new Promise((done) => {
          answer = done;
        }),
    );
    const abandoned = two.listen(ADAS);
    await expect.poll(() => slow.mock.calls).toHaveLength(1);
    const events = await two.listen(ADAS);
    await join();
    await dial();
    answer([code]);
    await abandoned;
    expect(await received(events)).toEqual([0]);
  });

  test("if the other server has restored the room meanwhile", async () => {
    await join();
    loseNotifications();
    const events = await two.listen(ADAS);
    await dial();
    await database.query("delete from room_inputs where room = $1 and kind = 'envelopes'", [code]);
    await dial(2);
    roomsOfTwo().followAll();
    expect(await received(events)).toEqual(expect.arrayContaining([1, 2]));
  });

  test("if its first attempt to reconnect fails", async () => {
    await join();
    const before = await two.listen(ADAS);
    await before.nextOf("snapshot");
    await before.close();
    await expect.poll(() => two.hub.streams.byId.get(ADAS)?.reader).toBeNull();
    two.hub.streams.sweep(performance.now() + STREAM_IDLE_MS);
    await dial();
    await two.hub.rooms.find(code);
    failOnceAtTwo("roomsOf");
    await expect(two.listen(ADAS, before.lastId)).rejects.toThrow("no database");
    expect(await received(await two.listen(ADAS, before.lastId))).toEqual([0]);
  });

  test("if it loses the connection again right after the hello", async () => {
    const lastId = await joinAndDisconnect();
    await dial();
    await passOverlap();
    const cut = await one.listen(ADAS, lastId);
    await cut.nextOf("hello");
    await cut.close();
    await two.hub.rooms.find(code);
    expect(await received(await two.listen(ADAS, cut.lastId))).toEqual([0]);
  });

  test("as far as they fit into the buffer, and a snapshot", async () => {
    const lastId = await joinAndDisconnect();
    await dial(RING_EVENTS_MAX + 10);
    const events = await two.listen(ADAS, lastId);
    expect(await received(events)).toHaveLength(RING_EVENTS_MAX - 1);
    expect((await events.nextOf("snapshot")).snapshot.seats).toHaveLength(2);
  });
});
