/** Decides when transactions are sent: at a fixed rate (open loop), or as fast as the table takes them (closed loop). */
import { setTimeout as pause } from "node:timers/promises";
import type { Submit } from "./clients";
import type { ApiFigures, Ledger } from "./ledger";

export interface Rate {
  /** Transactions per second. */
  readonly rate: number;
  readonly seconds: number;
  /** The duration of an untimed load at the same rate, which becomes final before the measurement starts. */
  readonly warmUpSeconds?: number;
}

const TICK_MS = 5;
/** The gateway's limit for one batch. */
const BATCH_MAX = 1_000;
/** A run ends if no pending transaction becomes final for this long. */
const STALL_MS = 30_000;
/** Two empty blocks of the preset `fast`, in which a late duplicate would appear. */
const LINGER_MS = 500;
const REFUSED_PAUSE_MS = 100;

/** Every 5 ms, sends the transactions that have become due. */
export async function sendAtRate(submit: Submit, { rate, seconds }: Rate): Promise<void> {
  const [total, startMs] = [rate * seconds, performance.now()];
  for (let sent = 0; sent < total; await pause(TICK_MS)) {
    const due = Math.min(total, sent + BATCH_MAX, Math.floor(((performance.now() - startMs) / 1_000) * rate));
    if (due > sent) void submit(due - sent);
    sent = due;
  }
}

export interface ClosedLoop {
  /** The number of requests that are open at the same time. */
  readonly requests: number;
  /** No request starts while this many transactions are pending. */
  readonly pendingMax: number;
  /** The number of transactions in the next request; 0 ends the load. */
  nextBatch(): number;
}

/** @throws Error if the table stops making transactions final */
export async function sendClosedLoop(submit: Submit, ledger: Ledger, loop: ClosedLoop): Promise<void> {
  const hasStalled = watchProgress(ledger);
  async function keepRequestOpen(): Promise<void> {
    for (let count = loop.nextBatch(); count > 0; count = loop.nextBatch()) {
      if (hasStalled()) throw new Error(`No transaction became final for ${STALL_MS / 1_000} s.`);
      if (ledger.pending >= loop.pendingMax) await pause(TICK_MS);
      else if (!(await submit(count))) await pause(REFUSED_PAUSE_MS);
    }
  }
  await Promise.all(Array.from({ length: loop.requests }, keepRequestOpen));
}

/** Resolves when no transaction is pending, or when the readers have stalled. */
export async function untilFinal(ledger: Ledger): Promise<void> {
  const hasStalled = watchProgress(ledger);
  while (ledger.pending > 0 && !hasStalled()) await pause(TICK_MS);
}

/** Waits for the pending transactions and for late duplicates. Resolves to the figures of the run. */
export async function finish(ledger: Ledger): Promise<ApiFigures> {
  await untilFinal(ledger);
  await pause(LINGER_MS);
  return ledger.figures();
}

/** Returns a function that is true once the slowest reader has seen no new transaction for {@link STALL_MS}. */
function watchProgress(ledger: Ledger): () => boolean {
  let [most, sinceMs] = [0, performance.now()];
  return () => {
    const final = ledger.sent - ledger.refused - ledger.pending;
    if (final > most) [most, sinceMs] = [final, performance.now()];
    return performance.now() - sinceMs > STALL_MS;
  };
}
