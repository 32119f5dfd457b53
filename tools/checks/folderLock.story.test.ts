/** The lock of a data folder, against real processes and threads. */
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterEach, beforeEach, expect, test } from "vitest";
import { acquireLock, guardOf } from "@/extras/headless/fileLock";
import { programArgs } from "@/lib/cli/tools";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";

const HOLDER = programArgs("tools/checks/lockHolder.ts");

let workspace: Workspace;
let folder: string;
let path: string;
beforeEach(() => {
  workspace = openWorkspace("lock");
  folder = join(workspace.folder, "José's data");
  mkdirSync(folder);
  path = join(folder, "lock");
});
afterEach(() => workspace.close());

async function startHolder(...args: string[]) {
  const holder = workspace.start(process.execPath, ["--expose-gc", ...HOLDER, path, ...args]);
  return { ...holder, said: await holder.until("its answer", () => holder.out[0]) };
}

const openAndClose = async (note = path): Promise<void> => (await acquireLock(note)).release();

test("one of several processes gets a folder, and keeps it while a backup copies the folder", async () => {
  const holders = await Promise.all([startHolder(), startHolder(), startHolder()]);
  const owners = holders.filter(({ said }) => said === "taken");
  expect(owners).toHaveLength(1);
  await cp(folder, `${folder} copy`, { recursive: true });
  await expect(openAndClose()).rejects.toThrow(`the folder is open in process ${owners[0]?.pid}`);
  await openAndClose(join(`${folder} copy`, "lock"));
});

test("the folder of a killed process opens, even if another program now has its process id", async () => {
  const holder = await startHolder();
  expect(holder.said).toBe("taken");
  await holder.end("SIGKILL");
  writeFileSync(path, readFileSync(path, "utf8").replace(`${holder.pid}`, `${process.ppid}`));
  await openAndClose();
  expect(existsSync(path)).toBe(false);
});

test("a second opener in the same process or in a thread is refused, and its attempt does not release the lock", async () => {
  const lock = await acquireLock(path);
  await expect(openAndClose()).rejects.toMatchObject({ code: "blocked" });
  const thread = new Worker(HOLDER[0], { argv: [HOLDER[1], path], execArgv: [], stdout: true });
  const [said] = await once(thread.stdout, "data");
  await thread.terminate();
  const refusal = `the folder is open in process ${process.pid}`;
  expect([String(said), (await startHolder()).said]).toEqual(Array(2).fill(expect.stringContaining(refusal)));
  await lock.release();
  expect((await startHolder()).said).toBe("taken");
});

test("a lock in a missing folder fails with the system's error, not as blocked", async () => {
  await expect(acquireLock(join(folder, "missing", "lock"))).rejects.toMatchObject({ code: "ENOENT" });
});

test("a write-protected guard, which SQLite would lock for several owners, fails with the system's error", async () => {
  for (const each of [workspace.folder, folder]) chmodSync(each, 0o777);
  expect((await startHolder("unprivileged")).said).toBe("taken");
  chmodSync(guardOf(path), 0o400);
  expect((await startHolder("unprivileged")).said).toMatch(/^(EACCES|EPERM).*lock-guard/);
});
