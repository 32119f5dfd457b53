/** `roundtable/devnet` in a project without Playwright: its types, its faults, its end, and the guide's examples. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { read } from "@/tools/checks/docPages";
import { blocksIn } from "@/tools/checks/markdown";
import { leftoversIn } from "./leftovers";
import { must, type Shell } from "./people";

const STRICT = { strict: true, noUncheckedIndexedAccess: true, module: "nodenext", target: "es2022", types: ["node"] };

const FAULTS = `import assert from "node:assert/strict";
import { test } from "node:test";
import { startDevnet } from "roundtable/devnet";

test("a pending payment and the faults outlast a restart", async () => {
  await using net = await startDevnet({ evm: true, chainId: 7, blockMs: 500 });
  async function call(method: string, ...params: unknown[]) {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    return (await (await fetch(net.url, { method: "POST", body })).json()).result;
  }
  const from = net.accounts[0].address;
  await net.stall();
  const hash = await call("eth_sendTransaction", { from, to: from });
  await net.lag(3000);
  await net.censor({ from });
  await net.outage(503);
  await net.restart();
  assert.equal((await fetch(net.api)).status, 503);
  assert.deepEqual(Object.keys(await call("roundtable_faults")).sort(), ["censor", "lag", "outage", "stall"]);
  await net.heal();
  assert.equal((await call("eth_getTransactionReceipt", hash)).status, "0x1");
  assert.equal(await call("eth_chainId"), "0x7");
  assert.equal((await net.validators[3].view()).seat, 3);
  // @ts-expect-error There is no such outage.
  await assert.rejects(net.outage(500), /refused/);
  await assert.rejects(startDevnet({ port: Number(new URL(net.url).port) }), /already in use/);
});

test("a named folder is resumed", async () => {
  await using first = await startDevnet({ seats: 1, data: "kept" });
  await first.stop();
  await assert.rejects(first.stall(), /has been stopped/);
  // Nothing stops this devnet, and the runner must end all the same.
  assert.equal((await startDevnet({ data: "kept" })).networkId, first.networkId);
});`;

const KILLED = `require("roundtable/devnet").startDevnet({ seats: 1 }).then(async (net) => {
  await net.restart();
  process.stdout.write("restarted", () => process.kill(process.pid, "SIGKILL"));
});`;

/** @param shell in a project that has the package, viem and Node's types */
export async function expectOwnDevnets(shell: Shell): Promise<void> {
  const write = (name: string, text: string): void => writeFileSync(join(shell.folder, name), text);
  const temporary = join(shell.folder, "tmp");
  mkdirSync(temporary);
  const node = `TMPDIR="${temporary}" NO_COLOR=1 node`;
  write("faults.mts", FAULTS);
  write("tsconfig.json", JSON.stringify({ compilerOptions: STRICT }));
  await must(shell, `node "${toolEntry("typescript")}" && ${node} --test faults.mjs`);

  expect(blocksIn(read("docs/extras/devnet.md"), "js")).toEqual([read("examples/retry/checkout.test.mjs")]);
  copyTree(join(ROOT, "examples/retry"), join(shell.folder, "retry"));
  expect((await shell.run(`${node} --test retry/checkout.test.mjs`)).said).toContain("200n !== 100n");
  write("retry/checkout.mjs", read("examples/retry/corrected.mjs"));
  await must(shell, `${node} --test retry/checkout.test.mjs`);

  write("deploy.mjs", read("examples/suites/deploy.mjs"));
  for (const name of ["a.test.mjs", "b.test.mjs"]) write(name, read("examples/suites/shop.test.mjs"));
  await must(shell, `${node} deploy.mjs && ${node} --test --test-concurrency=2 a.test.mjs b.test.mjs`);

  write("killed.cjs", KILLED);
  expect((await shell.run(`${node} killed.cjs`)).said).toContain("restarted");
  await expect.poll(() => leftoversIn(temporary), { timeout: 60_000 }).toEqual([]);
  expect(existsSync(join(shell.folder, "kept/devnet.json"))).toBe(true);
}
