/** The storage of extras/ethereum/host on both of its databases. The test is here because extras/ethereum cannot import the gateway's. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sqlDatabaseOf } from "@/extras/ethereum/browser/sqlite";
import { faucetRequest } from "@/extras/ethereum/chain/faucet";
import { STATE_KEY } from "@/extras/ethereum/chain/records";
import { ACCOUNTS, createTestChain, GENESIS_TIME_MS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { STORAGE_TABLES, type Storage } from "@/extras/ethereum/chain/types";
import { rescuePool } from "@/extras/ethereum/host/rescuePool";
import { openSqlStorage, type SqlDatabase } from "@/extras/ethereum/host/sqlStorage";
import { openPoolRows } from "@/extras/ethereum/rpc/poolRows";
import { openChainFile } from "@/extras/ethereum/thread/chainFile";
import { setAside } from "@/extras/ethereum/thread/damage";
import { testFolder } from "@/lib/base/files/testing/folders";

// The package's entry for Node.js names a file that the package lacks. Its build for browsers needs only `fetch`.
const MODULE = new URL("../../../node_modules/@sqlite.org/sqlite-wasm/sqlite-wasm/jswasm/sqlite3.mjs", import.meta.url);
const headers = { "content-type": "application/wasm" };
vi.stubGlobal("fetch", async (url: string) => new Response(readFileSync(new URL(url)), { headers }));
const sqlite = await (await import(MODULE.href)).default();
vi.unstubAllGlobals();
Reflect.deleteProperty(globalThis, "sqlite3InitModule");

const [alice, bob] = ACCOUNTS;
const pay = (nonce: number) => sign(alice, { nonce, to: bob.address, value: 1n });
const bytes = (...values: number[]) => new Uint8Array(values);
const ignore = (): void => {};
const rowsOf = (storage: Storage) => STORAGE_TABLES.map((table) => storage.entries(table, bytes(), bytes(255), 999));
const fixture = (name: string) =>
  readFileSync(new URL(`../../ethereum/host/testing/${name}.sql`, import.meta.url), "utf8");

function gatewayFile() {
  const folder = testFolder();
  const path = join(folder, "evm.db");
  const file = openChainFile(path);
  onTestFinished(() => void file.close());
  return { ...file, path };
}

function tabStore(): SqlDatabase {
  const database = new sqlite.oo1.DB();
  onTestFinished(() => database.close());
  return sqlDatabaseOf(database);
}

describe.each([
  ["gateway", gatewayFile],
  ["tab", tabStore],
])("the Ethereum chain storage of a %s", (host, openDatabase) => {
  function open(sql = "select 1") {
    const database = openDatabase();
    database.exec(sql);
    const errors: string[] = [];
    return { database, errors, storage: openSqlStorage(database, (_, access) => errors.push(access)) };
  }

  test.each([
    [
      "replaceable",
      [
        { nonce: 0, openSubmissions: 1 },
        { nonce: 2, openSubmissions: 0 },
      ],
    ],
    ["version2", [{ nonce: 1, openSubmissions: 1 }]],
  ])(
    "in the fixture %s, and in a pool rescued from it, only listed transactions count as replaceable",
    async (name, pool) => {
      const { database, storage } = open(fixture(name));
      const next = await createTestChain();
      next.storage.write(rescuePool(() => ({ ...database, close: ignore }), next.chain.engine));
      for (const each of [storage, next.storage]) expect(openPoolRows(each).found).toMatchObject(pool);
    },
  );

  test.each([`${host}Version1`, "version2"])(
    "opens the fixture %s without losing data, and gives the same block hashes as release 1.1.0",
    async (name) => {
      const { database, storage } = open(fixture(name));
      const fresh = await createTestChain({ blockSeconds: 1 });
      fresh.order([await pay(0), faucetRequest(alice.address)]);
      fresh.order([await pay(1), faucetRequest(bob.address)], GENESIS_TIME_MS + 1_500);
      // The upgrade adds the addresses that snapshots need, as if block 0 had written them.
      const addresses = fresh.storage.entries("state", bytes(STATE_KEY.address), bytes(STATE_KEY.address + 1), 999);
      fresh.storage.write(
        addresses.map(([key, value]) => ["state", key, name === "version2" ? null : value.fill(0, 0, 8)]),
      );
      expect(rowsOf(storage).slice(0, -1)).toEqual(rowsOf(fresh.storage).slice(0, -1));
      expect(openPoolRows(storage).found).toMatchObject([{ raw: await sign(bob, { nonce: 1, to: alice.address }) }]);

      const stored = await createTestChain({ blockSeconds: 1 }, openSqlStorage(database, ignore));
      expect(stored.chain.head().hash).toBe("0xddb5f4ec24f53a4a1a0b7961a6dfb55389424141465a816491802c9ad204bd68");
      expect(stored.chain.block(1)?.transactions).toMatchObject([{ raw: await pay(0), from: alice.address }]);
      // The second payment and the second grant wait in the storage. The first grant makes the faucet refuse the request.
      stored.order([faucetRequest(alice.address)]);
      fresh.order([]);
      expect(stored.chain.head().hash).toBe("0x1083c7b641cb2c7ca67642df3e8b37b25de0cb8201a97f8439291cb4df0f336f");
      expect(stored.reopen().block(2)).toEqual(fresh.chain.block(2));
    },
  );

  test("lists a key range in order, deletes keys, and stores empty values", () => {
    const { database, storage: first } = open();
    first.write(
      [2, 200, 1, 3, 255].map((key) => ["state", bytes(9, key).subarray(1), key === 1 ? bytes() : bytes(key)]),
    );
    first.write([["state", bytes(3), null]], true);
    const storage = openSqlStorage(database, ignore);
    expect([1, 2, 3].map((key) => storage.get("state", bytes(key)))).toEqual([bytes(), bytes(2), undefined]);
    expect(storage.get("marks", bytes(2))).toBeUndefined();
    const keys = storage.entries("state", bytes(), bytes(255), Number.POSITIVE_INFINITY).map(([key]) => key[0]);
    expect(keys).toEqual([1, 2, 200]);
    expect(storage.entries("state", bytes(2), bytes(255), 1)).toEqual([[bytes(2), bytes(2)]]);
  });

  test.each(["cast(x'08' || substr(value, 2) as blob)", "7"])(
    "detects and reports a corrupted value (overwritten in SQL with %s)",
    (value) => {
      const { database, storage, errors } = open();
      storage.write([["state", bytes(1), bytes(7)]]);
      database.exec(`update state set value = ${value}`);
      expect(() => storage.get("state", bytes(1))).toThrow("damaged in the table state");
      expect(() => rowsOf(storage)).toThrow("damaged in the table state");
      expect(errors).toEqual(["read", "read"]);
    },
  );

  test.each(["x'81'", "7"])("refuses to open if a metadata key is corrupted (overwritten in SQL with %s)", (key) => {
    const { database, storage } = open();
    storage.write([["marks", bytes(1), bytes(7)]]);
    database.exec(`update marks set key = ${key}`);
    expect(() => openSqlStorage(database, ignore)).toThrow("damaged in the table marks");
  });

  test("writes nothing if the disk is full, and reports it", () => {
    const { storage, errors } = open("pragma max_page_count = 20");
    const large = new Uint8Array(1_000_000);
    expect(() =>
      storage.write([
        ["marks", bytes(1), bytes(7)],
        ["bodies", bytes(1), large],
      ]),
    ).toThrow("full");
    expect([errors, storage.get("marks", bytes(1))]).toEqual([["write"], undefined]);
  });
});

test("if upgrading a gateway's database from format 1 fails, the file stays in format 1 and its pending transaction is recovered", async () => {
  const file = gatewayFile();
  file.exec(`${fixture("gatewayVersion1")}; update hashes set value = 7`);
  expect(() => openSqlStorage(file, ignore)).toThrow("damaged in the table hashes");
  expect(file.prepare("select hex(value) from marks where key = x'00'", "one")([])).toEqual([["0000000000000001"]]);
  const { storage, chain } = await createTestChain();
  file.close();
  storage.write(setAside(file.path, chain.engine));
  expect(openPoolRows(storage).found).toMatchObject([{ from: bob.address }]);
});

test("upgrading a gateway's database from format 1 grows the file by less than 15 percent", () => {
  const file = gatewayFile();
  file.exec(`${fixture("gatewayVersion1")}; with recursive each(i) as (select 1 union all select i + 1 from each limit 3000)
    insert into state select cast(i * 7919 % 3001 || 'x' as blob), zeroblob(100 + i * 31 % 400) from each`);
  const before = file.bytes();
  openSqlStorage(file, ignore);
  expect(file.bytes() / before).toBeLessThan(1.15);
});

test("a block header that was corrupted before the format upgrade added checksums is still detected", async () => {
  const file = gatewayFile();
  file.exec(
    `${fixture("gatewayVersion1")}; update headers set value = unhex(replace(hex(value), '01C9C380', '00000000'))`,
  );
  await expect(createTestChain({ blockSeconds: 1 }, openSqlStorage(file, ignore))).rejects.toThrow(
    "does not match its hash",
  );
});
