/** Blocks out of responses and streams, once they are proven. */
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { toHex } from "@/lib/base/bytes";
import { notProven, stale } from "@/lib/client/refusals";
import type { Block, Checkpoint, Head } from "@/lib/client/values";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import { type NamespaceProof, validateNamespaceProof } from "@/lib/protocol/chain/namespaceProof";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import { leafHashOf } from "@/lib/protocol/merkle/hasher";
import { append, type CompactRange, isRange, rootOf } from "@/lib/protocol/merkle/range";
import { pointOf } from "./heads";
import type { Lineage } from "./lineage";
import {
  blockForm,
  blocksForm,
  type GivenBlock,
  type GivenNamespaceBlock,
  headersForm,
  namespaceBlocksForm,
  read,
  type StreamedBlock,
  streamedBlockForm,
  streamedNamespaceBlockForm,
} from "./responses";
import type { Transport } from "./transport";

export interface Range {
  readonly from: number;
  readonly count: number;
}

export interface BlocksDeps {
  readonly transport: Transport;
  readonly lineage: Lineage;
  readonly table: ChainConfig;
}

export async function readHeaders({ transport, lineage }: BlocksDeps, range: Range): Promise<readonly Head[]> {
  const knownHeight = lineage.height();
  const { headers, descent, certificate } = read(headersForm, await transport.get("headers", { ...range }));
  const ids = await lineage.prove([...headers, ...descent], certificate);
  checkRange(headers, range, Math.min(range.count, knownHeight - range.from + 1));
  return headers.map((header, i) => ({ header, blockId: ids[i] as BlockId }));
}

export async function readBlock({ transport, lineage, table }: BlocksDeps, height: number): Promise<Block> {
  const given = read(blockForm, await transport.get(`blocks/${height}`));
  const { header, descent, certificate, body, rangeBefore } = given;
  const [blockId] = await lineage.prove([header, ...descent], certificate);
  checkRange([header], { from: height, count: 1 }, 1);
  return { header, blockId: blockId as BlockId, txIds: proveBody(table, header, body, rangeBefore).txIds, body };
}

export const readBlocks = async (deps: BlocksDeps, range: Range): Promise<readonly Block[]> =>
  (await readPage(deps, undefined, range)).map(({ block }) => block);

export const readNamespace = async (deps: BlocksDeps, namespace: number, range: Range): Promise<readonly Block[]> =>
  (await readPage(deps, namespace, range)).map(({ block }) => block);

export interface ProvenBlock {
  readonly block: Block;
  /** Builds the block's proof, which only the report of a fork needs. */
  head(): Checkpoint;
}

/** Consecutive blocks under one certificate. @param namespace all transactions if undefined */
export async function readPage(
  deps: BlocksDeps,
  namespace: number | undefined,
  range: Range,
): Promise<readonly ProvenBlock[]> {
  const { transport, lineage, table } = deps;
  const least = lineage.height() >= range.from ? 1 : 0;
  async function prove<T extends { readonly header: Header }>(
    { blocks, descent, certificate }: GivenPage<T>,
    open: (given: T, blockId: BlockId) => Block | Promise<Block>,
  ): Promise<readonly ProvenBlock[]> {
    const headers = blocks.map(({ header }) => header);
    const ids = await lineage.prove([...headers, ...descent], certificate);
    checkRange(headers, range, least);
    const proven: ProvenBlock[] = [];
    for (const [i, given] of blocks.entries())
      proven.push({
        block: await open(given, ids[i] as BlockId),
        head: () =>
          pointOf(table, [given.header, ...headers.slice(i + 1), ...descent], present(certificate, "a certificate")),
      });
    return proven;
  }
  if (namespace === undefined)
    return prove(read(blocksForm, await transport.get("blocks", { ...range, bodies: 1 })), createOpener(deps));
  const page = read(namespaceBlocksForm, await transport.get(`namespaces/${namespace}/blocks`, { ...range }));
  return prove(page, (given, blockId) => openNamespace(table, given, blockId, namespace));
}

interface GivenPage<T> {
  readonly blocks: readonly T[];
  readonly descent: readonly Header[];
  readonly certificate: FinalityCertificate | null;
}

