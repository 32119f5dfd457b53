/**
 * The format of trace files, one JSON value per line: a header, the view before the first event, the events, and the
 * validator's recorded inputs, with which the trace can be verified (lib/validator/worker/replay.ts). The reader
 * refuses what it does not understand and names the line. It also opens traces of simulated runs
 * (extras/simulator/traces/traceLines.ts), which have one perspective per validator.
 */

import { countOf } from "@/lib/base/format";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { fromText, toText } from "@/lib/base/plainText";
import { err, ok, type Result } from "@/lib/base/result";
import type { Genesis } from "@/lib/protocol/chain/genesis";
import { nextTask } from "./nextTask";
import { BEFORE_ALL } from "./reduce";
import { RULES_FIRST, RULES_VERSION } from "./rules";
import { brief, isRecord, maybe, moment, orNull, parse, record, text, whole } from "./shape";
import type { TraceEvent } from "./trace";
import { readBase } from "./traceBase";
import { readEvent } from "./traceEvents";
import { genesis, hash, seat } from "./traceParts";
import type { View } from "./view";

/** The version of the format; a reader refuses any other. */
const FILE_VERSION = 1;
/** The version of simulated runs, from extras/simulator/traces/traceLines.ts. */
const RUN_VERSION = 2;

/** Largest file that is written. */
export const WRITTEN_BYTES_MAX = 64 * 1024 * 1024;
/** Largest file that is read: another program may have added spaces or changed the encoding. */
export const FILE_BYTES_MAX = 2 * WRITTEN_BYTES_MAX;
const FILE_LINES_MAX = 400_000;
/** Lines parsed in one task, so that the page is not blocked. */
const LINES_AT_ONCE = 1_000;

export interface TraceHeader {
  readonly networkId: string | null;
  readonly genesis: Genesis | null;
  readonly roomCode: string;
  readonly seat: number | null;
  readonly exportedAtMs: number;
  /** Version of the rules of the recorded validator; default: this program's. */
  readonly rules?: number;
  /** For a shared moment: what was on the screen, as the query of the page's address. */
  readonly shown?: string | undefined;
  /** For an exported trace: the step or event that was on the screen, as such a query. */
  readonly opensAt?: string | undefined;
}

/** The trace of one validator. */
export interface Perspective {
  /** A seat of a table, or a host of a simulated network. */
  readonly name: string;
  readonly base: View;
  readonly events: readonly TraceEvent[];
}

export interface TraceFile {
  readonly of:
    | ({ readonly type: "tab" } & TraceHeader)
    /** `violation`: what the simulator's oracle found, if anything. */
    | {
        readonly type: "run";
        readonly seed: number;
        readonly digest: string;
        readonly violation: string | null;
        readonly rules: number;
      };
  readonly perspectives: readonly Perspective[];
  /** Lines of the recorded inputs, the first of them the state; empty if nothing was recorded. */
  readonly recording: readonly string[];
  /** Number of the line before them. */
  readonly recordingFrom: number;
}

export interface LineError {
  /** Counted from 1. */
  readonly line: number;
  readonly detail: string;
}

const HEADER = record<TraceHeader>({
  networkId: orNull(hash),
  genesis: orNull(genesis),
  roomCode: text,
  seat: orNull(seat),
  exportedAtMs: moment,
  rules: whole,
  shown: maybe(text),
  opensAt: maybe(text),
});
const RUN = record<{ seed: number; digest: string; rules: number }>({ seed: whole, digest: text, rules: whole });
/** Values for fields that older files lack. */
const DEFAULTS = { networkId: null, genesis: null, seat: null, exportedAtMs: 0, rules: RULES_FIRST };
const VIOLATION = record<{ invariant: string; detail: string }>({ invariant: text, detail: text });

