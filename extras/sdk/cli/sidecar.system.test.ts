/** `follow --blocks --checkpoint` as a program sees it: its lines, where it resumes, and its exit codes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { createTestGateway } from "@/extras/sdk/testing/gateway";
import { serveGateway } from "@/extras/sdk/testing/gatewayServer";
import { problem } from "@/extras/sdk/testing/responses";
import { addAnswered, envelopeOf, sealingChain } from "@/extras/sdk/testing/sealingChain";
import { testFolder } from "@/lib/base/files/testing/folders";
import { programArgs, ROOT } from "@/lib/cli/tools";
import type { GrowingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";

async function table(texts: readonly string[], given?: GrowingChain) {
  const chain = given ?? (await sealingChain());
  for (const each of texts) await chain.add([txOf(each, 7)]);
  const gateway = createTestGateway(chain);
  const served = await serveGateway(gateway);
  const folder = testFolder();
  onTestFinished(() => void served.stop());
  async function follow(...args: readonly string[]) {
    const link = `${served.url}/r/7QK4MZ2X#${chain.table.networkId}`;
    const all = [...programArgs("extras/sdk/commands/follow.ts"), "--room", link, "--namespace", "7", ...args];
    const child = spawn(process.execPath, all, { cwd: ROOT });
    onTestFinished(() => void child.kill());
    const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { code, err, blocks: (out.match(/[^\n]*\n/g) ?? []).map((line) => JSON.parse(line)) };
  }
  return { chain, gateway, follow, file: join(folder, "checkpoint.json") };
}

test("prints a line for each block, also an empty one, with plain, void and opened transactions in log order", async () => {
  const { chain, follow } = await table([]);
  const broken = envelopeOf(chain, "x", 7);
  const payload = broken.payload.slice(0, -1);
  await addAnswered(chain, [txOf("a", 7), { ...broken, payload }, envelopeOf(chain, "b", 7), txOf("c", 8)]);
  const [first, second] = chain.blocks.map(({ header: { height, parentId, timestampMs }, blockId }) => ({
    height,
    blockId,
    parentId,
    timestampMs,
  }));
  const transactions = [
    { text: "a", payload: "61" },
    { text: null, payload: "", sealed: true, void: expect.any(String) },
    { text: "b", payload: "62", sealed: true },
  ].map((fields, at) => ({ namespace: 7, id: chain.blocks[0]?.txIds[at], ...fields }));
  expect((await follow("--blocks", "--once")).blocks).toEqual([
    { ...first, transactions },
    { ...second, transactions: [] },
  ]);
});

test("resumes at --from although the checkpoint is ahead, and exits with 65 at a conflicting history", async () => {
  const { chain, follow, file } = await table(["a", "b", "c"]);
  const args = ["--blocks", "--checkpoint", file];
  await follow(...args, "--once");
  await chain.add([]);
  expect(await follow(...args, "--once", "--from", "2")).toMatchObject({
    code: 0,
    blocks: [{ height: 2 }, { height: 3 }, { height: 4 }],
  });
  const saved = readFileSync(file, "utf8");
  expect(JSON.parse(saved).height).toBe(4);
  const fork = await table(["x", "y", "z"], chain.fork(1));
  expect(await fork.follow(...args)).toEqual({ code: 65, blocks: [], err: expect.stringContaining("diverged") });
  expect(readFileSync(file, "utf8")).toBe(saved);
});

test("says that --from is beyond the head, unless it is the next height", async () => {
  const { follow } = await table(["a"]);
  expect(await follow("--once", "--from", "3")).toEqual({
    code: 0,
    blocks: [],
    err: expect.stringContaining("newest block is 1."),
  });
  expect((await follow("--once", "--from", "2")).err).not.toContain("newest block is");
});

test("exits with 65 for a forged payload, but with 1 for a refusal or without --blocks", async () => {
  const { gateway, follow } = await table(["a"]);
  gateway.change = (_, response) => JSON.parse(JSON.stringify(response).replaceAll('"payload":"61"', '"payload":"62"'));
  expect(await follow("--blocks")).toMatchObject({ code: 65, blocks: [] });
  expect(await follow("--json")).toMatchObject({ code: 1, blocks: [] });
  gateway.change = () => problem(401, "unauthorized", false);
  expect(await follow("--blocks")).toMatchObject({ code: 1, blocks: [] });
});

test("exits with 66 for a damaged checkpoint file, and leaves the file unchanged", async () => {
  const { follow, file } = await table(["a"]);
  writeFileSync(file, "{");
  expect(await follow("--checkpoint", file)).toEqual({ code: 66, blocks: [], err: expect.stringContaining(file) });
  expect(readFileSync(file, "utf8")).toBe("{");
});

test("starts at block 1 without --from, and exits with 66 if the archive starts after the checkpoint", async () => {
  const { chain, gateway, follow, file } = await table(["a"]);
  const args = ["--blocks", "--checkpoint", file];
  await follow(...args, "--once");
  expect(await follow(...args, "--once")).toMatchObject({ code: 0, blocks: [{ height: 1 }] });
  await chain.add([]);
  const pruned = { code: "pruned", detail: "block 1 is pruned", retryable: false, first: 2 };
  gateway.change = (path, response) => (path === "consistency" ? Response.json(pruned, { status: 410 }) : response);
  expect(await follow(...args, "--from", "2")).toEqual({ code: 66, blocks: [], err: expect.stringContaining(file) });
});