/** Makes blocks out of the events of one stream, which gives consecutive heights. */
export function createEventReader(
  deps: BlocksDeps,
  namespace: number | undefined,
): (event: unknown) => Promise<ProvenBlock> {
  const { lineage, table } = deps;
  const open = createOpener(deps);
  const headOf = async ({ header, descent, certificate }: StreamedBlock): Promise<Checkpoint> => {
    const headers = [header, ...descent] as const;
    await lineage.prove(headers, certificate);
    return pointOf(table, headers, certificate);
  };
  return async (event) => {
    if (namespace === undefined) {
      const given = read(streamedBlockForm, event);
      const head = await headOf(given);
      return { block: await open(given, head.blockId as BlockId), head: () => head };
    }
    const given = read(streamedNamespaceBlockForm, event);
    const head = await headOf(given);
    return { block: openNamespace(table, given, head.blockId as BlockId, namespace), head: () => head };
  };
}

/**
 * Proves bodies of consecutive blocks. Each needs the log before it: for the first one that is asked for, for the others
 * it follows.
 */
function createOpener({ transport, table }: BlocksDeps): (block: GivenBlock, blockId: BlockId) => Promise<Block> {
  let next = 1;
  let before: readonly Bytes[] = [];
  return async ({ header, body }, blockId) => {
    if (header.height !== next) before = read(blockForm, await transport.get(`blocks/${header.height}`)).rangeBefore;
    const { txIds, rangeAfter } = proveBody(table, header, body, before);
    [next, before] = [header.height + 1, rangeAfter.hashes];
    return { header, blockId, txIds, body };
  };
}

function openNamespace(
  table: ChainConfig,
  { header, body, proof }: Pick<GivenNamespaceBlock, "header" | "body" | "proof">,
  blockId: BlockId,
  namespace: number,
): Block {
  if (proof.type !== "whole")
    return { header, blockId, txIds: proveNamespace(table, header, { namespace, body, proof }), body };
  const { txIds } = proveBody(table, header, proof.body, proof.rangeBefore);
  const isWanted = (at: number): boolean => proof.body[at]?.namespace === namespace;
  return {
    header,
    blockId,
    txIds: txIds.filter((_, at) => isWanted(at)),
    body: proof.body.filter((_, at) => isWanted(at)),
  };
}

/** @param least how many of the requested heights the list must have, because they are known to be final */
function checkRange({ 0: first, length }: readonly Header[], { from, count }: Range, least: number): void {
  if (first !== undefined && first.height !== from)
    throw notProven(`requested blocks from height ${from}, but the response starts at ${first.height}`);
  if (length > count) throw notProven(`requested at most ${count} blocks, but the response has ${length}`);
  if (length < least) throw stale(`the gateway lacks block ${from + length}, which is known to be final`);
}

// Bodies of blocks are believed if they give the log root of their header, and those of a namespace if they are all.

/**
 * The log after a block.
 * @throws RoundtableError `not-proven` unless these are all transactions of the block, in their order
 */
function proveBody(
  { networkId }: ChainConfig,
  header: Header,
  body: readonly Transaction[],
  rangeBefore: readonly Bytes[],
): { readonly txIds: readonly TxId[]; readonly rangeAfter: CompactRange } {
  if (body.length !== header.txCount)
    throw notProven(
      `block ${header.height} came with ${body.length} transactions, but its header says ${header.txCount}`,
    );
  const range = { size: header.logSize - header.txCount, hashes: rangeBefore };
  if (range.size < 0 || !isRange(range))
    throw notProven(`rangeBefore has ${rangeBefore.length} hashes, which does not fit a log of size ${range.size}`);
  const txIds = txIdsOf(networkId, body);
  const rangeAfter = append(range, txIds.map(leafHashOf));
  const root = toHex(rootOf(rangeAfter));
  if (root !== header.logRoot)
    throw notProven(
      `the transactions of block ${header.height} give log root ${root}, but its header says ${header.logRoot}`,
    );
  return { txIds, rangeAfter };
}

/** @throws RoundtableError `not-proven` unless these are all transactions that the block has of the namespace */
function proveNamespace(
  { networkId }: ChainConfig,
  header: Header,
  {
    namespace,
    body,
    proof,
  }: { readonly namespace: number; readonly body: readonly Transaction[]; readonly proof: NamespaceProof },
): readonly TxId[] {
  const other = body.find((tx) => tx.namespace !== namespace);
  if (other !== undefined)
    throw notProven(`requested namespace ${namespace}, but got a transaction in namespace ${other.namespace}`);
  const txIds = txIdsOf(networkId, body);
  const error = validateNamespaceProof(header, namespace, txIds, proof);
  if (error !== undefined) throw notProven(error);
  return txIds;
}
