/** The JSON-RPC endpoint where no chain can run, and the blocks that the feed passes on. */
import { once } from "node:events";
import { get } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { createFeed } from "@/extras/ethereum/host/feed";
import type { ArchivableBlock } from "@/extras/gateway/archive/archive";
import { startLateGateway } from "@/extras/gateway/testing/lateGateway";
import { present } from "@/lib/base/assert";
import { createListeners } from "@/lib/base/listeners";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { lateChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { archiveSource } from "./tableServices";

/** A gateway whose archive has the blocks from `first` to 2. */
async function serve(first: number) {
  const chain = await lateChain(0, 0);
  for (const text of ["a", "b"]) await chain.add([txOf(text)]);
  const gateway = await startLateGateway(chain, first);
  onTestFinished(gateway.close);
  return { ...gateway, chain, api: `${gateway.url}/api/v1/tables/${chain.table.networkId}` };
}

test("the JSON-RPC endpoint returns 404 for a table without an Ethereum chain", async () => {
  const { api } = await serve(1);
  const response = await fetch(`${api}/rpc`, { method: "POST", body: "{}" });
  expect(await response.json()).toMatchObject({ status: 404, detail: expect.stringContaining("no parameter evm") });
  const [error] = await once(new WebSocket(`${api}/rpc`), "error");
  expect(error.message).toContain("404");
});

test("a request that offers an upgrade to HTTP/2 is served normally", async () => {
  const { api } = await serve(1);
  const [response] = await once(get(`${api}/head`, { headers: { connection: "upgrade", upgrade: "h2c" } }), "response");
  expect(response.resume().statusCode).toBe(200);
});

test("if the archive does not start at block 1, each JSON-RPC request of a batch gets an error that says so", async () => {
  const { table } = await serve(2);
  const error = { code: -32_002, message: expect.stringContaining("starts at height 2") };
  expect(
    JSON.parse(
      await table.evm.handle(
        JSON.stringify([1, undefined, "b"].map((id) => ({ jsonrpc: "2.0", id, method: "eth_chainId" }))),
      ),
    ),
  ).toMatchObject([
    { id: 1, error },
    { id: "b", error },
  ]);
});

test("a block is fed to the EVM worker only once a finality certificate proves it and the worker is ready", async () => {
  const { table, chain } = await serve(1);
  const archive = present(table.archive, "an archive");
  const grown = createListeners<ArchivableBlock>((error) => expect.fail(String(error)));
  const seen: unknown[] = [];
  const source = archiveSource({
    grown,
    archive,
    genesis: { params: { ...defaultEvm(), namespace: 0 } },
    tip: () => archive.tip.height,
    onError: (error) => seen.push(error),
  });
  const feed = createFeed(source, (blocks) => seen.push(blocks.map(({ height }) => height)));
  onTestFinished(feed.close);
  async function grow(isCertified: boolean): Promise<void> {
    const made = await chain.add([]);
    const block = isCertified ? made : { ...made, certificate: null };
    await archive.append(block);
    grown.emit(block);
  }
  feed.appended(0);
  await expect.poll(() => seen).toEqual([[1, 2]]);
  await grow(false);
  feed.appended(2);
  await grow(true);
  await expect
    .poll(() => seen)
    .toEqual([
      [1, 2],
      [3, 4],
    ]);
});
