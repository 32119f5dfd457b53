/** How `submit` and `follow` end when they cannot finish, and what they say while they wait. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway, withoutWaits } from "@/extras/sdk/testing/gatewayServer";
import { problem } from "@/extras/sdk/testing/responses";
import { answersOf, envelopeOf, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { ROOT, scriptArgs } from "@/lib/cli/tools";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

const isWindows = process.platform === "win32";
const numbered = (count: number): string => Array.from({ length: count }, (_, i) => `line ${i}\n`).join("");
const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 50_000 });

/** A gateway to a chain of two blocks, and a way to start commands against it. */
async function table(making = growingChain()) {
  const chain = await making;
  for (const text of ["pay ada 5", "pay ben 2"]) await chain.add([txOf(text)]);
  const gateway = createTestGateway(chain);
  const served = await serveGateway(gateway);
  /** @param files paths to open as the standard input and output, in place of pipes */
  function start(command: string, args: readonly string[], files: { stdin?: string; stdout?: string } = {}) {
    const stdio = [files.stdin && openSync(files.stdin, "r"), files.stdout && openSync(files.stdout, "w")];
    const link = `${served.url}/r/7QK4MZ2X#${chain.table.networkId}`;
    const all = [...scriptArgs(command), "--room", link, ...args];
    const child = spawn(process.execPath, all, { cwd: ROOT, stdio: stdio.map((file) => file || "pipe") });
    for (const file of stdio) if (file) closeSync(file);
    const said = { out: "", err: "" };
    child.stdout?.on("data", (text) => (said.out += text));
    child.stderr?.on("data", (text) => (said.err += text));
    child.stdin?.on("error", () => undefined);
    const ended = once(child, "close").then(([code]) => ({ code, out: said.out, err: withoutWaits(said.err) }));
    return { child, said, ended: ended.finally(served.stop) };
  }
  return { chain, gateway, start };
}

test.concurrent("if its stdout is closed, submit stops, reports how many lines it has sent, and exits with 141", async () => {
  const { gateway, start } = await table();
  const { child, ended } = start("submit", []);
  child.stdout?.destroy();
  child.stdin?.write(numbered(3));
  await until(() => gateway.pool.length === 3);
  child.stdin?.end(numbered(2_000));
  const err = expect.stringMatching(
    /^Stopped after 3 lines: the output was closed\n3 accepted lines are not known to be final.\nRun the command again/,
  );
  expect([await ended, gateway.pool.length]).toEqual([{ code: 141, out: "", err }, 3]);
});

test.concurrent("submit --no-wait exits with 0 if all lines were accepted, even though its stdout was closed", async () => {
  const { gateway, start } = await table();
  const { child, ended } = start("submit", ["--no-wait"]);
  child.stdout?.destroy();
  child.stdin?.end(numbered(3));
  expect([await ended, gateway.pool.length]).toEqual([{ code: 0, out: "", err: "" }, 3]);
});

test
  .skipIf(isWindows)
  .concurrent("on SIGINT, submit reports how many lines it has sent, and exits with 130", async () => {
    const { child, said, ended } = (await table()).start("submit", []);
    child.stdin?.write(numbered(1));
    await until(() => said.out !== "");
    child.kill("SIGINT");
    expect(await ended).toMatchObject({ code: 130, err: expect.stringContaining("Stopped after 1 line: interrupted") });
  });

test.skipIf(isWindows).concurrent("on SIGHUP, submit reports its pending lines, and exits with 129", async () => {
  const { child, said, ended } = (await table()).start("submit", ["--no-wait"]);
  child.stdin?.write(numbered(1));
  await until(() => said.out !== "");
  child.kill("SIGHUP");
  expect(await ended).toMatchObject({
    code: 129,
    err: expect.stringContaining("1 accepted line is not known to be final"),
  });
});

test.skipIf(isWindows).concurrent("submit refuses a folder as its input", async () => {
  const { ended } = (await table()).start("submit", [], { stdin: ROOT });
  expect(await ended).toMatchObject({
    code: 64,
    err: "standard input is a folder: redirect a file or a pipe with one transaction per line\n",
  });
});

