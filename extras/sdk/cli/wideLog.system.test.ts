/** A log that starts just below 2^32 entries and crosses it, through the archive, the HTTP server, the SDK and commands. */
import { afterAll, expect, test } from "vitest";
import { startLateGateway } from "@/extras/gateway/testing/lateGateway";
import { createClient } from "@/extras/sdk/client";
import { verifyReceipt } from "@/extras/sdk/receipt";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import { runNode } from "@/lib/cli/testing/runNode";
import { scriptArgs } from "@/lib/cli/tools";
import type { WatchOptions } from "@/lib/client/options";
import type { Block, Checkpoint } from "@/lib/client/values";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "@/lib/protocol/lightClient/block";
import { bundleFromText, bundleToText } from "@/lib/protocol/lightClient/bundle";
import { inclusionPath } from "@/lib/protocol/lightClient/inclusion";
import { entryOf } from "@/lib/protocol/lightClient/proofFile";
import { receiptFromText } from "@/lib/protocol/lightClient/receipt";
import { lateChain, leavesOf } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { wideLog } from "@/lib/protocol/merkle/testing/wideLog";

const START = 2 ** 32 - 12;
/** The chain has one block before the archive's first, which changes the validator set. */
const FIRST = 5_000_002;
const chain = await lateChain(FIRST - 2, START);
const add = (count: number) =>
  chain.add(Array.from({ length: count }, (_, at) => txOf(`${chain.blocks.length}/${at}`, at % 3)));
await chain.replace(0);
await add(5);
const gateway = await startLateGateway(chain, FIRST);
afterAll(gateway.close);
const { networkId } = chain.table;
const { url } = gateway;

let saved: Checkpoint | null = null;
const checkpoint = {
  load: () => (saved === null ? null : JSON.parse(JSON.stringify(saved))),
  save(next: Checkpoint) {
    saved = next;
  },
};
const connect = () => createClient({ url, table: networkId, checkpoint });
const client = connect();
const before = await client.getHead();

function watched(start: (options: WatchOptions) => () => void): Promise<readonly Block[]> {
  const seen: Block[] = [];
  return new Promise((resolve, reject) => {
    const stop = start({
      from: FIRST,
      onBlock(block) {
        if (seen.push(block) < 5) return;
        stop();
        resolve(seen);
      },
      onError: (error) => [stop(), reject(error)],
    });
  });
}
const streams = Promise.all([
  watched(client.watchBlocks),
  watched((options) => client.watchNamespace({ ...options, namespace: 1 })),
]);
const crossing = await add(10);
await add(0);
await chain.replace(1);
const last = await add(300);
await gateway.table.archived(last.header.height);
const blocks = chain.blocks.slice(1).map(({ header, blockId, txIds, body }) => ({ header, blockId, txIds, body }));

const run = (command: string, args: readonly string[], input = "") =>
  runNode([...scriptArgs(command), ...args], { input });

test("the client verifies fetched and streamed blocks before and after the chain reaches 2^32 transactions", async () => {
  expect([before.header.logSize, crossing.header.logSize]).toEqual([2 ** 32 - 6, 2 ** 32 + 4]);
  expect(await client.getBlocks({ from: FIRST })).toEqual(blocks);
  expect((await client.getBlock({ height: FIRST + 1 })).header).toEqual({ ...crossing.header, version: 3 });
  const own = await client.getNamespaceBlocks({ from: FIRST, namespace: 1 });
  expect(own.map(({ body }) => body)).toEqual(blocks.map(({ body }) => body.filter((tx) => tx.namespace === 1)));
  expect(await streams).toEqual([blocks, own]);
});

test("a client that trusts a block from before the chain's 2^32nd transaction verifies a later head, and the oldest archived block", async () => {
  const restarted = connect();
  expect((await restarted.getHead()).header).toEqual(last.header);
  expect(saved).toMatchObject({ logSize: 2 ** 32 + 305 });
  expect(await connect().getBlock({ height: FIRST })).toEqual(blocks[0]);
  const response = await fetch(`${url}/api/v1/tables/${networkId}/consistency?first=${FIRST}&second=${FIRST + 4}`);
  const reference = wideLog(START, leavesOf(chain.blocks)).consistency(2 ** 32 - 6, 2 ** 32 + 305);
  expect((await response.json()).proof.map(fromHex)).toEqual(reference);
});

test("in the block where the chain passes 2^32 transactions, every receipt has the exact transaction index", async () => {
  for (const [position, id] of crossing.txIds.entries()) {
    const receipt = await client.waitForReceipt({ id });
    expect(receipt).toMatchObject({ height: FIRST + 1, index: 2 ** 32 - 6 + position, position });
    expect(await verifyReceipt(receipt.text, { networkId })).toEqual(receipt);
  }
  const { text } = await client.getReceipt({ id: present(crossing.txIds[7], "an ID") });
  const truncated = JSON.stringify({ ...JSON.parse(text), index: 1 });
  await expect(verifyReceipt(truncated, { networkId })).rejects.toMatchObject({ code: "not-proven" });
});

test("the web UI, the older proof format and `roundtable verify` accept a transaction index above 2^32", async () => {
  const { text } = await client.getReceipt({ id: present(last.txIds[299], "an ID") });
  const receipt = receiptFromText(text);
  if (!receipt.ok) throw new Error(receipt.error);
  const entry = entryOf(receipt.value);
  expect(inclusionPath(entry, null)).toMatchObject({ value: { holds: true } });
  expect(bundleFromText(bundleToText(entry))).toEqual({ ok: true, value: entry });
  const validators = chain.table.validators.with(0, present(chain.steps[0]?.seats[0], "a newcomer"));
  const table = { ...chain.table, validators, setHash: crossing.header.seatsAfter };
  expect(await verifyBlock(crossing, table, createVerifier(), Date.now, () => undefined)).toBe(true);
  expect(await verifyBlock({ ...crossing, parent: null }, table, createVerifier(), Date.now, () => undefined)).toBe(
    true,
  );
  const verified = await run("verify", ["-", "--network", networkId], text);
  expect(verified).toMatchObject({ code: 0, out: expect.stringContaining("entry 4294967600 of 4294967601") });
});

test("reads, watchers and `follow` below the oldest archived block fail and name its height, from which `follow` works", async () => {
  const pruned = { code: "pruned", first: FIRST, retryable: false };
  expect((await client.getTable()).first).toBe(FIRST);
  await expect(client.getBlocks({})).rejects.toMatchObject(pruned);
  await expect(watched((options) => client.watchBlocks({ ...options, from: 1 }))).rejects.toMatchObject(pruned);
  const table = ["--server", url, "--room", chain.table.genesis.roomCode, "--once"];
  expect(await run("follow", table)).toMatchObject({ code: 1, err: expect.stringContaining(`Use --from ${FIRST}`) });
  const followed = await run("follow", [...table, "--from", String(FIRST)]);
  expect(
    followed.out
      .trim()
      .split("\n")
      .map((line) => line.split("\t")[2]),
  ).toEqual(blocks.flatMap(({ txIds }) => txIds));
  expect(followed.code, followed.err).toBe(0);
});
