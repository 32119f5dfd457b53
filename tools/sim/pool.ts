/**
 * Runs a campaign on all CPUs: each child process takes one part after another. It uses processes instead of worker
 * threads, because Node 20 needs a second, untyped entry point to load TypeScript in a thread, and the parts share no
 * memory.
 */
import { type ChildProcess, fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { addTally, emptyTally, type Part, type Tally } from "@/extras/simulator/campaigns/campaign";
import { programArgs, ROOT } from "@/lib/cli/tools";

/** Runs the parts, and rejects if one of them cannot be run. A part is taken only when a CPU is free for it. */
export async function runParts(
  parts: Iterable<Part>,
  onProgress: (sum: Tally, part: Part, own: Tally) => void,
): Promise<Tally> {
  const sum = emptyTally();
  const waiting = parts[Symbol.iterator]();
  const work = async (): Promise<void> => {
    let child: ChildProcess | undefined;
    try {
      for (let next = waiting.next(); !next.done; next = waiting.next()) {
        child ??= startWorker(ROOT);
        const own = await tallyOf(child, next.value);
        addTally(sum, own);
        onProgress(sum, next.value, own);
      }
    } finally {
      child?.kill();
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return sum;
}

/** Most garbage of a run is short-lived. A large young generation keeps V8 from copying it. */
const YOUNG_SPACE = "--max-semi-space-size=64";

/** @param root the directory of the sources to run: the project, or a copy with a planted bug */
export function startWorker(root: string): ChildProcess {
  const [launcher, program] = programArgs("tools/sim/worker.ts", root);
  return fork(launcher, [program], { cwd: root, execArgv: [YOUNG_SPACE] });
}

export function tallyOf(child: ChildProcess, part: Part): Promise<Tally> {
  return new Promise((done, failed) => {
    const stopped = (code: number | null): void =>
      failed(new Error(`a worker of the simulator ended with code ${code}`));
    child.once("exit", stopped);
    child.once("message", (tally) => {
      child.off("exit", stopped);
      done(tally as Tally);
    });
    child.send(part);
  });
}
