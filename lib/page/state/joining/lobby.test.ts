import { describe, expect, test } from "vitest";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import type { PageState } from "@/lib/page/state/pageSession";
import { initialPageState } from "@/lib/page/state/testing/pageState";
import { userErrorOf } from "@/lib/trace/texts/userError";
import type { Self } from "@/lib/validator/session/state";
import { describePractice, distinctName, lobbyOf, withoutHost } from "./lobby";

const members = [0, 1, 2].map(memberOf);
const keys = members.flatMap(({ seatKey }) => (seatKey === null ? [] : [seatKey]));
const room = { seatsMax: 4 } as NonNullable<PageState["room"]>;
const stateOf = (changes: Partial<PageState>): PageState => ({
  ...initialPageState("7QK4MZ2X", "Ada", null),
  room,
  members,
  lobbySeats: keys,
  ...changes,
});

const linkageOf = (...unlinked: [number, number][]) => ({ seats: keys, unlinked, starting: false });
const selfOf = (seat: number): Self => ({
  session: "",
  signingKey: keys[seat] ?? null,
  purpose: "seat",
  why: null,
  durable: true,
  overPlainHttp: false,
});

describe("the lobby", () => {
  test("has a place for every seat, taken in order", () => {
    const { seats, takenCount } = lobbyOf(stateOf({}));
    expect(seats.map(({ taken }) => taken?.name ?? null)).toEqual(["Ada", "Ben", "Cai", null]);
    expect(takenCount).toBe(3);
  });

  test("offers no free seats once the table has started", () => {
    const { seats, takenCount } = lobbyOf(stateOf({ room: { ...room, phase: "sealed" } }));
    expect([seats.length, takenCount]).toEqual([3, 3]);
  });

  test("marks this tab's seat, and the extra validators that run inside a page", () => {
    const self = selfOf(1);
    const practising = members.map((member, seat) => (seat === 2 ? { ...member, name: "Cai (practice)" } : member));
    const { seats } = lobbyOf(stateOf({ self, members: practising }));
    expect(seats.map(({ taken }) => [taken?.isSelf, taken?.isPractice])).toEqual([
      [false, false],
      [true, false],
      [false, true],
      [undefined, undefined],
    ]);
  });

  test("lets the earliest joiner start the table, not counting extra validators that run inside a page", () => {
    const selfAt = (seat: number) => ({ signingKey: keys[seat] ?? null }) as NonNullable<PageState["self"]>;
    const mayStart = (changes: Partial<PageState>) =>
      [0, 1].map((at) => lobbyOf(stateOf({ self: selfAt(at), ...changes })).mayStart);
    expect(mayStart({})).toEqual([true, false]);
    expect(mayStart({ lobbySeats: keys.slice(1) })).toEqual([false, true]);
    expect(mayStart({ members: members.map((member, seat) => ({ ...member, practice: seat === 0 })) })).toEqual([
      false,
      true,
    ]);
  });

  test.each<[number, number, string]>([
    [3, 1, "Starts the table with Ada, you, Cai and 1 practice validator. It runs"],
    [1, 3, "Starts the table with Ada and 3 practice validators. They run"],
    [0, 4, "Starts the table with 4 practice validators. They run"],
    [1, 1, "It runs in this page, and returns with it."],
  ])(
    "with %i of the seats taken, explains what filling %i more with in-page validators will do",
    (taken, more, words) => {
      const lobby = lobbyOf(stateOf({ self: selfOf(1), lobbySeats: keys.slice(0, taken) }));
      expect(describePractice(lobby, more).startsWith(words)).toBe(true);
    },
  );

  test.each<[string, Partial<PageState>]>([
    ["3 of 4 seats taken. The table starts when the last one is.", {}],
    ["1 of 4 seats taken. The table starts when all are.", { lobbySeats: keys.slice(0, 1) }],
    ["Starting the table: Ben and Cai still have to sign.", { acknowledged: [0] }],
    ["Starting the table: Cai still has to sign.", { acknowledged: [0, 1] }],
    ["All validators have signed. The table is starting.", { acknowledged: [0, 1, 2] }],
    [
      "Ben did not respond while the table was starting. 2 of 4 seats taken. The table starts when all are.",
      { freed: { names: ["Ben"], reason: "silent" }, lobbySeats: keys.slice(0, 2) },
    ],
    [
      "A validator left while the table was starting. 3 of 4 seats taken. The table starts when the last one is.",
      { freed: { names: [], reason: "left" } },
    ],
    [
      "All seats are taken. The table starts when all 3 are connected to each other.",
      { room: { ...room, seatsMax: 3 }, linkage: linkageOf([0, 1]) },
    ],
    [
      "An early start was requested. The table starts when both are connected to each other.",
      { lobbySeats: keys.slice(0, 2), linkage: { ...linkageOf([0, 1]), starting: true } },
    ],
    ["3 of 4 seats taken. The table starts when the last one is.", { linkage: linkageOf([0, 1]) }],
    ["The table is running, and this tab is joining it.", { room: { ...room, phase: "sealed" } }],
  ])("shows the status: %s", (sentence, changes) => expect(lobbyOf(stateOf(changes)).sentence).toBe(sentence));

  test.each<[string, string | null, Partial<PageState>]>([
    ["shows no connection warning before connections are reported", null, {}],
    ["shows no connection warning if all validators are connected", null, { linkage: linkageOf() }],
    [
      "names two validators that cannot connect to each other",
      "Ada has no connection with Ben.",
      { linkage: linkageOf([0, 1]) },
    ],
    [
      "lists each missing connection, and calls this tab's validator “You”",
      "You have no connection with Ben. Ben has no connection with Cai.",
      { self: selfOf(0), linkage: linkageOf([0, 1], [1, 2]) },
    ],
    [
      "names a validator that cannot reach two others in one sentence",
      "Cai has no connection with Ada and Ben.",
      { linkage: linkageOf([0, 2], [1, 2]) },
    ],
    [
      "shows no connection warning once the genesis is being signed",
      null,
      { linkage: linkageOf([0, 1]), acknowledged: [] },
    ],
    // Links to a validator that has left are not reported as missing.
    [
      "shows no connection warning about a validator that has left",
      null,
      { linkage: linkageOf([0, 1]), lobbySeats: keys.slice(1) },
    ],
  ])("%s", (_, words, changes) => {
    const { unreached } = lobbyOf(stateOf(changes));
    expect(unreached?.split(" The tabs keep trying")[0] ?? null).toBe(words);
  });

  test("suggests another network only if WebRTC is available and the server is reachable", () => {
    const relayUse = { sessions: [], error: "The relay is off." };
    const wordsOf = (changes: Partial<PageState>) =>
      lobbyOf(stateOf({ linkage: linkageOf([0, 1]), relayUse, ...changes })).unreached;
    expect(wordsOf({})).toMatch(/The relay is off\. Another network may help\. A tab that was closed/);
    expect(wordsOf({ trouble: userErrorOf("no-webrtc", "") })).toBe(
      "Ada has no connection with Ben. The relay is off.",
    );
    expect(wordsOf({ online: false })).toBe("Ada has no connection with Ben.");
  });

  test.each<[string, number, "away" | "gone", Partial<PageState>, string, boolean]>([
    [
      "tells the first joiner to wait a minute before starting the table if the host has just left",
      0,
      "away",
      {},
      "The host is away. After a minute, you can start the table.",
      false,
    ],
    [
      "lets the first joiner start the table once the host has been away for a minute",
      0,
      "gone",
      {},
      "The host has been away for a minute, so you can start the table.",
      true,
    ],
    [
      "tells the second joiner who can start the table once the host has been away for a minute",
      1,
      "gone",
      {},
      "The host has been away for a minute, so Ada can start the table.",
      false,
    ],
    [
      "does not offer to start a full table while the host is away",
      0,
      "gone",
      { room: { ...room, seatsMax: 3 } },
      "The host is away.",
      false,
    ],
    [
      "does not offer to start an invitation-only table while the host is away",
      0,
      "gone",
      { room: { ...room, byInvitation: true } },
      "The host is away. Only the host can admit joiners.",
      false,
    ],
  ])("%s", (_, seat, presence, changes, words, isOffered) => {
    expect(withoutHost(lobbyOf(stateOf({ self: selfOf(seat), ...changes })), presence)).toEqual({ words, isOffered });
  });

  test("is empty until the server responds", () => {
    expect(lobbyOf(stateOf({ room: null, lobbySeats: [], members: [] })).seats).toEqual([]);
  });
});

