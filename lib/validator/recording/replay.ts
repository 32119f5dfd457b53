/**
 * Writes a recording as lines of text, and replays it. The state machine starts from the recorded snapshot, gets the
 * same inputs, and must return the same effects. Each step's digest covers all earlier steps, so a replay finds the
 * first line that was altered.
 */
import { AssertionError } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { canonicalText, fromText, toText } from "@/lib/base/plainText";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { admit } from "@/lib/validator/machine/admit";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { handle } from "@/lib/validator/machine/validator";
import type { Recording, Step } from "./recorder";

/** Lines of a trace file (lib/trace/traceFile.ts): the state, then the steps. */
export function* writeRecording({ state, steps }: Recording): Generator<string> {
  let digest = startOf(state);
  yield toText({ type: "state", seq: steps[0]?.seq ?? 0, digest, state });
  for (const step of steps) {
    digest = digestAfter(digest, step);
    const { seq, now, input } = step;
    yield toText({ type: "step", seq, now, input, digest });
  }
}

export type Verdict =
  | { readonly ok: true; readonly steps: number; readonly digest: string }
  /** `step` counts from 1; 0 is the state. `got` is what was recomputed here. */
  | { readonly ok: false; readonly step: number; readonly seq: number; readonly detail: string };

/** Callbacks of a replay. */
export interface Replay {
  /** The state was read. @param seq the last event of the trace before the first step */
  begun(seq: number): void;
  /** Called when a step produced the recorded effects. `node` is the state after the step. */
  decided(node: NodeState, step: Step): void;
}

/**
 * Replays a recording and checks every digest.
 * @param lines as `writeRecording` writes them; they may be forged
 */
export function replayRecording(lines: Iterable<string>, replay?: Replay): Verdict {
  let node: NodeState | null = null;
  let digest = "";
  let at = -1;
  for (const line of lines) {
    at++;
    const parsed = fromText(line);
    if (!parsed.ok) return { ok: false, step: at, seq: 0, detail: parsed.error };
    const read = parsed.value as Line;
    let step: Step | null = null;
    try {
      if (node === null) {
        node = read.state as NodeState;
        digest = startOf(node);
      } else {
        step = again(node, read);
        digest = digestAfter(digest, step);
      }
    } catch (error) {
      if (!(error instanceof AssertionError || error instanceof TypeError || error instanceof RangeError)) throw error;
      return { ok: false, step: at, seq: read.seq, detail: `the validator cannot do this: ${error.message}` };
    }
    if (digest !== read.digest)
      return {
        ok: false,
        step: at,
        seq: read.seq,
        detail: `got digest ${digest}, want ${String(read.digest).slice(0, 64)}`,
      };
    if (step === null) replay?.begun(read.seq);
    else replay?.decided(node, step);
  }
  return { ok: true, steps: Math.max(0, at), digest };
}

/** The first line holds the snapshot, and every other line holds one step. */
interface Line {
  readonly seq: number;
  readonly digest: string;
  readonly state?: unknown;
  readonly now: Step["now"];
  readonly input: Step["input"];
}

function again(node: NodeState, { seq, now, input }: Line): Step {
  if (input.type !== "door") return { seq, now, input, effects: handle(node, input, now) };
  admit(node, input.from, input.message, now.monotonicMs);
  return { seq, now, input, effects: [] };
}

const startOf = (state: NodeState): string => hash("rt/recording/v1", canonicalText(state));

const digestAfter = (before: string, { seq, now, input, effects }: Step): string =>
  hash("rt/step/v1", `${before}${canonicalText([seq, now, input, effects])}`);

const hash = (tag: string, text: string): string =>
  toHex(taggedHash(tag, new TextEncoder().encode(text)).subarray(0, 16));
