/**
 * A session's way in, what it lets itself be told, and its way out. Losing and finding it again: signalingLoss.test.ts.
 */
import { beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { RoomSnapshot, SignalMessage } from "./messages";
import type { Presence } from "./presence";
import {
  createSurroundings,
  emptyRoom,
  joinedResponse,
  problemResponse,
  ROOM,
  STREAM,
  type Surroundings,
  talkWith,
  unreachable,
} from "./testing/signalingFakes";

let ada: Person;
let ben: Person;
let adas: Presence;
let bens: Presence;
let room: RoomSnapshot;
let here: Surroundings;

beforeAll(async () => {
  [ada, ben] = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
  [adas, bens] = await Promise.all([ada.presence(ROOM), ben.presence(ROOM)]);
});
beforeEach(() => {
  room = emptyRoom([adas], 3);
  here = createSurroundings(() => room);
});

const { types, problems, messages, hello } = talkWith(() => here);
const seats = [...emptyRoom().seats];

describe("a client's request to join a room", () => {
  test("returns the room, without the members whose signature is invalid", async () => {
    room = emptyRoom([adas, bens, { ...bens, name: "Mallory" }]);
    const joined = await here.client.join(adas);
    expect(joined).toMatchObject({ ok: true, value: { seat: 0, room: { code: ROOM, members: [adas, bens] } } });
    expect(here.joins).toEqual([{ stream: STREAM, presence: adas }]);
    expect(problems()).toEqual([["server", "bad-signature"]]);
    expect(types()).toEqual(["problem", "joined"]);
  });

  test("P25: emits the room's genesis draft and each valid signed genesis as events", async () => {
    const { record, networkId } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    const draft = { attempt: 1, genesis: record.genesis, deadlineMs: 15_000 };
    room = { ...emptyRoom(), draft, records: [record, { ...record, attempt: 1 }] };
    await here.client.join(adas);
    expect(here.told.slice(1)).toMatchObject([
      { type: "joined", joined: { room: { networks: [{ networkId }] } } },
      { type: "sealed", network: { record, networkId } },
      { type: "draft", draft },
    ]);
    expect(problems()).toEqual([["server", "bad-record"]]);
  });

  test("is not retried after a permanent refusal", async () => {
    here.responses.join = () => problemResponse("room-full");
    expect(await here.client.join(adas)).toMatchObject({ ok: false, error: { code: "room-full", retryable: false } });
    await here.pass(60_000);
    expect(here.joins).toHaveLength(1);
  });

  test("may be repeated as a non-voting peer after a refusal because all seats are taken", async () => {
    here.responses.join = ({ presence }) =>
      presence.role === "seat" ? problemResponse("room-full") : joinedResponse(room);
    await here.client.join(adas);
    const watching = await ada.presence(ROOM, { role: "observer", seq: 1 });
    expect(await here.client.join(watching)).toMatchObject({ ok: true });
  });

  test("is retried in the background with backoff while the server is unreachable", async () => {
    here.responses.join = unreachable;
    expect(await here.client.join(adas)).toMatchObject({ ok: false, error: { code: "unreachable", retryable: true } });
    expect(types()).toEqual(["offline"]);
    await here.pass(60_000);
    const slow = here.joins.length;
    expect(slow).toBeGreaterThan(5);
    expect(slow).toBeLessThan(15);
    here.responses.join = () => joinedResponse(room);
    await here.pass(15_000);
    expect(types()).toEqual(["offline", "joined"]);
    await here.pass(60_000);
    expect(here.joins).toHaveLength(slow + 1);
  });

  test("is retried at once when the event stream connects", async () => {
    here.responses.join = unreachable;
    await here.client.join(adas);
    await here.pass(20_000);
    here.responses.join = () => joinedResponse(room);
    const before = here.joins.length;
    await hello();
    expect(here.joins).toHaveLength(before + 1);
    expect(types()).toEqual(["offline", "online", "joined"]);
  });

  test("is retried after the delay that the server requests", async () => {
    here.responses.join = () => problemResponse("rate-limited", 7_000);
    await here.client.join(adas);
    await here.pass(6_999);
    expect(here.joins).toHaveLength(1);
    await here.pass(1);
    expect(here.joins).toHaveLength(2);
  });

  test.each([
    ["a response that is not JSON", () => new Response("<html>", { status: 200 })],
    ["a response with the wrong schema", () => ({ room: 1 })],
    ["an HTTP 500 without an error code", () => new Response("{}", { status: 500 })],
  ])("treats %s as an unreachable server", async (_what, response) => {
    here.responses.join = response;
    expect(await here.client.join(adas)).toMatchObject({ ok: false, error: { code: "unreachable" } });
  });
});

describe("events from the server", () => {
  beforeEach(async () => {
    await here.client.join(adas);
    here.told.length = 0;
  });

  test("the client applies events in order, and skips those that the join response already covers", async () => {
    const late = await ben.presence(ROOM, { seq: 1 });
    await here.event({ type: "presence", room: ROOM, revision: 3, presence: bens, seats });
    expect(types()).toEqual([]);
    await here.event({ type: "presence", room: ROOM, revision: 4, presence: late, seats });
    await here.event({ type: "presence", room: ROOM, revision: 5, presence: bens, seats });
    expect(types()).toEqual(["presence", "seats", "seats"]);
    expect(here.told[0]).toEqual({ type: "presence", presence: late, path: "server" });
  });

  test("the client notifies its listeners when a peer joins, leaves and rejoins", async () => {
    await here.event({ type: "presence", room: ROOM, revision: 4, presence: bens, seats });
    await here.event({ type: "left", room: ROOM, revision: 5, session: ben.session, reason: "expired", seats });
    await here.event({ type: "presence", room: ROOM, revision: 6, presence: bens, seats });
    expect(types()).toEqual(["presence", "seats", "left", "seats", "presence", "seats"]);
  });

  test("the client drops a forged or malformed event, and reports the server as its source", async () => {
    const dialMessage = await ben.dialMessage(ada.session, ROOM);
    await here.event({ type: "envelope", room: ROOM, envelope: { ...dialMessage, body: "v=1" } });
    await here.event({ type: "presence", room: ROOM, revision: 4, presence: { ...bens, name: "Mallory" }, seats });
    await here.deliver({ type: "event", path: "server", event: { type: "gossip" } });
    expect(problems()).toEqual([
      ["server", "bad-signature"],
      ["server", "bad-signature"],
      ["server", "malformed"],
    ]);
  });

  test("the client delivers only the WebRTC signaling messages for its own session and room", async () => {
    const mine = await ben.dialMessage(ada.session, ROOM);
    for (const dialMessage of [
      mine,
      await ada.dialMessage(ben.session, ROOM),
      await ben.dialMessage(ada.session, "ZZZZ9999"),
    ])
      await here.event({ type: "envelope", room: ROOM, envelope: dialMessage });
    expect(here.told).toEqual([{ type: "envelope", envelope: mine, path: "server" }]);
  });

  test("P25: the client accepts a signed genesis only if its signatures verify and it is for this room", async () => {
    const params = { params: PRESETS.live, genesisTimeMs: 7 };
    const { record, networkId } = await foundTable(ROOM, params, [ada, ben]);
    const other = await foundTable("ZZZZ9999", params, [ada, ben]);
    await here.event({ type: "sealed", room: ROOM, revision: 4, record: other.record });
    await here.event({ type: "sealed", room: ROOM, revision: 5, record: { ...record, attempt: 1 } });
    expect(problems()).toEqual([
      ["server", "bad-record"],
      ["server", "bad-record"],
    ]);
    await here.event({ type: "sealed", room: ROOM, revision: 6, record });
    expect(here.told.at(-1)).toEqual({ type: "sealed", network: { record, networkId }, path: "server" });
  });

  test("P25: the client passes on a genesis draft, a validator's signature and a freed seat unchanged", async () => {
    const { record } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    const draft = { attempt: 0, genesis: record.genesis, deadlineMs: 15_000 };
    const { signature } = await ada.acknowledge(draft);
    await here.event({ type: "draft", room: ROOM, revision: 4, draft });
    await here.event({ type: "acknowledged", room: ROOM, revision: 5, attempt: 0, seat: 0, signature });
    const freed = { attempt: 0, seatKeys: [ben.seatKey], reason: "silent", seats } as const;
    await here.event({ type: "freed", room: ROOM, revision: 6, ...freed, seatKeys: [ben.seatKey] });
    expect(here.told).toEqual([
      { type: "draft", draft },
      { type: "acknowledged", attempt: 0, seat: 0, signature },
      { type: "freed", ...freed },
    ]);
  });

  test("the client applies a room snapshot, and skips the events that the snapshot covers", async () => {
    await here.event({ type: "snapshot", snapshot: emptyRoom([adas, bens], 9) });
    await here.event({ type: "presence", room: ROOM, revision: 9, presence: bens, seats });
    expect(here.told).toMatchObject([{ type: "snapshot", room: { members: [adas, bens] } }]);
  });

  test("if one listener throws, the other listeners still get the event, and the error is rethrown", async () => {
    const said: unknown[] = [];
    vi.stubGlobal("queueMicrotask", (run: () => void) => {
      try {
        run();
      } catch (mistake) {
        said.push(mistake);
      }
    });
    const mistake = new Error("ours");
    here.client.on(() => {
      throw mistake;
    });
    const after: string[] = [];
    here.client.on(({ type }) => void after.push(type));
    await here.event({ type: "presence", room: ROOM, revision: 4, presence: bens, seats });
    await here.event({ type: "left", room: ROOM, revision: 5, session: ben.session, reason: "left", seats });
    vi.unstubAllGlobals();
    expect(after).toEqual(["presence", "seats", "left", "seats"]);
    expect(said).toEqual(after.map(() => mistake));
  });

  test("the client ignores the events of another room", async () => {
    await here.event({ type: "presence", room: "ZZZZ9999", revision: 4, presence: bens, seats });
    await here.event({ type: "snapshot", snapshot: { ...emptyRoom([], 9), code: "ZZZZ9999" } });
    expect(here.told).toEqual([]);
  });
});

describe("if the join response races with the event stream", () => {
  test("only the events that are newer than the response are emitted", async () => {
    const held = here.client.join(adas);
    await here.event({ type: "presence", room: ROOM, revision: 3, presence: adas, seats });
    await held;
    expect(types()).toEqual(["joined"]);

    here = createSurroundings(() => room);
    let answer = (): void => {};
    const asked = new Promise<void>((resolve) => {
      answer = resolve;
    });
    here.responses.join = () => asked.then(() => joinedResponse(room));
    const joining = here.client.join(adas);
    await here.settled();
    await here.event({ type: "presence", room: ROOM, revision: 3, presence: adas, seats });
    await here.event({ type: "presence", room: ROOM, revision: 4, presence: bens, seats });
    expect(types()).toEqual([]);
    answer();
    await joining;
    await here.settled();
    expect(types()).toEqual(["joined", "presence", "seats"]);
  });
});

describe("leaving a room", () => {
  test("sends a leave message to the server and the worker, and emits no further event", async () => {
    await here.client.join(adas);
    const told = here.told.length;
    here.client.leave();
    await hello();
    expect(messages()).toEqual([{ type: "leave", session: ada.session }] satisfies SignalMessage[]);
    expect(here.said.at(-1)).toEqual({ type: "leave" });
    expect(here.told).toHaveLength(told);
    await here.pass(60_000);
    expect(here.joins).toHaveLength(1);
  });

  test("stops the background retries", async () => {
    here.responses.join = unreachable;
    await here.client.join(adas);
    here.client.close();
    await here.pass(60_000);
    expect(here.joins).toHaveLength(1);
  });

  test("may be followed by a join", async () => {
    await here.client.join(adas);
    here.client.leave();
    expect(await here.client.join(await ada.presence(ROOM, { seq: 1 }))).toMatchObject({ ok: true });
  });
});

describe("a client's request to start the table", () => {
  const starter = "ab".repeat(16);

  test("returns success, the server's refusal, or the error 'unreachable'", async () => {
    await here.client.join(adas);
    expect(await here.client.start(starter)).toEqual({ ok: true, value: undefined });
    expect(messages()).toEqual([{ type: "start", starter }]);
    const problem = await problemResponse("too-few-seats").json();
    here.responses.signal = () => ({ refused: [{ index: 0, problem }], unknown: [] });
    expect(await here.client.start(starter)).toMatchObject({ ok: false, error: { code: "too-few-seats" } });
    here.responses.signal = unreachable;
    expect(await here.client.start(starter)).toMatchObject({ ok: false, error: { code: "unreachable" } });
  });
});
