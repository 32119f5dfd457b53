import { describe, expect, test } from "vitest";
import { toText } from "@/lib/base/plainText";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { manyEvents } from "@/lib/trace/testing/testFacts";
import { BEFORE_ALL, reduce } from "./reduce";
import { RULES_FIRST, RULES_VERSION } from "./rules";
import type { TraceEvent } from "./trace";
import { baseLine, endLine, eventLine, headLine, readTraceFile, type TraceHeader } from "./traceFile";

const EVENTS = manyEvents(400);
const HEADER: TraceHeader = { networkId: hexId(0xab), genesis: null, roomCode: "7QK4MZ2X", seat: 2, exportedAtMs: 5 };
const STEPS = ['{"type":"state","seq":1,"digest":"aa"}', '{"type":"step","seq":2,"digest":"bb"}'];
const later = EVENTS.slice(0, 100).reduce(reduce, BEFORE_ALL);
const LINES = [headLine(HEADER), baseLine(later), ...EVENTS.slice(100).map(eventLine), ...STEPS, endLine(300, 2)];
const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");
const replaced = (line: number, text: string): string => textOf(LINES.map((it, i) => (i + 1 === line ? text : it)));

const sorted = (value: unknown): unknown =>
  typeof value !== "object" || value === null || Array.isArray(value)
    ? value
    : Object.fromEntries(
        Object.entries(value)
          .toSorted(([a], [b]) => (a < b ? -1 : 1))
          .map(([key, held]) => [key, sorted(held)]),
      );

