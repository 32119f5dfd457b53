/** An archive whose database loses blocks, is locked or is full: nothing is misnumbered, and the follower repairs it. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sql } from "kysely";
import Sqlite from "libsql";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { createFollower } from "@/extras/gateway/follower";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import {
  newDatabase,
  PATIENT,
  POSTGRES_FOLDER,
  type Postgres,
  startPostgres,
  urlAt,
} from "@/extras/postgres/testing/postgres";
import { present } from "@/lib/base/assert";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { createMessageVerifier } from "@/lib/validator/runtime/messageVerifier";
import { BACKLOG_MAX, BACKLOG_MS } from "./backlog";
import { openShared, openSqlite, type Storage } from "./database";
import { createPendingList } from "./pending";
import { openTable, type TableArchive } from "./tableArchive";
import { Contradiction } from "./writes";

const SOON = { timeout: 20_000, interval: 20 };
const LAST = 8;

let chain: GrowingChain;
let postgres: Postgres | undefined;
const folder = mkdtempSync(join(tmpdir(), "roundtable-losses-"));
beforeAll(async () => {
  chain = await growingChain();
  // Block 3 completes a tile of the log, and block 4 changes the validators.
  for (const [height, count] of [2, 3, 260].entries())
    await chain.add(Array.from({ length: count }, (_, at) => txOf(`${height}/${at}`, at % 2)));
  await chain.replace(1);
  while (chain.blocks.length < LAST) await chain.add([txOf(`${chain.blocks.length}`, 1)]);
  if (POSTGRES_FOLDER !== undefined) postgres = await startPostgres({ fsync: "off" });
});
afterAll(async () => {
  await postgres?.remove();
  rmSync(folder, { recursive: true });
});

const blockAt = (height: number) => present(chain.blocks[height - 1], "a block of the chain");
const options = { log: () => undefined, timing: PATIENT };
let files = 0;

async function open(kind: "SQLite" | "Postgres", path = join(folder, `${++files}.db`)): Promise<Storage> {
  const server = kind === "Postgres" ? present(postgres, "a Postgres") : undefined;
  const storage = await (server === undefined
    ? openSqlite(path, options)
    : openShared(urlAt(server.port, await newDatabase(server)), options));
  onTestFinished(storage.close);
  return storage;
}

async function filled(storage: Storage, until = LAST): Promise<TableArchive> {
  const archive = await openTable(storage, chain.signedGenesis);
  for (const block of chain.blocks.slice(0, until)) await archive.append(block);
  return archive;
}

/** Copies the chain; returns the heights that it appends. */
function follow(archive: TableArchive): readonly number[] {
  const copied: number[] = [];
  const follower = createFollower({
    archive,
    blocksFrom: async (from) => chain.blocks.slice(from - 1).map((block) => ({ ...block, certified: true })),
    startAbove: async () => null,
    onAnchor: () => expect.soft("an anchor").toBe(null),
    verifier: createMessageVerifier(createVerifier(crypto.subtle)),
    onBlock: ({ header }) => copied.push(header.height),
    onError: (error) => expect.soft(error).toBe(null),
    isActive: () => true,
    after(_delayMs, run) {
      const timer = setTimeout(run, 20);
      return () => clearTimeout(timer);
    },
  });
  onTestFinished(follower.close);
  follower.wake();
  return copied;
}

async function lose({ database }: Storage, from: number, to: number): Promise<void> {
  for (const table of ["blocks", "transactions"] as const)
    await database.deleteFrom(table).where("height", ">=", from).where("height", "<=", to).execute();
}

const contentOf = async ({ database }: Storage) => [
  await database.selectFrom("tables").selectAll().execute(),
  await database.selectFrom("blocks").selectAll().orderBy("height").execute(),
  await database.selectFrom("transactions").selectAll().orderBy("log_index").execute(),
  await database.selectFrom("tiles").selectAll().orderBy("level").orderBy("idx").execute(),
];

