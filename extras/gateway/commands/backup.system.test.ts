/** Backing up a running gateway with the command, and restoring it after the validator has pruned. All parts are real. */
import { execFile } from "node:child_process";
import { readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { backUp } from "@/extras/gateway/backup";
import { startSite } from "@/extras/gateway/testing/testSite";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { openSqliteEngine } from "@/extras/headless/seats/sqliteEngine";
import { copyTree } from "@/lib/cli/copyTree";
import { programArgs } from "@/lib/cli/tools";

const WAIT = { timeout: 60_000 };
const WINDOW = 1_024;
const EVM = { namespace: 1, fork: "osaka", gasLimit: 30_000_000, blockSeconds: 1, accounts: [] };

async function finalize({ api }: Headless, count: number): Promise<void> {
  const before = api.view().final;
  await Promise.all(Array.from({ length: count }, (_, at) => api.submit(`entry ${before + at}`)));
  await expect.poll(() => api.view().final, WAIT).toBe(before + count);
}

test("a gateway restored from a backup older than the deduplication window catches up, and serves pruned transactions", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const roomCode = await site.room({ params: { dedupWindow: WINDOW, maxBlockTxs: 200 } });
  const table = `/tables/${roomCode}`;
  const lost = await site.gateway();
  const about = { roomCode, networkId: null, origin: site.origin, name: "node", watch: false };
  const opened = await openHeadless({
    ...about,
    folder: join(site.home, "ada"),
    keep: { entries: 3 * WINDOW, ageMs: 0 },
  });
  if (!opened.ok) throw new Error(opened.error);
  const ada = opened.value;
  onTestFinished(ada.close);
  await ada.session.start();
  await expect.poll(async () => (await lost.ask(`/ready?table=${roomCode}`)).http, WAIT).toBe(200);
  const first = await lost.ask(`${table}/transactions`, { text: "first" });
  await expect.poll(() => ada.api.view().final, WAIT).toBe(1);
  await finalize(ada, 3 * WINDOW);
  await expect.poll(() => lost.ask(`${table}/head`), WAIT).toMatchObject({ header: { logSize: 3 * WINDOW + 1 } });

  const [data, copy] = [join(site.home, "gateway"), join(site.home, "monday's copy")];
  await promisify(execFile)(process.execPath, [
    ...programArgs("extras/gateway/commands/backup.ts"),
    copy,
    "--data",
    data,
  ]);
  await lost.close();
  rmSync(data, { recursive: true });
  await finalize(ada, 2 * WINDOW);
  await expect.poll(() => ada.api.view().firstKept, WAIT).toBeGreaterThan(1);

  copyTree(copy, data);
  const restored = await site.gateway();
  await expect.poll(() => restored.ask(`${table}/head`), WAIT).toMatchObject({ header: { logSize: 5 * WINDOW + 1 } });
  expect(await restored.ask(`${table}/transactions/${first.id}`)).toMatchObject({ type: "final", index: 0 });
  await expect.poll(async () => (await restored.ask(`${table}/transactions`, { text: "last" })).http, WAIT).toBe(202);
  await expect.poll(() => ada.api.view().final, WAIT).toBe(5 * WINDOW + 2);
});

test("a clean stop leaves no unmerged write-ahead log, and backup refuses a validator's folder or a damaged database", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const [data, copy] = [join(site.home, "gateway"), join(site.home, "copy")];
  const gateway = await site.gateway();
  const roomCode = await site.room({ params: { evm: EVM } });
  const validator = await site.validator(roomCode);
  const request = { jsonrpc: "2.0", id: 1, method: "eth_blockNumber" };
  await expect.poll(() => gateway.ask(`/tables/${roomCode}/rpc`, request), WAIT).toHaveProperty("result");
  const files = () =>
    readdirSync(site.home, { recursive: true, encoding: "utf8" }).map((name) => join(site.home, name));
  const store = files().find((path) => path.startsWith(join(data, roomCode, roomCode)) && path.endsWith(".db")) ?? "";
  await expect(openSqliteEngine(store, { allowsBackup: true }), "a second writer").rejects.toMatchObject({
    code: "blocked",
  });
  await gateway.close();
  await validator.close();

  expect(files().filter((path) => path.endsWith(".db"))).toHaveLength(4);
  expect(files().filter((path) => path.endsWith("-wal") && statSync(path).size > 0)).toEqual([]);
  expect(await backUp(site.home, copy)).toMatchObject({ error: expect.stringContaining("must never be backed up") });
  expect(await backUp(dirname(data), copy)).toMatchObject({ error: expect.stringContaining(`--data ${data}`) });
  expect(await backUp(data, site.home)).toMatchObject({ error: expect.stringContaining("already exists") });
  // Release 1.0.0 wrote no such note.
  rmSync(join(data, roomCode, "sealed"));
  const older = join(site.home, "older");
  expect(await backUp(data, older)).toEqual({ ok: true, value: { tables: [roomCode], omissions: [] } });
  expect(readdirSync(join(older, roomCode))).toContain(basename(store));
  writeFileSync(store, "damaged".repeat(1_000));
  expect(await backUp(data, copy)).toMatchObject({ error: expect.stringContaining("not a database") });
  expect(files().filter((path) => path.startsWith(copy))).toEqual([]);
});
