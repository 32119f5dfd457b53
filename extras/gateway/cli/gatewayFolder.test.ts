import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { isServerFolder, takeGatewayFolder } from "./gatewayFolder";

const TABLE = "7QK4MZ2X";

function rootWith(...names: readonly string[]) {
  const root = testFolder();
  for (const name of names) mkdirSync(join(root, name, TABLE), { recursive: true });
  const warnings: string[] = [];
  const moves: string[] = [];
  /** Starts a server whose gateway creates its folder. */
  async function start(port: number) {
    const folder = await takeGatewayFolder(
      root,
      port,
      (text) => warnings.push(text),
      (last) => moves.push(`${last} to ${port}`),
    );
    mkdirSync(folder.path, { recursive: true });
    return { ...folder, name: basename(folder.path) };
  }
  /** Starts a server and stops it. Resolves to the name of its folder. */
  async function run(port: number): Promise<string> {
    const { name, release } = await start(port);
    await release();
    return name;
  }
  return { root, warnings, moves, start, run };
}

test("a server reuses its gateway's folder after a port change, and ignores a standalone gateway's folders", async () => {
  const { run, warnings } = rootWith(TABLE, "12345678");
  expect([await run(3000), await run(8080), await run(3000)]).toEqual(["server", "server", "server"]);
  expect(warnings).toEqual([]);
});

test("a gateway folder that an earlier release named after its port is reused without renaming, even on another port", async () => {
  const { root, run } = rootWith("3000");
  expect(await run(3000)).toBe("3000");
  expect(readdirSync(root)).toEqual(["3000", "3000.lock-guard"]);
  expect([await run(8080), await run(3000)]).toEqual(["3000", "3000"]);
});

test("two servers that share a data directory each keep their own gateway folder, in whichever order they restart", async () => {
  const { start, run, warnings } = rootWith();
  const first = await start(3000);
  expect(await run(4000)).toBe("server-2");
  expect(warnings).toEqual([expect.stringContaining("GATEWAY_DATA")]);
  expect(await run(3000), "while the previous process exits").toBe("server");
  await first.release();
  expect([await run(4000), await run(3000)]).toEqual(["server-2", "server"]);
});

test("a server that has not yet created its gateway's folder does not take over the folder of another, stopped server", async () => {
  const { root, run } = rootWith();
  const idle = await takeGatewayFolder(root, 3000, expect.fail);
  expect(await run(4000)).toBe("server-2");
  await idle.release();
  expect(await run(3000)).toBe("server");
});

test("if several gateway folders exist and none matches its port, a server warns and uses a new folder", async () => {
  const { run, warnings } = rootWith("3000", "4000");
  expect([await run(4000), await run(3000), await run(5000)]).toEqual(["4000", "3000", "server"]);
  expect(warnings).toHaveLength(1);
});

test("a server reports that its port has changed only if no other server shares the data directory", async () => {
  const { start, run, moves } = rootWith("3000");
  for (const port of [3000, 8080, 8080]) await run(port);
  const running = await start(3000);
  await run(4000);
  await running.release();
  await run(5000);
  expect(moves).toEqual(["3000 to 8080", "8080 to 3000"]);
});

test("choosing a gateway folder does not throw if the server.port file is damaged or the folder cannot be created", async () => {
  const { root, run } = rootWith("server");
  writeFileSync(join(root, "server.port"), "\0?");
  expect(await run(3000)).toBe("server");
  const belowFile = join(root, "server.port", "gateway");
  expect(await takeGatewayFolder(belowFile, 3000, expect.fail)).toMatchObject({ path: join(belowFile, "server") });
});

test("a backup and a standalone gateway's folder are not the server's, unless GATEWAY_DATA names them", () => {
  const { root } = rootWith("server", "backup");
  const folders = [`${root}/./server/`, join(root, "backup"), root];
  expect(folders.map((path) => isServerFolder(path, root, undefined))).toEqual([true, false, false]);
  expect(folders.map((path) => isServerFolder(path, root, folders[1]))).toEqual([false, true, false]);
});