describe.each(["SQLite", "Postgres"] as const)("an archive in %s", (kind) => {
  beforeEach(({ skip }) => skip(kind === "Postgres" && POSTGRES_FOLDER === undefined));

  test("refuses to append a block after the database has lost earlier blocks, and then backfills them", async () => {
    const storage = await open(kind);
    const archive = await filled(storage, 5);
    await lose(storage, 4, 5);
    await expect(archive.append(blockAt(6))).rejects.toThrow(DatabaseFailure);
    expect(await archive.heads(4, 9)).toEqual([]);
    expect([archive.tip.height, archive.sets.steps, storage.health.state]).toEqual([3, [], "behind"]);
    const header = { ...blockAt(4).header, parentId: blockAt(1).blockId };
    await expect(archive.append({ ...blockAt(4), header })).rejects.toThrow(Contradiction);
    follow(archive);
    await expect.poll(() => [archive.tip.height, storage.health.state], SOON).toEqual([LAST, "ok"]);
  });

  test("fails a read that needs a lost block, instead of skipping the block or reporting its transaction as unknown", async () => {
    const storage = await open(kind);
    await filled(storage);
    const reads: readonly ((archive: TableArchive) => Promise<unknown>)[] = [
      (archive) => archive.heads(5, 2),
      (archive) => archive.blocks(1, 20, true),
      (archive) => archive.namespaceBlocks(1, 6, 3),
      (archive) => archive.transactionAt({ height: LAST, index: blockAt(LAST).header.logSize - 1 }),
      (archive) => archive.find(present(blockAt(LAST).txIds[0], "a transaction")),
    ];
    const opened = await Promise.all(reads.map(() => openTable(storage, chain.signedGenesis)));
    await lose(storage, 6, 6);
    await lose(storage, LAST, LAST);
    for (const [at, archive] of opened.entries()) {
      await expect(reads[at]?.(archive)).rejects.toThrow(DatabaseFailure);
      expect([archive.tip.height, await archive.blocks(6, 3, true)]).toEqual([5, []]);
    }
  });

  test("backfills the gaps that it finds at startup, without copying the whole chain again", async () => {
    const storage = await open(kind);
    await filled(storage);
    const whole = await contentOf(storage);
    await lose(storage, 3, 4);
    await lose(storage, 7, 7);
    // The tile that block 3 completed is as it was after block 2.
    await sql`update tiles set bytes = substr(bytes, 1, 192) where level = 0 and idx = 0`.execute(storage.database);
    await storage.database.deleteFrom("tiles").where("level", "=", 1).execute();
    const archive = await openTable(storage, chain.signedGenesis);
    expect([archive.tip.height, archive.isRefilling]).toEqual([2, true]);
    const copied = follow(archive);
    await expect.poll(() => copied, SOON).toEqual([3, 4, 5, 7, 8]);
    expect([archive.isRefilling, archive.sets.steps.length]).toEqual([false, 1]);
    expect(await contentOf(storage)).toEqual(whole);
  });
});

test.skipIf(POSTGRES_FOLDER === undefined)(
  "the archive refills an emptied Postgres database even if no new block arrives",
  async () => {
    const storage = await open("Postgres");
    const archive = await filled(storage);
    const whole = await contentOf(storage);
    const copied = follow(archive);
    await sql`drop table tables, blocks, transactions, namespaces, tiles`.execute(storage.database);
    await expect.poll(() => copied.length, SOON).toBe(LAST);
    expect(await contentOf(storage)).toEqual(whole);
  },
);

test.skipIf(POSTGRES_FOLDER === undefined)(
  "with concurrent requests, Postgres records pending transactions and tells each request which of its IDs are already final",
  async () => {
    const storage = await open("Postgres");
    const { networkId } = (await filled(storage, 2)).config;
    const list = createPendingList(storage.database);
    // Block 3 is not in the database, and has more transactions than one part of a query.
    const [first, second, pending] = [blockAt(1).txIds, blockAt(2).txIds, blockAt(3).txIds];
    const requests = [[...first, ...pending, ...second], [...pending, ...first], []];
    const finals = await Promise.all(requests.map((ids) => list.keep(ids.map((id) => ({ networkId, id })))));
    expect(finals).toEqual([[...first, ...second], first, []]);
    const listed = await Promise.all([...first, ...pending].map((id) => list.has({ networkId, id })));
    expect(listed).toEqual([...first.map(() => false), ...pending.map(() => true)]);
  },
);

