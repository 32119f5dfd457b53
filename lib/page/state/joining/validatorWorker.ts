/**
 * The validator's worker. The first worker is started early, so that its code loads in parallel with the code of the
 * views and the tab joins sooner.
 */
import { watched } from "@/lib/page/state/browser/outdated";

let early: Worker | null = null;

/** Call once, as soon as it is known that this page opens a table. */
export function startEarly(): void {
  try {
    const worker = spawn();
    early = worker;
    // No session listens for errors yet, so discard this worker. `takeWorker` starts another, whose error is reported.
    worker.addEventListener("error", () => {
      if (early === worker) early = null;
    });
  } catch {
    // Some browsers forbid workers. `takeWorker` throws when the worker is needed.
  }
}

/** @throws if the browser forbids workers */
export function takeWorker(): Worker {
  const worker = early ?? spawn();
  early = null;
  return worker;
}

const spawn = (): Worker =>
  watched(
    new Worker(new URL("../../../validator/worker/worker.ts", import.meta.url), { type: "module", name: "validator" }),
  );
