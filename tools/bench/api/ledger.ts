/**
 * Numbers the transactions of a run, and records when each one is sent and when each reader sees it in a final block.
 * A payload starts with its transaction's number, so a reader does not need to compute transaction IDs.
 */
import type { LoadFigures } from "@/tools/bench/cometbftLoad";
import { percentiles } from "@/tools/bench/statistics";

export interface ApiFigures extends LoadFigures {
  readonly sent: number;
  /** Transactions that the gateway refused, or whose request failed. They do not count as lost. */
  readonly refused: number;
  /** How many times a reader saw a transaction again. For this figure and for `lost`, the worst reader counts. */
  readonly duplicated: number;
}

/** The length of the number at the start of a payload, in bytes. */
export const NUMBER_BYTES = 10;

/** Reports a transaction of a final block, by the first {@link NUMBER_BYTES} bytes of its payload. */
export type Reader = (prefix: string, nowMs: number) => void;

export interface Ledger {
  readonly sent: number;
  readonly refused: number;
  /** Transactions that were not refused and that the slowest reader has not seen. */
  readonly pending: number;
  /** Returns the payload of the next transaction, whose number is the value of `sent` before the call. */
  send(nowMs: number): string;
  refuse(number: number): void;
  /** Adds a reader that must see every transaction exactly once, including those that were sent earlier. */
  addReader(): Reader;
  /** Excludes the transactions sent so far from latency and throughput. All other figures still count them. */
  endWarmUp(): void;
  figures(): ApiFigures;
}

interface Progress {
  readonly seen: Set<number>;
  /** Transactions that are seen or refused. A transaction can be both, if its request timed out. */
  settled: number;
  duplicated: number;
}

/** @param bytes the size of each payload */
export function createLedger(bytes: number): Ledger {
  const filler = "x".repeat(bytes - NUMBER_BYTES);
  const sentMs: number[] = [];
  const refused = new Set<number>();
  const readers: Progress[] = [];
  const latenciesMs: number[] = [];
  let lastMs = 0;
  let firstTimed = 0;
  const worst = (of: (reader: Progress) => number): number => Math.max(0, ...readers.map(of));
  const pending = (): number => worst(({ settled }) => sentMs.length - settled);
  return {
    get sent() {
      return sentMs.length;
    },
    get refused() {
      return refused.size;
    },
    get pending() {
      return pending();
    },
    send: (nowMs) => (sentMs.push(nowMs) - 1).toString().padStart(NUMBER_BYTES, "0") + filler,
    refuse(number) {
      refused.add(number);
      for (const reader of readers) if (!reader.seen.has(number)) reader.settled++;
    },
    addReader() {
      const reader: Progress = { seen: new Set(), settled: refused.size, duplicated: 0 };
      readers.push(reader);
      return (prefix, nowMs) => {
        const number = Number(prefix);
        const atMs = sentMs[number];
        if (atMs === undefined) throw new Error(`A block contains a transaction that was not sent: ${prefix}`);
        if (reader.seen.has(number)) reader.duplicated++;
        else {
          reader.seen.add(number);
          if (!refused.has(number)) reader.settled++;
          if (number < firstTimed) return;
          latenciesMs.push(nowMs - atMs);
          lastMs = nowMs;
        }
      };
    },
    endWarmUp() {
      firstTimed = sentMs.length;
      latenciesMs.length = 0;
    },
    figures: () => ({
      tps: Math.round((1_000 * latenciesMs.length) / readers.length / Math.max(1, lastMs - (sentMs[firstTimed] ?? 0))),
      sent: sentMs.length,
      refused: refused.size,
      lost: pending(),
      duplicated: worst(({ duplicated }) => duplicated),
      finalityMs: percentiles(latenciesMs, 50, 99),
    }),
  };
}
