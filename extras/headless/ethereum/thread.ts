/** One run of an EVM worker, for a gateway or a headless validator: starts the thread, and tells why it has ended. */

import type { Worker } from "node:worker_threads";
import { type AgentHost, lazyAgent } from "@/extras/bridge/host/lazyAgent";
import { DAMAGE_CODE } from "@/extras/ethereum/engine/damage";
import { type ClientDeps, createWorkerClient, type WorkerClient } from "@/extras/ethereum/host/client";
import { createInterlock, terminate } from "@/extras/ethereum/thread/interlock";
import {
  EXIT_FULL,
  type FromThread,
  type ToThread,
  type WorkerData,
  type WorkerPlan,
} from "@/extras/ethereum/thread/messages";
import { spawnWorker } from "@/extras/ethereum/thread/spawn";

export interface ThreadDeps extends Omit<ClientDeps, "emit" | "openAgent">, AgentHost {
  readonly plan: WorkerPlan;
  readonly heapMib?: number | undefined;
  /** The socket has lost notifications. */
  drop?(socket: number): void;
  warn(error: unknown): void;
}

/** Why a thread has ended. `failed` has a cause outside the file, such as a lock, a full disk or a trap of the engine. */
export type Ending = "closed" | "file-limit" | "heap-limit" | "failed" | "damaged";

export interface Thread
  extends Pick<WorkerClient, "height" | "headNumber" | "waiting" | "request" | "attach" | "status"> {
  readonly ended: Promise<Ending>;
  disconnect(socket: number): void;
  close(): Promise<unknown>;
}

/** A worker that has not closed its file after this time is terminated. */
const CLOSE_MS = 2_000;

export function startThread(deps: ThreadDeps): Thread {
  const { plan, heapMib, warn } = deps;
  const interlock = createInterlock();
  const worker = spawnWorker({
    workerData: { ...plan, interlock } satisfies WorkerData,
    resourceLimits: { ...(heapMib && { maxOldGenerationSizeMb: heapMib }) },
  });
  const emit = (message: ToThread): void => worker.postMessage(message);
  const client = createWorkerClient({ ...deps, emit, openAgent: (chain) => lazyAgent(deps, chain) });
  worker.on("message", (it: FromThread) => (it.type === "overflow" ? deps.drop?.(it.socket) : client.take(it)));
  const ended = endingOf(worker, warn).finally(client.close);
  return {
    ended,
    height: client.height,
    headNumber: client.headNumber,
    waiting: client.waiting,
    request: client.request,
    attach: client.attach,
    status: client.status,
    disconnect: (socket) => emit({ type: "disconnect", socket }),
    close() {
      client.stopFeeding();
      emit({ type: "close" });
      const timer = setTimeout(() => void terminate(worker, interlock), CLOSE_MS);
      return ended.finally(() => clearTimeout(timer));
    },
  };
}

/** SQLite's codes for a file that is malformed or cut short, or that has other database tables. */
const DAMAGED_FILE = /^SQLITE_(CORRUPT|NOTADB|IOERR_SHORT_READ|ERROR|CONSTRAINT|MISMATCH)/;

function endingOf(worker: Worker, warn: ThreadDeps["warn"]): Promise<Ending> {
  let ending: Ending = "closed";
  worker.on("error", (error) => {
    // An error of libsql arrives as a plain object, without its message.
    const code = String(Object(error).code);
    warn(error instanceof Error ? error : `SQLite cannot use the chain's file (${code})`);
    if (code === "ERR_WORKER_OUT_OF_MEMORY") ending = "heap-limit";
    else ending = code === DAMAGE_CODE || DAMAGED_FILE.test(code) ? "damaged" : "failed";
  });
  return new Promise((resolve) => worker.once("exit", (code) => resolve(code === EXIT_FULL ? "file-limit" : ending)));
}
