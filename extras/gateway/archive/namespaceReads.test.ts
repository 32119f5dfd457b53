/** One namespace is read as if it were alone, with what proves that nothing of it is missing. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { namespaceEntries } from "@/lib/protocol/chain/namespaces";
import { type GrowingChain, growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { type Archive, openArchive, type TableArchive } from "./archive";

const folder = suiteFolder();
/** A block in which namespace 1 has one transaction, the others nearly a megabyte, and one without namespace 1. */
const OTHERS = Array.from({ length: 15 }, (_, i) => txOf(`${i}`.repeat(30_000), 2 + (i % 3)));
let archive: Archive;
let table: TableArchive;
let chain: GrowingChain;
beforeAll(async () => {
  archive = await openArchive(folder, process.env.ROUNDTABLE_POSTGRES);
  chain = await growingChain();
  for (const text of ["one", "two", "three"]) await chain.add([...OTHERS, txOf(text, 1), txOf(text, 9)]);
  await chain.add([txOf("none of it", 2)]);
  await chain.add([]);
  table = await archive.open(chain.signedGenesis);
  for (const block of chain.blocks) await table.append({ ...block, body: block.body });
});
afterAll(() => archive.close());

const wanted = (namespace: number, { blocks } = chain) =>
  blocks.map(({ header, blockId, certificate, txIds, body }) => ({
    header,
    blockId,
    certificate,
    txIds: txIds.filter((_, at) => body[at]?.namespace === namespace),
    body: body.filter((tx) => tx.namespace === namespace),
    entries: namespaceEntries(txIds, body),
  }));

test.each([1, 9, 7])(
  "reading blocks filtered by namespace %i returns only that namespace's transactions, with the data to prove that none is missing",
  async (namespace) => {
    for (let time = 0; time < 2; time++)
      expect(await table.namespaceBlocks(namespace, 1, 256)).toEqual(wanted(namespace));
    expect(await table.namespaceBlocks(namespace, 3, 2)).toEqual(wanted(namespace).slice(2, 4));
    expect(await table.namespaceBlocks(namespace, 6, 256)).toEqual([]);
  },
);

test("the size limit of a namespace read counts only that namespace's transactions", async () => {
  const { length } = chain.blocks;
  expect((await table.blocks(1, 256, true)).length).toBeLessThan(length);
  expect((await table.namespaceBlocks(2, 1, 256)).length).toBe(length);
});

test("the first read of a range proves each block, also between empty blocks, large blocks and blocks that were read before", async () => {
  const mixed = await growingChain();
  for (const [height, length] of [2, 0, 3, 1, 2, 1_000, 1_000, 1_000, 0, 1].entries())
    await mixed.add(Array.from({ length }, (_, at) => txOf(`${height} ${at}`, 1 + (at % 3))));
  const other = await archive.open(mixed.signedGenesis);
  for (const block of mixed.blocks) await other.append(block);
  expect(await other.namespaceBlocks(2, 4, 1)).toEqual(wanted(2, mixed).slice(3, 4));
  for (let time = 0; time < 2; time++) expect(await other.namespaceBlocks(2, 1, 256)).toEqual(wanted(2, mixed));
});
