/** The room's rules as sentences. P25 line by line; what random histories do to it is in room.model.slow.test.ts. */
import { describe, expect, test } from "vitest";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { ROOM_OBSERVERS_MAX, ROOM_SEATS_MAX, ROOM_SESSIONS_MAX } from "./fields";
import { FOUNDING_MS } from "./founding";
import { PRESENCE_MS, ROOM_IDLE_MS } from "./members";
import { RECORDS_MAX } from "./messages";
import { roomStep } from "./room";
import { type Room, roomOfRecord, seatOfPresence, snapshotOf } from "./state";
import {
  agree,
  alive,
  begin,
  CODE,
  come,
  draftOf,
  leave,
  played,
  presenceOf,
  recordOf,
  room,
  START_MS,
  seatKeyOf,
  sessionOf,
  tick,
} from "./testing/roomFixtures";

const keys = (...who: readonly number[]) => who.map(seatKeyOf);
const types = (events: readonly { type: string }[]) => events.map(({ type }) => type);
const refusal = (from: Room, input: Parameters<typeof roomStep>[1], nowMs = START_MS) =>
  roomStep(from, input, nowMs, nowMs).refused?.code ?? null;

/** Three people, all seats taken, the first draft open. */
const founding = played(room(), [come(1), come(2), come(3)]).room;
const started = played(
  founding,
  [1, 2, 3].map((who) => agree(who, draftOf(founding))),
).room;

describe("before the table starts", () => {
  test("joiners take seats in the order they come", () => {
    const { room: lobby, events } = played(room(), [come(2), come(1)]);
    expect(lobby.seats).toEqual(keys(2, 1));
    expect(events.map((event) => event.type === "presence" && event.seats)).toEqual([keys(2), keys(2, 1)]);
    expect(events.map(({ revision }) => revision)).toEqual([1, 2]);
  });

  test("a non-voting peer takes no seat", () => {
    expect(played(room(), [come(1, { role: "observer" }), come(2)]).room.seats).toEqual(keys(2));
  });

  test("a seat is freed when its validator leaves or becomes a non-voting peer", () => {
    const lobby = played(room(), [come(1), come(2)]).room;
    expect(played(lobby, [leave(1)]).room.seats).toEqual(keys(2));
    expect(played(lobby, [come(1, { role: "observer", seq: 1 })]).room.seats).toEqual(keys(2));
  });

  test("a newer session with the same key takes over the seat, and the older session is reported as replaced", () => {
    const lobby = played(room(), [come(1), come(2)]).room;
    const reloaded = come(1, { session: sessionOf(1, 1), issuedAtMs: START_MS + 1 });
    const { room: next, events } = played(lobby, [reloaded]);
    expect(next.seats).toEqual(keys(1, 2));
    expect(next.members.has(sessionOf(1))).toBe(false);
    expect(events[0]).toMatchObject({ type: "left", session: sessionOf(1), reason: "replaced", seats: keys(1, 2) });
    expect(refusal(next, come(1, { seq: 5 }))).toBe("replaced");
  });

  test.each([
    ["vrfKey", { vrfKey: presenceOf(1).vrfKey }],
    ["vrfKey as own signing key", { vrfKey: seatKeyOf(2) }],
    ["signing key as vrfKey", { vrfKey: seatKeyOf(1) }],
  ])("P1: a joiner that reuses a key is refused: %s", (_what, about) => {
    expect(refusal(played(room(), [come(1)]).room, come(2, about))).toBe("key-taken");
  });

  test("a join with a stale sequence number is refused, also after its session has left", () => {
    const lobby = played(room(), [come(1, { seq: 4 })]).room;
    expect(refusal(lobby, come(1, { seq: 3 }))).toBe("stale");
    const empty = played(lobby, [leave(1)]).room;
    expect(refusal(empty, come(1, { seq: 4 }))).toBe("stale");
    expect(played(empty, [come(1, { seq: 5 })]).room.seats).toEqual(keys(1));
  });

  test("a session that timed out may rejoin with the same sequence number", () => {
    const silent = played(played(room(), [come(1, { seq: 4 })]).room, [tick], START_MS + PRESENCE_MS).room;
    expect(silent.seats).toEqual([]);
    expect(played(silent, [come(1, { seq: 4 })]).room.seats).toEqual(keys(1));
  });

  test("a member expires after 45 s of silence, and a member that repeats its join stays without causing an event", () => {
    const lobby = played(room(), [come(1), come(2)]).room;
    const later = played(lobby, [alive(1)], START_MS + PRESENCE_MS - 1).room;
    const renewed = played(later, [come(1)], START_MS + PRESENCE_MS - 1);
    expect(renewed.events).toEqual([]);
    const { room: next, events } = played(renewed.room, [tick], START_MS + PRESENCE_MS);
    expect(next.seats).toEqual(keys(1));
    expect(events).toMatchObject([{ type: "left", session: sessionOf(2), reason: "expired" }]);
  });

  test("a joiner that claims a network ID is refused with wrong-network", () => {
    expect(refusal(room(), come(1, { networkId: draftOf(founding).networkId }))).toBe("wrong-network");
  });

  test("a room at its limit of non-voting peers still admits a validator", () => {
    const crowd = Array.from({ length: ROOM_OBSERVERS_MAX }, (_, who) => come(100 + who, { role: "observer" }));
    const full = played(room(), crowd).room;
    expect(refusal(full, come(99, { role: "observer" }))).toBe("members-full");
    expect(refusal(full, come(1))).toBeNull();
    const seats = Array.from({ length: ROOM_SEATS_MAX }, (_, who) => come(who));
    const seated = played(room({ seatsMax: ROOM_SEATS_MAX }), [...crowd, ...seats]).room;
    expect([seated.members.size, seated.seats.length]).toEqual([ROOM_SESSIONS_MAX, ROOM_SEATS_MAX]);
  });
});

