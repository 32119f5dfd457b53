import { describe, expect, test } from "vitest";
import { memberOf } from "@/lib/network/signaling/testing/samples";
import { describeVoting, votingOf } from "@/lib/page/selectors/quorum";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { afterLeaving } from "@/lib/trace/phase";
import { block, counted, drawn, entered, heard, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { describeBrowser, describeSpare, healthOf, rosterOf } from "./roster";

const HEARSAY = { members: [0, 1, 2, 3].map(memberOf), online: true };
const sessionOf = (seat: number) => hexId(0x50 + seat);
const linkedTo = (...seats: number[]) => seats.map(peerUp);

describe("the validator list", () => {
  test("tells where each validator runs, as far as this browser knows", () => {
    const view = viewOf([...linkedTo(1, 2)]);
    const wheres = (local: ReadonlySet<string> | null) => rosterOf(view, HEARSAY, local).map(({ where }) => where);
    expect(wheres(new Set([sessionOf(1)]))).toEqual(["you", "this browser", "elsewhere", "unknown"]);
    expect(wheres(null)).toEqual(["you", "unknown", "unknown", "unknown"]);
  });

  test("P12: derives a peer's head from its verified votes, and shows no head if it never voted", () => {
    const view = viewOf([
      entered(),
      { type: "final", block: block(1), synced: false },
      { type: "final", block: block(2), synced: false },
      { ...counted("attest", 1), height: 3 } as TraceFact,
      counted("attest", 2),
    ]);
    expect(rosterOf(view, HEARSAY, null).map(({ head, lag }) => [head, lag])).toEqual([
      [2, 0],
      [2, 0],
      [0, 2],
      [null, null],
    ]);
  });

  test("counts a connected but silent local validator as in this browser, but not as online", () => {
    const view = viewOf([...linkedTo(1, 2, 3), entered(), { type: "pass", ms: 7_000 }, heard(2)]);
    const rows = rosterOf(view, HEARSAY, new Set([1, 3].map(sessionOf)));
    expect(rows.map(({ status }) => status)).toEqual(["validating", "not voting", "connected", "not voting"]);
    const health = healthOf(view, votingOf({ view, ...HEARSAY }), rows, new Set([1, 3].map(sessionOf)));
    expect(health).toMatchObject({ seats: [0, 2], spare: -1, here: { all: 3, online: 1 } });
  });

  test("shows each validator's role in the round", () => {
    const view = viewOf([entered(), drawn(2), counted("attest", 1), counted("nullify", 3)]);
    expect(rosterOf(view, HEARSAY, null).map(({ role }) => role)).toEqual([
      "committed",
      "attested",
      "must propose",
      "voted to give up",
    ]);
  });
});

describe("the remaining fault tolerance", () => {
  const healthWith = (seats: readonly number[], local: readonly number[] | null) => {
    const view = viewOf(linkedTo(...seats));
    const sessions = local === null ? null : new Set(local.map(sessionOf));
    return healthOf(view, votingOf({ view, ...HEARSAY }), rosterOf(view, HEARSAY, sessions), sessions);
  };

  test.each([
    [[1, 2, 3], [1, 2], "can lose 1 more", "3 of 4 seats are in this browser: the table stops if this browser closes"],
    [[1, 2, 3], [], "can lose 1 more", "1 of 4 seats is in this browser: the table continues if this browser closes"],
    [[1, 2], [], "can lose none", "1 of 4 seats is in this browser: the table stops if this browser closes"],
    [
      [1],
      [1],
      "1 more is needed: the table waits",
      "2 of 4 seats are in this browser: the table stops if this browser closes",
    ],
    [[], null, "2 more are needed: the table waits", null],
  ] as const)(
    "is shown as $2 if this validator, one of four, is connected to the validators %j (of which in this browser: %j)",
    (seats, local, spare, browser) => {
      const health = healthWith(seats, local);
      expect([describeSpare(health), describeBrowser(health)]).toEqual([spare, browser]);
    },
  );

  test("is unknown to a tab that has left, which counts nobody", () => {
    const known = { view: afterLeaving(viewOf([entered(), ...linkedTo(1, 2, 3)])), members: [], online: null };
    const rows = rosterOf(known.view, known, null);
    const health = healthOf(known.view, votingOf(known), rows, null);
    expect([describeVoting(health), describeSpare(health)]).toEqual(["Left", "other validators' status unknown"]);
    expect(rows.map(({ status }) => status)).toEqual(["left", "unknown", "unknown", "unknown"]);
  });

  test("in a non-voting tab counts the validators that the server lists, or only the tab's peers if the server is down", () => {
    const view = viewOf([peerUp(1), peerUp(2)], { seat: null });
    const health = healthOf(view, votingOf({ view, ...HEARSAY }), rosterOf(view, HEARSAY, null), null);
    expect([health.seats.length, describeSpare(health)]).toEqual([4, "can lose 1 more"]);
    const alone = healthOf(
      view,
      votingOf({ view, members: [], online: false }),
      rosterOf(view, { members: [], online: false }, null),
      null,
    );
    expect([alone.seats.length, describeSpare(alone)]).toEqual([2, "other validators' status unknown"]);
  });

  test("is unknown to a non-voting tab whose peers have all stopped voting", () => {
    const view = viewOf([entered(), peerUp(1), peerUp(2), { type: "pass", ms: 15_000 }], { seat: null });
    expect(rosterOf(view, HEARSAY, null).map(({ status }) => status)).toEqual([
      "unknown",
      "not voting",
      "not voting",
      "unknown",
    ]);
    expect(votingOf({ view, ...HEARSAY }).quorum).toBe("unknown");
  });

  test("a validator that is paused is not online", () => {
    const view = viewOf([...linkedTo(1, 2, 3), { type: "mode", mode: { type: "paused" } }]);
    expect(healthOf(view, votingOf({ view, ...HEARSAY }), rosterOf(view, HEARSAY, null), null)).toMatchObject({
      seats: [1, 2, 3],
      spare: 0,
    });
  });
});