test.skipIf(!existsSync("/dev/full")).concurrent.each([
  ["submit", ["--no-wait"]],
  ["follow", []],
  ["follow", ["--once"]],
  ["follow", ["--help"]],
])("if stdout is on a full disk, `%s` (flags: %j) prints a one-line error and exits with 1", async (command, args) => {
  const { child, ended } = (await table()).start(command, args, { stdout: "/dev/full" });
  child.stdin?.end(numbered(1));
  expect(await ended).toMatchObject({ code: 1, err: "Cannot write the output: the disk is full\n" });
});

test.concurrent("submit --sealed at a table without sealing says that nothing was submitted", async () => {
  const { child, ended } = (await table()).start("submit", ["--sealed"]);
  child.stdin?.end(numbered(1));
  expect(await ended).toEqual({
    code: 1,
    out: "",
    err: expect.stringMatching(/^Nothing was submitted: sealing-off: .*\n$/),
  });
});

test.concurrent("submit --wait polls only one of 50 transactions that share a block, and prints the final position of all 50", async () => {
  const { chain, gateway, start } = await table();
  const asked = new Set<string>();
  gateway.change = (path, response) => {
    if (/^transactions\/\w{64}/.test(path)) asked.add(path);
    return response;
  };
  const { child, said, ended } = start("submit", ["--wait"]);
  child.stdin?.end(numbered(50));
  await until(() => said.err.includes("Line 1"));
  const { txIds } = await chain.add(gateway.pool);
  const out = txIds.map((id, i) => `${id}\t3\t${2 + i}\n`).join("");
  const err = expect.stringContaining(`Line 1 was accepted as ${txIds[0]}. Waiting for it to become final.`);
  expect([await ended, asked.size]).toEqual([{ code: 0, out, err }, 1]);
});

test.concurrent("with no validator online, submit prints the IDs, says what it waits for, and exits only when the lines are final", async () => {
  const { chain, gateway, start } = await table();
  const refusal = { code: "not-ready", detail: "got no link", retryable: true, deserted: true };
  gateway.change = (path, response) => (path === "ready" ? Response.json(refusal, { status: 503 }) : response);
  const { child, said, ended } = start("submit", []);
  child.stdin?.end(numbered(1_500));
  await until(() => said.err.includes("No validator is online") && said.out.split("\n").length > 1_500);
  expect([child.exitCode, gateway.pool.length]).toEqual([null, 1_500]);
  const { txIds } = await chain.add(gateway.pool);
  expect(await ended).toMatchObject({ code: 0, out: `${txIds.join("\n")}\n` });
});

test.skipIf(isWindows).concurrent("an interrupted submit --sealed names the line to go on from", async () => {
  const { gateway, start } = await table(sealingChain());
  const { child, ended } = start("submit", ["--sealed"]);
  child.stdin?.write("pay ada 1\n\npay ada 2\n");
  await until(() => gateway.pool.length === 2);
  child.kill("SIGINT");
  expect((await ended).err).toMatch(/Lines 1 to 3 may be lost or still pending. Submit those.*from line 4 on/);
});

test.concurrent("submit --sealed does not count lines as sent that a closed stdout has kept back", async () => {
  const { gateway, start } = await table(sealingChain());
  const { child, ended } = start("submit", ["--sealed", "--no-wait"]);
  child.stdout?.destroy();
  child.stdin?.write(numbered(3));
  await until(() => gateway.pool.length === 3);
  child.stdin?.end(numbered(2_000));
  expect((await ended).err).toContain(`from line ${gateway.pool.length + 1} on`);
});

test.concurrent("submit --sealed exits only when its lines are opened", async () => {
  const { chain, gateway, start } = await table(sealingChain());
  const { child, said, ended } = start("submit", ["--sealed"]);
  child.stdin?.end("bid 42\nbid 42\n");
  await until(() => gateway.pool.length === 2);
  const { txIds } = await chain.add(gateway.pool);
  await until(() => said.err.includes("Waiting for it to be opened"));
  expect([child.exitCode, gateway.pool.map(({ salt }) => salt.length)]).toEqual([null, [0, 0]]);
  await chain.add(await answersOf(chain, 3));
  expect(await ended).toMatchObject({ code: 0, out: `${txIds.join("\n")}\n` });
});

