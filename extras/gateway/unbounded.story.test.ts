/** The gateway on genesis version 3: IDs that are ordered twice, duplicates below the window, and anchors. */
import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { type GrowingChain, lateChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { final } from "@/lib/trace/testing/fixtures";
import { numbered } from "@/lib/trace/testing/testFacts";
import { EXPIRED } from "@/lib/validator/machine/mempool/window";
import { Contradiction, openArchive } from "./archive/archive";
import { whyNotReady } from "./readiness";
import { startLateGateway, startOf } from "./testing/lateGateway";

async function serve(chain: GrowingChain, first: number) {
  const gateway = await startLateGateway(chain, first);
  onTestFinished(gateway.close);
  async function ask(path: string, body?: object) {
    const init = body && { method: "POST", body: JSON.stringify(body) };
    const response = await fetch(`${gateway.url}/api/v1/tables/${chain.table.networkId}${path}`, init);
    return { status: response.status, ...(await response.json()) };
  }
  return { ...gateway, ask };
}

const manyOf = (name: string, length: number) => Array.from({ length }, (_, at) => txOf(`${name} ${at}`));

test("P20: a gateway reports a repeated transaction's first position, and detects duplicates older than the deduplication window", async () => {
  const chain = await lateChain(0, 0);
  const [id, old] = (await chain.add([txOf("twice"), txOf("old")])).txIds;
  await chain.add(manyOf("filler", 1_100));
  await chain.add([txOf("twice")]);
  const { ask, observed, url } = await serve(chain, 1);
  expect((await ask("/blocks/3")).txIds).toEqual([id]);
  expect(await ask(`/transactions/${id}`)).toMatchObject({ height: 1, index: 0, receipt: { height: 1, index: 0 } });

  const transactions = ["new 1", "old", "new 2"].map((text) => ({ text }));
  const { results } = await ask("/transactions/batch", { transactions });
  expect(results).toMatchObject([{ duplicate: false }, { id: old, duplicate: true }, { duplicate: false }]);
  expect(observed.submitted).toEqual([results[0].id, results[2].id]);
  expect(await ask("/transactions?wait=final", { text: "old" })).toMatchObject({ duplicate: true, index: 1 });
  const metrics = await (await fetch(`${url}/metrics`)).text();
  expect(metrics).toMatch(/^roundtable_first_height\{.* 1$/m);
  expect(metrics).not.toMatch(/^roundtable_log_used_ratio/m);
});

test("P20: a submission gets a retryable 503 while the gateway's block archive lags too far to check for duplicates", async () => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const { ask, observed } = await serve(chain, 1);
  observed.windowFrom = 1;
  expect(await ask("/transactions", { text: "b" })).toMatchObject({ status: 503, code: "not-ready", retryable: true });
  observed.windowFrom = 0;
  expect(await ask("/transactions", { text: "b" })).toMatchObject({ duplicate: false });
});

test.each([
  ["the status is `unknown` if all blocks are stored", 1, { type: "unknown" }],
  ["the status is `expired` if early blocks are missing", 2, { type: "refused", code: "expired" }],
])("P19: if a gateway has lost track of a transaction and finds it in no stored block, %s", async (_, first, state) => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const [id] = (await chain.add([txOf("b")])).txIds;
  const { ask, observed } = await serve(chain, first);
  observed.status = EXPIRED;
  expect(await ask(`/transactions/${id}`)).toMatchObject({ type: "final", height: 2 });
  expect(await ask(`/transactions/${"ab".repeat(32)}`)).toMatchObject(state);
});

test("P19: a gateway that may have missed a transaction's block reports the transaction as `expired` instead of `unknown`", async () => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const { ask, observed } = await serve(chain, 1);
  Object.assign(observed, { first: 3, hasView: false, status: EXPIRED });
  const [id] = (await chain.add([txOf("skipped")])).txIds;
  await chain.add([]);
  expect(await ask(`/transactions/${id}`)).toMatchObject({ type: "refused", code: "expired" });
});

test("P19: a gateway whose missing blocks were pruned by its peers refuses submissions until it finalizes another block", async () => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const { ask, emit } = await serve(chain, 1);
  emit(numbered([{ type: "pruned", by: 900, firstKept: 700 }]));
  // The view, which arrives later than events do, now reaches the tip at which the observer is stuck.
  await chain.add([txOf("b")]);
  expect(await ask("/transactions", { text: "c" })).toMatchObject({ status: 503, code: "not-ready" });
  emit(numbered([final(3)]));
  expect(await ask("/transactions", { text: "c" })).toMatchObject({ status: 202 });
});