test("if two validators have the same generated name, the later is renamed; a typed name is kept", () => {
  const renamed = (name: string, seat: number) =>
    distinctName(stateOf({ name, self: selfOf(seat), members: members.map((it) => ({ ...it, name })) }), () => 0);
  expect([0, 1].map((seat) => renamed("Amber Badger", seat))).toEqual([null, "Brisk Crane"]);
  expect(renamed("Grace", 1)).toBeNull();
});

test("in a small room, a generated name that shares a word with an earlier seat's is replaced", () => {
  const renamed = (name: string, earlier: string) => {
    const named = members.map((it, seat) => ({ ...it, name: seat === 1 ? name : earlier }));
    return distinctName(stateOf({ name, self: selfOf(1), members: named }), () => 0);
  };
  expect(renamed("Keen Vole", "Keen Finch")).toBe("Amber Badger");
  expect(renamed("Keen Vole", "Open Vole")).toBe("Amber Badger");
  expect(renamed("Keen Vole", "Open Finch")).toBeNull();
});

test("a name that a tab has brought from its last table is replaced only if an earlier seat has the same name", () => {
  const renamed = (earlier: string) => {
    const named = members.map((it, seat) => ({ ...it, name: seat === 1 ? "Keen Vole" : earlier }));
    return distinctName(stateOf({ name: "Keen Vole", self: selfOf(1), members: named }), () => 0, "Keen Vole");
  };
  expect(renamed("Keen Finch")).toBeNull();
  expect(renamed("Keen Vole")).toBe("Amber Badger");
});

test("a newcomer keeps the name that its request for a seat carries", () => {
  const named = members.map((it) => ({ ...it, name: "Keen Finch" }));
  const lobby = stateOf({ name: "Keen Vole", self: selfOf(1), members: named });
  const started = { ...lobby, room: lobby.room && { ...lobby.room, phase: "sealed" as const } };
  expect([lobby, started].map((state) => distinctName(state, () => 0))).toEqual(["Amber Badger", null]);
});
