/** The measurements that saturate the table: large transactions, a follower's catch-up, and memory under overload. */
import { execFile } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { httpSubmitter, readStream, watchVerified } from "./clients";
import { type ApiFigures, createLedger, type Ledger } from "./ledger";
import { type ClosedLoop, finish, sendClosedLoop, untilFinal } from "./loads";
import { TX_BYTES } from "./paths";
import { type RunningTable, withTable } from "./table";

/** The limit of 64 KiB applies to the encoded transaction, which is slightly larger than its payload. */
export const LARGE_BYTES = 65_500;

/** Keeps eight full blocks of large transactions pending. */
export const measureLarge = (packageFolder: string, seconds: number): Promise<ApiFigures> =>
  withTable(packageFolder, async (table) => {
    const ledger = createLedger(LARGE_BYTES);
    await saturate(table, ledger, { requests: 4, pendingMax: 128, nextBatch: batchesFor(seconds, 8) });
    return finish(ledger);
  });

export interface CatchUpFigures extends Pick<ApiFigures, "tps" | "lost" | "duplicated"> {
  readonly transactions: number;
  readonly seconds: number;
}

/** Fills the table by submitting, and then times a new SDK client that reads and verifies the chain from height 1. */
export const measureCatchUp = (packageFolder: string, transactions: number): Promise<CatchUpFigures> =>
  withTable(packageFolder, async (table) => {
    const ledger = createLedger(TX_BYTES);
    const nextBatch = (): number => Math.min(1_000, transactions - (ledger.sent - ledger.refused));
    await saturate(table, ledger, { requests: 4, pendingMax: 16_000, nextBatch });
    await untilFinal(ledger);
    const client = await table.client();
    const startMs = performance.now();
    const stop = await watchVerified(client, ledger.addReader());
    await untilFinal(ledger);
    const seconds = Math.round(performance.now() - startMs) / 1_000;
    const { lost, duplicated } = await finish(ledger).finally(stop);
    return { transactions, seconds, tps: Math.round((transactions - lost) / seconds), lost, duplicated };
  });

export interface OverloadFigures extends ApiFigures {
  /** Taken after one third, two thirds and all of the load's duration. */
  readonly samples: readonly MemorySample[];
}

/** Resident memory at `seconds` after the start of the load. */
interface MemorySample {
  readonly seconds: number;
  readonly gatewayMib: number;
  readonly validatorMib: number;
}

/** Keeps 32 requests open however many transactions are pending, so that only the gateway's backpressure slows the load. */
export const measureOverload = (packageFolder: string, seconds: number): Promise<OverloadFigures> =>
  withTable(packageFolder, async (table) => {
    const ledger = createLedger(TX_BYTES);
    const loop = { requests: 32, pendingMax: Number.POSITIVE_INFINITY, nextBatch: batchesFor(seconds, 500) };
    const sampling = Promise.all([1, 2, 3].map((third) => sampleMemory(table, Math.round((seconds * third) / 3))));
    const [samples] = await Promise.all([sampling, saturate(table, ledger, loop)]);
    return { ...(await finish(ledger)), samples };
  });

async function sampleMemory({ serverPid, validatorPid }: RunningTable, seconds: number): Promise<MemorySample> {
  await pause(1_000 * seconds);
  const list = await listProcesses();
  return {
    seconds,
    gatewayMib: residentMib(list, ({ parent }) => parent === serverPid),
    // A validator consists of a supervisor and the child process that does the work.
    validatorMib: residentMib(list, ({ pid, parent }) => pid === validatorPid || parent === validatorPid),
  };
}

/** The stream that this function opens stays open until the gateway ends. */
async function saturate({ gateway }: RunningTable, ledger: Ledger, loop: ClosedLoop): Promise<void> {
  await readStream(gateway, ledger.addReader());
  await sendClosedLoop(httpSubmitter(gateway, ledger), ledger, loop);
}

/** Returns a `nextBatch` that ends the load `seconds` after its first call. */
function batchesFor(seconds: number, count: number): () => number {
  let endMs: number | undefined;
  return () => {
    endMs ??= performance.now() + 1_000 * seconds;
    return performance.now() < endMs ? count : 0;
  };
}

interface Listed {
  readonly pid: number;
  readonly parent: number;
  readonly residentKib: number;
}

async function listProcesses(): Promise<readonly Listed[]> {
  const { stdout } = await promisify(execFile)("ps", ["-A", "-o", "pid=,ppid=,rss="]);
  return stdout.split("\n").map((line) => {
    const [pid = 0, parent = 0, residentKib = 0] = line.trim().split(/\s+/).map(Number);
    return { pid, parent, residentKib };
  });
}

function residentMib(list: readonly Listed[], isWanted: (listed: Listed) => boolean): number {
  const wanted = list.filter(isWanted);
  if (wanted.length === 0) throw new Error("A process of the table ended during the overload.");
  return Math.round(wanted.reduce((sum, { residentKib }) => sum + residentKib, 0) / 1_024);
}