describe("the archive's write buffer of blocks", () => {
  /** Blocks 1 and 2 are written, and the others wait. */
  async function staged(storage: Storage): Promise<TableArchive> {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const archive = await filled(storage, 2);
    for (const block of chain.blocks.slice(2)) await archive.stage(block);
    return archive;
  }
  const writtenIn = async (storage: Storage) => (await openTable(storage, chain.signedGenesis)).tip.height;
  const lastId = () => present(blockAt(LAST).txIds[0], "a transaction");

  test("is flushed after a short delay, and gives the same rows as writing block by block", async () => {
    const [storage, reference] = [await open("SQLite"), await open("SQLite")];
    await filled(reference);
    const archive = await staged(storage);
    expect([archive.tip.height, await writtenIn(storage)]).toEqual([LAST, 2]);
    await vi.advanceTimersByTimeAsync(BACKLOG_MS);
    expect(await contentOf(storage)).toEqual(await contentOf(reference));
  });

  test("is visible to every read, and a lookup by transaction ID does not flush it", async () => {
    const reference = await filled(await open("SQLite"));
    const reads: readonly (readonly [number, (archive: TableArchive) => Promise<unknown>])[] = [
      [2, (archive) => archive.find(lastId())],
      [2, (archive) => archive.among([lastId(), ...blockAt(2).txIds, ...blockAt(1).txIds])],
      [2, (archive) => archive.heads(1, 2)],
      [LAST, (archive) => archive.heads(3, 1)],
      [LAST, (archive) => archive.blocks(1, LAST, true)],
      [LAST, (archive) => archive.namespaceBlocks(1, LAST, 1)],
      [LAST, (archive) => archive.transactionAt({ height: LAST, index: blockAt(LAST).header.logSize - 1 })],
      [LAST, (archive) => archive.tile(0, 1)],
    ];
    for (const [written, read] of reads) {
      const storage = await open("SQLite");
      expect([await read(await staged(storage)), await writtenIn(storage)]).toEqual([await read(reference), written]);
    }
  });

  test("is flushed before it grows beyond its limit", async () => {
    const long = await growingChain();
    const storage = await open("SQLite");
    const archive = await openTable(storage, long.signedGenesis);
    await archive.stage(await long.add([]));
    const full = await long.add(Array.from({ length: BACKLOG_MAX.transactions }, (_, at) => txOf(`${at}`)));
    const next = await long.add([]);
    await archive.stage(full);
    await archive.stage(next);
    expect([archive.tip.height, (await openTable(storage, long.signedGenesis)).tip.height]).toEqual([3, 2]);
    await archive.flush();
  });

  test("is lost in a crash, and its blocks are copied again after the restart", async () => {
    const storage = await open("SQLite");
    await staged(storage);
    vi.useRealTimers();
    const restarted = await openTable(storage, chain.signedGenesis);
    const copied = follow(restarted);
    await expect.poll(() => copied, SOON).toEqual([3, 4, 5, 6, 7, 8]);
    expect(await restarted.blocks(1, LAST, true)).toHaveLength(LAST);
  });

  test("makes reads of its blocks and further appends fail while a full database prevents flushing it", async () => {
    const storage = await open("SQLite");
    const archive = await staged(storage);
    await sql`pragma max_page_count = 1`.execute(storage.database);
    await expect(archive.heads(LAST, 1)).rejects.toThrow(DatabaseFailure);
    await expect(archive.find(lastId())).rejects.toThrow(DatabaseFailure);
    await expect(archive.stage(blockAt(3))).rejects.toThrow(DatabaseFailure);
    expect([archive.tip.height, archive.isRefilling, storage.health.state]).toEqual([2, true, "full"]);
    await sql`pragma max_page_count = 100000`.execute(storage.database);
    for (const block of chain.blocks.slice(2)) await archive.stage(block);
    expect([archive.isRefilling, await writtenIn(storage)]).toEqual([false, LAST]);
  });

  test.skipIf(POSTGRES_FOLDER === undefined)(
    "is not used with Postgres, because other gateways read that database",
    async () => {
      const storage = await open("Postgres");
      await (await filled(storage, 2)).stage(blockAt(3));
      expect(await writtenIn(storage)).toBe(3);
    },
  );
});

test("while its SQLite file is write-locked, the archive still serves reads, and it catches up once the lock is released", async () => {
  const path = join(folder, "locked.db");
  const storage = await open("SQLite", path);
  const archive = await filled(storage, 2);
  const other = new Sqlite(path);
  other.exec("begin immediate");
  follow(archive);
  await expect.poll(() => storage.health.state, SOON).toBe("busy");
  expect(await archive.namespaceBlocks(1, 1, 9)).toHaveLength(2);
  other.exec("rollback");
  other.close();
  await expect.poll(() => archive.tip.height, SOON).toBe(LAST);
});

test("a write that finds a SQLite file locked does not make later commits fail", async () => {
  const path = join(folder, "locked-once.db");
  const { database } = await open("SQLite", path);
  const insert = (into: typeof database, idx: number) =>
    into
      .insertInto("tiles")
      .values({ network_id: Uint8Array.of(1), level: 0, idx, bytes: Uint8Array.of(2) })
      .execute();
  const other = new Sqlite(path);
  other.exec("begin immediate");
  await expect(insert(database, 0)).rejects.toThrow("locked");
  await expect(database.transaction().execute((write) => insert(write, 1))).rejects.toThrow("locked");
  other.exec("rollback");
  other.close();
  await database.transaction().execute((write) => insert(write, 2));
  await insert(database, 3);
  expect(await database.selectFrom("tiles").select("idx").orderBy("idx").execute()).toEqual([{ idx: 2 }, { idx: 3 }]);
});

test("when its SQLite file is full, the archive holds only complete blocks, and catches up once there is space", async () => {
  const storage = await open("SQLite");
  const archive = await filled(storage, 2);
  await sql`pragma max_page_count = 1`.execute(storage.database);
  follow(archive);
  await expect.poll(() => storage.health.state, SOON).toBe("full");
  expect(await archive.blocks(1, 9, true)).toHaveLength(2);
  await sql`pragma max_page_count = 100000`.execute(storage.database);
  await expect.poll(() => archive.tip.height, SOON).toBe(LAST);
});
