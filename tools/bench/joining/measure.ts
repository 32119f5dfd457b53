/**
 * Measures how long a newcomer needs until it votes (P22). All validators run in this process, with the runtime and the
 * SQLite store of a headless validator. Two of the four seats have the chain, so the next block needs the newcomer.
 */
import { copyFileSync, mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert, present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { removeTreeSync } from "@/lib/files/rename";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { createSqliteSeat, openSqliteSeat, type SqliteStore } from "@/lib/validator/headless/seats/sqliteSeat";
import { bootNode } from "@/lib/validator/machine/boot";
import { KEEP_EVERYTHING } from "@/lib/validator/machine/state/joinState";
import type { Watch } from "@/lib/validator/recording/watch";
import { createMessageVerifier, type SeatKeys } from "@/lib/validator/runtime/messageVerifier";
import { readLog } from "@/lib/validator/runtime/readLog";
import { createRunner, type Runner } from "@/lib/validator/runtime/runner";
import { createAgedChain } from "@/lib/validator/runtime/testing/agedChain";
import { foundTable, keysOf, realClock } from "@/lib/validator/runtime/testing/testNetwork";
import { OBSERVER } from "@/tools/bench/chain/followers";

const TXS_PER_BLOCK = 32;
const BLOCKS_PER_GROUP = 256;
const TIMEOUT_MS = 120_000;
const IDENTITY = { ...OBSERVER, purpose: "seat" } as const;

export interface AgedTable extends Awaited<ReturnType<typeof foundTable>> {
  /** The keys of the two validators that have the chain, and then of the newcomer. */
  readonly keys: readonly SeatKeys[];
  /** The path of a store for each age. */
  readonly paths: readonly string[];
}

/**
 * Writes a chain in which the newcomer gets its seat in block 1, and copies the store at each age.
 * @param ages log sizes as multiples of the window, ascending
 */
export async function ageTable(folder: string, window: number, ages: readonly number[]): Promise<AgedTable> {
  const keys = await Promise.all([0, 1, 2, 3, 4].map(keysOf));
  const newcomer = present(keys[4], "the newcomer's keys");
  // The shortest round, so that the wait for an absent leader adds little to the result.
  const params = unboundedParams({ ...PRESETS.fast, roundMs: 250, idleMs: 50, dedupWindow: window });
  const { table, signedGenesis } = await foundTable(keys.slice(0, 4), params);
  const chain = createAgedChain(table, keys);
  const growing = join(folder, "growing.db");
  const first = await createSqliteSeat(growing, IDENTITY);
  await first.write({ signedGenesis, ...(await chain.replace(3, newcomer)) });
  await close(first);
  const paths: string[] = [];
  let size = 0;
  for (const age of ages) {
    const store = await openSqliteSeat(growing);
    while (size < age * window) {
      const group = [];
      for (; group.length < BLOCKS_PER_GROUP && size < age * window; size += TXS_PER_BLOCK)
        group.push(await chain.add(TXS_PER_BLOCK));
      await Promise.all(group.map((batch) => store.write(batch)));
    }
    await close(store);
    paths.push(join(folder, `${age}.db`));
    copyFileSync(growing, join(folder, `${age}.db`));
  }
  return { table, signedGenesis, keys: [...keys.slice(0, 2), newcomer], paths };
}

/** Lets the newcomer join copies of the store at `path`. Rejects unless the table then finalizes another block. */
export async function measureJoin(aged: AgedTable, path: string): Promise<{ voteMs: number; receivedBytes: number }> {
  const folder = mkdtempSync(join(dirname(path), "run-"));
  const stores: SqliteStore[] = [];
  for (const name of ["0.db", "1.db"]) {
    copyFileSync(path, join(folder, name));
    const store = await openSqliteSeat(join(folder, name));
    // A validator that has been running has loaded its ID index.
    await store.find((await store.log(0, 1)).ids);
    stores.push(store);
  }
  const tip = present((await stores[0]?.boot())?.tip, "the tip").header.height;
  stores.push(await createSqliteSeat(join(folder, "2.db"), IDENTITY));
  await stores[2]?.write({ signedGenesis: aged.signedGenesis });
  const runners: Runner[] = [];
  let [votedMs, receivedBytes] = [Number.NaN, 0];
  let end = { resolve: (): void => undefined, reject: (_: Error): void => undefined };
  const ended = new Promise<void>((resolve, reject) => {
    end = { resolve, reject };
  });
  const newcomer: Partial<Watch> = {
    note: (note) => (note.type === "final" && note.tip.height > tip ? end.resolve() : undefined),
    message({ direction, message, bytes }) {
      if (!Number.isNaN(votedMs)) return;
      if (direction === "in") receivedBytes += bytes;
      else if (message.type === "vote" && message.vote.height > tip) votedMs = performance.now();
    },
  };
  for (const [at, store] of stores.entries())
    runners.push(await start(aged, at, store, runners, at === 2 ? newcomer : {}, end.reject));
  const timer = setTimeout(() => end.reject(new Error("the newcomer did not vote in time")), TIMEOUT_MS);
  const beganMs = performance.now();
  for (const [at, runner] of runners.entries())
    for (const [other, keys] of aged.keys.entries())
      if (other !== at) runner.linkUp(`${other}` as PeerId, null, null, keyOf(keys));
  try {
    await ended;
    assert(present(runners[2], "the newcomer").node.kept.height > 1, "the newcomer has adopted an anchor");
    return { voteMs: votedMs - beganMs, receivedBytes };
  } finally {
    clearTimeout(timer);
    for (const runner of runners) runner.stop();
    for (const store of stores) await close(store);
    removeTreeSync(folder);
  }
}

async function start(
  { table, signedGenesis, keys: all }: AgedTable,
  at: number,
  store: SqliteStore,
  runners: readonly Runner[],
  watch: Partial<Watch>,
  fail: (why: Error) => void,
): Promise<Runner> {
  const keys = present(all[at], "a validator's keys");
  const image = await store.boot();
  const log = present(await readLog(store, image.tip?.header.logSize ?? 0), "the log");
  const boot = {
    table,
    signedGenesis,
    image,
    log,
    signingKey: keyOf(keys),
    restarted: image.tip !== null,
    retention: { ...KEEP_EVERYTHING, maySkip: true },
  };
  const { node, effects } = bootNode(boot, realClock.now());
  const none = (): void => undefined;
  const runner = createRunner({
    node,
    store,
    keys,
    messageVerifier: createMessageVerifier(createVerifier(globalThis.crypto.subtle)),
    clock: realClock,
    link: {
      send(to, priority, bytes) {
        for (const peer of to) setImmediate(() => runners[Number(peer)]?.packet(`${at}` as PeerId, priority, bytes));
      },
      consumed: none,
      fault: (_, { detail }) => fail(new Error(detail)),
    },
    watch: { note: none, message: none, handled: none, stoodDown: none, blamed: none, limited: none, ...watch },
    onStop: ({ type }) => fail(new Error(`a validator stopped: ${type}`)),
  });
  runner.begin(effects);
  return runner;
}

const keyOf = ({ signing }: SeatKeys): PublicKey => toHex(signing.publicKey) as PublicKey;

async function close(store: SqliteStore): Promise<void> {
  await store.settled();
  store.close();
  await store.closed();
}