test("P19: a gateway whose missing blocks were pruned by its peers is not ready, even if no connected peer seems to be ahead", async () => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const { table, emit } = await serve(chain, 1);
  const level = { ...table.observer.view(), peers: [{ seat: 0, state: "connected" }] };
  Object.assign(table.observer, { view: () => level });
  expect(table.pace.isCurrent()).toBe(true);
  emit(numbered([{ type: "pruned", by: 900, firstKept: 700 }]));
  expect([(await whyNotReady(table))?.reason, table.pace.isCurrent()]).toEqual(["pruned", false]);
});

test("an archive that starts mid-chain reports its first height, and refuses older heights with 410 `pruned`", async () => {
  const chain = await lateChain(40, 70_000);
  for (const text of ["a", "b"]) await chain.add([txOf(text)]);
  const { ask, warnings } = await serve(chain, 41);
  expect(warnings).toEqual([expect.stringMatching(/^pruned: the archive starts at height 41/)]);
  expect(await ask("")).toMatchObject({ first: 41, tip: { height: 42 }, final: 70_002 });
  expect(await ask("/blocks/41")).toMatchObject({ status: 200, parent: null });
  const paths = ["/blocks/40", "/blocks", "/headers?from=0", "/namespaces/0/blocks?from=40", "/stream/blocks?from=40"];
  for (const path of [...paths, "/consistency?first=40&second=42", `/inclusion?id=${chain.blocks[0]?.txIds}&height=40`])
    expect(await ask(path), path).toMatchObject({ status: 410, code: "pruned", first: 41, retryable: false });
});

test("a gateway that has missed a block stores no later blocks, reports the gap and refuses submissions", async () => {
  const chain = await lateChain(0, 0);
  await chain.add([txOf("a")]);
  const { ask, observed, table, warnings } = await serve(chain, 1);
  observed.first = 3;
  await chain.add([txOf("missed")]);
  await chain.add(manyOf("filler", 1_100));
  expect(await ask("/transactions", { text: "missed" })).toMatchObject({ status: 503, code: "not-ready" });
  expect(observed.submitted).toEqual([]);
  expect(warnings).toEqual([expect.stringMatching(/^archive: the archive lacks blocks 2 to 2/)]);
  expect(table.failures().archive).toBe(true);
  expect(await ask("")).toMatchObject({ first: 1, tip: { height: 1 } });
});

test("a block archive that starts mid-chain verifies its first block, and shows the same chain to every gateway that opens it", async () => {
  const chain = await lateChain(9, 2 ** 40 - 2);
  await chain.replace(0);
  await chain.replace(1);
  const last = await chain.add(manyOf("after", 3));
  const folder = testFolder();
  const archive = await openArchive(folder, process.env.ROUNDTABLE_POSTGRES);
  onTestFinished(() => archive.close());
  const [one, other] = [await archive.open(chain.signedGenesis), await archive.open(chain.signedGenesis)];
  const start = startOf(chain, 11);
  const changed = start.tiles.map((tile) => ({ ...tile, bytes: tile.bytes.map((byte) => byte ^ 1) }));
  for (const wrong of [{ tiles: changed }, { tiles: [] }, { block: { ...last, body: [] }, steps: [] }])
    await expect(one.startAt({ ...start, ...wrong })).rejects.toThrow(Contradiction);
  await expect(one.startAt({ ...startOf(chain, 12), steps: start.steps })).rejects.toThrow(/change/);
  await one.startAt(start);
  await one.append(last);
  await other.check();
  for (const table of [one, other, await archive.open(chain.signedGenesis)]) {
    await table.startAt(startOf(chain, 12));
    expect(table).toMatchObject({ first: 11, tip: { height: 12, logSize: 2 ** 40 + 3 }, isRefilling: false });
    expect(table.sets.steps).toEqual(chain.steps);
    expect(await table.find(present(last.txIds[2], "a third ID"))).toEqual({ height: 12, index: 2 ** 40 + 2 });
  }
});

test.each([
  ["no `first` if the archive is complete", 1, undefined],
  ["the archive's first height if it lacks older blocks", 2, 2],
])("an unknown transaction has %s, whatever the observer has pruned", async (_, from, first) => {
  const chain = await lateChain(0, 0);
  for (const text of ["a", "b", "c"]) await chain.add([txOf(text)]);
  const { ask, observed } = await serve(chain, from);
  const pruned = { type: "unknown", first: 3 } as const;
  observed.status = pruned;
  const id = "ab".repeat(32);
  expect(await ask(`/transactions/${id}`)).toEqual({ status: 200, id, type: "unknown", first });
  expect((await ask(`/transactions/${id}/receipt`)).detail.includes("lacks the older blocks")).toBe(from > 1);
});