describe("P25: drafting and signing the genesis", () => {
  test("the draft is made at once when all seats are taken, with the keys in seat order", () => {
    const { draft } = snapshotOf(founding, START_MS) ?? {};
    expect(draft).toMatchObject({ attempt: 0, deadlineMs: START_MS + FOUNDING_MS });
    expect(draft?.genesis).toMatchObject({ roomCode: CODE, genesisTimeMs: START_MS, params: PRESETS.live });
    expect(draft?.genesis.validators.map(({ signingKey }) => signingKey)).toEqual(keys(1, 2, 3));
  });

  test("the draft's timeout is unaffected by changes of the wall clock", () => {
    const { room: dated } = [come(1), come(2), come(3)].reduce(
      (step, input) => roomStep(step.room, input, 1_000, START_MS),
      { room: room() },
    );
    expect(draftOf(dated)).toMatchObject({ deadlineMs: START_MS + FOUNDING_MS, genesis: { genesisTimeMs: START_MS } });
    const DAY_MS = 24 * 3_600_000;
    expect(roomStep(dated, tick, 1_000, START_MS + DAY_MS).events).toEqual([]);
    const late = roomStep(dated, tick, 1_000 + FOUNDING_MS, START_MS - DAY_MS);
    expect(types(late.events)).toContain("freed");
  });

  test("once all validators have signed the draft, the signed genesis is broadcast", () => {
    const { room: next, events } = played(
      founding,
      [1, 3, 2].map((who) => agree(who, draftOf(founding))),
    );
    expect(types(events)).toEqual(["acknowledged", "acknowledged", "acknowledged", "sealed"]);
    expect(snapshotOf(next, START_MS)).toMatchObject({ phase: "sealed", seats: keys(1, 2, 3), draft: null });
  });

  test("a signature counts only once, and only if it is for the current draft and from one of that draft's validators", () => {
    const once = played(founding, [agree(1, draftOf(founding))]).room;
    expect(played(once, [agree(1, draftOf(founding))]).events).toEqual([]);
    expect(refusal(founding, agree(9, draftOf(founding)))).toBe("wrong-attempt");
    expect(refusal(founding, agree(1, { ...draftOf(founding), attempt: 1 }))).toBe("wrong-attempt");
    const other = { ...draftOf(founding).genesis, name: "Another table" };
    expect(refusal(founding, agree(1, { attempt: 0, genesis: other }))).toBe("wrong-attempt");
    expect(refusal(room(), agree(1, draftOf(founding)))).toBe("wrong-attempt");
  });

  test("a validator that does not sign within 15 s loses its seat, and the next draft omits it", () => {
    const waiting = played(founding, [agree(1, draftOf(founding)), agree(3, draftOf(founding))]).room;
    expect(played(waiting, [tick], START_MS + FOUNDING_MS - 1).events).toEqual([]);
    const { room: next, events } = played(waiting, [tick], START_MS + FOUNDING_MS);
    expect(events).toMatchObject([
      { type: "freed", attempt: 0, seatKeys: keys(2), reason: "silent", seats: keys(1, 3) },
    ]);
    expect(next.members.has(sessionOf(2))).toBe(true);
    const again = played(next, [come(4)], START_MS + FOUNDING_MS).room;
    expect(draftOf(again).attempt).toBe(1);
    expect(draftOf(again).genesis.validators.map(({ signingKey }) => signingKey)).toEqual(keys(1, 3, 4));
  });

  test("a validator that lost its seat by not signing gets a seat again by rejoining with a higher sequence number", () => {
    const freed = played(founding, [tick], START_MS + FOUNDING_MS).room;
    expect(freed.seats).toEqual([]);
    expect(played(freed, [come(2)]).room.seats).toEqual([]);
    expect(played(freed, [come(2, { seq: 1 })]).room.seats).toEqual(keys(2));
  });

  test("a validator that leaves before signing loses its seat at once", () => {
    const { room: next, events } = played(founding, [agree(1, draftOf(founding)), leave(2)]);
    expect(types(events)).toEqual(["acknowledged", "left", "freed"]);
    expect(next).toMatchObject({ phase: { type: "open" }, attempt: 1, seats: keys(1, 3) });
  });

  test("a validator that reloads keeps its seat, and its signature still counts", () => {
    const reloaded = come(2, { session: sessionOf(2, 1), issuedAtMs: START_MS + 1 });
    const next = played(founding, [agree(2, draftOf(founding)), reloaded]).room;
    expect(next.phase).toMatchObject({ type: "sealing", draft: { attempt: 0 } });
    expect(played(next, [agree(1, draftOf(founding)), agree(3, draftOf(founding))]).room.phase.type).toBe("sealed");
  });

  test("no joiner gets a seat while a draft is open", () => {
    expect(refusal(founding, come(4))).toBe("room-full");
    const early = played(room(), [come(1), begin]).room;
    expect(refusal(early, come(2))).toBe("room-sealing");
    expect(refusal(early, come(2, { role: "observer" }))).toBeNull();
  });

  test("starting before all seats are taken drafts a genesis of the validators present, then another without those that do not sign", () => {
    const early = played(room(), [come(1), come(2), begin]).room;
    expect(draftOf(early).genesis.validators).toHaveLength(2);
    const second = played(early, [agree(1, draftOf(early)), tick], START_MS + FOUNDING_MS);
    expect(types(second.events)).toEqual(["acknowledged", "freed", "draft"]);
    expect(draftOf(second.room)).toMatchObject({ attempt: 1, genesis: { validators: [{ signingKey: seatKeyOf(1) }] } });
  });

  test("a request to start early is dropped when the lobby becomes empty", () => {
    const deserted = played(room(), [come(1), begin, leave(1)]).room;
    expect(played(deserted, [come(2)]).room.phase.type).toBe("open");
  });

  test.each([
    ["is refused without validators", 0, "fair", "too-few-seats"],
    ["is accepted with one validator", 1, "fair", null],
    ["is refused with one validator under the whitepaper's proposer selection", 1, "whitepaper", "too-few-seats"],
    ["is accepted with two validators under the whitepaper's proposer selection", 2, "whitepaper", null],
  ] as const)("a request to start before all seats are taken %s", (_, seats, delegation, code) => {
    const people = Array.from({ length: seats }, (_, who) => come(who));
    const lobby = played(room({ params: { ...PRESETS.live, delegation } }), people).room;
    expect(refusal(lobby, begin)).toBe(code);
  });

  test("the room accepts the signed genesis of one of its earlier drafts", () => {
    const first = draftOf(founding);
    const next = played(founding, [leave(2), come(4)]).room;
    expect(draftOf(next).attempt).toBe(1);
    const { room: started, events } = played(next, [recordOf(first)]);
    expect(types(events)).toEqual(["sealed"]);
    expect(snapshotOf(started, START_MS)).toMatchObject({ phase: "sealed", seats: keys(1, 2, 3) });
  });

  test("a signed genesis that this room never drafted is refused", () => {
    const forged = { attempt: 0, genesis: { ...draftOf(founding).genesis, genesisTimeMs: 5 } };
    expect(refusal(founding, recordOf(forged))).toBe("wrong-network");
    expect(refusal(room(), recordOf(forged))).toBe("wrong-network");
    const elsewhere = { attempt: 0, genesis: { ...draftOf(founding).genesis, roomCode: "ZZZZ9999" } };
    expect(refusal(founding, recordOf(elsewhere))).toBe("bad-record");
  });
});