describe("a trace file (a node's exported events)", () => {
  test("is read back with the header, events and inputs that were written", async () => {
    const file = await readTraceFile(textOf(LINES));
    expect(file).toEqual({
      ok: true,
      value: {
        of: { type: "tab", ...HEADER, rules: RULES_VERSION },
        perspectives: [{ name: "seat 2", base: later, events: EVENTS.slice(100) }],
        recording: STEPS,
        recordingFrom: 302,
      },
    });
  });

  test.each([
    ["indented JSON", 1, "{", "got a value over several lines, want each on one line: the file was indented"],
    ["deeply nested JSON", 1, "[".repeat(513), "got JSON that is nested too deeply, want at most 512 levels"],
    ["invalid JSON", 1, "{]", "got {], want JSON"],
    [
      "an unknown version",
      1,
      '{"type":"roundtable-trace","version":9}',
      "got roundtable-trace of version 9, want roundtable-trace of version 1",
    ],
    [
      "a non-numeric seat",
      1,
      LINES[0]?.replace('"seat":2', '"seat":"two"'),
      'got header.seat "two", want a whole number up to 63',
    ],
    [
      "an empty genesis",
      1,
      LINES[0]?.replace('"genesis":null', '"genesis":{}'),
      "got header.genesis.version nothing, want a whole number",
    ],
    ["no room code", 1, LINES[0]?.replace('"roomCode":"7QK4MZ2X",', ""), "got header.roomCode nothing, want a text"],
    ["an unknown field", 1, LINES[0]?.replace('"seat":2', '"seat":2,"more":1'), "got header.more, want only "],
    [
      "an incomplete initial state",
      2,
      '{"type":"base","view":{"seq":1}}',
      "got no base.at, want what was there before the first event",
    ],
    ["no initial state", 2, '{"type":"base"}', "got no base, want the view before the first event"],
    ["plain text", 10, "not a line", "got not a line, want an event, a step or the end"],
    ["an event out of sequence", 11, toText({ type: "event", event: EVENTS[7] }), "got event number 8, want 109"],
    [
      "an unknown event type",
      12,
      '{"type":"event","event":{"type":"voted"}}',
      /got an event of type voted, want one of entered,/,
    ],
    [
      "a field of the wrong type",
      13,
      toText({ type: "event", event: { type: "behind", by: "far", seq: 111, at: 1, causeSeq: null } }),
      'got behind.by "far", want a whole number',
    ],
    ["nothing", 304, "", "got , want an event, a step or the end"],
    [
      "a wrong event count",
      305,
      '{"type":"end","events":299,"recorded":2}',
      "got 300 events and 2 steps, want 299 and 2",
    ],
  ])("with %s in line %i is rejected with the line number and the reason", async (_, line, text = "", detail) => {
    const file = await readTraceFile(replaced(line, text));
    expect(file).toMatchObject({ ok: false, error: { line } });
    if (!file.ok) expect(file.error.detail).toMatch(detail);
  });

  test.each([
    ["is empty", "", "got an empty file, want a trace"],
    ["has only blank lines", "\n\n", "got an empty file, want a trace"],
    ["has an object as its type", '{"type":{"toString":1}}', "got no header, want roundtable-trace of version 1"],
    [
      "has an object as its version",
      '{"type":"run","version":{"toString":1}}',
      "got run of version fields, want roundtable-trace of version 1",
    ],
    ["has an array as its header", "[]", "got no header, want roundtable-trace of version 1"],
  ])("that %s is rejected with the reason", async (_, text, detail) => {
    expect(await readTraceFile(text)).toEqual({ ok: false, error: { line: 1, detail } });
  });

  const eachValue = (change: (value: Readonly<Record<string, unknown>>) => string): string =>
    textOf(LINES.map((line) => change(JSON.parse(line))));
  test.each([
    ["with its fields in another order", eachValue((value) => JSON.stringify(sorted(value)))],
    ["with spaces", eachValue((value) => JSON.stringify(value, null, 1).replace(/\n */g, " "))],
    ["on Windows", textOf(LINES).replaceAll("\n", "\r\n")],
    ["with line ends of an old Mac", textOf(LINES).replaceAll("\n", "\r")],
    ["with blank lines at its end", `${textOf(LINES)}\n\n`],
    ["without a final newline", textOf(LINES).trimEnd()],
  ])("that was re-saved %s parses to the same content", async (_what, text) => {
    const [was, is] = [await readTraceFile(textOf(LINES)), await readTraceFile(text)];
    if (!(was.ok && is.ok)) return expect(is).toEqual(was);
    const { recording, ...rest } = is.value;
    expect({ ...rest, recording: recording.map((line) => JSON.parse(line)) }).toEqual({
      ...was.value,
      recording: STEPS.map((line) => JSON.parse(line)),
    });
    // What reads them looks for these at their beginning.
    expect(recording[0]).toMatch(/^\{"type":"state","seq":1,/);
  });

  test("that names no version of the consensus rules is read as using the first version", async () => {
    const old = replaced(1, (LINES[0] ?? "").replace(`,"rules":${RULES_VERSION}`, ""));
    expect(await readTraceFile(old)).toMatchObject({ ok: true, value: { of: { rules: RULES_FIRST } } });
  });

  test("from an older build opens with the default for a missing field", async () => {
    const { unserved: _, ...old } = later;
    const file = await readTraceFile(replaced(2, toText({ type: "base", view: old })));
    expect(file).toMatchObject({ ok: true, value: { perspectives: [{ base: { ...later, unserved: false } }] } });
  });

  test("that is truncated or has trailing data is rejected", async () => {
    expect(await readTraceFile(textOf(LINES.slice(0, -1)))).toMatchObject({ ok: false, error: { line: 305 } });
    expect(await readTraceFile(textOf([...LINES, "more"]))).toMatchObject({ ok: false, error: { line: 306 } });
    expect(await readTraceFile("")).toMatchObject({ ok: false, error: { line: 1 } });
  });

  test("of a simulation is parsed into one event list per simulated node, and is rejected if a line is malformed", async () => {
    const lines = [
      { type: "run", version: 2, seed: 7, digest: "d", dials: {}, spared: [] },
      ...EVENTS.slice(0, 3).map((event) => ({ type: "host", atMs: 1, host: 1, event })),
      { type: "fault", atMs: 2, id: "cut" },
      { type: "host", atMs: 3, host: 0, event: EVENTS[0] },
      { type: "violation", atMs: 4, invariant: "S1", detail: "two blocks" },
    ];
    const text = textOf(lines.map((line) => JSON.stringify(line)));
    expect(await readTraceFile(text)).toMatchObject({
      ok: true,
      value: {
        of: { type: "run", seed: 7, digest: "d", violation: "S1: two blocks" },
        perspectives: [{ name: "host 0" }, { name: "host 1", events: EVENTS.slice(0, 3) }],
      },
    });
    const refused = [
      ['"host":0', '"host":"x"', 6],
      ['"seed":7', '"seed":"seven"', 1],
      ['"digest":"d",', "", 1],
      ['"invariant":"S1"', '"invariant":{"toString":1}', 7],
      ['"type":"fault"', '"type":"host","host":1', 5],
    ] as const;
    for (const [is, wrong, line] of refused)
      expect(await readTraceFile(text.replace(is, wrong)), wrong).toMatchObject({ ok: false, error: { line } });
  });
});

test.each([
  [34, []],
  [RULES_VERSION, [1, 3]],
])("P24: a halt that was recorded under rules %i names the seats %j", async (rules, liars) => {
  const blockIds = [hexId(1), hexId(2)] as never;
  const halted = (seq: number): TraceEvent => ({
    type: "halted",
    seq,
    at: 5,
    causeSeq: null,
    height: 7,
    blockIds,
    liars: [1, 3],
  });
  const base = reduce(later, halted(101));
  const lines = [headLine({ ...HEADER, rules }), baseLine(base), eventLine(halted(102)), endLine(1, 0)];
  expect(await readTraceFile(textOf(lines))).toMatchObject({
    value: { perspectives: [{ base: { halt: { liars } }, events: [{ liars }] }] },
  });
});
