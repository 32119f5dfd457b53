/** Runs `roundtable validator --keep` as the only seat of a table, and measures it at a given age of the table. */

import { randomBytes } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { present } from "@/lib/base/assert";
import { commandArgs } from "@/lib/cli/restarts";
import type { HeadlessEvent } from "@/lib/validator/headless/events";
import { openSqliteSeat } from "@/lib/validator/headless/seats/sqliteSeat";
import { UNSUPERVISED } from "@/tools/harness/peers";
import { startProcess } from "@/tools/harness/process";
import { createTable } from "@/tools/harness/tables";

export interface Table {
  readonly origin: string;
  readonly room: string;
  readonly folder: string;
  readonly window: number;
}

const TX_BYTES = 256;
const LINES_AT_ONCE = 256;
/** Pending transactions at most. This bounds the size of blocks, so that a window has many of them. */
const AHEAD = 1_024;
/** A validator that makes no transaction final for this long has failed. */
const STALL_MS = 60_000;
/** Pruning and the ID index finish their work in the background. */
const SETTLE_MS = 1_000;

/** Runs in the validator's process, and reports its memory. One collection can leave objects that only a second frees. */
const PROBE = `
process.on("message", () => (gc(), gc(), process.send(process.memoryUsage())));
process.on("disconnect", () => process.exit());`;

export async function prepareTable(origin: string, folder: string, window: number): Promise<Table> {
  const wanted = { name: "pruning", seats: 1, preset: "fast", params: { dedupWindow: window } };
  const table = { origin, room: await createTable(origin, wanted), folder, window };
  await withValidator(table, (validator) => validator.submit(1));
  await fillReserve(table);
  return table;
}

/** A validator writes its disk reserve during its first minutes, which would count as growth. It must be stopped. */
export async function fillReserve(table: Pick<Table, "folder">): Promise<void> {
  const store = await openSqliteSeat(databaseOf(table), { reservePauseMs: 0 });
  for (let i = 0; i < 2; i++) await store.usage();
  store.close();
  await store.closed();
}

/** Grows the log to `age` windows in one process. Resolves to the sizes at that moment, in bytes. */
export async function measureAged(table: Table, age: number) {
  const sizes = await withValidator(table, async (validator) => {
    await validator.submit(age * table.window);
    await setTimeout(SETTLE_MS);
    const { heapUsed, arrayBuffers } = await validator.memory();
    const disk = ["", "-wal"].reduce((sum, ending) => sum + statSync(`${databaseOf(table)}${ending}`).size, 0);
    return { disk, grownHeap: heapUsed + arrayBuffers };
  });
  const store = await openSqliteSeat(databaseOf(table));
  const { logIndex } = await store.kept();
  store.close();
  await store.closed();
  if (logIndex === 0) throw new Error(`The validator pruned nothing in ${age} windows.`);
  return sizes;
}

/** The memory of a new process, in bytes, after each quarter of one more window. Both ages do the same work here. */
export const measureMemory = (table: Table) =>
  withValidator(table, async (validator) => {
    const samples = [];
    for (let quarter = 0; quarter < 4; quarter++) {
      await validator.submit(Math.ceil(table.window / 4));
      const { heapUsed, arrayBuffers, rss } = await validator.memory();
      samples.push({ heap: heapUsed + arrayBuffers, resident: rss });
    }
    return samples;
  });

/** Milliseconds from the start of the process until a new transaction is final. */
export function measureRestart(table: Table): Promise<number> {
  const beganMs = performance.now();
  return withValidator(table, (validator) => validator.submit(1).then(() => performance.now() - beganMs));
}

function databaseOf({ folder }: Pick<Table, "folder">): string {
  const file = readdirSync(folder, { recursive: true, encoding: "utf8" }).find((name) => /^(?!evm-).*\.db$/.test(name));
  return join(folder, present(file, "the validator's database"));
}

interface Validator {
  /** Resolves when that many new transactions are final. */
  submit(count: number): Promise<void>;
  memory(): Promise<NodeJS.MemoryUsage>;
}

async function withValidator<T>(table: Table, use: (validator: Validator) => Promise<T>): Promise<T> {
  const { origin, room, folder, window } = table;
  const args = ["--server", origin, "--room", room, "--data", folder, "--stdin", "--json"];
  const keep = ["--keep", `${window}`, "--keep-for", "0s"];
  const probe = ["--expose-gc", "--import", `data:text/javascript,${encodeURIComponent(PROBE)}`];
  let final = 0;
  let fault: string | null = null;
  const { child, say, ask, end } = startProcess(
    process.execPath,
    [...probe, ...commandArgs("validator"), ...args, ...keep],
    {
      env: UNSUPERVISED,
      ipc: true,
      stdout(line) {
        const event = JSON.parse(line) as HeadlessEvent;
        if (event.event === "block") final += event.txCount;
        if (event.event === "failed" || event.event === "refused") fault = event.detail;
      },
    },
  );

  async function submit(count: number): Promise<void> {
    const until = final + count;
    let [sent, sentMs] = [final, performance.now()];
    while (final < until) {
      if (fault !== null || child.exitCode !== null || performance.now() - sentMs > STALL_MS)
        throw new Error(`The validator stopped after ${final} transactions: ${fault ?? "no progress"}.`);
      const more = Math.min(LINES_AT_ONCE, until - sent, final + AHEAD - sent);
      for (let i = 0; i < more; i++) say(randomBytes(TX_BYTES / 2).toString("hex"));
      if (more > 0) [sent, sentMs] = [sent + more, performance.now()];
      else await setTimeout(2);
    }
  }

  try {
    return await use({ submit, memory: () => ask("memory") });
  } finally {
    await end();
  }
}
