/** What a seat says of its links before the table has started, and to which servers. */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { REPORTS_LINKS_HEADER } from "./links";
import type { RoomSnapshot } from "./messages";
import { ASK_MS, GATHER_MS } from "./signalingLinks";
import { createSurroundings, emptyRoom, problemResponse, ROOM, type Surroundings } from "./testing/signalingFakes";

let ada: Person;
let ben: Person;
let room: RoomSnapshot;
let here: Surroundings;
let unlinked: [number, number][];

beforeAll(async () => {
  [ada, ben] = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
});
beforeEach(async () => {
  room = emptyRoom([await ada.presence(ROOM), await ben.presence(ROOM)]);
  here = createSurroundings(() => room);
  unlinked = [[0, 1]];
  here.responses.signal = () => ({
    refused: [],
    unknown: [],
    linkage: { seats: room.seats, unlinked, starting: false },
  });
});

const enter = async (): Promise<void> => {
  expect(await here.client.join(await ada.presence(ROOM))).toMatchObject({ ok: true });
  await here.settled();
};
const reports = (): readonly (readonly PublicKey[])[] =>
  here.signals.flatMap(({ messages }) => messages.flatMap((m) => (m.type === "links" ? [m.seats] : [])));
const told = (): readonly number[] =>
  here.told.flatMap((event) => (event.type === "linkage" ? [event.linkage.unlinked.length] : []));

describe("a client that reports its peer links to the server", () => {
  beforeEach(() => here.client.reportLinks([]));

  test("declares link reporting in a header of its join, and reports at once a link that lets the table start", async () => {
    room = { ...room, seatsMax: 2 };
    await enter();
    expect(here.headers.map((headers) => headers.get(REPORTS_LINKS_HEADER))).toEqual(["1", null]);
    here.client.reportLinks([ben.seatKey]);
    await here.settled();
    expect(reports()).toEqual([[], [ben.seatKey]]);
  });

  test("batches its new links while the table waits for more validators", async () => {
    await enter();
    const eve = (await createPerson("Eve")).seatKey;
    here.client.reportLinks([ben.seatKey]);
    await here.pass(GATHER_MS - 1);
    here.client.reportLinks([ben.seatKey, eve]);
    expect(reports()).toEqual([[]]);
    await here.pass(1);
    expect(reports()).toEqual([[], [ben.seatKey, eve]]);
  });

  test("polls the server while validators lack links to each other, and stops once all are linked", async () => {
    room = { ...room, seatsMax: 2 };
    await enter();
    expect(told()).toEqual([0]);
    await here.pass(2 * ASK_MS);
    expect(told()).toEqual([0, 1, 1]);
    unlinked = [];
    here.client.reportLinks([ben.seatKey]);
    await here.settled();
    expect(told().at(-1)).toBe(0);
    const before = reports().length;
    await here.pass(60_000);
    expect(reports().length).toBe(before);
  });

  test("requests the link status again after a delay when a peer joins", async () => {
    unlinked = [];
    await enter();
    await here.event({
      type: "presence",
      room: ROOM,
      revision: 1,
      presence: await ben.presence(ROOM),
      seats: room.seats,
    });
    expect(reports()).toHaveLength(1);
    await here.pass(ASK_MS);
    expect(reports()).toHaveLength(2);
  });

  test("stops reporting if a server of an early release refuses the message", async () => {
    here.responses.signal = () => problemResponse("malformed");
    await enter();
    here.client.reportLinks([ben.seatKey]);
    await here.pass(60_000);
    expect(reports()).toEqual([[]]);
    expect(here.told.map(({ type }) => type)).not.toContain("problem");
  });

  test("stops reporting once the table has started", async () => {
    await enter();
    const { record } = await foundTable(ROOM, { params: room.params, genesisTimeMs: 7 }, [ada, ben]);
    await here.event({ type: "sealed", room: ROOM, revision: 1, record });
    const before = reports().length;
    here.client.reportLinks([ben.seatKey]);
    await here.pass(60_000);
    expect(reports().length).toBe(before);
  });
});

test("a client that does not report links sends neither the header nor a report", async () => {
  await enter();
  await here.pass(60_000);
  expect([reports(), here.headers.map((headers) => headers.get(REPORTS_LINKS_HEADER))]).toEqual([[], [null]]);
});