describe("after the table has started", () => {
  const { networkId, genesis } = draftOf(founding);
  const another = (time: number) => ({ attempt: 0, genesis: { ...genesis, genesisTimeMs: time } });

  test("a seat stays reserved for its genesis key while the validator is away", () => {
    const away = played(started, [leave(2)]).room;
    expect(snapshotOf(away, START_MS)?.seats).toEqual(keys(1, 2, 3));
    expect(refusal(away, come(4))).toBe("room-sealed");
    expect(refusal(away, come(4, { role: "observer" }))).toBeNull();
    const back = presenceOf(2, { seq: 1, networkId });
    expect(seatOfPresence(played(away, [{ type: "presence", presence: back }]).room, back)).toBe(1);
  });

  test("a validator is refused if its VRF key differs from the genesis", () => {
    expect(refusal(played(started, [leave(2)]).room, come(2, { seq: 1, vrfKey: seatKeyOf(9) }))).toBe("room-sealed");
  });

  test("a session with another network ID is refused", () => {
    expect(refusal(started, come(7, { role: "observer", networkId: "00".repeat(32) as NetworkId }))).toBe(
      "wrong-network",
    );
  });

  test("if the room receives a second signed genesis, it lists both, but keeps the validators of the first", () => {
    const { room: two, events } = played(started, [recordOf(another(5))]);
    expect(types(events)).toEqual(["sealed"]);
    expect(snapshotOf(two, START_MS)).toMatchObject({ seats: keys(1, 2, 3), records: [{ genesis }, another(5)] });
    expect(played(two, [recordOf(another(5))]).events).toEqual([]);
  });

  test("at its limit of signed geneses, the room evicts a genesis that no member uses, but never the first", () => {
    const crowded = played(
      started,
      Array.from({ length: RECORDS_MAX - 1 }, (_, i) => recordOf(another(i))),
    ).room;
    const last = played(crowded, [recordOf(another(99))]).room;
    const times = snapshotOf(last, START_MS)?.records.map((record) => record.genesis.genesisTimeMs);
    expect(times).toEqual([START_MS, 1, 2, 3, 4, 5, 6, 99]);
  });

  test("another request to start is refused", () => {
    expect(refusal(started, begin)).toBe("room-sealed");
  });

  test("the room closes 24 h after its last member left, and the signed genesis reopens it", () => {
    const empty = played(started, [leave(1), leave(2), leave(3)]).room;
    expect(played(empty, [tick], START_MS + ROOM_IDLE_MS - 1).room.phase.type).toBe("sealed");
    const closed = played(empty, [tick], START_MS + ROOM_IDLE_MS).room;
    expect(snapshotOf(closed, START_MS)).toBeUndefined();
    expect(refusal(closed, come(1, { seq: 1 }))).toBe("room-closed");
    expect(refusal(closed, begin)).toBe("room-closed");
    const again = played(closed, [recordOf({ attempt: 0, genesis }), come(1, { seq: 1, networkId })]).room;
    expect(snapshotOf(again, START_MS)).toMatchObject({ phase: "sealed", seats: keys(1, 2, 3) });
  });

  test("a server that has lost the room restores it from a member's signed genesis", () => {
    const input = recordOf({ attempt: 0, genesis });
    if (input.type !== "record") throw new Error("a record");
    const revived = roomOfRecord(input.proven, START_MS);
    expect(snapshotOf(revived, START_MS)).toMatchObject({ code: CODE, phase: "sealed", seats: keys(1, 2, 3) });
    expect(refusal(revived, come(2, { networkId }))).toBeNull();
    expect(refusal(revived, come(4))).toBe("room-sealed");
  });
});
