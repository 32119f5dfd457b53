/** Starts a thread that runs worker.ts. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Worker, type WorkerOptions } from "node:worker_threads";

/**
 * The package's entry runs the worker (lib/commands/entry.ts). In a checkout the launcher of all commands compiles
 * it, because Node 20 cannot run TypeScript.
 */
export function spawnWorker(options: WorkerOptions, folder = dirname(fileURLToPath(import.meta.url))): Worker {
  const [bundle, launcher] = [join(folder, "cli.mjs"), join(folder, "lib/cli/run.mjs")];
  if (existsSync(bundle)) return new Worker(bundle, options);
  if (existsSync(launcher) || folder === dirname(folder))
    return new Worker(launcher, { ...options, argv: [join(folder, "extras/headless/ethereum/worker.ts")] });
  return spawnWorker(options, dirname(folder));
}
