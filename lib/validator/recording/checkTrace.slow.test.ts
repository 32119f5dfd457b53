import { beforeAll, describe, expect, test } from "vitest";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { emptyView } from "@/lib/trace/reduce";
import type { TraceEvent, TraceFact } from "@/lib/trace/trace";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { handle } from "@/lib/validator/machine/validator";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { createTestNetwork, finalHeight } from "@/lib/validator/runtime/testing/testNetwork";
import { checkSignedTrace, checkTrace } from "./checkTrace";
import { haltedFact } from "./describe";
import { createRecorder, type Recording } from "./recorder";
import { writeRecording } from "./replay";
import { createTracer } from "./tracer";

interface Exported {
  readonly events: readonly TraceEvent[];
  readonly recording: readonly string[];
}

/** Of a real table: seat 1 was started again, seat 3 was paused for a while. */
let exports: readonly Exported[] = [];
/** Seat 2's, to which nothing happened. */
let events: readonly TraceEvent[] = [];
let recording: readonly string[] = [];

beforeAll(async () => {
  const four = await createTestNetwork(4);
  await Promise.all(four.hosts.map(({ runner }, i) => runner.submit(txOf(`${i}`))));
  await four.until(() => four.hosts.every((host) => finalHeight(host) >= 3));
  four.restart(1);
  await four.until(() => four.hosts.every((host) => finalHeight(host) >= 5));
  four.hosts[3]?.runner.pause();
  await four.until(() => four.hosts.every((host) => host.seat === 3 || finalHeight(host) >= 6));
  four.hosts[3]?.runner.resume();
  await four.until(() => four.hosts.every((host) => finalHeight(host) >= 7));
  four.stop();
  exports = four.hosts.map((host) => ({
    events: [...host.tracer.events],
    recording: [...writeRecording(host.recorder.recording() as Recording)],
  }));
  ({ events, recording } = exports[2] as Exported);
});

/** Somebody's trace: this event is another one. */
const withOther = (seq: number, other: (event: TraceEvent) => TraceFact): TraceEvent[] =>
  events.map((event) => (event.seq === seq ? ({ ...event, ...other(event) } as TraceEvent) : event));
const lastOf = (type: TraceEvent["type"]): TraceEvent => events.findLast((event) => event.type === type) as TraceEvent;
const NOTHING_MUCH: TraceFact = { type: "pool", waiting: 0, own: 0 };
/** Nothing of what it was before is left of it. */
const hidden = ({ seq, at, causeSeq }: TraceEvent): TraceEvent => ({ ...NOTHING_MUCH, seq, at, causeSeq });
const atEnd = (fact: TraceFact, last = (events.at(-1) as TraceEvent).seq): TraceEvent =>
  ({ ...fact, seq: last + 1, at: 0, causeSeq: null }) as TraceEvent;

