import { beforeAll, describe, expect, test } from "vitest";
import type { BlockId } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import { attestation, carrying, peerOf } from "@/lib/protocol/consensus/testing/testMessages";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { TraceEvent } from "@/lib/trace/trace";
import { admit } from "@/lib/validator/machine/admit";
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";
import { handle } from "@/lib/validator/machine/validator";
import { createTestNetwork, finalHeight } from "@/lib/validator/runtime/testing/testNetwork";
import { createRecorder, type Recorder, type Recording, STEPS_MAX } from "./recorder";
import { replayRecording, writeRecording } from "./replay";

/** What seat 2 of a real table recorded: blocks with transactions, a restart of another seat, its own beginning. */
let recording: Recording;
let lines: readonly string[];
let events: readonly TraceEvent[];
let messageOf: Recorder["messageOf"];

beforeAll(async () => {
  const four = await createTestNetwork(4);
  await Promise.all(four.hosts.map(({ runner }, i) => runner.submit(txOf(`${i}`))));
  await four.until(() => four.hosts.every((host) => finalHeight(host) >= 3));
  four.restart(1);
  await four.until(() => four.hosts.every((host) => finalHeight(host) >= 5));
  four.stop();
  recording = four.hosts[2]?.recorder.recording() as Recording;
  lines = [...writeRecording(recording)];
  messageOf = (seq) => four.hosts[2]?.recorder.messageOf(seq) ?? null;
  events = four.hosts[2]?.tracer.events ?? [];
});

const changed = (at: number, from: string | RegExp, to: string): string[] =>
  lines.map((line, i) => (i === at ? line.replace(from, to) : line));
/** The first step whose line holds this, from that one on. */
const lineWith = (text: string, from = 1): number => lines.findIndex((line, i) => i >= from && line.includes(text));

describe("a recording of a validator's inputs", () => {
  test("replays successfully, with the same result each time", () => {
    const verdict = replayRecording(lines);
    expect(verdict).toMatchObject({ ok: true, steps: recording.steps.length });
    expect(recording.steps.length).toBeGreaterThan(50);
    expect(replayRecording(lines)).toEqual(verdict);
  });

  test("is unchanged when it is exported a second time", () => {
    expect([...writeRecording(recording)]).toEqual(lines);
  });

  test("with an altered vote, timestamp, input type or digest fails to replay at the altered step", () => {
    const vote = lineWith('"of":"vote"') < 0 ? lineWith('"type":"vote"', 20) : lineWith('"of":"vote"');
    const cases: [number, string | RegExp, string][] = [
      [vote, /"seat":\d/, '"seat":9'],
      [40, /"wallMs":(\d)/, '"wallMs":9$1'],
      [lineWith('"type":"written"'), '"type":"written"', '"type":"woke"'],
      [30, /"digest":"../, '"digest":"zz'],
    ];
    for (const [at, from, to] of cases) {
      const tampered = changed(at, from, to);
      expect(tampered[at], `line ${at}`).not.toBe(lines[at]);
      expect(replayRecording(tampered)).toMatchObject({ ok: false, step: at });
    }
  });

  test("with an altered initial state, a missing step or a malformed line fails to replay", () => {
    expect(replayRecording(changed(0, /"height":\d/, '"height":77'))).toMatchObject({ ok: false, step: 0 });
    expect(replayRecording(lines.filter((_, i) => i !== 12))).toMatchObject({ ok: false, step: 12 });
    expect(replayRecording(["{"])).toMatchObject({ ok: false, step: 0, detail: "got {, want JSON" });
    expect(replayRecording([lines[0] as string, '{"type":"step"}'])).toMatchObject({ ok: false, step: 1 });
  });

  test("P23: includes messages that were buffered for the next height", () => {
    const { node, table } = createTestNode({ seat: 2 });
    const recorder = createRecorder(() => 0);
    const now = { monotonicMs: 1_000, wallMs: table.genesis.genesisTimeMs };
    const dispatch = (input: NodeInput): void => {
      recorder.before(node);
      recorder.after(now, input, handle(node, input, now));
    };
    const hello = { type: "hello", sealed: node.signedGenesis } as Verified<WireMessage>;
    const early = carrying(attestation(3, "aa".repeat(32) as BlockId, { height: 2, round: 0 })) as WireMessage;
    dispatch({ type: "peerUp", peer: peerOf(3), seat: 3 });
    dispatch({ type: "message", from: peerOf(3), message: hello });
    expect(admit(node, peerOf(3), early, now.monotonicMs)).toMatchObject({ code: "future" });
    recorder.unadmitted(peerOf(3), early, now);
    dispatch({ type: "woke" });
    let waiting = 0;
    const verdict = replayRecording(writeRecording(recorder.recording() as Recording), {
      begun: () => undefined,
      decided: (again) => {
        waiting = again.peers.get(peerOf(3))?.ahead.length ?? 0;
      },
    });
    expect([verdict.ok, waiting]).toEqual([true, 1]);
  });

  test("returns the network message behind a trace event, or null for an unknown event", () => {
    // A vote that comes too late or twice is traced, but is no input and causes no event.
    const causes = new Set(events.map(({ causeSeq }) => causeSeq));
    const vote = events.findLast((event) => event.type === "message" && event.kind === "vote" && causes.has(event.seq));
    const at = vote?.seq ?? 0;
    expect(messageOf(at)).toMatchObject({ type: "vote" });
    expect(messageOf(at + 1_000_000)).toBeNull();
  });

  test("is null if the validator never finished processing its first input", () => {
    const recorder = createRecorder(() => 0);
    recorder.before(createTestNode({ seat: 2 }).node);
    expect(recorder.recording()).toBeNull();
  });

  test("P23: keeps a bounded number of steps, and still replays after old steps are dropped", async () => {
    const one = await createTestNetwork(1);
    const host = one.hosts[0];
    for (let i = 0; i < 2.5 * STEPS_MAX; i++) host?.runner.storageFull(false);
    const kept = host?.recorder.recording();
    one.stop();
    expect(kept?.steps.length).toBeGreaterThanOrEqual(STEPS_MAX);
    expect(kept?.steps.length).toBeLessThanOrEqual(2 * STEPS_MAX);
    expect(replayRecording(writeRecording(kept as Recording))).toMatchObject({ ok: true });
  });
});
