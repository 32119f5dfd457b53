/**
 * Converts a failing run to a text trace, and replays such a trace. Each line is one JSON value: first the run, then
 * its events (traceLines.ts). This module does no file I/O.
 */

import { type Minimised, minimise } from "@/extras/simulator/campaigns/minimise";
import { type RunResult, run } from "@/extras/simulator/run";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { toHex } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { canonicalText } from "@/lib/base/plainText";
import { err, ok, type Result } from "@/lib/base/result";
import { PRESETS } from "@/lib/protocol/chain/params";
import { RULES_VERSION } from "@/lib/trace/rules";
import { TRACE_VERSION, type TraceHeader, type TraceLine } from "./traceLines";

export interface FailureTrace {
  readonly text: string;
  /** The faults without which the run does not fail. */
  readonly needed: readonly string[];
}

/** Minimises the failing run and returns its trace. */
export function traceOfFailure(seed: number, config: SimConfig, invariant: string): FailureTrace {
  const small = minimise(seed, config, invariant);
  return { text: textOf([headerOf(seed, small), ...small.result.trace]), needed: small.needed };
}

const headerOf = (seed: number, { config, spared, result: { digest } }: Minimised): TraceHeader => ({
  type: "run",
  version: TRACE_VERSION,
  seed,
  dials: config,
  spared: [...spared],
  digest,
  rules: RULES_VERSION,
});

const textOf = (lines: readonly TraceLine[]): string =>
  lines.map((line) => `${JSON.stringify(line, hexBytes)}\n`).join("");

/** Writes byte strings as hexadecimal, because JSON would write them as objects. */
const hexBytes = (_key: string, value: unknown): unknown => (value instanceof Uint8Array ? toHex(value) : value);

export interface Replayed {
  readonly run: RunResult;
  /** True if the replay had the same events in the same order as the recorded run. */
  readonly equal: boolean;
  /** The number of the first line, counted from 1, at which the text differs from the replay; null if there is none. */
  readonly differsAt: number | null;
}

/** Replays a trace with the same faults disabled. Returns an error if the text is not a valid trace. */
export function replay(text: string): Result<Replayed, string> {
  const header = parseHeader(text);
  if (!header.ok) return header;
  const { seed, dials: config, spared, digest } = header.value;
  const again = run(seed, config, { spared: new Set(spared), recorded: true });
  return ok({ run: again, equal: again.digest === digest, differsAt: firstDifference(text, again.trace) });
}

/** Compares the lines after the header. */
function firstDifference(text: string, trace: readonly TraceLine[]): number | null {
  const got = text.trimEnd().split(/\r?\n/).slice(1);
  const want = textOf(trace).trimEnd().split("\n");
  const at = got.findIndex((line, i) => line !== want[i] && !saysSame(line, want[i] ?? ""));
  if (at >= 0) return at + 2;
  return got.length === want.length ? null : got.length + 1;
}

/** Whether two lines are equal except for whitespace and the order of fields. */
function saysSame(line: string, want: string): boolean {
  try {
    return canonicalText(boundedJson(line, JSON_LIMITS.file)) === canonicalText(JSON.parse(want));
  } catch {
    return false;
  }
}

/** Example dials, against which the field types of a header are checked. */
const SHAPE: SimConfig = calmConfig(1, PRESETS.fast);

export function parseHeader(text: string): Result<TraceHeader, string> {
  const [first = ""] = text.split("\n", 1);
  let header: Partial<TraceHeader> | null;
  try {
    header = boundedJson(first, JSON_LIMITS.message) as Partial<TraceHeader> | null;
  } catch (error) {
    return err(`line 1: ${error instanceof JsonOverLimit ? error.message : "got no JSON, want the run"}`);
  }
  if (header?.type !== "run") return err("line 1: want the run, whose type is run");
  if (header.version !== TRACE_VERSION) return err(`line 1: got version ${header.version}, want ${TRACE_VERSION}`);
  const { seed, dials: config, spared, digest } = header;
  if (!Number.isSafeInteger(seed)) return err(`line 1: got seed ${seed}, want an integer`);
  if (typeof digest !== "string") return err("line 1: want the digest of the run");
  if (!Array.isArray(spared) || spared.some((name) => typeof name !== "string"))
    return err("line 1: want the names of the faults it was spared");
  const missing = unlike(config, SHAPE, "dials");
  return missing === null ? ok(header as TraceHeader) : err(`line 1: want ${missing}`);
}

/** The path of the first field whose type differs from the example's; null: none does. */
function unlike(value: unknown, shape: unknown, path: string): string | null {
  // Null and lists in the example allow any value, but not a missing field.
  if (shape === null || Array.isArray(shape)) return value === undefined ? path : null;
  if (typeof value !== typeof shape || value === null) return `${path}: ${typeof shape}`;
  if (typeof shape !== "object") return null;
  for (const [name, part] of Object.entries(shape as object)) {
    const found = unlike((value as Readonly<Record<string, unknown>>)[name], part, `${path}.${name}`);
    if (found !== null) return found;
  }
  return null;
}
