/** Measures a validator's store that holds a long chain: startup time, receipts, sync time and memory. */
import { randomInt } from "node:crypto";
import { stat } from "node:fs/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { present } from "@/lib/base/assert";
import { median } from "@/lib/base/statistics";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { createSqliteSeat, openSqliteSeat } from "@/lib/validator/headless/seats/sqliteSeat";
import { end } from "@/lib/validator/headless/testing/end";
import { bootNode } from "@/lib/validator/machine/boot";
import { historyOf } from "@/lib/validator/recording/describe";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { readLog } from "@/lib/validator/runtime/readLog";
import { receiptOf } from "@/lib/validator/runtime/receipt";
import { realClock } from "@/lib/validator/runtime/testing/testNetwork";
import { catchUp, OBSERVER } from "@/tools/bench/chain/followers";
import type { World } from "@/tools/bench/chain/signedChain";
import type { LongRun } from "./results";

/** Enough runs for the JIT compiler to optimize the measured code. */
const WARM_UPS = 5;
const OPENINGS = 7;
const RECEIPTS = 200;

/**
 * @param behind the path of a copy of the store that lacks the latest blocks; the measurement syncs them into it
 * @param empty a path at which a new store is created
 */
export async function measureStore(world: World, path: string, behind: string, empty: string): Promise<LongRun> {
  const { size } = await stat(path);
  const openMs: number[] = [];
  for (let i = -WARM_UPS; i < OPENINGS; i++) {
    const beganMs = performance.now();
    const { store } = await start(world, path);
    if (i >= 0) openMs.push(performance.now() - beganMs);
    await end(store);
  }
  const memoryBytes = await memoryOf(world, path);
  const { store, node } = await start(world, path);
  const { height, logSize } = node.core.tip;
  const verifier = createMessageVerifier(createVerifier(globalThis.crypto.subtle));
  const proveMs: number[] = [];
  for (let i = 0; i < RECEIPTS; i++) {
    const at = randomInt(logSize);
    const [id] = (await store.log(at, at + 1)).ids;
    const beganMs = performance.now();
    present(await receiptOf(store, verifier, node, present(id, "an id of the log")), "the receipt of a transaction");
    proveMs.push(performance.now() - beganMs);
  }
  const late = await openSqliteSeat(behind);
  const missing = height - ((await late.boot()).tip?.header.height ?? 0);
  const beganMs = performance.now();
  await catchUp(world, store, late, height);
  const catchUpSeconds = (performance.now() - beganMs) / 1_000;
  const fresh = await createSqliteSeat(empty, OBSERVER);
  const cameMs = performance.now();
  await catchUp(world, store, fresh, height);
  const fromNothingSeconds = (performance.now() - cameMs) / 1_000;
  for (const one of [store, late, fresh]) await end(one);
  return {
    blocks: height,
    transactions: logSize,
    storeMb: mega(size),
    openMs: rounded(median(openMs)),
    proveMs: rounded(median(proveMs)),
    memoryMb: mega(memoryBytes),
    missing,
    catchUpSeconds: rounded(catchUpSeconds),
    fromNothingSeconds: rounded(fromNothingSeconds),
  };
}

/** Opens the store and reads everything that a validator needs to boot. */
async function start({ table, signedGenesis }: World, path: string) {
  const store = await openSqliteSeat(path);
  const image = await store.boot();
  const { height, logSize } = present(image.tip, "the tip of a chain").header;
  const log = present(await readLog(store, logSize), "the log of a whole store");
  await historyOf(store, height);
  const boot = { table, signedGenesis, image, log, signingKey: null, restarted: true };
  return { store, node: bootNode(boot, realClock.now()).node };
}

/** The memory that a booted validator uses after its first transaction lookup. */
async function memoryOf(world: World, path: string): Promise<number> {
  const open = await memoryWhileOpen(world, path);
  return open - memoryInUse();
}

/** This is a separate function so that the store becomes unreachable when the function returns. */
async function memoryWhileOpen(world: World, path: string): Promise<number> {
  const { store } = await start(world, path);
  await store.find((await store.log(0, 1)).ids);
  const bytes = memoryInUse();
  await end(store);
  return bytes;
}

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

function memoryInUse(): number {
  // One garbage collection can leave objects that only a second collection frees.
  for (let i = 0; i < 2; i++) collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const rounded = (figure: number): number => Number(figure.toPrecision(3));
const mega = (bytes: number): number => rounded(bytes / 2 ** 20);
