/** How many tests run at once. A starved test fails for reasons that no user has, so the numbers follow the machine. */
import { existsSync, readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";

/** About what one test with four tabs or with a devnet takes. */
const WORKER_BYTES = 1.5 * 1024 ** 3;
/** A container's CPU quota and its period, which Node 20 ignores. */
const CPU_MAX = "/sys/fs/cgroup/cpu.max";
/** All browser tests share one web server, and its limits for one address. */
const BROWSERS_MAX = 4;
/** The tabs of a story must keep the pace of their rounds, while other tests compute beside them. */
const CPUS_PER_STORY = 3;

export interface Machine {
  readonly cpus: number;
  /** The content of `cpu.max`, such as `200000 100000` or `max 100000`. */
  readonly cpuMax: string;
  readonly bytes: number;
}

export function workersFor({ cpus, cpuMax, bytes }: Machine) {
  const [quota = Number.NaN, period = 1] = cpuMax.split(" ").map(Number);
  const usable = Math.max(1, Math.floor(Math.min(cpus, quota / period || cpus, bytes / WORKER_BYTES)));
  return {
    vitest: usable,
    playwright: Math.min(usable, BROWSERS_MAX),
    // One more, because half of the stories' time is a table at the Steady pace, which computes little.
    stories: Math.min(Math.ceil(usable / CPUS_PER_STORY) + 1, usable, BROWSERS_MAX),
  };
}

export const WORKERS = workersFor({
  cpus: availableParallelism(),
  cpuMax: existsSync(CPU_MAX) ? readFileSync(CPU_MAX, "utf8") : "",
  bytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
});
