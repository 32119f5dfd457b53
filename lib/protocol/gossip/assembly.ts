/**
 * Assembles the blocks of the current height. A block's header and transaction IDs come from a proposal or a peer. Its
 * transactions come from the mempool, or are fetched. lib/validator/machine then validates a complete block and reports
 * the result to the consensus core (P8, P20). The assembly is plain data that only these functions change.
 */
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";

export interface Assembly {
  readonly blocks: Map<BlockId, Assembling>;
  /** For each missing transaction, the blocks that wait for it. */
  readonly missing: Map<TxId, BlockId[]>;
}

export interface Assembling {
  readonly blockId: BlockId;
  header: Header | null;
  txIds: readonly TxId[];
  /** The index of each id in the block. */
  readonly position: Map<TxId, number>;
  readonly body: (Transaction | undefined)[];
  lacking: number;
  /** The encoded size of the transactions that have arrived so far. */
  bytes: number;
}

/** A block with all its transactions. */
export interface Assembled {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly txIds: readonly TxId[];
  readonly body: readonly Transaction[];
}

export const createAssembly = (): Assembly => ({ blocks: new Map(), missing: new Map() });

/**
 * Starts assembling a block. If an earlier call gave only the block's ID, adds the header and the transaction IDs.
 * Returns the IDs of the transactions that are still missing.
 */
export function begin(
  assembly: Assembly,
  blockId: BlockId,
  content: { readonly header: Header; readonly txIds: readonly TxId[] } | null,
  lookUp: (id: TxId) => Transaction | undefined,
): readonly TxId[] {
  const block: Assembling = assembly.blocks.get(blockId) ?? {
    blockId,
    header: null,
    txIds: [],
    position: new Map(),
    body: [],
    lacking: 0,
    bytes: 0,
  };
  assembly.blocks.set(blockId, block);
  if (content === null || block.header !== null) return [];
  block.header = content.header;
  block.txIds = content.txIds;
  const lacking: TxId[] = [];
  content.txIds.forEach((id, i) => {
    block.position.set(id, i);
    const tx = lookUp(id);
    block.body[i] = tx;
    if (tx === undefined) lacking.push(id);
    else block.bytes += encodedTxBytes(tx);
  });
  for (const id of lacking) assembly.missing.set(id, [...(assembly.missing.get(id) ?? []), blockId]);
  block.lacking = lacking.length;
  return lacking;
}

/**
 * Adds a transaction to each block that waits for it. Of those blocks, returns the ones that are now complete or are
 * now larger than `bytesMax`.
 */
export function supply(
  assembly: Assembly,
  id: TxId,
  tx: Transaction,
  bytesMax = Number.POSITIVE_INFINITY,
): readonly Assembling[] {
  const waiting = assembly.missing.get(id);
  if (waiting === undefined) return [];
  assembly.missing.delete(id);
  const done: Assembling[] = [];
  for (const blockId of waiting) {
    const block = assembly.blocks.get(blockId);
    const at = block?.position.get(id);
    if (block === undefined || at === undefined || block.body[at] !== undefined) continue;
    block.body[at] = tx;
    block.bytes += encodedTxBytes(tx);
    block.lacking--;
    if (block.lacking === 0 || block.bytes > bytesMax) done.push(block);
  }
  return done;
}

/** Drops an invalid block. Returns the IDs of its missing transactions, except those that another block needs. */
export function abandon(assembly: Assembly, blockId: BlockId): readonly TxId[] {
  const block = assembly.blocks.get(blockId);
  assembly.blocks.delete(blockId);
  return (block?.txIds ?? []).filter((id) => {
    const others = assembly.missing.get(id)?.filter((other) => other !== blockId);
    if (others === undefined || others.length > 0) {
      if (others !== undefined) assembly.missing.set(id, others);
      return false;
    }
    return assembly.missing.delete(id);
  });
}

export function assembled(assembly: Assembly, blockId: BlockId): Assembled | null {
  const block = assembly.blocks.get(blockId);
  if (block === undefined || block.header === null || block.lacking > 0) return null;
  return { blockId, header: block.header, txIds: block.txIds, body: block.body as readonly Transaction[] };
}

/** Looks up a transaction in all blocks of the current height, for example to respond to a peer's request. */
export function bodyIn(assembly: Assembly, id: TxId): Transaction | undefined {
  for (const block of assembly.blocks.values()) {
    const at = block.position.get(id);
    if (at !== undefined && block.body[at] !== undefined) return block.body[at];
  }
  return undefined;
}
