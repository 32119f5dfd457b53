/** The doors: what goes out comes in again, and whatever else comes in is refused with its place. */
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { toHex } from "@/lib/base/bytes";
import { PRESETS } from "@/lib/protocol/chain/params";
import { type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import { serverEventSchema } from "./events";
import { parse } from "./fields";
import { readIceServers } from "./ice";
import { BODY_BYTES_MAX, createRoomSchema, joinSchema, signalSchema, snapshotSchema, toJson } from "./messages";
import { snapshotOf } from "./state";
import { createPerson, foundTable } from "./testing/fixtures";
import { agree, come, draftOf, played, presenceOf, room, START_MS } from "./testing/roomFixtures";

let record: SignedGenesis;
beforeAll(async () => {
  const people = await Promise.all(Array.from({ length: 17 }, (_, seat) => createPerson(`Seat ${seat}`)));
  ({ record } = await foundTable("ABCD2345", { params: PRESETS.live, genesisTimeMs: 7 }, people));
});

const detail = (result: { ok: boolean; error?: { detail: string } }) => result.error?.detail;

describe("a JSON round trip preserves", () => {
  const lobby = played(room({ seatsMax: 2 }), [come(1), come(3, { role: "observer" })]);
  const founding = played(lobby.room, [come(2)]);
  const started = played(founding.room, [agree(1, draftOf(founding.room)), agree(2, draftOf(founding.room))]);

  test.each([lobby, founding, started].map((step) => [step.room.phase.type, step] as const))(
    "the snapshot and the events of a room whose phase is '%s'",
    (_phase, { room: current, events }) => {
      const snapshot = snapshotOf(current, START_MS) ?? expect.fail("the room is open");
      const json = JSON.parse(JSON.stringify(toJson(snapshotSchema, snapshot)));
      expect(parse(snapshotSchema, json)).toEqual({ ok: true, value: snapshot });
      for (const event of events) {
        const sent = JSON.parse(JSON.stringify(toJson(serverEventSchema, event)));
        expect(parse(serverEventSchema, sent)).toEqual({ ok: true, value: event });
      }
    },
  );
});

describe("the request body of POST /api/rooms", () => {
  test("has defaults", () => {
    expect(parse(createRoomSchema, {})).toEqual({ ok: true, value: { seats: 4, preset: "live", api: false } });
    // A name is taken in the one form that is signed, and none can be seen of a blank one.
    const named = (name: string) => parse(createRoomSchema, { name });
    expect(named(" Ame\u0301lie ")).toMatchObject({ ok: true, value: { name: "Am\u00e9lie" } });
    for (const blank of ["", " ", "\u200b", "\u3164", "\u2800"])
      expect(named(blank)).toMatchObject({ ok: true, value: { name: undefined } });
  });

  test.each<[unknown, string]>([
    [null, "body: want object"],
    [[], "body: want object"],
    [{ seats: 0 }, "body.seats: want at least 1"],
    [{ seats: 65 }, "body.seats: want at most 64"],
    [{ seats: "4" }, "body.seats: want number"],
    [JSON.parse('{"seats": 1e400}'), "body.seats: want number"],
    [{ seats: 2.5 }, "body.seats: want int"],
    [{ preset: "slow" }, "body.preset: want one of fast, live, steady, lecture, whitepaper"],
    [{ params: { roundMs: 249 } }, "body.params.roundMs: want at least 250"],
    [{ params: { rounds: 1 } }, 'body.params: got "rounds", want no such field'],
    [{ name: "я".repeat(41) }, "body.name: got a name of 41 characters, want at most 40"],
    [{ name: 7 }, "body.name: got a number, want a name"],
    [JSON.parse('{"__proto__": {"seats": 1}}'), 'body: got "__proto__", want no such field'],
    [{ constructor: 1 }, 'body: got "constructor", want no such field'],
  ])("%j is refused with the error “%s”", (body, why) => {
    expect(detail(parse(createRoomSchema, body))).toBe(why);
  });
});

describe("a signed genesis in hexadecimal", () => {
  const join = (text: string) => detail(parse(joinSchema.shape.record, text));

  test.each([
    ["is no hexadecimal", "xyz", "body: want lower-case hexadecimal"],
    ["is no record", "00", "body: got 1 bytes that are no signed genesis"],
    ["is too long", "00".repeat(29_000), "body: want at most 57344"],
  ])("that %s is refused", (_what, text, why) => {
    expect(join(text)).toContain(why);
  });

  test("of a full table with the longest names is accepted, and fits into a request body", () => {
    const { genesis, acknowledgements } = record;
    const name = "नि".repeat(40);
    const filled = <T>(few: readonly T[]) =>
      Array.from({ length: SEATS_MAX }, (_, seat) => few[seat % few.length] as T);
    const validators = filled(genesis.validators).map((validator) => ({ ...validator, name }));
    const full = {
      ...record,
      genesis: { ...genesis, name, validators },
      acknowledgements: filled(acknowledgements),
    };
    const sent = toHex(signedGenesisCodec.encode(full));
    expect(parse(joinSchema.shape.record, sent)).toEqual({ ok: true, value: full });
    const presence = presenceOf(1, { name });
    expect(JSON.stringify({ stream: "0".repeat(32), presence, record: sent }).length).toBeLessThan(BODY_BYTES_MAX);
  });
});

test("no JSON value makes a message parser throw", () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      for (const schema of [createRoomSchema, joinSchema, signalSchema, serverEventSchema])
        expect(["ok", "malformed"]).toContain(codeOf(parse(schema, value)));
    }),
  );
});

