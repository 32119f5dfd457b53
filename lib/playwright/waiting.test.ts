import { afterEach, expect, test, vi } from "vitest";
import type { Validator } from "@/lib/scenarios/driver/validator";
import type { Fault } from "@/lib/trace/fault";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { drawn, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { approversIn } from "./roundtable";
import type { Tab } from "./tab";
import { waitingOf } from "./waiting";

afterEach(() => void vi.useRealTimers());

const ROUND = viewOf([{ type: "mode", mode: { type: "validating" } }, entered(), drawn(2), peerUp(1)]);
const lineOf = (view: View) => waitingOf([{ name: "Ada", view: async () => view } as Validator]);
const at = (seat: number, fault: Fault) => ({ id: 1, seat, fault, sinceMs: 0, untilMs: 1 });

test.each<[Fault, string]>([
  [{ type: "withhold", what: "proposal", rounds: null }, "no proposal"],
  [{ type: "delay", delayMs: 300 }, "300 ms late"],
  [{ type: "loss", percent: 20 }, "20 % lost"],
  [{ type: "cut", seats: [2] }, "cut off from seat 2"],
])("a line names a fault only if it is the validator's own ($type)", async (fault, words) => {
  const others = [at(1, fault), at(2, { type: "pause" })];
  expect(await lineOf({ ...ROUND, faults: others })).not.toContain("faults");
  expect(await lineOf({ ...ROUND, seat: null, faults: others })).not.toContain("faults");
  expect(await lineOf({ ...ROUND, faults: [...others, at(0, fault)] })).toContain(`Its faults: ${words}.`);
  const paused: View = { ...ROUND, mode: { type: "paused" }, faults: [at(0, { type: "pause" }), at(0, fault)] };
  expect(await lineOf(paused)).toBe(`Ada: seat 0, 0 final blocks. It is paused. Its faults: ${words}.`);
});

test("a line says only what the validator can know", async () => {
  const nowMs = (ROUND.rounds[0]?.enteredAt ?? 0) + 1_500;
  vi.setSystemTime(nowMs);
  expect(await lineOf({ ...ROUND, beganAt: null })).toMatch(/\w is not heard here in time\. Without a block/);
  vi.setSystemTime(nowMs + 2_600);
  expect(await lineOf({ ...ROUND, seat: null })).toContain("This validator watches without a link");
  expect(await lineOf(BEFORE_ALL)).toBe("Ada: has not received the table's genesis.");
});

test.each([
  ["page.evaluate: NodeError: the tab has left", "refuses"],
  ["The devnet refused (pruned): the block is gone.", "refuses"],
  ["The devnet refused (unreachable): the validators restart.", "does not respond"],
  ["page.evaluate: Execution context was destroyed", "does not respond"],
])("a refusal is told from a missing response (%s)", async (message, words) => {
  const failing = { name: "Ada", view: (): Promise<View> => Promise.reject(new Error(message)) } as Validator;
  expect(await waitingOf([failing])).toContain(`Ada: ${words} (`);
});

const tabWith = (view: View, wait = async (): Promise<unknown> => null) =>
  ({
    name: "Ada",
    page: { isClosed: () => false },
    view: () => wait().then(() => view),
    status: () => wait().then(() => ({ trouble: null })),
    transaction: () => wait().then(() => ({ type: "pooled" })),
  }) as unknown as Tab;

test("a tab that takes two seconds for each response is not said to give none", async () => {
  vi.useFakeTimers();
  const line = waitingOf([tabWith(ROUND, () => new Promise((done) => setTimeout(done, 2_000)))], "id");
  await vi.runAllTimersAsync();
  expect(await line).toContain("The transaction is pooled here.");
});

test.each([
  [1, 1],
  [2, 2],
  [3, 3],
  [4, 4],
  [5, 5],
  [6, 5],
  [7, 6],
])("a latecomer at a table of %i needs %i running validators, and learns who is away", async (n, needed) => {
  const tableWith = (running: number) =>
    Array.from({ length: n }, (_, seat) =>
      tabWith({ ...viewOf([], { n, seat }), mode: { type: seat < running ? "validating" : "paused" } }),
    );
  expect(await approversIn(tableWith(needed))).toHaveLength(needed);
  await expect(approversIn(tableWith(needed - 1))).rejects.toThrow(
    new RegExp(`a quorum of ${needed} .* has ${needed - 1} of ${n} running\\..*It is paused`, "s"),
  );
});
