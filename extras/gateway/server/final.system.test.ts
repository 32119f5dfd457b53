/** What the gateway says is final is proven by what comes with it: checked by the light client, which trusts nobody. */

import type { z } from "@hono/zod-openapi";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type BlockJson,
  blockSchema,
  blocksSchema,
  consistencySchema,
  headersSchema,
  headSchema,
  inclusionSchema,
  namespaceBlocksSchema,
  tableSchema,
  transactionStateSchema,
} from "@/extras/gateway/schemas";
import { certificateIn, headerIn, transactionIn } from "@/extras/gateway/testing/protocolValues";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { fromHex } from "@/lib/base/bytes";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { entryHash, type NamespaceEntry, namespaceEntry } from "@/lib/protocol/chain/namespaces";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { verifyBlock } from "@/lib/protocol/lightClient/block";
import { verifyGrowth } from "@/lib/protocol/lightClient/growth";
import { firstSet } from "@/lib/protocol/lightClient/sets";
import type { CheckStep } from "@/lib/protocol/lightClient/steps";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { append, rootOf } from "@/lib/protocol/merkle/range";
import { verifyInclusion } from "@/lib/protocol/merkle/verify";

const TEXTS = ["pay ada 5", "pay ben 1", "pay ada 7"];

let gateway: TestGateway;
let ids: readonly string[];
beforeAll(async () => {
  gateway = await startTestGateway();
  ids = [];
  for (const [at, text] of TEXTS.entries()) {
    const { id } = await gateway.emit<{ id: string }>("/transactions", { text, namespace: 1 + (at % 2) });
    ids = [...ids, id];
    await gateway.archived(id);
  }
});
afterAll(() => gateway.close());

const read = async <S extends z.ZodType>(schema: S, path: string): Promise<z.output<S>> =>
  schema.parse(await gateway.emit(path));

const verifier = createVerifier(crypto.subtle);
const clock = () => 0;

function detailOf({ header, parent, ...block }: BlockJson): BlockDetail {
  return {
    header: headerIn(header),
    blockId: block.blockId as BlockDetail["blockId"],
    txIds: block.txIds as BlockDetail["txIds"][number][],
    body: block.body?.map(transactionIn) ?? null,
    certificate: certificateIn(block.certificate),
    parent: parent === null ? null : headerIn(parent),
    rangeBefore: block.rangeBefore.map(fromHex),
  };
}

test("a light client verifies every block that the gateway serves, starting from the genesis", async () => {
  const { tip } = await read(tableSchema, "");
  expect(tip.height).toBeGreaterThanOrEqual(TEXTS.length);
  for (let height = 1; height <= tip.height; height++) {
    const block = await read(blockSchema, `/blocks/${height}`);
    const failed: CheckStep[] = [];
    const emit = (step: CheckStep) => void (step.ok || failed.push(step));
    expect([await verifyBlock(detailOf(block), gateway.network.table, verifier, clock, emit), failed]).toEqual([
      true,
      [],
    ]);
  }
});

test("paging through /blocks returns every transaction in order, and a page beyond the last block is empty", async () => {
  const found: string[] = [];
  let from = 1;
  for (;;) {
    const { blocks, certificate, next } = await read(blocksSchema, `/blocks?from=${from}&count=2&bodies=1`);
    if (blocks.length === 0) break;
    expect(certificate?.blockId).toBe(blocks.at(-1)?.blockId);
    expect(blocks.length).toBe(next - from);
    found.push(...blocks.flatMap(({ txIds, body }) => (body?.length === txIds.length ? txIds : [])));
    from = next;
  }
  expect(found).toEqual(ids);
  expect(await read(headersSchema, `/headers?from=${from + 1_000}`)).toMatchObject({ headers: [], next: from + 1_000 });
});

test("a namespace query returns only that namespace's transactions, with a proof that none is missing (P27)", async () => {
  const { blocks } = await read(namespaceBlocksSchema, "/namespaces/1/blocks?count=256");
  expect(blocks.flatMap(({ txIds }) => txIds)).toEqual([ids[0], ids[2]]);
  expect(blocks.map(({ header }) => header.height)).toEqual(blocks.map((_, at) => at + 1));
  for (const { header, txIds, proof } of blocks) {
    const size = header.namespaceCount ?? 0;
    const holds = (entry: NamespaceEntry, index: number, path: readonly string[]) =>
      verifyInclusion(entryHash(entry), index, size, path.map(fromHex), fromHex(header.namespaceRoot ?? "")).ok;
    if (proof.type === "present") {
      expect(holds(namespaceEntry(1, txIds as TxId[]), proof.index, proof.path)).toBe(true);
      continue;
    }
    if (proof.type !== "absent") throw new Error(`got a proof of type ${proof.type}`);
    expect([txIds, proof.neighbours.length]).toEqual([[], size]);
    for (const { index, path, root, ...entry } of proof.neighbours)
      expect([entry.namespace, holds({ ...entry, root: fromHex(root) }, index, path)]).toEqual([2, true]);
  }
});

