/** What becomes of a session when the server forgets it, breaks off, or was never there. */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { RoomSnapshot } from "./messages";
import type { Presence } from "./presence";
import { WAITING_MAX } from "./signalingInbox";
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

describe("if the server loses a session, the client", () => {
  beforeEach(async () => {
    await here.client.join(adas);
    await hello(ada.session);
    await here.pass(10_000);
    here.told.length = 0;
  });

  test("rejoins when the event stream's first event does not list the session", async () => {
    await hello();
    expect(here.joins).toHaveLength(2);
    expect(types()).toEqual(["joined"]);
  });

  test("rejoins when a keep-alive reports the session as unknown", async () => {
    await here.deliver({ type: "unknown" });
    expect(types()).toEqual(["joined"]);
  });

  test("rejoins when a message is refused, and then resends the message", async () => {
    const [refused, taken] = [await problemResponse("unknown-session").json(), here.responses.signal];
    here.responses.signal = () => {
      here.responses.signal = taken;
      return { refused: [{ index: 0, problem: refused }], unknown: [] };
    };
    here.client.send(await ada.dialMessage(ben.session, ROOM));
    await here.settled();
    expect(types()).toContain("joined");
    expect(messages().filter(({ type }) => type === "envelope")).toHaveLength(2);
    expect(problems()).toEqual([]);
  });

  test("rejoins with its latest peer announcement, which has its new name", async () => {
    const renamed = await ada.presence(ROOM, { seq: 1, name: "Ada L." });
    here.client.refresh(renamed);
    await hello();
    expect(here.joins.at(-1)?.presence).toEqual(renamed);
  });

  test("P25: rejoins with the signed genesis, whether it announced or received the genesis", async () => {
    const { record, networkId } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    here.client.announceGenesis(record);
    await here.settled();
    here.client.announceGenesis(record);
    await here.settled();
    expect(messages()).toEqual([{ type: "sealed", record }]);
    await hello();
    expect(here.joins.at(-1)?.record).toEqual(record);

    here = createSurroundings(() => emptyRoom());
    await here.client.join(await ada.presence(ROOM, { networkId }));
    await here.event({ type: "sealed", room: ROOM, revision: 4, record });
    await here.pass(10_000);
    await hello();
    expect(here.joins.at(-1)?.record).toEqual(record);
  });

  test("P25: sends a stored signed genesis with its first join", async () => {
    const { record, networkId } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    here = createSurroundings(() => emptyRoom());
    here.client.announceGenesis(record);
    await here.client.join(await ada.presence(ROOM, { networkId }));
    expect(here.joins.map((join) => join.record)).toEqual([record]);
  });

  test("P25: retries a join that fails with unknown-room if it got the signed genesis meanwhile", async () => {
    const { record } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    here = createSurroundings(() => emptyRoom([adas]));
    here.responses.join = () => {
      here.client.announceGenesis(record);
      here.responses.join = () => joinedResponse(emptyRoom([adas]));
      return problemResponse("unknown-room");
    };
    const joined = await here.client.join(adas);
    expect(joined.ok).toBe(true);
    expect(here.joins.map((join) => join.record)).toEqual([undefined, record]);
    expect(problems()).toEqual([]);
  });

  test("retries after unknown-room until the room is restored", async () => {
    here.responses.join = () => problemResponse("unknown-room");
    await hello();
    expect(problems()).toEqual([["join", "unknown-room"]]);
    here.responses.join = () => joinedResponse(room);
    await here.pass(1_000);
    expect(types()).toEqual(["problem", "joined"]);
  });

  test("reports a join that is refused as stale, and rejoins once it has a newer peer announcement", async () => {
    here.responses.join = () => problemResponse("stale");
    await hello();
    expect(problems()).toEqual([["join", "stale"]]);
    here.responses.join = () => joinedResponse(room);
    here.client.refresh(await ada.presence(ROOM, { seq: 7 }));
    await here.settled();
    expect(types()).toEqual(["problem", "joined"]);
  });

  test("discards buffered events from before a server restart", async () => {
    let answer = (): void => {};
    const restarted = new Promise<void>((resolve) => {
      answer = resolve;
    });
    here.responses.join = () => restarted.then(() => joinedResponse(emptyRoom([adas], 1)));
    await here.deliver({ type: "unknown" });
    await here.event({ type: "left", room: ROOM, revision: 101, session: ben.session, reason: "left", seats });
    await here.event({ type: "hello", boot: "00000002", sessions: [] });
    answer();
    await here.settled();
    await here.event({ type: "presence", room: ROOM, revision: 2, presence: bens, seats });
    expect(types()).toEqual(["joined", "presence", "seats"]);
  });

  test("joins once more if it has applied events from before a server restart", async () => {
    let answer = (): void => {};
    const restarted = new Promise<void>((resolve) => {
      answer = resolve;
    });
    here.responses.join = () => restarted.then(() => joinedResponse(emptyRoom([adas], 1)));
    await here.deliver({ type: "unknown" });
    await here.event({ type: "left", room: ROOM, revision: 101, session: ben.session, reason: "left", seats });
    answer();
    await here.settled();
    await here.event({ type: "hello", boot: "00000002", sessions: [ada.session] });
    await here.pass(1_000);
    await here.event({ type: "presence", room: ROOM, revision: 2, presence: bens, seats });
    expect(types().slice(-3)).toEqual(["joined", "presence", "seats"]);
    await here.event({ type: "hello", boot: "00000002", sessions: [ada.session] });
    await here.pass(10_000);
    expect(here.joins).toHaveLength(3);
  });

  test("rejoins only a few times a second if the loss repeats", async () => {
    for (let i = 0; i < 50; i++) {
      await here.deliver({ type: "unknown" });
      await here.pass(20);
    }
    expect(here.joins.length).toBeLessThan(8);
  });

  test("drops events and rejoins when its verification queue overflows", async () => {
    for (let n = 0; n < 2 * WAITING_MAX; n++) {
      const event = { type: "presence", room: ROOM, revision: 4 + n, presence: bens, seats };
      void here.deliver({ type: "event", path: "server", event });
    }
    await here.settled();
    expect(types().filter((type) => type === "seats")).toHaveLength(WAITING_MAX);
    expect([here.joins.length, types().includes("joined")]).toEqual([2, true]);
  });

  test("reports that a newer session has replaced it, and rejoins once that session is gone", async () => {
    const { join } = here.responses;
    here.responses.join = () => problemResponse("replaced");
    await here.event({ type: "left", room: ROOM, revision: 4, session: ada.session, reason: "replaced", seats });
    await here.pass(1_000);
    expect([problems()[0], types().includes("joined")]).toEqual([["join", "replaced"], false]);
    here.responses.join = join;
    await here.pass(15_000);
    expect(types()).toContain("joined");
  });

  test("emits offline and online as its stream and its requests fail and recover", async () => {
    await here.deliver({ type: "offline" });
    await here.deliver({ type: "offline" });
    await hello(ada.session);
    here.responses.signal = unreachable;
    here.client.send(await ada.dialMessage(ben.session, ROOM));
    await here.settled();
    here.responses.signal = () => ({ refused: [], unknown: [] });
    await here.pass(1_000);
    expect(types()).toEqual(["offline", "online", "offline", "online"]);
  });
});

