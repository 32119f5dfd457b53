/** P31: what the seats API makes of a vouch or a handover that does not name its purpose. */
import { expect, test } from "vitest";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { viewOf } from "@/lib/trace/testing/samples";
import { TEST_TABLE } from "@/lib/trace/testing/testFacts";
import type { StandInView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { removalEffect } from "./requestWords";
import { NO_SEAT_COMMANDS } from "./seatCommands";
import { planHandOver, planVouch, type SeatPlan, tableOf, validatorKey } from "./seatsApi";

const member = (name: string, key: number) => ({ name, signingKey: hexId(key) as PublicKey });
const MEMBERS = ["Ada", "Ben", "Cleo", "Dan", "Erin"].map(member);
const [EVE, FAY] = [member("Eve", 7), member("Fay", 8)];

const waits = (who: typeof EVE, vouchedFor?: VouchScope): StandInView => ({
  ...who,
  seat: 0,
  approvals: [],
  isVouched: vouchedFor !== undefined,
  vouchedFor,
});

/** Ben's view. */
function viewWith(standIns: readonly StandInView[], n = 4): View {
  const params = { ...TEST_TABLE.params, awayMs: 600_000 };
  return {
    ...viewOf([]),
    seat: 1,
    standIns,
    table: { ...TEST_TABLE, params, n, q: n - 1, validators: MEMBERS.slice(0, n) },
  };
}

function commandsOf({ perform }: SeatPlan): unknown[] {
  const sent: unknown[] = [];
  void perform({
    ...NO_SEAT_COMMANDS,
    vouch: async (key, scope) => void sent.push("vouch", key, scope),
    handOver: async (successor) => void sent.push("handOver", successor),
  });
  return sent;
}

test.each([
  ["the only newcomer, without vouching for it", [waits(EVE)]],
  ["the newcomer that is not meant for another seat", [waits(FAY, 2), waits(EVE, "handover")]],
  ["the newcomer that is meant for this seat", [waits(FAY, "any"), waits(EVE, 1)]],
])("a validator that leaves without naming a successor hands its seat to %s", (_, standIns) => {
  const plan = planHandOver(viewWith(standIns));
  expect(commandsOf(plan)).toEqual(["handOver", EVE.signingKey]);
  expect(plan.effect).toMatch(/^Ben .* seat 1 permanently, to Eve \(key 07/);
});

test.each([
  ["two newcomers are vouched for", [waits(FAY, "handover"), waits(EVE, "handover")], 4],
  ["two newcomers wait, and this operator has vouched for only one", [waits(FAY, "handover"), waits(EVE)], 4],
  ["the only newcomer is meant for another seat", [waits(FAY, 2)], 5],
  ["no newcomer waits, and the table needs the seat", [], 4],
])("a seat handover that names no successor is refused if %s", (_, standIns, n) => {
  expect(() => planHandOver(viewWith(standIns, n))).toThrow(expect.objectContaining({ code: "no-successor" }));
});

test("a seat handover to a named successor vouches for that key, and is refused unless the key belongs to a waiting newcomer", () => {
  const view = viewWith([waits(FAY, "any"), waits(EVE)]);
  expect(commandsOf(planHandOver(view, EVE.signingKey))).toEqual(["vouch", EVE.signingKey, 1]);
  expect(() => planHandOver(view, hexId(9))).toThrow(expect.objectContaining({ code: "unknown-key" }));
  expect(() => planHandOver(view, null)).toThrow("want a signing key");
});

test("the preview of removing one's own seat states the new table size, quorum and fault tolerance, and which validator moves", () => {
  for (const plan of [planHandOver(viewWith([], 5)), planHandOver(viewWith([waits(EVE)], 5), "remove")]) {
    expect(commandsOf(plan)).toEqual(["handOver", null]);
    expect(plan.effect).toMatch(
      /4 seats, needs 3 for a quorum, and tolerates 1 faulty validator. Erin moves to seat 1/,
    );
  }
});

test("vouching for a newcomer covers only a voluntary handover by default; with a seat, the preview names the replaced validator", () => {
  const view = viewWith([waits(EVE)]);
  expect(commandsOf(planVouch(view, EVE.signingKey))).toEqual(["vouch", EVE.signingKey, "handover"]);
  expect(commandsOf(planVouch(view, EVE.signingKey, "any"))).toEqual(["vouch", EVE.signingKey, "any"]);
  expect(planVouch(view, EVE.signingKey, 3).effect).toMatch(
    /With the approval of 3 of 4 validators, Dan .* loses that seat/,
  );
});

test("P42: only on a table with a reader allowlist can an operator vouch for a newcomer that has not requested a seat yet", () => {
  const open = viewWith([]);
  const view = { ...open, table: { ...tableOf(open), params: { ...tableOf(open).params, readers: [] } } };
  expect(commandsOf(planVouch(view, EVE.signingKey, 3))).toEqual(["vouch", EVE.signingKey, 3]);
  for (const [at, key] of [
    [open, EVE.signingKey],
    [view, hexId(0)],
  ] as const)
    expect(() => planVouch(at, key, 3)).toThrow(expect.objectContaining({ code: "unknown-key" }));
});

test("P41: a removal request accepts a validator's key or seat number, and its preview warns if fault tolerance falls", () => {
  const [five, four] = [tableOf(viewWith([], 5)), tableOf(viewWith([]))];
  expect([2, "2", `0x${hexId(2)}`].map((given) => validatorKey(five, given))).toEqual(Array(3).fill(hexId(2)));
  expect(() => validatorKey(five, 5)).toThrow("got seat 5, want a current validator");
  expect(() => validatorKey(five, "Cleo")).toThrow("want a signing key, a public identity or a seat");
  expect(removalEffect(five, 2)).toMatch(/^When 4 of 5 operators .* Cleo .* f stays 1. Erin moves to seat 2/);
  expect(removalEffect(four, 3)).toMatch(/Warning: f falls from 1 to 0.$/);
});
