/** One run of a table's EVM worker: starts the thread, connects it to the table, and tells why it has ended. */
import type { Worker } from "node:worker_threads";
import { DAMAGE_CODE } from "@/lib/evm/engine/damage";
import { createWorkerClient, type WorkerClient } from "@/lib/evm/host/client";
import type { Submitted } from "@/lib/evm/host/messages";
import type { TableArchive } from "@/lib/gateway/archive/archive";
import { receiptOf } from "@/lib/gateway/receipt";
import type { TxId } from "@/lib/protocol/chain/ids";
import { archiveSource } from "./archiveSource";
import type { HostedTable } from "./hostedTable";
import { createInterlock, terminate } from "./interlock";
import { EXIT_FULL, type FromThread, type ToThread, type WorkerData, type WorkerPlan } from "./messages";
import { spawnWorker } from "./spawn";

export interface ThreadDeps {
  readonly table: HostedTable;
  readonly archive: TableArchive;
  readonly plan: WorkerPlan;
  readonly heapMib: number | undefined;
  notify(text: string, socket: number): void;
  drop(socket: number): void;
  warn(fault: unknown): void;
}

/** Why a thread has ended. `failed` has a cause outside the file, such as a lock, a full disk or a trap of the engine. */
export type Ending = "closed" | "file-limit" | "heap-limit" | "failed" | "damaged";

export interface Thread extends Pick<WorkerClient, "height" | "waiting" | "request"> {
  readonly ended: Promise<Ending>;
  disconnect(socket: number): void;
  close(): Promise<unknown>;
}

/** A worker that has not closed its file after this time is terminated. */
const CLOSE_MS = 2_000;

export function startThread(deps: ThreadDeps): Thread {
  const { table, archive, plan, heapMib, warn } = deps;
  const interlock = createInterlock();
  const worker = spawnWorker({
    workerData: { ...plan, interlock } satisfies WorkerData,
    resourceLimits: { ...(heapMib && { maxOldGenerationSizeMb: heapMib }) },
  });
  const tell = (message: ToThread): void => worker.postMessage(message);
  const client = createWorkerClient({
    source: archiveSource({
      grown: table.grown,
      archive,
      genesis: plan.genesis,
      tip: () => tipOf(deps),
      onFault: warn,
    }),
    tell,
    submit: (txs, withinMs, name) => submit(deps, txs, withinMs, name),
    receipt: (tableId) => receipt(deps, tableId),
    notify: deps.notify,
  });
  worker.on("message", (it: FromThread) => (it.type === "overflow" ? deps.drop(it.socket) : client.take(it)));
  const ended = endingOf(worker, warn).finally(client.close);
  return {
    ended,
    height: client.height,
    waiting: client.waiting,
    request: client.request,
    disconnect: (socket) => tell({ type: "disconnect", socket }),
    close() {
      client.stopFeeding();
      tell({ type: "close" });
      const timer = setTimeout(() => void terminate(worker, interlock), CLOSE_MS);
      return ended.finally(() => clearTimeout(timer));
    },
  };
}

/** SQLite's codes for a file that is malformed or cut short, or that has other database tables. */
const DAMAGED_FILE = /^SQLITE_(CORRUPT|NOTADB|IOERR_SHORT_READ|ERROR|CONSTRAINT|MISMATCH)/;

function endingOf(worker: Worker, warn: ThreadDeps["warn"]): Promise<Ending> {
  let ending: Ending = "closed";
  worker.on("error", (fault) => {
    // An error of libsql arrives as a plain object.
    warn(fault instanceof Error ? fault : JSON.stringify(fault));
    const code = String(Object(fault).code);
    if (code === "ERR_WORKER_OUT_OF_MEMORY") ending = "heap-limit";
    else ending = code === DAMAGE_CODE || DAMAGED_FILE.test(code) ? "damaged" : "failed";
  });
  return new Promise((resolve) => worker.once("exit", (code) => resolve(code === EXIT_FULL ? "file-limit" : ending)));
}

function tipOf({ table, archive }: ThreadDeps): number {
  const { tip, behindBy } = table.observer.view();
  return Math.max(archive.tip.height, tip.height + behindBy);
}

async function submit({ table, warn }: ThreadDeps, txs: readonly Submitted[], withinMs: number, client: string) {
  try {
    const outcomes = await table.submit(txs, performance.now() + withinMs, client).outcomes;
    return outcomes.map((outcome) => (outcome.ok ? null : `${outcome.error.code}: ${outcome.error.detail}`));
  } catch (fault) {
    warn(fault);
    return txs.map(() => "not-ready: the gateway cannot submit at present");
  }
}

async function receipt({ archive, warn }: ThreadDeps, tableId: string): Promise<unknown> {
  const found = await receiptOf(archive, tableId as TxId).catch(warn);
  return found?.ok ? found.value : null;
}
