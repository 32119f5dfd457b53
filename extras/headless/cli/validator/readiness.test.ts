import { expect, test } from "vitest";
import type { BridgeView } from "@/extras/bridge/format/view";
import { describeMissing } from "@/extras/headless/attendance";
import { block, counted, entered, IDLE, peerUp, tableOf, viewOf } from "@/lib/trace/testing/samples";
import type { Mode, TraceFact } from "@/lib/trace/trace";
import { EMPTY_SEAT } from "@/lib/trace/view";
import { clockAheadMs, isDiskFull, missingIn, NO_VITALS, type Vitals, whyNotReady, whyUnhealthy } from "./readiness";
import { DUTIES, executing, IN_CONFLICT, STUCK, vitalsAfter } from "./testing";

const WELL = vitalsAfter([]);
const lateWithOutput = (lateMs: number) => executing({}, { ...IN_CONFLICT.execution, lateMs });
const { params } = tableOf();
const inMode = (mode: Mode): Vitals => vitalsAfter([], { mode });
const observer = (why: Extract<Mode, { type: "observing" }>["why"]): Vitals =>
  vitalsAfter([], { mode: { type: "observing", why }, seat: null, peers: WELL.view.peers.slice(0, 1) });
/** How far the clock of each seat is ahead of Ada's. */
const withClocks = (...offsMs: (number | null)[]): Vitals =>
  vitalsAfter([], { seats: offsMs.map((clockOffMs) => ({ ...EMPTY_SEAT, clockOffMs })) });
const LOADING = executing({ waiting: "it loads a snapshot" }, { height: null });
const FAILED = executing({}, { failure: "the engine has trapped" });
const lagging = (lateMs: number): Vitals => executing({}, { lateMs });
const settling = (l1LateMs: number, bridge: Partial<BridgeView> = {}): Vitals =>
  executing({ bridge: { deadlineSeconds: 604_800, isFrozen: false, ...bridge } as BridgeView }, { l1LateMs });
const reasonsOf = (vitals: Vitals) => whyNotReady(vitals).map(({ reason }) => reason);

test.each<[string, Vitals]>([
  ["a validator that votes", WELL],
  ["a validator that lacks one peer of three", vitalsAfter([], { peers: WELL.view.peers.slice(1) })],
  ["a validator of an idle table", { ...vitalsAfter([IDLE]), roundMs: 62_000, heightMs: 62_000 }],
  ["a validator with one peer whose clock is wrong", withClocks(null, 3_600_000, 5, -5)],
  ["a validator whose executor trails by a second", lagging(1_000)],
  ["a validator whose peers sign no states", executing({ certified: null })],
  ["a validator whose table has seemed stuck for only a second", { ...STUCK, stuckMs: 1_000 }],
  ["an observer with one connected peer", { ...observer("asked"), roundMs: 60_000, heightMs: 60_000 }],
  ["a newcomer that waits for a seat", observer("standing-in")],
  ["a validator that waits for the finality of its Layer 1", settling(20 * 60_000)],
])("%s is ready", (_, vitals) => expect(whyNotReady(vitals)).toEqual([]));

const SYNCED = viewOf([
  ...[1, 2, 3].map(peerUp),
  { type: "final", block: block(1), synced: true },
  entered(0, "decided", 2),
]);
const SILENT = WELL.view.peers.map((peer) => (peer.seat === 1 ? peer : { ...peer, state: "suspect" as const }));

