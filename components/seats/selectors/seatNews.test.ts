import { describe, expect, test } from "vitest";
import { votingOf } from "@/lib/page/selectors/quorum";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { hexId, STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { seatName } from "@/lib/trace/selectors/rounds";
import { counted, entered, peerUp, tableOf, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { seatNews } from "./seatNews";

const MINUTE_MS = 60_000;
const EVE = { name: "Eve", signingKey: hexId(7) as PublicKey, seat: 1, isVouched: false };
const everybody = [peerUp(1), peerUp(2), peerUp(3), entered()];
const word = (seat: number) => ({ seat, vouched: true });

/** What is told at a table of four that may give a seat away after ten minutes. */
function told(facts: readonly TraceFact[], { seat = 0, awayMs = 10 * MINUTE_MS, afterMs = 0, online = true } = {}) {
  const view = viewOf([...everybody, ...facts], { seat });
  const { table } = view;
  if (table === null) throw new Error("there is a table");
  const changing = { ...view, table: { ...table, params: { ...table.params, awayMs } } };
  return seatNews(changing, { members: [], online }, STARTED_MS + afterMs).map(
    ({ title, text, choices }) => [`${title}. ${text}`, choices[0]?.scope] as const,
  );
}
const standIns = (approvals: readonly { seat: number; vouched: boolean }[], isAway: boolean): TraceFact => ({
  type: "standIns",
  standIns: [{ ...EVE, approvals }],
  away: isAway ? [{ seat: 1, sinceMs: STARTED_MS }] : [],
});

const down = (seat: number): TraceFact => ({
  type: "peerDown",
  peer: `peer ${seat}`,
  seat,
  code: "closed",
  detail: "",
});

describe("P31: the notice about validator set changes", () => {
  test("is absent if all validators are online and no newcomer waits", () => expect(told([])).toEqual([]));

  test("names a newcomer that is waiting for a seat", () => {
    const [news] = told([standIns([], false)]);
    expect(news).toEqual(["Eve is waiting for a seat. A new seat needs the approval of 3 of 4 validators.", 4]);
  });

  test("offers the matching action when another validator has begun a change", () => {
    const asking = (seat: number): TraceFact => ({
      type: "standIns",
      standIns: [{ ...EVE, seat, approvals: [word(1)] }],
      away: [],
    });
    expect(told([asking(4)])).toEqual([
      ["Eve is waiting for a seat. Ben approved a new seat, which needs 3 approvals.", 4],
    ]);
    expect(told([asking(1)])).toEqual([["Eve is taking over the seat of Ben. Vouch if you know Eve.", "handover"]]);
  });

  test("offers only one of two waiting candidates for approval, preferring the candidate with more approvals", () => {
    const eve = { ...EVE, seat: 4, approvals: [] };
    const fay = { ...eve, name: "Fay", signingKey: hexId(8) as PublicKey };
    const own = { isVouched: true, vouchedFor: 4, approvals: [word(0)] };
    const emit = (...standIns: View["standIns"]) => told([{ type: "standIns", standIns, away: [] }]);
    expect(emit(fay, eve)).toEqual(emit(eve, fay));
    expect(emit(eve, { ...fay, ...own, approvals: [word(0), word(1)] })).toEqual([
      ["Fay is waiting for a seat. You and Ben approved a new seat, which needs 3 approvals.", undefined],
    ]);
    // Validators that began with different newcomers are led to the same one, whatever else they have vouched for.
    const ahead = { ...fay, isVouched: true, vouchedFor: "handover" as const, approvals: [word(1), word(2)] };
    expect(emit({ ...eve, ...own }, ahead)).toEqual([
      ["Fay is waiting for a seat. Ben and Cai approved a new seat, which needs 3 approvals.", 4],
    ]);
  });

  test("offers the seat of an offline validator at once, also after another validator has acted", () => {
    const offer =
      "Ben is offline, and loses the seat permanently if 3 validators give it away. Do so only if you know Eve.";
    const first = (seat: number, ...approvals: number[]) =>
      told([down(1), { type: "standIns", standIns: [{ ...EVE, seat, approvals: approvals.map(word) }], away: [] }])[0];
    expect(first(0)).toEqual([`Eve is waiting for a seat. ${offer}`, 1]);
    expect(first(4, 2)).toEqual([`Eve is waiting for a seat. ${offer}`, 1]);
    expect(first(1, 2)).toEqual([`Eve is taking over the seat of Ben. ${offer}`, 1]);
    expect([first(1, 1)?.[1], first(2, 2)?.[1]]).toEqual(["handover", "handover"]);
  });

  test("offers no action if too few validators are linked, and the server cannot say who has left", () => {
    expect(told([down(3), standIns([], false)], { online: false })[0]).toEqual([
      "Eve is waiting for a seat. A new seat needs 4 validators online.",
      undefined,
    ]);
    expect(told([down(2), down(3), standIns([], false)])).toEqual([]);
  });

  test.each([
    ["in 8 min, given two more approvals", [], 2, "In 8 min Eve takes over, if 2 more people vouch."],
    ["in 8 min, given one more approval", [word(2)], 2, "In 8 min Eve takes over, if 1 more person vouches."],
    ["in 5 min, as there are enough approvals", [word(2), word(3)], 5.5, "In 5 min Eve takes over."],
    ["now, once approved and the timeout has passed", [word(2), word(3)], 11, "Eve takes over."],
  ])("says that a candidate replaces an offline validator %s", (_, approvals, afterMin, words) => {
    expect(told([down(1), standIns(approvals, true)], { afterMs: afterMin * MINUTE_MS })).toEqual([
      [`Ben is offline. ${words}`, 1],
    ]);
  });

  test("does not call a connected validator offline, and forgets its absence at its first vote", () => {
    expect(told([{ type: "standIns", standIns: [], away: [{ seat: 1, sinceMs: STARTED_MS }] }])).toEqual([]);
    expect(told([standIns([], true)])[0]?.[0]).toMatch(/^Ben is not voting\. In 10 min Eve takes over/);
    expect(told([standIns([], true), counted("attest", 1)])[0]?.[0]).toMatch(/^Eve is waiting for a seat/);
  });

  test("asks for a quorum of approvals if the table has no timeout for offline validators", () => {
    expect(told([down(1), standIns([], true)], { awayMs: 0 })).toEqual([
      ["Ben is offline. Eve takes over as soon as 3 validators agree.", 1],
    ]);
  });

  test("names a seat's new validator and its first height", () => {
    const { validators } = tableOf();
    const after = validators.map((each, seat) => (seat === 1 ? { name: "Eve", signingKey: EVE.signingKey } : each));
    const seated: TraceFact = {
      type: "seated",
      from: 101,
      seat: 0,
      validators: after,
      peers: [1, 2, 3].map((seat) => ({ peer: `peer ${seat}`, seat })),
    };
    expect(told([seated])).toContainEqual(["Eve has seat 1 from #101. It was Ben's.", undefined]);
  });
});

test("P28: at heights before a validator set change, a seat has its former validator's name", () => {
  const { validators } = tableOf();
  const after = validators.map((each, seat) => (seat === 1 ? { name: "Eve", signingKey: EVE.signingKey } : each));
  const seated: TraceFact = { type: "seated", from: 101, seat: 0, validators: after, peers: [] };
  const view = viewOf([...everybody, seated]);
  expect([100, 101].map((height) => seatName(asOf(view, height), 1))).toEqual(["Ben", "Eve"]);
});

test("the warning about the last spare validator appears only if the top bar shows the same number of voters", () => {
  const presence = { members: [], online: true };
  const short = viewOf([{ type: "pass", ms: 20_000 }, ...everybody.slice(1)]);
  const table = short.table && { ...short.table, params: { ...short.table.params, awayMs: MINUTE_MS } };
  const beside = (view: View) =>
    seatNews({ ...short, table }, presence, short.at, [], votingOf({ ...presence, view })).map(({ title }) => title);
  expect(beside(short)).toEqual(["3 of 4 voting, 3 needed"]);
  expect(beside(viewOf(everybody))).toEqual([]);
});
