/** P31: what the seats API makes of a vouch or a handover that does not name its purpose. */
import { expect, test } from "vitest";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { viewOf } from "@/lib/trace/testing/samples";
import { TEST_TABLE } from "@/lib/trace/testing/testFacts";
import { removalEffect } from "@/lib/trace/texts/requestText";
import type { StandInView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { NO_SEAT_COMMANDS } from "./seatCommands";
import { createSeats, planHandOver, planVouch, type SeatPlan, tableOf, validatorKey } from "./seatsApi";
import type { Session } from "./session";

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
  ["the only candidate", [waits(EVE)]],
  ["the candidate that is not reserved to replace another validator", [waits(FAY, 2), waits(EVE, "handover")]],
  ["the candidate that was approved specifically to replace it", [waits(FAY, "any"), waits(EVE, 1)]],
])("a validator that leaves without naming a successor picks %s", (_, standIns) => {
  const plan = planHandOver(viewWith(standIns));
  expect(commandsOf(plan)).toEqual(["handOver", EVE.signingKey]);
  expect(plan.effect).toMatch(/^Ben .* seat 1 permanently, to Eve \(key 07/);
});

test.each([
  ["two candidates are approved", [waits(FAY, "handover"), waits(EVE, "handover")], 4],
  ["two candidates are waiting, even if only one is approved", [waits(FAY, "handover"), waits(EVE)], 4],
  ["the only candidate is reserved to replace another validator", [waits(FAY, 2)], 5],
  ["no candidate is waiting, and the table has only four validators", [], 4],
])("a validator cannot leave without naming a successor if %s", (_, standIns, n) => {
  expect(() => planHandOver(viewWith(standIns, n))).toThrow(expect.objectContaining({ code: "no-successor" }));
});

test("a leaving validator can name only a waiting candidate as its successor, and thereby approves that candidate", () => {
  const view = viewWith([waits(FAY, "any"), waits(EVE)]);
  expect(commandsOf(planHandOver(view, EVE.signingKey))).toEqual(["vouch", EVE.signingKey, 1]);
  expect(() => planHandOver(view, hexId(9))).toThrow(expect.objectContaining({ code: "unknown-key" }));
  expect(() => planHandOver(view, null)).toThrow("want a signing key");
});

test("before a validator leaves without a successor, a preview states the new table size, quorum and fault tolerance", () => {
  for (const plan of [planHandOver(viewWith([], 5)), planHandOver(viewWith([waits(EVE)], 5), "remove")]) {
    expect(commandsOf(plan)).toEqual(["handOver", null]);
    expect(plan.effect).toMatch(
      /4 seats, needs 3 for a quorum, and tolerates 1 faulty validator. Erin moves to seat 1/,
    );
  }
});

test("by default, an operator approves a candidate only to replace a validator that leaves voluntarily", () => {
  const view = viewWith([waits(EVE)]);
  expect(commandsOf(planVouch(view, EVE.signingKey))).toEqual(["vouch", EVE.signingKey, "handover"]);
  expect(commandsOf(planVouch(view, EVE.signingKey, "any"))).toEqual(["vouch", EVE.signingKey, "any"]);
  expect(planVouch(view, EVE.signingKey, 3).effect).toMatch(
    /With the approval of 3 of 4 validators, Dan .* loses that seat/,
  );
});

test("P42: an operator can approve a candidate validator before it applies only if the table has a reader allowlist", () => {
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

test.each<[string, number[] | null, unknown, string]>([
  ["asks for a revival if two of four stores survive", [2, 3], undefined, "revive"],
  ["refuses if only one store survives", [0, 2, 3], undefined, "too-few-stores"],
  ["takes only `true` as the acceptance of a loss", [0, 2, 3], "false", "too-few-stores"],
  ["asks for a revival with one surviving store if the loss is accepted", [0, 2, 3], true, "revive"],
  ["refuses until the view says which stores are lost", null, undefined, "refused"],
])("P43: seats.revive %s", async (_, lost, acceptLoss, outcome) => {
  const stuck = lost && { lost, apart: [], absent: [], isCertain: true };
  const view = { ...viewWith([]), agenda: { ...viewWith([]).agenda, stuck, releases: Array(4).fill("2.0.0") } };
  const outcomes: string[] = [];
  const seats = { ...NO_SEAT_COMMANDS, request: async ({ type }: { type: string }) => outcomes.push(type) };
  const { revive } = createSeats({ store: { getState: () => ({ view }) }, seats } as unknown as Session);
  await revive([], { acceptLoss: acceptLoss as boolean }).catch(({ code }) => outcomes.push(code));
  expect(outcomes).toEqual([outcome]);
});