test.each<[string, Vitals, string]>([
  ["waits for its table to start", NO_VITALS, "not-started"],
  ["is shutting down", { ...WELL, isStopping: true }, "stopped"],
  ["has stopped for lack of disk space", inMode({ type: "stopped", code: "storage-quota", detail: "full" }), "stopped"],
  ["has halted on a fork", inMode({ type: "halted" }), "fork"],
  ["belongs to a table that has lost too many disks for a quorum", STUCK, "stuck"],
  ["was replaced in the validator set", observer("replaced"), "seat-lost"],
  [
    "was replaced before it lost its folder",
    { ...observer("standing-in"), duties: { ...DUTIES, isReplaced: true } },
    "seat-lost",
  ],
  ["has found another process signing with its key", inMode({ type: "observing", why: "another-signer" }), "seat-lost"],
  ["cannot recover from the loss of its stored votes", inMode({ type: "observing", why: "memory-lost" }), "seat-lost"],
  ["was not admitted to the validator set", observer("no-seat"), "seat-lost"],
  ["has too few responsive peers for a quorum", vitalsAfter([], { peers: SILENT }), "no-quorum"],
  ["is catching up", vitalsAfter([{ type: "behind", by: 9 }]), "behind"],
  ["waits to hear from its peers before voting", inMode({ type: "listening", heard: 1, needed: 2 }), "not-voting"],
  ["may vote only from a later height", inMode({ type: "amnesiac", heard: 3, needed: 3, votesFrom: 5 }), "not-voting"],
  ["is paused", inMode({ type: "paused" }), "not-voting"],
  ["has a wrong clock", withClocks(null, 90_000, 91_000, null), "clock-off"],
  ["has downloaded blocks but seen none finalized live", { ...WELL, view: SYNCED }, "no-blocks"],
  ["is in an overdue round", { ...WELL, roundMs: 17_000 }, "no-blocks"],
  ["sees every round fail", { ...WELL, heightMs: 600_000 }, "no-blocks"],
  ["observes a stalled table", { ...observer("asked"), heightMs: 600_000 }, "no-blocks"],
  ["has a full disk", vitalsAfter([{ type: "storage", full: true }]), "disk-full"],
  ["has reached the table's maxLogSize", vitalsAfter([], { final: params.maxLogSize }), "log-full"],
  [
    "is late with its key shares for sealed transactions",
    { ...WELL, duties: { ...DUTIES, answersLateBlocks: 33 } },
    "answers-late",
  ],
  ["has a failed executor", FAILED, "executor-failed"],
  ["has an executor that gave up", executing({ waiting: "it is too large", hasGivenUp: true }), "executor-failed"],
  ["is still starting its Ethereum executor", executing({}, { status: null, height: null }), "executor-loading"],
  ["loads a snapshot", LOADING, "executor-loading"],
  ["replays its Ethereum chain", executing({ isReady: false }), "executor-loading"],
  ["has an executor that hangs", lagging(60_000), "executor-behind"],
  ["cannot read its Layer 1", executing({}, { l1Error: "the endpoint is down" }), "l1-unreadable"],
  ["has waited an hour for a state to be posted to Layer 1", settling(3_600_000), "l1-behind"],
  [
    "has waited half of the bridge's deadline for a state to be posted to Layer 1",
    settling(31_000, { deadlineSeconds: 60 }),
    "l1-behind",
  ],
  ["has lost the newest state posted to Layer 1", { ...IN_CONFLICT, hasLostBlocks: true }, "portal-conflict"],
  ["has yet to reach the newest state posted to Layer 1", IN_CONFLICT, "behind"],
  [
    "has not seen a state posted to Layer 1 during its own pause of an hour",
    executing({}, { ...IN_CONFLICT.execution, l1LateMs: 3_600_000 }),
    "behind",
  ],
  [
    "has yet to sync its own reports about Layer 1",
    { ...settling(3_600_000), view: { ...WELL.view, behindBy: 9 } },
    "behind",
  ],
  ["has yet to execute up to the newest state posted to Layer 1", lateWithOutput(4_000), "executor-behind"],
  ["has a frozen bridge contract", settling(3_600_000, { isFrozen: true }), "portal-frozen"],
  ["lacks older blocks", vitalsAfter([{ type: "missing", blocks: 40 }]), "backfilling"],
])("a node that %s is not ready", (_, vitals, reason) => expect(reasonsOf(vitals)).toEqual([reason]));