describe("checking a validator's event log (trace) by re-running its recorded inputs", () => {
  test.each([0, 1, 2, 3])("succeeds for the unmodified trace of validator %i", (seat) => {
    const { events, recording } = exports[seat] as Exported;
    const checked = checkTrace({ events, recording });
    expect(checked).toMatchObject({ ok: true, steps: recording.length - 1, until: events.at(-1)?.seq });
    expect(checked.ok && checked.events).toBeGreaterThan(20);
  });

  test.each(["silent", "skipped"] as const)("P44: fails at a forged event that marks a validator as %s", (type) => {
    const forged = atEnd({ type, height: 7, round: 0, seat: 1 });
    expect(checkTrace({ events: [...events, forged], recording })).toMatchObject({ ok: false, event: forged.seq });
  });

  test("succeeds for a trace that is truncated at its start, its end or both", () => {
    const whole = checkTrace({ events, recording });
    const from = whole.ok ? whole.from : 0;
    for (let cut = 0; cut < events.length; cut += Math.ceil(events.length / 12)) {
      const [begun, ended] = [events.slice(cut), events.slice(0, cut)];
      const first = begun[0]?.seq ?? 0;
      const found = [begun, ended, events.slice(cut, cut + 7)].map((some) => checkTrace({ events: some, recording }));
      expect([cut, found.filter(({ ok }) => !ok)]).toEqual([cut, []]);
      expect(found[0]).toMatchObject({ from: Math.max(from, first), until: events.at(-1)?.seq });
    }
  });

  test("does not count events as verified if they precede the recorded inputs, or if the trace ends partway through their input", () => {
    const { seq } = JSON.parse(recording[0] ?? "") as { seq: number };
    expect(checkTrace({ events, recording })).toMatchObject({ ok: true, from: seq + 1 });
    const final = lastOf("final").seq;
    const checked = checkTrace({ events: events.filter((event) => event.seq < final), recording });
    expect(checked.ok && checked.until).toBeLessThan(final);
  });

  test("reports that events are missing from a truncated trace, and does not count an appended event as verified", () => {
    const { seq } = lastOf("final");
    expect(checkTrace({ events, recording })).toMatchObject({ ok: true, left: 0 });
    for (const some of [events.filter((event) => event.seq < seq), events.slice(0, 2), []]) {
      const checked = checkTrace({ events: some, recording });
      expect(checked.ok && checked.left).toBeGreaterThan(0);
    }
    const shortened = checkTrace({ events: [...events, atEnd(NOTHING_MUCH)], recording });
    expect(shortened.ok && shortened.ends).toBeLessThanOrEqual(events.at(-1)?.seq ?? 0);
  });

  test.each(["counted", "drawn", "final", "entered"] as const)(
    "fails if an event of type %j was altered, and reports that event's sequence number",
    (type) => {
      const { seq } = lastOf(type);
      const told = withOther(seq, (event) =>
        event.type === "final"
          ? { ...event, block: { ...event.block, proposer: 77 } }
          : ({ ...event, round: 77 } as TraceFact),
      );
      expect(checkTrace({ events: told, recording })).toMatchObject({ ok: false, event: seq });
    },
  );

  test("fails if a vote event has been inserted a second time", () => {
    const at = events.findLastIndex(({ type }) => type === "counted");
    const told = [...events.slice(0, at), events[at] as TraceEvent, ...events.slice(at)];
    expect(checkTrace({ events: told, recording })).toMatchObject({ ok: false });
  });

  test("fails at a forged final block or a forged halt appended to the trace", () => {
    const final = lastOf("final") as Extract<TraceEvent, { type: "final" }>;
    const block = { ...final.block, height: final.block.height + 1, id: "ff".repeat(32) as BlockId };
    const halted: TraceFact = { type: "halted", height: 1, blockIds: ["aa" as BlockId, "bb" as BlockId], liars: [3] };
    for (const forged of [atEnd({ type: "final", block, synced: false }), atEnd(halted)]) {
      const { seq, type } = forged;
      const checked = checkTrace({ events: [...events, forged], recording });
      expect(checked).toMatchObject({ ok: false, event: seq, detail: expect.stringMatching(`^got ${type}, want `) });
    }
  });

  test("fails if one finalization event or all consensus events have been left out", () => {
    const { seq } = events.find(({ type }) => type === "final") as TraceEvent;
    const told = events.map((event) => (event.seq === seq ? hidden(event) : event));
    expect(checkTrace({ events: told, recording })).toMatchObject({ ok: false });
    const none = events.map((event) => (event.type === "message" || event.type === "pool" ? event : hidden(event)));
    expect(checkTrace({ events: none, recording })).toMatchObject({
      ok: false,
      detail: expect.stringMatching(/^got no /),
    });
  });

  test("fails if an event is attributed to another input", () => {
    const at = events.findLastIndex(({ type }) => type === "final");
    const to = events.findLastIndex(({ type }, i) => i < at && type === "message");
    const swapped = events.map((event, i) => {
      const other = events[i === at ? to : i === to ? at : i] as TraceEvent;
      return { ...other, seq: event.seq };
    });
    expect(checkTrace({ events: swapped, recording })).toMatchObject({ ok: false });
  });
});

describe("P24: an event log that ends with a halt on a fork", () => {
  const certificate = (digit: string, signers: readonly number[]): FinalityCertificate => ({
    type: "finality",
    height: 1,
    round: 0,
    signers,
    signatures: signers.map(() => new Uint8Array(64)),
    blockId: digit.repeat(64) as BlockId,
  });

  /** What the page of a validator that met a fork exports. */
  function halt(): Exported {
    const { node, table } = createTestNode({ seat: 2 });
    const tracer = createTracer(emptyView(null, null, { height: 0, id: "" as BlockId }), () => 5);
    const recorder = createRecorder(() => tracer.view.seq);
    tracer.follow(node);
    const now = { monotonicMs: 1_000, wallMs: table.genesis.genesisTimeMs };
    const told = (effect: NodeEffect): void => {
      if (effect.type === "trace") tracer.note(effect.note);
      if (effect.type === "halt") tracer.record(haltedFact(effect.certificates));
    };
    const dispatch = (input: NodeInput): void => {
      recorder.before(node);
      const effects = handle(node, input, now);
      recorder.after(now, input, effects);
      for (const effect of effects) told(effect);
    };
    dispatch({ type: "woke" });
    dispatch({ type: "forked", certificates: [certificate("a", [0, 1, 3]), certificate("b", [1, 2, 3])] });
    dispatch({ type: "written", purpose: { type: "fork" }, slot: null });
    tracer.record(NOTHING_MUCH);
    return { events: [...tracer.events], recording: [...writeRecording(recorder.recording() as Recording)] };
  }

  test("passes the check only if it accuses the validators that signed both certificates, and the signatures are valid", async () => {
    const { events, recording } = halt();
    const at = events.findIndex(({ type }) => type === "halted");
    expect(events[at]).toMatchObject({ liars: [1, 3] });
    expect(checkTrace({ events, recording })).toMatchObject({ ok: true, until: events.at(-1)?.seq });
    // An accusation that nobody signed is none, although it follows from what the validator was given.
    const signed = await checkSignedTrace({ events, recording }, createMessageVerifier(createVerifier(undefined)));
    expect(signed).toMatchObject({ ok: false, detail: expect.stringContaining("accusation") });
    const held = await checkSignedTrace({ events, recording }, { verifyAll: () => Promise.resolve(true) });
    expect(held).toMatchObject({ ok: true });
    const accusing = events.with(at, { ...events[at], liars: [0] } as TraceEvent);
    expect(checkTrace({ events: accusing, recording })).toMatchObject({ ok: false, event: events[at]?.seq });
  });
});