/** `follow --once` at a gateway that has one of the two blocks, and knows that it is not ready. */
async function followBehind() {
  const { gateway, start } = await table();
  gateway.head = 1;
  gateway.change = (path, response) =>
    path === "ready" && gateway.head === 1 ? problem(503, "not-ready", true) : response;
  const started = start("follow", ["--once"]);
  await until(() => started.said.err.includes("Waiting for the gateway to catch up"));
  return { gateway, ...started };
}

test.concurrent("follow --once waits for a gateway that is behind", async () => {
  const { gateway, ended } = await followBehind();
  gateway.head = null;
  expect(await ended).toMatchObject({ code: 0, out: expect.stringMatching(/pay ada 5\n.*pay ben 2\n$/) });
});

test.concurrent("if no validator is online, follow --once prints the gateway's archived transactions and a warning, and exits with 0", async () => {
  const { gateway, start } = await table();
  const refusal = { code: "not-ready", detail: "got no link", retryable: true, deserted: true };
  gateway.change = (path, response) => (path === "ready" ? Response.json(refusal, { status: 503 }) : response);
  expect(await start("follow", ["--once"]).ended).toEqual({
    code: 0,
    out: expect.stringMatching(/pay ada 5\n.*pay ben 2\n$/),
    err: expect.stringContaining("No validator is online. The gateway's archive ends at block 2"),
  });
});

test.concurrent("follow --once exits with 1 at a sealed transaction if no validator is online to decrypt it", async () => {
  const { chain, gateway, start } = await table(sealingChain());
  await chain.add([envelopeOf(chain, "bid 42", 0)]);
  const refusal = { code: "not-ready", detail: "got no link", retryable: true, deserted: true };
  gateway.change = (path, response) => (path === "ready" ? Response.json(refusal, { status: 503 }) : response);
  expect(await start("follow", ["--once"]).ended).toEqual({
    code: 1,
    out: expect.stringMatching(/pay ada 5\n.*pay ben 2\n$/),
    err: "Stopped before block 3: that block has a transaction that is still sealed, and no validator is online to open it\n",
  });
});

test.concurrent("follow --once waits until the sealed transactions of its last block are decrypted, but not those of later blocks", async () => {
  const { chain, start } = await table(sealingChain());
  await chain.add([envelopeOf(chain, "bid 42", 0)]);
  const { said, ended } = start("follow", ["--once", "--namespace", "0"]);
  await until(() => said.err.includes("Waiting for the validators to open the sealed transactions of block 3."));
  await chain.add([envelopeOf(chain, "bid 43", 0), ...(await answersOf(chain, 3))]);
  expect(await ended).toMatchObject({ code: 0, out: expect.stringMatching(/bid 42\n$/) });
});

test.concurrent("follow --once prints the archived blocks even while the gateway reports the table as down", async () => {
  const { gateway, start } = await table();
  gateway.change = (path, response) => (path === "ready" ? problem(503, "table-down", true) : response);
  const { said, ended } = start("follow", ["--once"]);
  await until(() => said.out.includes("pay ben 2"));
  gateway.change = (_path, response) => response;
  expect(await ended).toMatchObject({ code: 0 });
});

test
  .skipIf(isWindows)
  .concurrent("on SIGTERM, follow --once reports the first block that it has not printed", async () => {
    const { child, ended } = await followBehind();
    child.kill("SIGTERM");
    expect(await ended).toMatchObject({
      code: 143,
      err: expect.stringContaining("Stopped before block 2: interrupted"),
    });
  });

test.concurrent.each([
  ["follow --once exits silently with code 141", ["--once"], 141],
  ["follow exits silently with code 0", [], 0],
])("if its stdout is closed, %s", async (_, args, code) => {
  const { child, ended } = (await table()).start("follow", args);
  child.stdout?.destroy();
  expect(await ended).toEqual({ code, out: "", err: "" });
});

test.concurrent("the error for a malformed --server URL omits the URL's password", async () => {
  const { ended } = (await table()).start("follow", ["--server", "htp://ada:lemons@table.example"]);
  expect(await ended).toMatchObject({ code: 64, err: expect.stringContaining("htp://table.example") });
});