test("a node that lacks old blocks is ready if its peers have pruned them, and not ready once it can backfill them", () => {
  const pruned = { type: "missing", blocks: 40, pruned: true } as const;
  const vitals = vitalsAfter([pruned]);
  expect([reasonsOf(vitals), vitals.view.missing]).toEqual([[], 40]);
  expect(reasonsOf(vitalsAfter([pruned, { type: "missing", blocks: 39 }]))).toEqual(["backfilling"]);
});

test("a validator that has halted on a fork is healthy, because a restart would not help", () => {
  expect(whyUnhealthy(inMode({ type: "halted" }))).toBeNull();
});

test("an executor that has failed makes its validator unhealthy, and one that is loading does not", () => {
  const alone = (vitals: Vitals): Vitals => ({ ...vitals, view: { ...vitals.view, peers: [] } });
  const reasons = [alone(FAILED), LOADING, alone(LOADING), lagging(60_000)].map((each) => whyUnhealthy(each)?.reason);
  expect(reasons).toEqual(["executor-failed", undefined, undefined, undefined]);
});

test.each([
  ["is almost full", vitalsAfter([], { storageFull: true })],
  ["is full and has stopped consensus", inMode({ type: "stopped", code: "storage-quota", detail: "full" })],
  [
    "is full and has stopped the Ethereum executor",
    executing({}, { status: null, failure: "database or disk is full" }),
  ],
  [
    "is almost full and the Ethereum executor has failed with an unrelated error",
    { ...FAILED, view: { ...FAILED.view, storageFull: true } },
  ],
])("a validator reports a full disk, and is live but not ready, if the disk %s", (_, vitals) => {
  expect([whyUnhealthy(vitals), isDiskFull(vitals), reasonsOf(vitals).length > 0]).toEqual([null, true, true]);
});

test("a validator passes the liveness check if its database is locked, but not if its database has failed", () => {
  const reasonOf = (code: string) => whyUnhealthy(inMode({ type: "stopped", code, detail: "" }))?.reason;
  expect(["storage-blocked", "storage-failed"].map(reasonOf)).toEqual([undefined, "stopped"]);
});

test("a validator of a stalled table stays healthy, and names the validators that are disconnected or not voting", () => {
  const votes = [0, 1].map((seat) => ({ ...counted("nullify", seat, { reason: 1 }), height: 2 }) as TraceFact);
  const waiting = vitalsAfter(votes, { peers: WELL.view.peers.slice(0, 2) });
  const [, , third, fourth] = tableOf().validators.map(({ name }) => name);
  expect(describeMissing(missingIn(waiting))).toBe(`; not connected: ${fourth} (seat 3)`);
  const overdue = { ...waiting, roundMs: 17_000 };
  expect(describeMissing(missingIn(overdue))).toBe(
    `; not connected: ${fourth} (seat 3); not voting: ${third} (seat 2)`,
  );
  expect(whyUnhealthy(overdue)).toBeNull();
});

test.each([
  ["unknown if it knows only one peer's clock", [null, 5_000, null, null], null],
  ["4 s ahead if two of three peers are at least 4 s behind", [null, -4_000, -5_000, 9_000], 4_000],
  ["5 s behind if two of three peers are at least 5 s ahead", [null, 4_000, 5_000, 9_000], -5_000],
  ["zero if one peer is ahead and another is behind", [null, -4_000, 5_000, null], 0],
])("a validator estimates its own clock's offset as %s", (_, offsMs, aheadMs) => {
  expect(clockAheadMs(withClocks(...offsMs).view)).toBe(aheadMs);
});

test("P43: a validator that has lost its data and has no connected peers reports `no-quorum`, not that the table needs a revival", () => {
  const agenda = { ...STUCK.view.agenda, stuck: { lost: [0], apart: [], absent: [1, 2, 3], isCertain: false } };
  expect(reasonsOf({ ...STUCK, view: { ...STUCK.view, agenda, peers: [] } })).toEqual(["no-quorum"]);
});
