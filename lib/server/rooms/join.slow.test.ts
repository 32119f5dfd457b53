/** Who gets in, who is bound to which stream, and how a room survives a server that forgot it (P25). */
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { Presence } from "@/lib/network/signaling/presence";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { type Server, START_MS, startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { CLOCK_AHEAD_MAX_MS } from "./join";

let server: Server;
let ada: Person;
let ben: Person;
let eve: Person;
const [ADAS, BENS, EVES] = [streamId(1), streamId(2), streamId(3)];
const observer = { role: "observer" } as const;

beforeAll(async () => {
  [ada, ben, eve] = await Promise.all([createPerson("Ada"), createPerson("Ben"), createPerson("Eve")]);
});
beforeEach(() => {
  server = startServer({ iceServers: '[{"urls":"stun:stun.example"}]' });
});

const codeOf = async (response: Response): Promise<string> => (response.ok ? "ok" : (await response.json()).code);

describe("joining a table on the signaling server", () => {
  test("returns the room, the seat and the ICE servers", async () => {
    const { code } = await server.room();
    const joined = await (await server.join(code, ADAS, await ada.presence(code))).json();
    expect(joined).toMatchObject({ seat: 0, iceServers: [{ urls: "stun:stun.example" }], room: { phase: "open" } });
    const second = await (await server.join(code, BENS, await ben.presence(code, observer))).json();
    expect(second).toMatchObject({ seat: null, room: { seats: [ada.seatKey], members: [{}, {}] } });
  });

  test("returns the server's own STUN URL, with the request's host name", async () => {
    const address = { "x-forwarded-for": "198.51.100.7" };
    for (const [headers, urls] of [
      [{ host: "table.example", ...address }, ["stun:table.example:3478"]],
      [{ host: "127.0.0.1:3000", "x-forwarded-host": "rt.example:8443", ...address }, ["stun:rt.example:3478"]],
    ] as const) {
      server.hub.stun = { address: "0.0.0.0", port: 3478 };
      const { code } = await server.room();
      const body = { stream: ADAS, presence: await ada.presence(code) };
      expect(await server.tell("join", body, { code, headers })).toMatchObject({ iceServers: [{ urls }] });
    }
  });

  test.each<[string, (presence: Presence) => Presence, string]>([
    ["has a bad signature", (presence) => ({ ...presence, name: "Mallory" }), "bad-signature"],
    ["has a small-order key", (presence) => ({ ...presence, session: "00".repeat(32) as SessionId }), "bad-key"],
    ["is malformed", (presence) => ({ ...presence, session: "zz" as SessionId }), "malformed"],
  ])("is refused if the join message %s", async (_what, change, problem) => {
    const { code } = await server.room();
    expect(await codeOf(await server.join(code, ADAS, change(await ada.presence(code))))).toBe(problem);
    expect(server.hub.rooms.get(code)?.room.members.size).toBe(0);
  });

  test.each([
    ["another version", { version: 2 }, "wrong-version"],
    ["a clock far ahead", { issuedAtMs: START_MS + CLOCK_AHEAD_MAX_MS + 1 }, "clock-off"],
    ["another network", { networkId: "00".repeat(32) as NetworkId }, "wrong-network"],
    ["another room", { room: "ZZZZZZZZ" }, "malformed"],
  ])("is refused with a specific error code if the join message has %s", async (_what, about, problem) => {
    const { code } = await server.room();
    expect(await codeOf(await server.join(code, ADAS, await ada.presence(code, about)))).toBe(problem);
  });

  test("is refused when all validator seats are taken, except as a non-voting peer", async () => {
    const { code } = await server.room({ seats: 1 });
    await server.join(code, ADAS, await ada.presence(code));
    expect(await codeOf(await server.join(code, BENS, await ben.presence(code)))).toBe("room-full");
    expect(await codeOf(await server.join(code, BENS, await ben.presence(code, observer)))).toBe("ok");
  });

  test("is rate-limited per session, across all addresses", async () => {
    const { code } = await server.room();
    const forged = { ...(await ada.presence(code)), name: "Mallory" };
    const responses: string[] = [];
    for (let asked = 0; asked < 301; asked++) {
      const headers = { "x-forwarded-for": `203.0.113.${asked % 250}` };
      const response = await server.ask("join", { stream: ADAS, presence: forged }, { code, headers });
      responses.push(await codeOf(response));
    }
    expect([responses[299], responses[300]]).toEqual(["bad-signature", "rate-limited"]);
  });
});

describe("a session is bound to one browser's event stream", () => {
  test("another browser that replays the session's signed join message is refused", async () => {
    const { code } = await server.room();
    const presence = await ada.presence(code);
    await server.join(code, ADAS, presence);
    expect(await codeOf(await server.join(code, EVES, presence))).toBe("foreign-session");
    expect(await codeOf(await server.join(code, ADAS, presence))).toBe("ok");
  });

  test("a newer join message signed by the session moves the session to another stream", async () => {
    const { code } = await server.room();
    await server.join(code, ADAS, await ada.presence(code));
    expect(await codeOf(await server.join(code, BENS, await ada.presence(code, { seq: 1 })))).toBe("ok");
    await server.join(code, EVES, await eve.presence(code));
    const stream = await server.listen(BENS);
    const dialMessage = await eve.dialMessage(ada.session, code, { issuedAtMs: START_MS });
    await server.signal(code, EVES, { type: "envelope", envelope: dialMessage });
    expect((await stream.nextOf("envelope")).envelope).toEqual(dialMessage);
  });

  test("a refused join binds the session to no stream", async () => {
    const { code } = await server.room({ seats: 1 });
    await server.join(code, ADAS, await ada.presence(code));
    await server.join(code, EVES, await eve.presence(code));
    expect(server.hub.rooms.get(code)?.streams.has(eve.session)).toBe(false);
  });
});

describe("P25: after a restart of the server", () => {
  const CODE = "ABCD2345";
  let record: SignedGenesis;
  let networkId: NetworkId;
  beforeAll(async () => {
    ({ record, networkId } = await foundTable(CODE, { params: PRESETS.live, genesisTimeMs: 7 }, [ada, ben]));
  });

  test("the first member that brings the signed genesis opens the room again", async () => {
    const presence = await ben.presence(CODE, { networkId });
    expect(await codeOf(await server.join(CODE, BENS, presence))).toBe("unknown-room");
    const joined = await (await server.join(CODE, BENS, presence, record)).json();
    expect(joined).toMatchObject({ seat: 1, room: { phase: "sealed", seats: [ada.seatKey, ben.seatKey] } });
    expect(await codeOf(await server.join(CODE, ADAS, await ada.presence(CODE, { networkId })))).toBe("ok");
  });

  test("a non-voting peer with the signed genesis can reopen the room, and other non-voting peers can then join", async () => {
    await server.join(CODE, ADAS, await ada.presence(CODE, observer), record);
    expect(await codeOf(await server.join(CODE, EVES, await eve.presence(CODE)))).toBe("room-sealed");
    expect(await codeOf(await server.join(CODE, EVES, await eve.presence(CODE, observer)))).toBe("ok");
  });

  test.each<[string, () => SignedGenesis, string]>([
    ["with a forged signature", () => ({ ...record, attempt: 1 }), "bad-record"],
    ["of another room", () => record, "bad-record"],
  ])("a signed genesis %s opens no room", async (what, change, problem) => {
    const code = what === "of another room" ? "ZZZZZZZZ" : CODE;
    const response = await server.join(code, ADAS, await ada.presence(code), change());
    expect(await codeOf(response)).toBe(problem);
    expect(server.hub.rooms.size).toBe(0);
  });

  test("if a forged genesis arrives first, members still join with the real genesis, and both are listed", async () => {
    const forged = await foundTable(CODE, { params: PRESETS.fast, genesisTimeMs: 8 }, [eve]);
    await server.join(CODE, EVES, await eve.presence(CODE), forged.record);
    expect(await codeOf(await server.join(CODE, ADAS, await ada.presence(CODE, { networkId })))).toBe("wrong-network");
    const joined = await (await server.join(CODE, ADAS, await ada.presence(CODE, { networkId }), record)).json();
    expect(joined).toMatchObject({ seat: 0, room: { records: [expect.any(String), expect.any(String)] } });
  });

  test("a forged genesis is refused in a room that this server created", async () => {
    const { code } = await server.room();
    const forged = await foundTable(code, { params: PRESETS.fast, genesisTimeMs: 8 }, [eve]);
    const response = await server.join(code, EVES, await eve.presence(code), forged.record);
    expect(await codeOf(response)).toBe("wrong-network");
    expect(server.hub.rooms.get(code)?.room.phase.type).toBe("open");
  });
});
