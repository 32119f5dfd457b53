import { describe, expect, test } from "vitest";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { isQuorumLinked, linksSchema, type SeatLinks, unlinkedPairs } from "./links";
import { roomStep } from "./room";
import { linkageOf } from "./state";
import {
  agree,
  begin,
  come,
  draftOf,
  leave,
  played,
  room,
  START_MS,
  seatKeyOf,
  sessionOf,
} from "./testing/roomFixtures";

/** Seats by letter; each says whom it is linked with, or nothing at all. */
const seatsOf = (words: Readonly<Record<string, string | null>>): readonly SeatLinks[] =>
  Object.entries(words).map(([seat, links]) => ({
    seatKey: seat as PublicKey,
    links: links === null ? null : (links.split("") as PublicKey[]),
  }));

describe("P25: the check that a quorum of validators is connected", () => {
  test.each<[boolean, string, Record<string, string | null>]>([
    [true, "a single validator", { a: "" }],
    [false, "two validators without a link", { a: "", b: "" }],
    [true, "two linked validators", { a: "b", b: "a" }],
    [false, "two validators whose link only one of them reports", { a: "b", b: "" }],
    [true, "three linked validators of four", { a: "bc", b: "ac", c: "ab", d: "" }],
    [true, "four validators with one missing link", { a: "bcd", b: "acd", c: "ab", d: "ab" }],
    [false, "four validators in two pairs", { a: "b", b: "a", c: "d", d: "c" }],
    [false, "four validators in a star", { a: "bcd", b: "a", c: "a", d: "a" }],
    [
      false,
      "seven validators, partitioned into four and three",
      { a: "bcd", b: "acd", c: "abd", d: "abc", e: "fg", f: "eg", g: "ef" },
    ],
    [true, "four validators that never report links", { a: null, b: null, c: null, d: null }],
    [
      true,
      "three validators that never report links and one that reports having none",
      { a: null, b: null, c: null, d: "" },
    ],
    [
      false,
      "one validator that never reports links and three that report having none",
      { a: null, b: "", c: "", d: "" },
    ],
  ])("returns %s for %s", (isLinked, _what, words) => expect(isQuorumLinked(seatsOf(words))).toBe(isLinked));

  test("missing links are listed as pairs of seats", () =>
    expect(unlinkedPairs(seatsOf({ a: "bc", b: "a", c: "a", d: null }))).toEqual([
      [0, 3],
      [1, 2],
      [1, 3],
      [2, 3],
    ]));
});

const reporting = (who: number) => ({ ...come(who), reports: true }) as ReturnType<typeof come>;
const linked = (who: number, ...others: readonly number[]) =>
  ({ type: "links", session: sessionOf(who), seats: others.map(seatKeyOf) }) as const;

describe("P25: a table of three", () => {
  const full = played(room(), [reporting(1), reporting(2), reporting(3)]).room;

  test("does not start while its validators have no links", () => {
    expect(full.phase.type).toBe("open");
    expect(linkageOf(full)?.unlinked).toEqual([
      [0, 1],
      [0, 2],
      [1, 2],
    ]);
  });

  test("starts when the last link is reported by both of its ends", () => {
    const almost = played(full, [linked(1, 2, 3), linked(2, 1, 3), linked(3, 1)]).room;
    expect(almost.phase.type).toBe("open");
    const drafted = played(almost, [linked(3, 1, 2)]).room;
    expect(drafted.phase.type).toBe("sealing");
    const started = played(
      drafted,
      [1, 2, 3].map((who) => agree(who, draftOf(drafted))),
    ).room;
    expect([started.phase.type, linkageOf(started)]).toEqual(["sealed", undefined]);
  });

  test("that is started early reports that it is starting, and waits for its links", () => {
    const started = played(room(), [reporting(1), reporting(2), begin]).room;
    expect([started.phase.type, linkageOf(started)?.starting]).toEqual(["open", true]);
    expect(played(started, [linked(1, 2), linked(2, 1)]).room.phase.type).toBe("sealing");
  });

  test("starts at once with tabs that never report links", () =>
    expect(played(room(), [come(1), come(2), come(3)]).room.phase.type).toBe("sealing"));

  test("ignores a link report from a session that has left", () => {
    const { room: after, refused } = roomStep(played(full, [leave(3)]).room, linked(3, 1, 2), START_MS, START_MS);
    expect([after.seats.length, refused]).toEqual([2, null]);
  });
});

test("a link report lists at most 64 seats", () => {
  const report = {
    type: "links",
    session: sessionOf(1),
    seats: Array.from({ length: 65 }, (_, who) => seatKeyOf(who)),
  };
  expect(linksSchema.safeParse(report).success).toBe(false);
  expect(linksSchema.safeParse({ ...report, seats: report.seats.slice(1) }).success).toBe(true);
});
