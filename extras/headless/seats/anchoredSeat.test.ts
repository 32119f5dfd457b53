/** The records of a version 3 store that has adopted an anchor beyond log position 2³². Later releases must read them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fromHex } from "@/lib/base/bytes";
import { testFolder } from "@/lib/base/files/testing/folders";
import { TABLES, type TableName } from "@/lib/validator/storage/engine";
import { samplePoolEntry } from "@/lib/validator/storage/testing/samples";
import { openSqliteEngine } from "./sqliteEngine";
import { openSqliteSeat } from "./sqliteSeat";

const RECORDS: readonly (readonly [table: TableName, key: string, hex: string])[] = JSON.parse(
  readFileSync(new URL("../testing/anchoredSeat.json", import.meta.url), "utf8"),
);

test("the store of a node that skipped old blocks opens with its validator set change, Merkle tree, and pending and expired transactions", async () => {
  const folder = testFolder();
  const path = join(folder, "seat.db");
  const engine = await openSqliteEngine(path);
  const changes = RECORDS.map(([table, key, hex]) => ({ type: "put", table, key, value: fromHex(hex) }) as const);
  await engine.write(TABLES, "strict", async () => ({ changes, value: undefined }));
  engine.close();
  await engine.closed();

  const store = await openSqliteSeat(path);
  const image = await store.boot();
  const [places, change] = [await store.find(image.tip?.txIds ?? []), await store.block(1)];
  store.close();
  await store.closed();
  expect(image).toMatchObject({
    intact: true,
    signedGenesis: { genesis: { version: 3 } },
    kept: { height: 51, logIndex: 2 ** 32 + 2 },
    tip: { header: { version: 3, height: 51, logSize: 2 ** 32 + 3 } },
    sets: [{ from: 2 }],
    pool: [samplePoolEntry("pending")],
    expired: [samplePoolEntry("expired").id],
  });
  expect([places, change?.certificate?.height]).toEqual([[{ height: 51, index: 2 ** 32 + 2 }], 1]);
});