test("if headers have no namespace root, a namespace query returns the whole block as proof that no transaction is missing", async () => {
  const old = await startTestGateway({}, { maxLogSize: 2 ** 24 });
  const { id } = await old.emit<{ id: string }>("/transactions", { text: "pay ada 5", namespace: 7 });
  await old.emit("/transactions", { text: "pay ben 1" });
  await old.archived(id);
  const { blocks } = namespaceBlocksSchema.parse(await old.emit("/namespaces/7/blocks?count=256"));
  expect(blocks.flatMap(({ txIds }) => txIds)).toEqual([id]);
  for (const { header, txIds, proof } of blocks) {
    if (proof.type !== "whole") throw new Error(`got a proof of type ${proof.type}`);
    const body = proof.body.map(transactionIn);
    const all = body.map((tx) => txIdOf(old.network.table.networkId, tx));
    const before = { size: header.logSize - header.txCount, hashes: proof.rangeBefore.map(fromHex) };
    const leaves = all.map((each) => leafHash(fromHex(each)));
    expect(rootOf(append(before, leaves))).toEqual(fromHex(header.logRoot));
    expect(all.filter((_, at) => body[at]?.namespace === 7)).toEqual(txIds);
  }
  await old.close();
});

test("the Merkle proofs from /consistency (history is append-only) and /inclusion (a transaction is final) verify", async () => {
  const head = await read(headSchema, "/head");
  const { older, newer, proof } = await read(consistencySchema, `/consistency?first=1&second=${head.header.height}`);
  const signed = ({ header, certificate }: typeof older) => ({
    header: headerIn(header),
    certificate: certificateIn(certificate),
  });
  const growth = { older: signed(older), newer: signed(newer), proof: proof.map(fromHex) };
  expect(await verifyGrowth(growth, firstSet(gateway.network.table), verifier, clock, () => undefined)).toBe(true);
  for (const [at, id] of ids.entries()) {
    const { header, index, path } = await read(inclusionSchema, `/inclusion?id=${id}`);
    const root = fromHex(header.logRoot);
    expect(index).toBe(at);
    expect(verifyInclusion(leafHash(fromHex(id)), index, header.logSize, path.map(fromHex), root).ok).toBe(true);
  }
});

test("a receipt proves a transaction's exact position against the header of its block", async () => {
  const state = await read(transactionStateSchema, `/transactions/${ids[1]}`);
  if (state.type !== "final") throw new Error(`got ${state.type}`);
  const { receipt } = state;
  const own = receipt.headers.at(-1);
  if (own === undefined) throw new Error("got no header");
  expect(txIdOf(gateway.network.table.networkId, transactionIn(receipt.tx))).toBe(ids[1]);
  expect([receipt.index, receipt.position, receipt.height]).toEqual([1, 0, own.height]);
  const path = receipt.path.map(fromHex);
  const leaf = leafHash(fromHex(ids[1] ?? ""));
  expect(verifyInclusion(leaf, receipt.index, own.logSize, path, fromHex(own.logRoot)).ok).toBe(true);
  expect(receipt.certificate.blockId).toBe(blockIdOf(headerIn(receipt.headers[0] ?? own)));
  expect(await gateway.emit(`/transactions/${ids[1]}/receipt`)).toEqual(receipt);
});

test("no cache may keep a final block or a proof, because a revival can replace them", async () => {
  const { id } = await gateway.emit<{ id: string }>("/transactions?wait=final", { text: "may be lost" });
  const ofBlocks = ["/blocks/1", "/blocks", "/headers", "/namespaces/0/blocks", "/seats"];
  const proofs = [`/transactions/${id}/receipt`, `/inclusion?id=${id}`, "/consistency?first=1&second=1"];
  for (const rest of [...ofBlocks, ...proofs]) {
    const path = `/tables/${gateway.table.networkId}${rest}`;
    // Releases up to 2.0.0 gave a block its height as its ETag.
    const { status, headers } = await gateway.ask(path, undefined, { "if-none-match": 'W/"1"' });
    expect([status, headers.get("cache-control")], rest).toEqual([200, "no-store"]);
  }
  expect(gateway.warnings).toEqual([]);
});
