/**
 * Verifies a trace by running its inputs again: a tab's trace with the validator's code, a simulated run with the
 * simulator.
 */

import { countOf } from "@/lib/base/format";
import { watched } from "@/lib/page/state/browser/outdated";
import type { PageExtension } from "@/lib/page/state/extension";
import type { Proof } from "@/lib/trace/proof";
import { RULES_VERSION } from "@/lib/trace/rules";
import type { TraceFile } from "@/lib/trace/traceFile";

/** What lib/validator/worker/replay.ts answers. */
type Checked =
  | {
      readonly ok: true;
      readonly steps: number;
      readonly digest: string;
      readonly events: number;
      readonly from: number;
      readonly until: number;
      readonly ends: number;
      readonly left: number;
    }
  | { readonly ok: false; readonly step: number; readonly detail: string }
  | { readonly ok: false; readonly event: number; readonly detail: string };

/** What the worker of `spawnSimulator` answers. */
type Rerun =
  | {
      readonly ok: true;
      readonly equal: boolean;
      readonly differsAt: number | null;
      readonly digest: string;
      readonly events: number;
    }
  | { readonly ok: false; readonly detail: string };

/** @returns stops it */
export function prove(
  file: TraceFile,
  text: string,
  extensions: readonly PageExtension[],
  emit: (proof: Proof) => void,
): () => void {
  const report = (proof: Proof): void => emit(underRules(proof, file.of.rules));
  if (file.of.type === "run") {
    const { digest } = file.of;
    const worker = extensions.find((it) => it.spawnSimulator)?.spawnSimulator?.();
    if (worker) return askOnce<Rerun>(watched(worker), text, (rerun) => report(proofOfRun(rerun, digest)), report);
  }
  if (file.of.type === "run" || file.recording.length === 0) {
    report({ type: "none" });
    return () => undefined;
  }
  // Events before the recording do not follow from it, and copying them to the worker takes time.
  const begun = Number(/^\{"type":"state","seq":(\d+)/.exec(file.recording[0] ?? "")?.[1] ?? 0);
  const events = file.perspectives[0]?.events.filter(({ seq }) => seq > begun) ?? [];
  const question = { events, recording: file.recording };
  return askOnce<Checked>(spawnReplay(), question, (checked) => report(proofOf(checked, file)), report);
}

/** A difference counts against a recording only if it was made under the same rules. */
export const underRules = (proof: Proof, recorded = RULES_VERSION): Proof =>
  (proof.type === "differs" || proof.type === "unknown") && recorded !== RULES_VERSION
    ? { type: "other rules", recorded, here: RULES_VERSION }
    : proof;

const spawnReplay = (): Worker =>
  watched(
    new Worker(new URL("../../lib/validator/worker/replay.ts", import.meta.url), { type: "module", name: "replay" }),
  );

function askOnce<Reply>(
  worker: Worker,
  question: unknown,
  responded: (response: Reply) => void,
  report: (proof: Proof) => void,
): () => void {
  worker.onmessage = ({ data }: MessageEvent<Reply>) => {
    responded(data);
    worker.terminate();
  };
  // A script that fails to load is reported as an event without a message.
  worker.onerror = ({ message }) => report({ type: "unknown", detail: message || "the verifier did not load" });
  worker.postMessage(question);
  return () => worker.terminate();
}

export function proofOf(checked: Checked, { perspectives, recordingFrom }: TraceFile): Proof {
  const displayed = perspectives[0]?.events ?? [];
  if (checked.ok) {
    const { steps, digest, events, from, until, ends, left } = checked;
    // An exported trace ends with its recording.
    if (left > 0)
      return {
        type: "differs",
        line: null,
        detail: `got none of the last ${countOf(left, "decision")}, want all of them`,
      };
    const last = Math.min(until, ends);
    const covered = { events, of: displayed.length, from, until: last >= (displayed.at(-1)?.seq ?? 0) ? null : last };
    return { type: "alike", steps, covered, digest };
  }
  if ("step" in checked) return { type: "differs", line: recordingFrom + checked.step + 1, detail: checked.detail };
  const first = perspectives[0]?.base.seq ?? 0;
  // The header and the base stand before the first event.
  return { type: "differs", line: checked.event - first + 2, detail: checked.detail };
}

function proofOfRun(rerun: Rerun, want: string): Proof {
  if (!rerun.ok) return { type: "differs", line: 1, detail: rerun.detail };
  if (rerun.equal && rerun.differsAt !== null)
    return {
      type: "differs",
      line: rerun.differsAt,
      detail: "re-running the simulation named in the file produces a different line there",
    };
  if (rerun.equal) return { type: "alike", steps: rerun.events, covered: null, digest: rerun.digest };
  const detail = `got digest ${rerun.digest}, want ${want}: a different version of the code may decide differently`;
  return { type: "differs", line: 1, detail };
}
