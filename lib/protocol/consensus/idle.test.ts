import { describe, expect, test } from "vitest";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import type { Effect } from "./effect";
import type { Input } from "./input";
import { block, commitment, finalized, nullified, peerOf, proposal, status, tipAfter } from "./testing/testMessages";
import { broadcasts, createTestSeat, type TestSeat, type TestSeatOptions, votesAsked } from "./testing/testSeat";

const table = sampleTable(4, { clearingMs: 0 });
const { roundMs, idleMs } = table.params;
/** Heights without activity before idle mode: a minute of empty blocks, one a second. */
const IDLE_AFTER = 60;
const IDLE_MODE_MS = 60_000;

const entries = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.type === "note" && effect.note.type === "entered" ? [effect.note] : []));

/** The block of this height is final; it is empty unless the log has grown to `logSize`. */
function decide(seat: TestSeat, height: number, logSize = 0): readonly Effect[] {
  const made = block(table, 3, { height, round: 0 });
  const others = [0, 1, 2, 3].filter((other) => other !== seat.state.seat);
  const certificate = finalized(made.blockId, others, { height, round: 0 });
  return seat.dispatch({ type: "decided", tip: { ...tipAfter(made), height, logSize }, certificate });
}

/** A seat in idle mode. */
function idleSeat(options: TestSeatOptions = {}): TestSeat {
  const seat = createTestSeat({ seat: 1, ...options });
  expect(entries(decide(seat, IDLE_AFTER))).toMatchObject([{ height: IDLE_AFTER + 1, idleMs: IDLE_MODE_MS }]);
  return seat;
}

