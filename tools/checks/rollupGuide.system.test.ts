/** Runs the Python node of examples/python against a devnet, while the node, its sidecar and the gateway are killed. */
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Client } from "@/extras/sdk/api";
import { createClient } from "@/extras/sdk/client";
import { testFolder } from "@/lib/base/files/testing/folders";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { seededDraw } from "@/lib/protocol/chain/testing/samples";
import { startEvmDevnet } from "@/tools/harness/devnet";
import { type Started, startProcess } from "@/tools/harness/process";

const PROGRAM = readFileSync(join(ROOT, "examples/python/node.py"), "utf8");
const NAMESPACE = 7;
const FAULTS = ["node", "sidecar", "both", "SIGTERM", "gateway"] as const;
const SEED = Number(process.env.SEED ?? randomInt(2 ** 31));
const canRun = process.platform !== "win32" && spawnSync("python3", ["--version"]).status === 0;

test("the Python node has fewer than 60 lines", () => {
  expect(PROGRAM.split("\n").length).toBeLessThan(60);
});

test.skipIf(!canRun)(
  "the Python node has the state of an SDK reader, although it is killed at random moments",
  async ({ onTestFailed }) => {
    onTestFailed(() => console.error(`SEED=${SEED}`));
    const devnet = startEvmDevnet(["--preset", "fast", "--no-webrtc"]);
    onTestFinished(async () => void (await devnet.stop()));
    const { link } = await devnet.ready;
    const client = createClient({ url: link, table: link });
    const printed: string[] = [];
    const start = installNode(link, (line) => printed.push(line));
    const stopPaying = keepPaying(client);
    let node = start();
    const draw = seededDraw(SEED);
    for (const error of FAULTS) {
      const before = printed.length;
      await node.until("another block", () => printed.length > before);
      await setTimeout(draw(300));
      if (error === "gateway") process.kill(await childOf(devnet.pid, /gateway.* --server /), "SIGKILL");
      else if (error === "sidecar" || error === "SIGTERM")
        process.kill(await childOf(node.pid, /follow/), error === "sidecar" ? "SIGKILL" : error);
      else {
        // If only the node is killed, its sidecar shares the checkpoint file with the next one for a moment.
        process.kill(error === "both" ? -node.pid : node.pid, "SIGKILL");
        await node.ended;
        node = start();
      }
    }
    await stopPaying();
    await client.submitSealed("pay last 1", NAMESPACE);
    await node.until("the last payment", () => printed.at(-1)?.includes('"last"'));

    const states = printed.map((line) => [Number.parseInt(line, 10), JSON.parse(line.replace(/^\d+/, ""))] as const);
    const expected = await statesBySdk(client, states.at(-1)?.[0] ?? 0);
    expect(states).toEqual(states.map(([height]) => [height, expected.get(height)]));
    expect(Object.keys(states.at(-1)?.[1]).sort()).toEqual(["last", "plain", "sealed"]);
  },
);

test.skipIf(!canRun).each([
  ["a new database", "", 1],
  ["a database of 1.6.0", "create table progress as select 4 as height", 5],
])("with %s, the Python node refuses a block that does not continue its state", (_, stored, first) => {
  const cwd = testFolder();
  spawnSync("python3", ["-c", `import sqlite3; sqlite3.connect("rollup.db").executescript("${stored}")`], { cwd });
  function runWith(height: number, parentId: string, blockId: string) {
    const transactions = [{ payload: Buffer.from("pay ada 1").toString("hex") }];
    const line = JSON.stringify({ height, parentId, blockId, transactions });
    writeFileSync(join(cwd, "roundtable"), `#!/bin/sh\necho '${line}'\nexit 2\n`, { mode: 0o755 });
    const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` };
    return spawnSync("python3", ["-c", PROGRAM, "link"], { cwd, env, encoding: "utf8" });
  }
  runWith(first, "00", "a1");
  expect(runWith(first + 1, "b1", "b2")).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringContaining("another table"),
  });
  expect(runWith(first + 1, "a1", "a2").stdout).toBe(`${first + 1} {"ada": 2}\n`);
});

/** Returns a function that starts the node, always in the same folder. */
function installNode(link: string, stdout: (line: string) => void): () => Started {
  const cwd = mkdtempSync(join(tmpdir(), "roundtable-rollup-"));
  const command = [process.execPath, ...programArgs("extras/sdk/commands/follow.ts")]
    .map((word) => `'${word}'`)
    .join(" ");
  writeFileSync(join(cwd, "roundtable"), `#!/bin/sh\n[ "$1" = follow ] && shift && exec ${command} "$@"\n`, {
    mode: 0o755,
  });
  writeFileSync(join(cwd, "node.py"), PROGRAM);
  onTestFinished(() => rmSync(cwd, { recursive: true, maxRetries: 5 }));
  return () => {
    const node = startProcess("python3", ["node.py", link], {
      cwd,
      env: { PATH: `${cwd}:${process.env.PATH}` },
      stdout,
      group: true,
    });
    onTestFinished(async () => void (await node.end("SIGKILL")));
    return node;
  };
}

/** Returns a function that stops the payments. The invalid payloads make a line longer than a pipe's buffer. */
function keepPaying(client: Client): () => Promise<void> {
  let isStopped = false;
  async function pay(): Promise<void> {
    for (let amount = 1; !isStopped; amount++) {
      await client.submitSealed(`pay sealed ${amount}`, NAMESPACE);
      const invalid = Array.from({ length: 24 }, (_, at) => `pay é ${amount} ${at}\n`.padEnd(1_000, "."));
      await client.submitBatch(invalid.map((payload) => ({ payload, namespace: NAMESPACE })));
      await client.waitForReceipt(await client.submit(`pay plain ${amount}`, NAMESPACE));
    }
  }
  const paying = pay();
  function stop(): Promise<void> {
    isStopped = true;
    return paying;
  }
  onTestFinished(stop);
  return stop;
}

function childOf(parent: number, command: RegExp): Promise<number> {
  function find(): number | undefined {
    const rows = spawnSync("ps", ["-Aww", "-o", "ppid=,pid=,args="], { encoding: "utf8" }).stdout.split("\n");
    const row = rows.find((each) => Number.parseInt(each, 10) === parent && command.test(each));
    return row === undefined ? undefined : Number(row.trim().split(/\s+/)[1]);
  }
  return vi.waitUntil(find, { timeout: 30_000 });
}

/** The balances after each height. */
async function statesBySdk(client: Client, last: number): Promise<Map<number, object>> {
  const states = new Map<number, object>();
  const balances: Record<string, number> = {};
  while (states.size < last)
    for (const { header, body } of await client.getNamespaceBlocks({
      namespace: NAMESPACE,
      from: states.size + 1,
      count: 256,
    })) {
      for (const { payload } of body) {
        const [, name, amount] = /^pay (\w+) (\d{1,6})$/.exec(new TextDecoder().decode(payload)) ?? [];
        if (name !== undefined) balances[name] = (balances[name] ?? 0) + Number(amount);
      }
      states.set(header.height, { ...balances });
    }
  return states;
}
