/** A program for ../interlock.system.test.ts: terminates workers that spend nearly all of their time inside libsql. */
import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import Sqlite from "libsql";
import { createInterlock, terminate, uninterrupted } from "@/extras/ethereum/thread/interlock";

/** Without the interlock, about every second termination aborts the process. */
const WORKERS = 8;

if (isMainThread) {
  for (let count = 0; count < WORKERS; count++) {
    const interlock = createInterlock();
    const worker = new Worker(new URL(import.meta.url), { workerData: interlock });
    await once(worker, "message");
    await terminate(worker, interlock);
  }
  process.stdout.write("all have ended\n");
} else {
  const read = new Sqlite(":memory:").prepare(`select ${Array(500).fill("x'01'")}`).raw();
  for (let count = 0; ; count++) {
    uninterrupted(workerData, () => read.get([]));
    if (count === 0) parentPort?.postMessage("reading");
  }
}