describe("P14: idle mode (one block a minute)", () => {
  test("begins after a minute of empty blocks, and then produces one block a minute", () => {
    const seat = createTestSeat({ seat: 1 });
    expect(entries(decide(seat, IDLE_AFTER - 1))).toMatchObject([{ idleMs, deadlineMs: roundMs }]);
    expect(entries(decide(seat, IDLE_AFTER))).toMatchObject([
      { cause: "decided", idleMs: IDLE_MODE_MS, deadlineMs: IDLE_MODE_MS - idleMs + roundMs },
    ]);
    expect(seat.pending("idle")?.delayMs).toBe(IDLE_MODE_MS);
  });

  test.each([
    ["fast", 250, 240],
    ["idleMs 0", 0, 600],
    ["lecture", 4_000, 15],
  ])("begins after one minute's worth of empty blocks, with the timing “%s”", (_, waitMs, heights) => {
    const seat = createTestSeat({ seat: 1, params: { idleMs: waitMs, roundMs: 8_000 } });
    expect(entries(decide(seat, heights - 1))).toMatchObject([{ idleMs: waitMs }]);
    expect(entries(decide(seat, heights))).toMatchObject([{ idleMs: IDLE_MODE_MS }]);
  });

  test("never begins if empty blocks are already a minute apart", () => {
    const seat = createTestSeat({ seat: 1, params: { idleMs: IDLE_MODE_MS, roundMs: 120_000 } });
    expect(entries(decide(seat, 1_000))).toMatchObject([{ idleMs: IDLE_MODE_MS, deadlineMs: 120_000 }]);
  });

  test("does not delay the VRF commitment, so that the selected proposer can propose a transaction at once", () => {
    const seat = createTestSeat({ seat: IDLE_AFTER % 4 });
    const proof = { type: "prove", height: IDLE_AFTER + 1, round: 0 };
    expect(decide(seat, IDLE_AFTER)).toContainEqual(expect.objectContaining(proof));
  });

  test("proposes an empty block when the minute is over", () => {
    const seat = idleSeat();
    seat.hear(0, commitment(table, 1, { height: IDLE_AFTER + 1, round: 0 }));
    expect(seat.fire("idle")).toContainEqual(expect.objectContaining({ type: "build" }));
  });

  test("nullifies a silent proposer's round at the extended deadline, and does not apply to round 1", () => {
    const seat = idleSeat();
    expect(votesAsked(seat.fire("deadline"))).toEqual(["nullify"]);
    const effects = seat.hear(2, nullified([0, 2, 3], { height: IDLE_AFTER + 1, round: 0 }));
    expect(entries(effects)).toMatchObject([{ round: 1, idleMs, deadlineMs: roundMs }]);
  });

  test.each<readonly [string, Input]>([
    ["a transaction waits", { type: "pool", waiting: 1 }],
    ["a user asks for it", { type: "exitIdle" }],
    ["this validator resumes after a pause", { type: "woke" }],
  ])("ends when %s: the round's clock restarts, and all peers are told", (_, input) => {
    const seat = idleSeat();
    seat.wait(30_000);
    const effects = seat.dispatch(input);
    expect(entries(effects)).toMatchObject([{ round: 0, cause: "idleEnded", idleMs, deadlineMs: roundMs }]);
    expect(seat.state.current.enteredAtMs).toBe(seat.nowMs);
    expect(broadcasts(effects)).toContainEqual(
      expect.objectContaining({ status: expect.objectContaining({ idleFrom: IDLE_AFTER + 1 + IDLE_AFTER }) }),
    );
  });

  test("is postponed when a peer reports activity, but no further than local activity would postpone it", () => {
    const [near, far] = [idleSeat(), idleSeat()];
    expect(entries(near.hear(2, status({ height: IDLE_AFTER + 1, idleFrom: IDLE_AFTER + 9 })))).toMatchObject([
      { cause: "idleEnded" },
    ]);
    expect(near.state.idleFrom).toBe(IDLE_AFTER + 9);
    far.hear(2, status({ height: IDLE_AFTER + 1, idleFrom: Number.MAX_SAFE_INTEGER }));
    expect(far.state.idleFrom).toBe(IDLE_AFTER + 1 + IDLE_AFTER);
  });

  test("continues after a Status from a peer that is also idle", () => {
    const seat = idleSeat();
    expect(entries(seat.hear(2, status({ height: IDLE_AFTER + 1, idleFrom: IDLE_AFTER + 1 })))).toEqual([]);
    expect(seat.state.current.phase.inIdleMode).toBe(true);
  });

  test("is postponed by a block that is not empty", () => {
    const seat = createTestSeat({ seat: 1 });
    decide(seat, IDLE_AFTER - 1, 5);
    expect(entries(decide(seat, IDLE_AFTER, 5))).toMatchObject([{ idleMs }]);
    expect(entries(decide(seat, 2 * IDLE_AFTER - 1, 5))).toMatchObject([{ idleMs: IDLE_MODE_MS }]);
  });

  test("ends without losing the round's votes or repeating the round's initial pause", () => {
    const seat = idleSeat({ params: { clearingMs: 200 } });
    seat.fire("clearing");
    const made = block(table, 3, { height: IDLE_AFTER + 1, round: 0 }, { parent: seat.state.tip });
    seat.hear(3, proposal(table, 3, made, { height: IDLE_AFTER + 1, round: 0 }));
    seat.check(made);
    expect(seat.asked.map(({ vote }) => vote.type)).toEqual(["attest"]);
    expect(votesAsked(seat.dispatch({ type: "exitIdle" }))).toEqual([]);
    expect(seat.state.current.phase.clearing).toBe(false);
    expect(seat.state.current.rounds.get(0)?.mine.hasAttested).toBe(true);
  });

  test("does not shorten a round's initial pause by ending during that pause", () => {
    const seat = idleSeat({ params: { clearingMs: 200 } });
    seat.wait(150);
    seat.dispatch({ type: "exitIdle" });
    expect(seat.state.current.phase.clearing).toBe(true);
    expect(seat.pending("clearing")).toMatchObject({ entry: seat.state.current.entry, delayMs: 50 });
  });

  test("does not begin for a seat that has caught up with active peers", () => {
    const seat = createTestSeat({ seat: 1 });
    const far = block(table, 3, { height: 499, round: 0 });
    const tipCertificate = finalized(far.blockId, [0, 2, 3], { height: 499, round: 0 });
    seat.hear(2, status({ height: 500, idleFrom: 560, tipCertificate }));
    expect(entries(decide(seat, 499))).toMatchObject([{ idleMs }]);
  });

  test("starts at the height that an up-to-date peer reports, even if a lagging peer then reports an implausible start", () => {
    const seat = createTestSeat({ seat: 1 });
    const far = block(table, 3, { height: 499, round: 0 });
    const tipCertificate = finalized(far.blockId, [0, 2, 3], { height: 499, round: 0 });
    seat.hear(2, status({ height: 500, idleFrom: 560, tipCertificate }));
    seat.hear(3, status({ height: 1, idleFrom: Number.MAX_SAFE_INTEGER }));
    expect(seat.state.idleFrom).toBe(560);
    expect(entries(decide(seat, 499))).toMatchObject([{ height: 500, idleMs }]);
  });

  test("ends when a peer reconnects, or reports a height far behind", () => {
    const [linked, behind] = [idleSeat(), idleSeat()];
    expect(entries(linked.dispatch({ type: "peerUp", peer: peerOf(2), seat: 2 }))).toMatchObject([
      { cause: "idleEnded" },
    ]);
    expect(entries(behind.hear(2, status({ height: 1, idleFrom: 1 + IDLE_AFTER })))).toMatchObject([
      { cause: "idleEnded" },
    ]);
  });

  test("makes a validator broadcast its Status again when the empty block is due, to recover lost messages", () => {
    expect(broadcasts(idleSeat().fire("idle"))).toMatchObject([{ type: "status" }]);
    expect(broadcasts(createTestSeat({ seat: 1 }).fire("idle"))).toEqual([]);
  });
});
