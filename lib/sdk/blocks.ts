/** Blocks out of responses and streams, once they are proven. */
import type { Bytes } from "@/lib/base/bytes";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { proveBody, proveNamespace } from "./chain";
import { pointOf } from "./heads";
import type { Lineage } from "./lineage";
import { notProven, stale } from "./refusals";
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
import type { Block, Checkpoint, Head } from "./values";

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

export async function readBlocks(deps: BlocksDeps, range: Range): Promise<readonly Block[]> {
  const { transport, lineage } = deps;
  const least = lineage.height() >= range.from ? 1 : 0;
  const { blocks, descent, certificate } = read(blocksForm, await transport.get("blocks", { ...range, bodies: 1 }));
  const headers = blocks.map(({ header }) => header);
  const ids = await lineage.prove([...headers, ...descent], certificate);
  checkRange(headers, range, least);
  const open = createOpener(deps);
  const opened: Block[] = [];
  for (const [i, block] of blocks.entries()) opened.push(await open(block, ids[i] as BlockId));
  return opened;
}

export async function readNamespace(
  { transport, lineage, table }: BlocksDeps,
  namespace: number,
  range: Range,
): Promise<readonly Block[]> {
  const least = lineage.height() >= range.from ? 1 : 0;
  const response = await transport.get(`namespaces/${namespace}/blocks`, { ...range });
  const { blocks, descent, certificate } = read(namespaceBlocksForm, response);
  const headers = blocks.map(({ header }) => header);
  const ids = await lineage.prove([...headers, ...descent], certificate);
  checkRange(headers, range, least);
  return blocks.map((block, i) => openNamespace(table, block, ids[i] as BlockId, namespace));
}

/** A block of a stream, and the same as a head that can be compared with others. */
export interface Streamed {
  readonly block: Block;
  readonly head: Checkpoint;
}

/** Makes blocks out of the events of one stream, which gives consecutive heights. */
export function createEventReader(
  deps: BlocksDeps,
  namespace: number | undefined,
): (event: unknown) => Promise<Streamed> {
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
      return { block: await open(given, head.blockId as BlockId), head };
    }
    const given = read(streamedNamespaceBlockForm, event);
    const head = await headOf(given);
    return { block: openNamespace(table, given, head.blockId as BlockId, namespace), head };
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