/** The lines of a file, in this order; recorded inputs stand between the events and the end. */
export const headLine = ({ rules = RULES_VERSION, ...header }: TraceHeader): string => {
  const { networkId, genesis, roomCode, seat, exportedAtMs, shown, opensAt } = header;
  return toText({
    type: "roundtable-trace",
    version: FILE_VERSION,
    networkId,
    genesis,
    roomCode,
    seat,
    exportedAtMs,
    rules,
    ...(shown === undefined ? {} : { shown }),
    ...(opensAt === undefined ? {} : { opensAt }),
  });
};
export const baseLine = (base: View): string => toText({ type: "base", view: base });
export const eventLine = (event: TraceEvent): string => toText({ type: "event", event });
export const endLine = (events: number, recorded: number): string => toText({ type: "end", events, recorded });

/** Reads a trace file, also if an editor or another program has saved it since. */
export async function readTraceFile(text: string): Promise<Result<TraceFile, LineError>> {
  if (text.length > FILE_BYTES_MAX)
    return err({ line: 1, detail: `got a file of ${text.length} characters, want at most ${FILE_BYTES_MAX}` });
  const lines = text.trimEnd().split(/\r\n?|\n/, FILE_LINES_MAX + 1);
  if (lines.length > FILE_LINES_MAX)
    return err({ line: FILE_LINES_MAX, detail: `got too many lines, want at most ${FILE_LINES_MAX}` });
  if (text.trim() === "") return err({ line: 1, detail: "got an empty file, want a trace" });
  if (/^[[{]\s*$/.test(lines[0] ?? ""))
    return err({ line: 1, detail: "got a value over several lines, want each on one line: the file was indented" });
  const first = fromText(lines[0] ?? "");
  if (!first.ok) return err({ line: 1, detail: first.error });
  const header = isRecord(first.value) ? first.value : {};
  if (header.type === "roundtable-trace" && header.version === FILE_VERSION) return readTab(lines, header);
  if (header.type === "run" && header.version === RUN_VERSION) return readRun(lines, header);
  const got =
    typeof header.type !== "string" ? "no header" : `${header.type.slice(0, 40)} of version ${brief(header.version)}`;
  return err({ line: 1, detail: `got ${got}, want roundtable-trace of version ${FILE_VERSION}` });
}

/** Written lines begin with their type; other programs may sort the fields or add spaces. */
const CLEAN = /^\{"type":"(?!st(ate|ep)")|^\{"type":"st(ate|ep)","seq":\d+,"/;

/** Restores the line as it was written, except for the order of later fields. Returns invalid JSON unchanged. */
function cleaned(line: string): string {
  if (CLEAN.test(line)) return line;
  try {
    const value = boundedJson(line, JSON_LIMITS.file);
    if (!isRecord(value) || value.type === undefined) return line;
    const { type, seq, ...rest } = value;
    return JSON.stringify(seq === undefined ? { type, ...rest } : { type, seq, ...rest });
  } catch {
    return line;
  }
}

async function readTab(
  lines: readonly string[],
  header: Readonly<Record<string, unknown>>,
): Promise<Result<TraceFile, LineError>> {
  const at = (line: number, detail: string) => err({ line, detail });
  const { type: _type, version: _version, ...given } = header;
  const head = parse(HEADER, { ...DEFAULTS, ...given }, "header");
  if (!head.ok) return at(1, head.error);
  const second = fromText(lines[1] ?? "");
  if (!second.ok) return at(2, second.error);
  const begun = readBase(isRecord(second.value) && second.value.type === "base" ? second.value.view : undefined);
  if (!begun.ok) return at(2, begun.error);
  const base = begun.value;
  const events: TraceEvent[] = [];
  let line = 3;
  // Lines are parsed one by one, so that the first wrong line ends the work.
  const current = (): string => cleaned(lines[line - 1] ?? "");
  for (let text = current(); text.startsWith('{"type":"event"'); line++, text = current()) {
    const event = readEventLine(text, base.seq + events.length + 1);
    if (!event.ok) return at(line, event.error);
    events.push(event.value);
    if (line % LINES_AT_ONCE === 0) await nextTask();
  }
  const recordingFrom = line - 1;
  const recording: string[] = [];
  for (let text = current(); /^\{"type":"st(ate|ep)"/.test(text); line++, text = current()) recording.push(text);
  const end = fromText(lines[line - 1] ?? "");
  if (!end.ok || !isRecord(end.value) || end.value.type !== "end")
    return at(line, `got ${(lines[line - 1] ?? "nothing").slice(0, 40)}, want an event, a step or the end`);
  if (end.value.events !== events.length || end.value.recorded !== recording.length)
    return at(
      line,
      `got ${countOf(events.length, "event")} and ${countOf(recording.length, "step")}, want ${brief(end.value.events)} and ${brief(end.value.recorded)}`,
    );
  if (lines.length > line) return at(line + 1, "got a line after the end");
  const name = head.value.seat === null ? "an observer" : `seat ${head.value.seat}`;
  const perspectives = [withProvenLiars({ name, base, events }, head.value.rules)];
  return ok({ of: { type: "tab", ...head.value }, perspectives, recording, recordingFrom });
}

function readEventLine(line: string, seq: number): Result<TraceEvent, string> {
  const read = fromText(line);
  return read.ok ? readEvent(isRecord(read.value) ? read.value.event : null, seq) : read;
}

/** The lines of a run come from many hosts, in the order of events. */
async function readRun(
  lines: readonly string[],
  header: Readonly<Record<string, unknown>>,
): Promise<Result<TraceFile, LineError>> {
  const { seed, digest, rules = RULES_FIRST } = header;
  const run = parse(RUN, { seed, digest, rules }, "header");
  if (!run.ok) return err({ line: 1, detail: run.error });
  const hosts = new Map<number, TraceEvent[]>();
  let violation: string | null = null;
  for (const [i, text] of lines.entries()) {
    if (i === 0) continue;
    if (i % LINES_AT_ONCE === 0) await nextTask();
    const read = fromText(text);
    if (!read.ok) return err({ line: i + 1, detail: read.error });
    const line = isRecord(read.value) ? read.value : {};
    if (line.type === "fault") continue;
    if (line.type === "violation") {
      const { invariant, detail } = line;
      const found = parse(VIOLATION, { invariant, detail }, "violation");
      if (!found.ok) return err({ line: i + 1, detail: found.error });
      violation = `${found.value.invariant}: ${found.value.detail}`;
      continue;
    }
    const host = parse(whole, line.type === "host" ? line.host : undefined, "host");
    if (!host.ok) return err({ line: i + 1, detail: `got ${text.slice(0, 40)}, want host, fault or violation` });
    const events = hosts.get(host.value) ?? [];
    const event = readEvent(line.event, events.length + 1);
    if (!event.ok) return err({ line: i + 1, detail: event.error });
    events.push(event.value);
    hosts.set(host.value, events);
  }
  const perspectives = [...hosts].map(([host, events]) =>
    withProvenLiars({ name: `host ${host}`, base: BEFORE_ALL, events }, run.value.rules),
  );
  if (perspectives.length === 0) return err({ line: 2, detail: "got no events, want those of at least one host" });
  return ok({
    of: { type: "run", ...run.value, violation },
    perspectives: perspectives.toSorted((a, b) => a.name.localeCompare(b.name)),
    recording: [],
    recordingFrom: 0,
  });
}

/** P24: under earlier rules a halt named the common signers of any two rounds, who may be honest, and omitted the rounds. */
const RULES_PROVEN_LIARS = 35;

function withProvenLiars(perspective: Perspective, rules: number = RULES_FIRST): Perspective {
  if (rules >= RULES_PROVEN_LIARS) return perspective;
  const { name, base, events } = perspective;
  return {
    name,
    base: base.halt === null ? base : { ...base, halt: { ...base.halt, liars: [] } },
    events: events.map((event) => (event.type === "halted" ? { ...event, liars: [] } : event)),
  };
}
