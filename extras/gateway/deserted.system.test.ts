/** What a gateway keeps for a table that visitors have left. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openSqliteEngine } from "@/extras/headless/seats/sqliteEngine";
import { sqliteFileAt } from "@/lib/base/files/sqliteFile";
import { testFolder } from "@/lib/base/files/testing/folders";
import { err } from "@/lib/base/result";
import { createPerson, foundTable } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS } from "@/lib/protocol/chain/params";
import { createReserve } from "@/lib/validator/storage/reserve";
import { openArchive } from "./archive/archive";
import { ALONE_MAX_MS, createAttendance, VISIT_MS } from "./attendance";
import { createCatalog } from "./catalog";
import { createCapacity } from "./ethereum/capacity";
import { createMetrics } from "./metrics";
import { tableFolder } from "./tableFolder";

const CODE = "7QK4MZ2X";
const MIB = 2 ** 20;

test.each(["INCREMENTAL", "NONE"])(
  "a deserted table loses its observer, metrics and reserve, and keeps its records (auto_vacuum %s)",
  async (mode) => {
    const folder = testFolder();
    const about = { params: PRESETS.live, genesisTimeMs: Date.now() - ALONE_MAX_MS };
    tableFolder(folder, CODE, expect.unreachable).keepGenesis(
      (await foundTable(CODE, about, [await createPerson("Ada")])).record,
    );
    const path = join(folder, CODE, `${CODE}-observer.db`);
    const engine = await openSqliteEngine(path);
    await createReserve(engine, 0).keep();
    engine.close();
    await engine.closed();
    const before = sqliteFileAt(path, 0);
    before.exec(`insert into records values ('marks', 'other', x'01'); pragma auto_vacuum = ${mode}; vacuum file`);
    before.close();
    const archive = await openArchive(folder, undefined);
    let nowMs = 0;
    const catalog = createCatalog({
      evmCapacity: createCapacity({}, false),
      origin: "http://127.0.0.1",
      folder,
      archive,
      attendance: createAttendance(() => nowMs),
      deleted: new Set(),
      isShared: false,
      isStandalone: false,
      directory: async () => [],
      openSession: async () => err("this test has no observers"),
      emit: () => undefined,
      onTable: () => undefined,
    });
    onTestFinished(async () => {
      await catalog.close();
      await archive.close();
    });
    const metrics = createMetrics(catalog, () => 0, 0);
    await catalog.resume();
    await catalog.look();
    expect(await metrics.read()).toContain(`roundtable_table_observed{table="${CODE}"} 1`);
    expect(statSync(path).size).toBeGreaterThan(4 * MIB);
    nowMs = VISIT_MS;
    await catalog.look();
    expect(catalog.all().map(({ observer }) => observer.isInRoom())).toEqual([false]);
    expect(await metrics.read()).not.toContain(CODE);
    await expect.poll(() => statSync(path).size).toBeLessThan(MIB / 10);
    const after = sqliteFileAt(path, 0);
    expect(after.prepare("select key from records").all()).toEqual([{ key: "other" }]);
    after.close();
  },
);
