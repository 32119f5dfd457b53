/** Runs the steps that have not ended on the current code, and publishes each kind's result once all its steps have ended. */
import { present } from "@/lib/base/assert";
import type { Origin } from "@/tools/bench/origin";
import { type CampaignRun, resultLabel } from "@/tools/bench/runTables";
import { type Kind, type Lane, type Step, stepsOf, typed } from "./plan";

export interface Ended {
  readonly exitCode: number;
  /** The JSON that the command printed, or null if it printed none. */
  readonly output: unknown;
}

/** What is saved after each step. */
export interface Outcome extends Ended {
  /** The fingerprint of the code that ran, which includes the plan. */
  readonly code: string;
  readonly origin: Origin;
  readonly minutes: number;
}

export interface Deps {
  readonly signal: AbortSignal;
  codeNow(): string;
  originNow(): Origin;
  /** Brings the build up to date. If that fails, the steps that need the build fail too. */
  build(): Promise<unknown>;
  run(step: Step): Promise<Ended>;
  read(step: Step): Outcome | null;
  save(step: Step, outcome: Outcome): void;
  publish(run: CampaignRun): void;
  say(line: string): void;
}

/** Resolves to true if every step has passed, now or in an earlier run of the same code. */
export async function runCampaign(kinds: readonly Kind[], deps: Deps): Promise<boolean> {
  const code = deps.codeNow();
  const outcomeOf = (step: Step): Outcome | null => {
    const outcome = deps.read(step);
    return outcome?.code === code ? outcome : null;
  };
  // A failed step does not run again, because a second try could hide a rare fault, and would overwrite its logs.
  const dueOf = (kind: Kind): readonly Step[] => stepsOf(kind).filter((step) => outcomeOf(step) === null);
  const mustStop = (): boolean => deps.signal.aborted || deps.codeNow() !== code;

  async function runLane(lane: Lane): Promise<void> {
    for (const kind of kinds.filter((each) => each.lane === lane)) {
      for (const step of dueOf(kind)) {
        if (mustStop()) return;
        deps.say(`${step.id} started: ${typed(step.command)}`);
        const startMs = performance.now();
        const ended = await deps.run(step);
        // Some commands exit with 0 after an interrupt, but their result is incomplete.
        if (mustStop()) return;
        const outcome = { ...ended, code, origin: deps.originNow(), minutes: (performance.now() - startMs) / 60_000 };
        deps.save(step, outcome);
        deps.say(`${step.id} ${hasPassed(outcome) ? "passed" : "FAILED"} after ${outcome.minutes.toFixed(1)} min`);
      }
      // Also if no step was due: the last campaign may have been killed between saving and publishing.
      const run = resultOf(
        kind,
        stepsOf(kind).flatMap((step) => outcomeOf(step) ?? []),
      );
      deps.publish(run);
      deps.say(`${run.what}: ${resultLabel(run)}`);
    }
  }

  if (kinds.some((kind) => kind.needsBuild && dueOf(kind).length > 0)) await deps.build();
  await runLane("alone");
  await Promise.all([runLane("foreground"), runLane("background")]);
  if (deps.codeNow() !== code) deps.say("The code has changed, so the campaign has stopped.");
  const left = kinds.flatMap(stepsOf).flatMap((step) => (hasPassed(outcomeOf(step)) ? [] : step.id));
  deps.say(left.length === 0 ? "All steps passed." : `Failed or not run: ${left.join(", ")}.`);
  return left.length === 0;
}

const hasPassed = (outcome: Outcome | null): boolean => outcome?.exitCode === 0 && outcome.output !== null;

function resultOf({ name, what, lineOf }: Kind, outcomes: readonly Outcome[]): CampaignRun {
  const outputs = outcomes.map(({ output }) => output).filter((output) => output !== null);
  const missing = outcomes.length - outputs.length;
  const result = [
    ...(missing === 0 ? [] : [`${missing} of ${outcomes.length} steps ended without a result`]),
    ...(outputs.length === 0 ? [] : [lineOf(outputs)]),
  ].join("; ");
  const { machine, node, ...source } = present(outcomes.at(-1), "a step of the run").origin;
  return { name, what, passed: outcomes.every(hasPassed), result, machine: `${machine}, Node ${node}`, ...source };
}
