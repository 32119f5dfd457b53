/** One run of a table's EVM worker: starts the thread, feeds it, and serves what it asks of the table. */
import type { Worker } from "node:worker_threads";
import { createCalls } from "@/lib/base/calls";
import { DAMAGE_CODE } from "@/lib/evm/engine/damage";
import type { TableArchive } from "@/lib/gateway/archive/archive";
import { receiptOf } from "@/lib/gateway/receipt";
import type { TxId } from "@/lib/protocol/chain/ids";
import { createFeed } from "./feed";
import type { HostedTable } from "./hostedTable";
import { createInterlock, terminate } from "./interlock";
import { EXIT_FULL, type FromWorker, type Salted, type ToWorker, type WorkerData, type WorkerPlan } from "./messages";
import { spawnWorker } from "./spawn";

export interface ThreadDeps {
  readonly table: HostedTable;
  readonly archive: TableArchive;
  readonly plan: WorkerPlan;
  readonly heapMib: number | undefined;
  notify(socket: number, text: string): void;
  drop(socket: number): void;
  warn(fault: unknown): void;
}

/** Why a thread has ended. `failed` has a cause outside the file, such as a lock, a full disk or a trap of the engine. */
export type Ending = "closed" | "file-limit" | "heap-limit" | "failed" | "damaged";

export interface Thread {
  readonly ended: Promise<Ending>;
  /** The last height of the table that the worker has taken; null until the worker has opened its chain. */
  height(): number | null;
  /** Resolves to null if the thread ends first. */
  request(text: string, socket: number | null, isCurrent: boolean): Promise<string | null>;
  disconnect(socket: number): void;
  close(): Promise<unknown>;
}

/** How long a transaction may wait for room in the mempool. */
const SUBMIT_MS = 20_000;
/** A worker that has not closed its file after this time is terminated. */
const CLOSE_MS = 2_000;

export function startThread(deps: ThreadDeps): Thread {
  const { table, archive, plan, heapMib, warn } = deps;
  const interlock = createInterlock();
  const worker = spawnWorker({
    workerData: { ...plan, interlock } satisfies WorkerData,
    resourceLimits: { ...(heapMib && { maxOldGenerationSizeMb: heapMib }) },
  });
  const tell = (message: ToWorker): void => worker.postMessage(message);
  const requests = createCalls<string | null>();
  let height: number | null = null;
  let hasEnded = false;
  const feed = createFeed({
    grown: table.grown,
    archive,
    genesis: plan.genesis,
    append: (blocks) => tell({ type: "append", blocks, tableTip: tipOf(deps) }),
    onFault: warn,
  });

  async function take(message: FromWorker): Promise<void> {
    switch (message.type) {
      case "appended":
        height = message.tableHeight;
        return feed.appended(message.tableHeight);
      case "response":
        return requests.settle(message.id, message.text);
      case "notification":
        return deps.notify(message.socket, message.text);
      case "overflow":
        return deps.drop(message.socket);
      case "submit":
        return tell({ type: "submitted", id: message.id, reasons: await submit(deps, message.txs) });
      case "getReceipt":
        return tell({ type: "receipt", id: message.id, receipt: await receipt(deps, message.tableId) });
    }
  }
  worker.on("message", take);
  const ended = endingOf(worker, warn).finally(() => {
    hasEnded = true;
    feed.close();
    requests.settleAll(null);
  });
  return {
    ended,
    height: () => height,
    request: async (text, socket, isCurrent) =>
      hasEnded ? null : requests.ask((id) => tell({ type: "request", id, socket, text, isCurrent })),
    disconnect: (socket) => tell({ type: "disconnect", socket }),
    close() {
      feed.close();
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

async function submit({ table, plan, warn }: ThreadDeps, txs: readonly Salted[]): Promise<readonly (string | null)[]> {
  const given = txs.map(({ payload, salt }) => ({ payload, salt, namespace: plan.genesis.params.namespace }));
  try {
    const outcomes = await table.submit(given, performance.now() + SUBMIT_MS);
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
