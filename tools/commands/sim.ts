/**
 * `npm run sim`: runs a simulator campaign on all CPUs. Exit codes: 0 no violation, 2 safety, 3 liveness, 4 assertion,
 * 5 nondeterminism, 6 unreached situation, 64 invalid arguments. A failing run is minimized, written to a trace file,
 * and printed with a command that repeats it. With `--replay`, the exit code is 5 if the run differs from the trace.
 */

import type { Tally } from "@/extras/simulator/campaigns/campaign";
import { countOf } from "@/lib/base/format";
import { runCommand } from "@/lib/cli/command";
import { parseSimArgs, type SimPlan, USAGE } from "@/tools/sim/args";
import { partsOf } from "@/tools/sim/parts";
import { runParts } from "@/tools/sim/pool";
import { replayExitCodeOf, replayJsonOf, replayTextOf } from "@/tools/sim/replayed";
import { commandOf, EXIT, exitCodeOf, jsonOf, textOf, unreachedOf } from "@/tools/sim/report";
import { reachSituations } from "@/tools/sim/situations";
import { runSwapCases, swapExitCodeOf, swapLineOf } from "@/tools/sim/swaps";
import { replayFile, writeTrace } from "@/tools/sim/trace";

/** The maximum number of failures to minimize, because minimizing is slow. */
const TRACES_MAX = 3;
const PROGRESS_MS = 5_000;

process.exitCode = await runCommand({ usage: USAGE, read: parseSimArgs, run: sim });

async function sim(plan: SimPlan): Promise<number> {
  if (plan.replay !== null) return replay(plan.replay, plan.json);
  if (plan.swaps !== null) return swaps(plan.from, plan.swaps, plan.json);
  const startedMs = performance.now();
  const parts = partsOf(plan);
  const tally =
    plan.situations === null
      ? await runParts(parts, progressOf(plan))
      : await reachSituations({ from: plan.from, count: plan.situations }, progressOf(plan));
  const seconds = (performance.now() - startedMs) / 1000;
  if (plan.json) console.log(JSON.stringify(jsonOf(plan, tally, seconds), null, 1));
  else console.log(textOf(plan, parts, tally, seconds));
  showFailures(tally, plan.json);
  // A sample of runs may miss a situation by chance.
  const unreached = plan.situations === null ? [] : unreachedOf(tally);
  for (const situation of unreached) console.error(`Not reached: ${situation}`);
  return exitCodeOf(tally.failures, unreached);
}

/** Prints the progress of long campaigns, and each failure at once. */
function progressOf({ json }: SimPlan): (sum: Tally) => void {
  let [saidMs, named] = [performance.now(), 0];
  return ({ runs, failures }) => {
    if (json) return;
    for (const failure of failures.slice(named)) console.error(`… ${failure.invariant}: ${commandOf(failure)}`);
    named = failures.length;
    if (performance.now() - saidMs < PROGRESS_MS) return;
    saidMs = performance.now();
    console.error(`… ${countOf(runs, "run")}, ${countOf(failures.length, "violation")}`);
  };
}

function showFailures({ failures }: Tally, json: boolean): void {
  const say = json ? console.error : console.log;
  for (const [i, failure] of failures.entries()) {
    say(`${commandOf(failure)}  # ${failure.detail.split("\n")[0]}`);
    if (i >= TRACES_MAX) continue;
    const trace = writeTrace(failure);
    if (trace === null) continue;
    say(
      `  trace: ${trace.path}, needs ${countOf(trace.needed.length, "fault")}: ${trace.needed.slice(0, 6).join("; ")}`,
    );
  }
}

function swaps(seed: number, count: number, json: boolean): number {
  const results = runSwapCases(seed, count);
  console.log(json ? JSON.stringify(results, null, 1) : results.map(swapLineOf).join("\n"));
  return swapExitCodeOf(results);
}

function replay(path: string, json: boolean): number {
  const replayed = replayFile(path);
  if (!replayed.ok) {
    console.error(replayed.error);
    return EXIT.usage;
  }
  const said = json ? JSON.stringify(replayJsonOf(replayed.value), null, 1) : replayTextOf(replayed.value);
  console.log(said);
  return replayExitCodeOf(replayed.value);
}
