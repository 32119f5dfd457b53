import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { BridgeView, NewestOutput } from "@/extras/bridge/format/view";
import { reportWaits } from "@/extras/headless/waiting";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { block, tableOf } from "@/lib/trace/testing/samples";
import type { Session } from "@/lib/validator/session/session";
import { initialState } from "@/lib/validator/session/state";
import { lineOf } from "./lines";
import { type Vitals, whyNotReady } from "./readiness";
import { DUTIES, executing, STUCK, vitalsAfter } from "./testing";
import { watchVitals } from "./vitals";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance", "Date"] });
});
afterEach(() => vi.useRealTimers());

function watched(execution: Vitals["execution"] = null, refusal: string | null = null) {
  const state = { ...initialState("ROOM", "Ada", null), view: vitalsAfter([]).view, execution };
  const session = { store: { getState: () => state }, node: () => ({ ask: async () => DUTIES }) } as unknown as Session;
  const lines: string[] = [];
  const watch = watchVitals(
    session,
    (event) => lines.push(lineOf(event)),
    () => state.execution,
    refusal,
  );
  return { state, lines, watch, reasons: () => whyNotReady(watch.read()).map(({ reason }) => reason) };
}

test("a validator logs a stalled table once and then its recovery, and a jump of the wall clock does not count as a stall", async () => {
  const { state, lines, reasons } = watched();
  await vi.advanceTimersByTimeAsync(1_000);
  vi.setSystemTime(Date.now() + 3_600_000);
  expect(reasons()).toEqual([]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(reasons()).toEqual(["no-blocks"]);
  state.view = { ...state.view, height: 3, tip: { ...state.view.tip, height: 2 } };
  await vi.advanceTimersByTimeAsync(1_000);
  expect(lines).toEqual(["ready", expect.stringMatching(/^not ready: .* stands at height 1; not voting: /), "ready"]);
});

test("a node that wants to become a validator logs once that it is waiting for its Ethereum executor", async () => {
  const { state, lines } = watched(executing({ isReady: false }).execution);
  state.view = { ...state.view, seat: null, mode: { type: "observing", why: "standing-in" } };
  await vi.advanceTimersByTimeAsync(20_000);
  expect(lines.filter((line) => line.startsWith("waiting for the Ethereum chain's executor"))).toHaveLength(1);
});

const outputOf = (number: number) => ({ number, l2BlockNumber: 10 * number, outputRoot: `0x${number}` as const });
const ahead = (number: number): NewestOutput => ({ ...outputOf(number), hasBlock: false, wasAhead: true });

/** Ada has executed the table's block `tableHeight`, and her chain's newest output has the number `made`. */
function comparing(tableHeight: number, made: number, newestOutput: NewestOutput) {
  const bridge = { tableHeight, open: null, certified: [{ output: outputOf(made) }], deadlineSeconds: 600 };
  return executing({ bridge: bridge as unknown as BridgeView }, { newestOutput }).execution;
}

function finalize(state: Pick<Vitals, "view">, height: number, timestampMs: number): void {
  const last = block(height, { timestampMs });
  Object.assign(state, { view: { ...state.view, height: height + 1, tip: last, blocks: [last] } });
}

const DRIFT_MS = tableOf().params.maxDriftMs;

test("B4: a validator that reads the portal after a pause, before any peer has spoken, is behind until it has caught up", async () => {
  const { state, lines, reasons } = watched(comparing(1, 2, ahead(7)));
  const resumedMs = Date.now();
  await vi.advanceTimersByTimeAsync(8_000);
  expect(reasons()).toEqual(["behind"]);
  // Cut off from its peers, it stays without an alarm for any time.
  await vi.advanceTimersByTimeAsync(10 * DRIFT_MS);
  expect(reasons()).toEqual(["behind", "no-blocks"]);
  const steps = [
    // Old blocks arrive, then the present one, which the executor takes later. The portal's reading is older than both.
    [2, resumedMs - 1_000, comparing(2, 5, ahead(7)), ["behind"]],
    [9, Date.now(), comparing(2, 5, ahead(7)), ["behind"]],
    [9, Date.now(), comparing(9, 8, ahead(7)), ["behind"]],
    [9, Date.now(), comparing(9, 8, ahead(9)), ["behind"]],
    [10, Date.now(), comparing(10, 9, ahead(9)), []],
  ] as const;
  for (const [height, timestampMs, execution, expected] of steps) {
    finalize(state, height, timestampMs);
    state.execution = execution;
    await vi.advanceTimersByTimeAsync(1_000);
    expect(reasons()).toEqual(expected);
  }
  expect(lines.join()).not.toContain("has not made");
});

test("B4: a chain that lacks an output has lost blocks once it has executed a block that is younger than the output", async () => {
  const { state, reasons } = watched(comparing(1, 2, ahead(7)));
  await vi.advanceTimersByTimeAsync(1_000);
  // The portal can go on, if the old table still runs.
  state.execution = comparing(2, 2, ahead(8));
  finalize(state, 2, Date.now() + DRIFT_MS - 1_000);
  expect(reasons()).toEqual(["behind"]);
  state.execution = comparing(3, 2, ahead(9));
  finalize(state, 3, Date.now() + DRIFT_MS);
  expect(reasons()).toEqual(["portal-conflict"]);
});

test("B4: a stuck table that lacks an output has lost blocks", async () => {
  const { state, reasons } = watched(comparing(1, 2, ahead(7)));
  state.view = STUCK.view;
  await vi.advanceTimersByTimeAsync(6_000);
  expect(reasons()).toEqual(["stuck", "portal-conflict"]);
});

test.each<[string, NewestOutput]>([
  ["another output of that number", { ...ahead(7), outputRoot: "0x00" }],
  ["another block of that number", { ...outputOf(6), hasBlock: false }],
  ["a later output of an earlier block", { ...ahead(6), l2BlockNumber: 71 }],
])("B4: a chain that has %s conflicts with the portal at once", async (_, newest) => {
  const { reasons } = watched(comparing(1, 7, newest));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(reasons()).toEqual(["portal-conflict"]);
});

const ROOM = { networks: [], seatsMax: 4, members: [] };

test.each([
  ["opens its store", { self: null }, false],
  ["starts from its store, in a room that the server has lost", { self: { hasStoredTable: true }, room: ROOM }, false],
  ["has an empty store, and gets the table from its room", { self: {}, room: { ...ROOM, networks: [{}] } }, false],
  ["finds the table neither in its store nor in its room", { self: {}, room: ROOM }, true],
])("P36: a founder mentions a second founding only if it must refuse one: it %s", async (_, facts, isSaid) => {
  const { state, watch } = watched(null, "refused");
  Object.assign(state, facts, { view: BEFORE_ALL });
  const told: unknown[] = [];
  reportWaits({ getState: () => state }, (event) => told.push(event), [], { code: "old-genesis", detail: "refused" });
  await vi.advanceTimersByTimeAsync(10_000);
  const said = [whyNotReady(watch.read()), told].map((each) => JSON.stringify(each).includes("refused"));
  expect(said).toEqual([isSaid, isSaid]);
});
