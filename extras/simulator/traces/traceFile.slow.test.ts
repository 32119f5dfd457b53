/** A failing run is minimised, written as a trace, and replayed from that text. */
import { beforeAll, expect, test } from "vitest";
import { forkOf } from "@/extras/simulator/campaigns/twins";
import { run } from "@/extras/simulator/run";
import type { SimConfig } from "@/extras/simulator/world/config";
import { parseHeader, replay, traceOfFailure } from "./traceFile";
import type { TraceHeader, TraceLine } from "./traceLines";

const SEED = 3;

/** More twins than four seats tolerate, so the run always forks, plus other faults that the fork does not need. */
function noisyFork(): SimConfig {
  const config = forkOf(4, SEED);
  return {
    ...config,
    load: { transactions: 5, sizeMax: 300 },
    network: { ...config.network, duplication: 0.05, bandwidth: 1_000 },
    storage: { ...config.storage, fullEveryMs: 10_000, fullMs: 10 },
    node: { ...config.node, driftPpm: 200 },
  };
}

/** Minimising takes about sixty runs of a few milliseconds each, and the machine may be busy. */
const MINIMISE_MS = 120_000;

let invariant = "";
let trace = "";
let needed: readonly string[] = [];
let lines: TraceLine[] = [];

beforeAll(() => {
  invariant = run(SEED, noisyFork()).violation?.invariant ?? "none";
  ({ text: trace, needed } = traceOfFailure(SEED, noisyFork(), invariant));
  lines = trace
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as TraceLine);
}, MINIMISE_MS);

test("minimizing a failed run keeps only the faults that are needed to reproduce the failure", () => {
  const { dials: config, spared } = lines[0] as TraceHeader;
  expect(config.weak).toHaveLength(2);
  expect(config.load.transactions).toBe(0);
  expect(config.network).toMatchObject({ duplication: 0, bandwidth: 0 });
  expect(config.storage.fullEveryMs).toBe(0);
  expect(config.node.driftPpm).toBe(0);
  // Of the remaining faults the two twins are needed: without either there is no fork.
  expect(needed.filter((error) => error.startsWith("twin"))).toHaveLength(2);
  for (const error of needed) {
    const without = run(SEED, config, { spared: new Set([...spared, error]) });
    expect(without.violation?.invariant, error).not.toBe(invariant);
  }
});

test("a failed simulation's event log begins with a header, lists each node's events in order, and ends with the violation", () => {
  expect(lines[0]).toMatchObject({ type: "run", seed: SEED });
  expect(lines.at(-1)).toMatchObject({ type: "violation", invariant });
  const facts = new Set(lines.flatMap((line) => (line.type === "host" ? [line.event.type] : [])));
  for (const fact of ["began", "entered", "message", "counted", "certified"] as const) expect(facts).toContain(fact);
  for (const host of [0, 1, 2, 3]) {
    const seen = lines.flatMap((line) => (line.type === "host" && line.host === host ? [line.event.seq] : []));
    expect(seen).toEqual(seen.map((_, i) => i + 1));
  }
});

test("rerunning a simulation from its event log reproduces the same events and the same invariant violation", () => {
  const replayed = replay(trace);
  expect(replayed.ok && replayed.value.equal).toBe(true);
  expect(replayed.ok && replayed.value.differsAt).toBeNull();
  expect(replayed.ok && replayed.value.run.violation?.invariant).toBe(invariant);
});

test("rerunning a simulation from an edited or truncated event log reports the first line that differs", () => {
  const texts = trace.trimEnd().split("\n");
  const at = Math.floor(texts.length / 2);
  const changed = texts.with(at, (texts[at] ?? "").replace(/"atMs":(\d)/, '"atMs":1$1'));
  const shortened = texts.slice(0, -1);
  for (const [lines, line] of [
    [changed, at + 1],
    [shortened, texts.length - 1],
  ] as const) {
    const replayed = replay(`${lines.join("\n")}\n`);
    expect(replayed.ok && replayed.value).toMatchObject({ equal: true, differsAt: line });
  }
});

test("rerunning a simulation from an event log whose seed was changed reports a mismatch", () => {
  const [header, ...rest] = lines as [TraceHeader, ...TraceLine[]];
  const other = [{ ...header, seed: SEED + 1 }, ...rest].map((line) => JSON.stringify(line)).join("\n");
  const replayed = replay(other);
  expect(replayed).toMatchObject({ ok: true, value: { equal: false } });
});

test.each([
  ["is empty", () => "", "no JSON"],
  ["is an event", (header: TraceHeader) => ({ ...header, type: "host" }), "want the run"],
  ["has an unsupported version", (header: TraceHeader) => ({ ...header, version: 1 }), "got version 1"],
  ["has no seed", ({ seed: _, ...rest }: TraceHeader) => rest, "got seed undefined"],
  ["has no digest", ({ digest: _, ...rest }: TraceHeader) => rest, "the digest"],
  [
    "lists faults by number instead of by name",
    (header: TraceHeader) => ({ ...header, spared: [1] }),
    "names of the faults",
  ],
  ["has no simulation settings", ({ dials: _, ...rest }: TraceHeader) => rest, "dials: object"],
  [
    "has text in a numeric setting",
    (header: TraceHeader) => ({
      ...header,
      dials: { ...header.dials, network: { ...header.dials.network, loss: "½" } },
    }),
    "dials.network.loss: number",
  ],
])("a simulation's event log is refused if its header %s", (_what, spoil, wanted) => {
  const spoilt = spoil(lines[0] as TraceHeader);
  const parsed = parseHeader(spoilt === "" ? "" : JSON.stringify(spoilt));
  expect(parsed.ok).toBe(false);
  expect(parsed.ok ? "" : parsed.error).toContain(wanted);
});
