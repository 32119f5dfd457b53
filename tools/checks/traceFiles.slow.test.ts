/** Traces of a tab, of a sandbox and of a failing run open in Replay. */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { advance, createSandbox, perform, type Seen } from "@/extras/sandbox/table";
import { forkOf } from "@/extras/simulator/campaigns/twins";
import { run } from "@/extras/simulator/run";
import { parseHeader, traceOfFailure } from "@/extras/simulator/traces/traceFile";
import { ROOT } from "@/lib/cli/tools";
import { type Fault, LIES, WITHHELD } from "@/lib/trace/fault";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import type { TraceEvent } from "@/lib/trace/trace";
import { baseLine, endLine, eventLine, headLine, readTraceFile, type TraceFile } from "@/lib/trace/traceFile";
import { SETTINGS } from "@/lib/validator/port/sandbox";

async function opened(text: string): Promise<TraceFile> {
  const read = await readTraceFile(text);
  if (!read.ok) throw new Error(`line ${read.error.line}: ${read.error.detail}`);
  return read.value;
}

const typesOf = ({ perspectives }: TraceFile): ReadonlySet<string> =>
  new Set(perspectives.flatMap(({ events }) => events.map(({ type }) => type)));

const FAULTS: readonly Fault[] = [
  { type: "pause" },
  ...WITHHELD.map((what, i): Fault => ({ type: "withhold", what, rounds: i % 2 === 0 ? null : 1, from: i })),
  { type: "delay", delayMs: 100 },
  { type: "loss", percent: 50 },
  { type: "cut", seats: [0, 1] },
  ...LIES.map((how): Fault => ({ type: "lie", how })),
];

/** What seat 0 sees of a table at which another seat has each fault in turn. */
function sandboxEvents(): TraceEvent[] {
  const sandbox = createSandbox({ ...SETTINGS, preset: "fast" });
  const seen: Seen[] = [];
  const go = (ms: number) => seen.push(...advance(sandbox, sandbox.world.nowMs + ms));
  for (const fault of FAULTS) {
    go(2_000);
    seen.push(...perform(sandbox, { type: "submit", seat: 0, text: fault.type }));
    seen.push(...perform(sandbox, { type: "inject", seat: 3, fault }));
    go(4_000);
    seen.push(...perform(sandbox, { type: "heal", seat: null, fault: null }));
    seen.push(...perform(sandbox, { type: "restart", seat: 2 }));
  }
  go(5_000);
  return seen.flatMap(({ host, event }) => (host === 0 ? [event] : []));
}

describe("the viewer of traces (files of recorded consensus events) opens", () => {
  test("a trace that a tab has exported", async () => {
    const file = await opened(readFileSync(resolve(ROOT, "e2e/watch/looks/table.ndjson"), "utf8"));
    for (const type of ["began", "links", "message", "final"]) expect(typesOf(file)).toContain(type);
  });

  test("a trace of release 1.4.0 whose initial state has a finalized round", async () => {
    const file = await opened(readFileSync(resolve(ROOT, "lib/trace/testing/decided.ndjson"), "utf8"));
    expect(file.perspectives[0]?.base.decided).toMatchObject([{ height: 1, round: 0, committer: 0 }]);
  });

  test("a trace whose initial state has votes for two blocks, a refused VRF commitment and a validator that signed twice", async () => {
    const file = await opened(readFileSync(resolve(ROOT, "lib/trace/testing/lies.ndjson"), "utf8"));
    const [{ base, events } = {}] = file.perspectives;
    expect(base?.rounds).toMatchObject([{ unverified: ["commitment"] }, { signedTwice: [2] }]);
    expect(base?.rounds[1]?.attested.map(({ blockId }) => blockId?.slice(0, 2))).toEqual(["9f", "b0"]);
    expect(events).toMatchObject([{ type: "accused", seat: 3, signingKey: base?.table?.validators[3]?.signingKey }]);
  });

  // Its virtual minutes take real time, and more on a busy machine.
  test("the trace of a sandbox in which every kind of fault was injected", async () => {
    const seen = sandboxEvents();
    // Events from before the sandbox was created are in its first view.
    const events = seen.map((event, i) => ({ ...event, seq: i + 1 }));
    const file = await opened(
      [
        headLine({ networkId: null, genesis: null, roomCode: "SANDBOX", seat: 0, exportedAtMs: 0 }),
        baseLine(BEFORE_ALL),
        ...events.map(eventLine),
        endLine(events.length, 0),
      ].join("\n"),
    );
    expect(file.perspectives[0]?.events).toEqual(events);
    for (const type of ["fault", "healed", "pooled", "tx", "peerDown", "certified"])
      expect(typesOf(file)).toContain(type);
  });

  test("the trace of a failed simulator run of release 1.8.0", async () => {
    const text = brotliDecompressSync(readFileSync(resolve(ROOT, "lib/trace/testing/fork.ndjson.br"))).toString();
    expect(parseHeader(text)).toMatchObject({ ok: true, value: { seed: 3, rules: 37 } });
    const file = await opened(text);
    expect(file.of).toMatchObject({ type: "run", seed: 3, violation: expect.any(String) });
    expect(file.perspectives.flatMap(({ events }) => events)).toHaveLength(text.split('{"type":"host",').length - 1);
  });

  test("the trace of a failed simulator run", async () => {
    const [seed, config] = [3, forkOf(4, 3)];
    const invariant = run(seed, config).violation?.invariant ?? "none";
    const file = await opened(traceOfFailure(seed, config, invariant).text);
    expect(file.of).toMatchObject({ type: "run", seed, violation: expect.stringContaining(`${invariant}: `) });
    expect(file.perspectives.length).toBeGreaterThan(4);
  });
});