describe("tabs of one browser", () => {
  const local = (event: unknown) => here.deliver({ type: "event", path: "local", event });

  beforeEach(async () => {
    here.responses.join = unreachable;
    await here.client.join(adas);
    here.told.length = 0;
  });

  test("discover each other while the server is down", async () => {
    expect(here.said).toEqual([{ type: "presence", presence: adas }]);
    await local({ type: "presence", room: ROOM, presence: bens });
    expect(here.told).toEqual([{ type: "presence", presence: bens, path: "local" }]);
  });

  test("exchange WebRTC signaling messages without the server", async () => {
    await local({ type: "presence", room: ROOM, presence: bens });
    const dialMessage = await ada.dialMessage(ben.session, ROOM);
    here.client.send(dialMessage);
    expect(here.said.at(-1)).toEqual({ type: "envelope", envelope: dialMessage });
    const back = await ben.dialMessage(ada.session, ROOM);
    await local({ type: "envelope", envelope: back });
    expect(here.told.at(-1)).toEqual({ type: "envelope", envelope: back, path: "local" });
    expect(here.signals).toEqual([]);
  });

  test("verify each other's messages like those of remote peers", async () => {
    await local({ type: "presence", room: ROOM, presence: { ...bens, name: "Mallory" } });
    await local({ type: "envelope", envelope: { ...(await ben.dialMessage(ada.session, ROOM)), seq: 9 } });
    await local({ type: "nonsense" });
    expect(types().filter((type) => type !== "problem")).toEqual([]);
  });

  test("treat a sibling tab as gone when the shared worker says so, not when the server does", async () => {
    here.responses.join = () => joinedResponse(emptyRoom());
    await hello();
    await local({ type: "presence", room: ROOM, presence: bens });
    await here.event({ type: "left", room: ROOM, revision: 1, session: ben.session, reason: "expired", seats });
    expect(types()).not.toContain("left");
    await local({ type: "left", room: ROOM, session: ben.session });
    expect(here.told.at(-1)).toEqual({ type: "left", session: ben.session, reason: "left", path: "local" });
    here.client.send(await ada.dialMessage(ben.session, ROOM));
    await here.settled();
    expect(messages().at(-1)?.type).toBe("envelope");
  });

  test("treat a sibling tab as gone when the shared worker says so, even after a server snapshot without that tab", async () => {
    here.responses.join = () => joinedResponse(emptyRoom());
    await hello();
    await local({ type: "presence", room: ROOM, presence: bens });
    await here.event({ type: "snapshot", snapshot: emptyRoom() });
    await local({ type: "left", room: ROOM, session: ben.session });
    expect(here.told.at(-1)).toEqual({ type: "left", session: ben.session, reason: "left", path: "local" });
  });

  test("trust the server that a sibling tab is gone, unless that tab has announced itself since the worker restarted", async () => {
    here.responses.join = () => joinedResponse(emptyRoom());
    await hello();
    await local({ type: "presence", room: ROOM, presence: bens });
    await here.deliver({ type: "stream", stream: "f".repeat(32) as typeof STREAM });
    here.client.send(await ada.dialMessage(ben.session, ROOM));
    await here.settled();
    expect(messages().at(-1)?.type).toBe("envelope");
    await local({ type: "presence", room: ROOM, presence: bens });
    await here.event({ type: "left", room: ROOM, revision: 1, session: ben.session, reason: "expired", seats });
    expect(types()).not.toContain("left");
    await here.deliver({ type: "stream", stream: STREAM });
    await here.event({ type: "left", room: ROOM, revision: 2, session: ben.session, reason: "expired", seats });
    expect(types()).toContain("left");
  });

  test("P25: share the signed genesis", async () => {
    const { record, networkId } = await foundTable(ROOM, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]);
    here.client.announceGenesis(record);
    const said = here.said.at(-1);
    if (said?.type !== "sealed") return expect.fail("the record is said");
    await local({ type: "sealed", room: ROOM, record: said.record });
    await local({ type: "sealed", room: ROOM, record: said.record });
    const told = here.told.filter(({ type }) => type === "sealed");
    expect(told).toEqual([{ type: "sealed", network: { record, networkId }, path: "local" }]);
  });
});
