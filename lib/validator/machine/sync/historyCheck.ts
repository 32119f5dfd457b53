/**
 * P22: decides whether the blocks in a peer's response belong to this validator's chain. The history fetcher uses the
 * same checks for backfill, repair and missing certificates.
 */
import { present } from "@/lib/base/assert";
import { equalBytes, fromHex } from "@/lib/base/bytes";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { TxId } from "@/lib/protocol/chain/ids";
import { txIdsOf } from "@/lib/protocol/chain/transaction";
import { validateIds } from "@/lib/protocol/chain/validity";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { ancestorAt } from "@/lib/protocol/sync/ancestry";
import type { Range } from "@/lib/protocol/wire/message";
import type { Inspected, Task } from "@/lib/validator/machine/state/historyState";
import { finalTableAt, hasHonestSigner } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { certificateChecks, lastBefore } from "./proof";

export const lastOf = (blocks: readonly FinalBlock[]): FinalBlock => present(blocks.at(-1), "a fetched block");

/**
 * Returns the blocks of a response, or an empty list if the headers do not form a chain or a body is inconsistent with
 * its header.
 */
export function linkedBlocks({ table }: NodeState, range: Range): readonly FinalBlock[] {
  const blocks: FinalBlock[] = [];
  for (const [i, { header, body, certificate }] of range.blocks.entries()) {
    const blockId = blockIdOf(header);
    const txIds = txIdsOf(table.networkId, body);
    const before = blocks.at(-1);
    if (header.height !== range.from + i) return [];
    if (validateIds(header, txIds) !== undefined) return [];
    if (before !== undefined && header.parentId !== before.blockId) return [];
    const own = certificate?.blockId === blockId ? certificate : null;
    blocks.push({ blockId, header, txIds, body, certificate: own, certified: false });
  }
  return blocks;
}

/**
 * Decides whether to accept a chain of downloaded blocks, by comparing it with the stored data. Only the last block
 * needs to be authenticated, because its ID commits to the earlier blocks. Returns the string `"verify"` if the caller
 * must still verify the last block's certificate before accepting the blocks.
 */
export function compareWithStore(
  node: NodeState,
  task: Task,
  blocks: readonly FinalBlock[],
  { stored, nextParentId, log }: Inspected,
): "accept" | "verify" | "reject" {
  const { blockId, header } = lastOf(blocks);
  // P34: the last downloaded block must be the parent of the next stored block. A certificate alone is not enough,
  // because former validators can sign a different block for an old height.
  if (nextParentId !== null && nextParentId !== blockId) return "reject";
  if (task.type === "certify" && stored?.blockId !== blockId) return "reject";
  const txIds = blocks.flatMap((block) => block.txIds);
  if (!matchesLog(txIds, log)) return "reject";
  if (stored?.blockId === blockId && stored.certified) return "accept";
  if (nextParentId === null && stored?.blockId !== blockId && !isAuthentic(node, lastOf(blocks))) return "reject";
  // P30: a block that changes the validator set must have a certificate, because a client needs that certificate to
  // trust the new set.
  const isChange = lastBefore(node, header.height) === header.height;
  const needsCertificate = nextParentId === null || isChange || task.type === "certify" || task.type === "repair";
  return needsCertificate ? "verify" : "accept";
}

/**
 * P34: true if the downloaded block is known to be genuine, and not a forgery by former validators. This check is for a
 * block whose successor is not stored. If the successor is stored, the caller checks the successor's parent ID instead.
 */
function isAuthentic(node: NodeState, block: FinalBlock): boolean {
  const { blockId, header, certificate } = block;
  const known = ancestorAt(node.catchUp.ancestry, header.height);
  if (known !== null) return known === blockId;
  // In the pruned part of the chain, check only that the block names the right next validator set. Only blocks that
  // change the set remain there, and clients use them only to learn the next set.
  if (header.height < node.kept.height) return header.seatsAfter === finalTableAt(node, header.height + 1).setHash;
  return certificate !== null && certificateChecks(block, node) !== null && hasHonestSigner(node, certificate);
}

/** P21: true if the transaction IDs of the downloaded blocks match the IDs that this node has already stored. */
function matchesLog(txIds: readonly TxId[], log: Inspected["log"]): boolean {
  if ("ids" in log) return txIds.every((id, i) => id === log.ids[i]);
  return txIds.every((id, i) => equalBytes(log.leaves[i] ?? new Uint8Array(0), leafHash(fromHex(id))));
}

/**
 * Merges the last block in a peer's response with this node's stored copy of that block, if any.
 * - If the stored certificate is verified, keeps it, so that a peer cannot replace it with an invalid one.
 * - If the task needs only a certificate, discards the downloaded body, because this node may have pruned that body on
 *   purpose.
 */
export function withStored(task: Task, blocks: readonly FinalBlock[], { stored }: Inspected): readonly FinalBlock[] {
  const last = lastOf(blocks);
  if (stored?.blockId !== last.blockId) return blocks;
  const { certificate, certified } = stored.certified ? stored : last;
  return blocks.with(-1, { ...(task.type === "certify" ? stored : last), certificate, certified });
}