test("a batch must have 1 to 32 messages", () => {
  const message = { type: "start", starter: "00".repeat(16) };
  const batch = (length: number) => ({ stream: "00".repeat(16), messages: Array.from({ length }, () => message) });
  expect([0, 1, 32, 33].map((length) => codeOf(parse(signalSchema, batch(length))))).toEqual([
    "malformed",
    "ok",
    "ok",
    "malformed",
  ]);
});

describe("ICE_SERVERS", () => {
  test.each([
    [undefined, []],
    ["", []],
    ['[{"urls":"stun:stun.example:3478"}]', [{ urls: "stun:stun.example:3478" }]],
    ['[{"urls":"stuns:[2001:db8::5]:65535"}]', [{ urls: "stuns:[2001:db8::5]:65535" }]],
    [
      '[{"urls":"turn:192.0.2.1:1?transport=tcp","username":"u","credential":"c"}]',
      [{ urls: "turn:192.0.2.1:1?transport=tcp", username: "u", credential: "c" }],
    ],
    [
      '[{"urls":["turn:t.example","turns:t.example"],"username":"u","credential":"c"}]',
      [{ urls: ["turn:t.example", "turns:t.example"], username: "u", credential: "c" }],
    ],
  ])("set to %j is accepted and parsed", (text, servers) => {
    expect(readIceServers(text)).toEqual({ ok: true, value: servers });
  });

  test.each([
    ["[", "is not JSON"],
    ["{}", "want array"],
    ['[{"urls":"http://stun.example"}]', "body.0.urls"],
    ['[{"urls":"stun:a","password":"b"}]', '"password"'],
    ['[{"urls":"turn:turn.example"}]', '"turn:turn.example" without a username and a credential'],
    ['[{"urls":"turn:turn.example","username":"u"}]', "without a username and a credential"],
    ['[{"urls":"turns:turn.example","username":"","credential":"c"}]', "without a username and a credential"],
    ['[{"urls":["stun:a","turn:b"]}]', '"turn:b" without'],
    ['[{"urls":"stun:a"},{"urls":"stun:a:65536"}]', "port 65536"],
    ['[{"urls":"stun:a:0"}]', "port 0"],
    ['[{"urls":"stun:a:"}]', '"stun:a:", want'],
    ['[{"urls":"stun:a:http"}]', '"stun:a:http", want'],
    ['[{"urls":"stun://a"}]', '"stun://a", want'],
    ['[{"urls":"stun:2001:db8::5"}]', '"stun:2001:db8::5", want'],
    ['[{"urls":"stun:a?transport=udp"}]', '"stun:a?transport=udp", want'],
    ['[{"urls":"turn:a?transport=tls","username":"u","credential":"c"}]', '"turn:a?transport=tls", want'],
    ['[{"urls":"turn:u@a","username":"u","credential":"c"}]', '"turn:u@a", want'],
  ])("%j is refused with the reason", (text, why) => {
    const read = readIceServers(text);
    expect(read).toMatchObject({ ok: false, error: { code: "misconfigured" } });
    expect(detail(read)).toContain(why);
  });
});

const codeOf = (result: ReturnType<typeof parse>): string => (result.ok ? "ok" : result.error.code);
