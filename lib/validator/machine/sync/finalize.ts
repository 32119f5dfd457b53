/**
 * P12: applies finalized blocks from consensus or sync: writes them in height order, removes their transactions from
 * the mempool, and moves the consensus core to the next height.
 * After a consensus decision, the next height normally starts before the write finishes. This is safe because the
 * validators in the quorum wrote the block to disk when they voted for it, so the same block is finalized again after a
 * crash.
 */

import { assert, present } from "@/lib/base/assert";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { eraOf } from "@/lib/protocol/chain/era";
import { isPrunable } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height, TxId } from "@/lib/protocol/chain/ids";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { type Tip, tipOf } from "@/lib/protocol/chain/validity";
import { isAwaitingFloor } from "@/lib/protocol/consensus/recovery/memory";
import { assembled } from "@/lib/protocol/gossip/assembly";
import { forgetNeeded, got } from "@/lib/protocol/gossip/fetcher";
import { resolve } from "@/lib/protocol/mempool/early";
import { removeFromPool } from "@/lib/protocol/mempool/pool";
import { ancestorAt } from "@/lib/protocol/sync/ancestry";
import { ageGoal, noteEra } from "@/lib/protocol/sync/sync";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { settleSubmissions } from "@/lib/validator/machine/mempool/admission";
import { releaseEarly, requestOrphans } from "@/lib/validator/machine/mempool/arrivals";
import { expiredAtAnchor, expirePending, forgetExpired } from "@/lib/validator/machine/mempool/window";
import { adaptSize } from "@/lib/validator/machine/state/blockSize";
import { type Context, trace } from "@/lib/validator/machine/state/context";
import type { WritePurpose } from "@/lib/validator/machine/state/effect";
import { isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { enterSet, hasKey, setAfter } from "@/lib/validator/machine/state/sets";
import { type NodeState, proposable, RECENT_IDS_MAX, type Writing } from "@/lib/validator/machine/state/state";
import { noteUnstored, UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { isConfirmed } from "./anchorCheck";
import { readMissing } from "./backfill";
import { PROOF_BLOCKS_MAX } from "./proof";
import { reviewLater } from "./review";

export function decideBlock(context: Context, blockId: BlockId, certificate: FinalityCertificate): void {
  const { node } = context;
  // If sync is already writing blocks, there is nothing to do: those blocks start at this height, so they include the
  // decided block.
  if (node.finalized.writing !== null) return;
  // P34: ignore a consensus decision below the trusted checkpoint, and get that height's block through sync instead.
  // The height was decided long ago. This node may even have voted at that height, and lost the record of its votes.
  if (isBelowCheckpoint(node)) return;
  const block = present(assembled(node.blocks.assembly, blockId), "the body of a block that is decided");
  const grown = present(node.blocks.examined.get(blockId)?.grown, "the log after a block that is decided");
  const set = setAfter(node, block);
  const writing = { skipped: null, blocks: [block], grown, synced: false, set };
  // A validator set change must be on disk before the validator acts under the new set (P32). The validator also waits
  // for the disk if too many writes are pending.
  if (set !== null || node.finalized.unstored.writes >= UNSTORED_MAX) return writeFinal(context, writing, certificate);
  const tip = tipOf(block.header, blockId);
  push(context, writing, certificate, { type: "background" });
  node.finalized.unstored.writes++;
  noteUnstored(node.finalized.unstored, present(node.blocks.assembly.blocks.get(blockId), "a block that is decided"));
  settleFinal(context, writing, tip, certificate);
}

/**
 * Writes consecutive finalized blocks. The validator enters the next height once the write is durable.
 * @param certificate the last block's verified certificate, which also proves that the earlier blocks are final
 * @param beside the earlier blocks' certificates in the same order, not yet verified
 */
export function writeFinal(
  context: Context,
  writing: Writing,
  certificate: FinalityCertificate,
  beside: readonly (FinalityCertificate | null)[] = [],
): void {
  const { node } = context;
  assert(node.finalized.writing === null, "one final write at a time");
  const last = present(writing.blocks.at(-1), "a block to make final");
  const isAboveCheckpoint = last.header.height > (node.checkpoint?.height ?? 0);
  assert(
    isAboveCheckpoint || ancestorAt(node.catchUp.ancestry, last.header.height) === last.blockId,
    "P34: a known ancestor",
  );
  node.finalized.writing = writing;
  // If `steps` is set, the node is skipping ahead to this block, its anchor, so the stored history now starts here.
  // Because the node lacks the earlier transaction IDs, it cannot detect duplicates until it has synced a whole
  // deduplication window (`hasWindow`). The later blocks contain enough IDs to fill that window, because the node
  // accepts only an anchor that is at least one window old.
  if (writing.steps !== undefined)
    node.kept = { height: last.header.height, logIndex: last.header.logSize - last.header.txCount };
  push(context, writing, certificate, { type: "final", tip: tipOf(last.header, last.blockId), certificate }, beside);
}

function push(
  { node, out }: Context,
  writing: Writing,
  certificate: FinalityCertificate,
  purpose: WritePurpose,
  beside: readonly (FinalityCertificate | null)[] = [],
): void {
  const last = present(writing.blocks.at(-1), "a block to make final");
  assert(last.blockId === certificate.blockId, "the certificate is the last block's");
  const blocks = writing.blocks.map((block, i): FinalBlock => {
    const certified = block === last;
    return Object.assign({}, block, { certificate: certified ? certificate : (beside[i] ?? null), certified });
  });
  const { skipped, steps, grown, set } = writing;
  // When the node skips ahead to a recent block (an anchor), `steps` lists the validator set changes up to that block.
  // Leave out a change in the anchor block itself, because the store records it as it does for any other final block.
  const earlier = steps?.filter(({ header }) => header.height < last.header.height);
  // P34: trust only the skipped set changes at or above the checkpoint. Former validators may have forged earlier
  // changes. A forged change that removes this validator would disable its voting permanently.
  const proven = steps?.filter(({ header }) => header.height >= (node.checkpoint?.height ?? 0)) ?? [];
  const newest = steps?.at(-1);
  const isReplacedByAny = [set, ...proven].some((next) => isReplaced(node, next));
  out.push({
    type: "write",
    batch: {
      final: {
        blocks,
        ...(skipped === null ? {} : { skipped }),
        tiles: grown.tiles,
        ...(earlier === undefined ? {} : { anchor: true, steps: earlier }),
        ...(newest !== undefined && !isConfirmed(node, newest) ? { unconfirmed: newest.header.height } : {}),
        ...(set?.from === last.header.height + 1 ? { set } : {}),
      },
      ...(steps === undefined ? {} : { expired: expiredAtAnchor(node) }),
      // P17: a validator that is recovering from lost votes must start over when the validator set changes. Write
      // `forgot` together with the set change, so that the validator runs the new recovery even after a crash.
      ...(set !== null && isAwaitingFloor(node.core, node.table) ? { forgot: true } : {}),
      voteFloor: isReplacedByAny ? NEVER : last.header.height + 1,
    },
    vote: null,
    purpose,
  });
}

/**
 * P32: the vote floor that disables voting permanently. The store rejects votes for heights below its vote floor, and a
 * validator sends only votes that it has stored. A validator that loses its seat stores this floor, so no tab that uses
 * the same store can vote again.
 */
export const NEVER: Height = Number.MAX_SAFE_INTEGER;

/** True if this validator has a seat now but is not in the next validator set. */
const isReplaced = ({ table, signingKey }: NodeState, set: Pick<ValidatorSet, "seats"> | null): boolean =>
  set !== null && hasKey(table.validators, signingKey) && !hasKey(set.seats, signingKey);

/** Starts the next height. Called when the write that `writeFinal` started is durable. */
export function onFinal(context: Context, tip: Tip, certificate: FinalityCertificate): void {
  const writing = present(context.node.finalized.writing, "the blocks of a final write");
  context.node.finalized.writing = null;
  settleFinal(context, writing, tip, certificate);
}

function settleFinal(context: Context, writing: Writing, tip: Tip, certificate: FinalityCertificate): void {
  const { node, features } = context;
  const { skipped, steps, blocks, grown, synced, set } = writing;
  const before = node.table;
  node.log = grown.log;
  noteEra(node.sync, eraOf(certificate.round), tip.height);
  node.finalized.last = present(blocks.at(-1), "the last block of a final write");
  if (skipped !== null || steps !== undefined) {
    settleAll(node, skipped?.ids ?? []);
    node.admission.skippedTo = tip.height;
    node.finalized.recentIds.clear();
    readMissing(context);
  }
  // Catch-up sync verified only the last block's certificate. To prove to a client that a block is final, the node
  // needs a valid certificate within `PROOF_BLOCKS_MAX` blocks of that block. If `blocks` is longer than that limit,
  // verify the other certificates in the background.
  if (blocks.length > PROOF_BLOCKS_MAX)
    reviewLater(context, { from: tip.height - blocks.length + 1, until: tip.height });
  for (const [i, { header, blockId, txIds }] of blocks.entries()) {
    settleAll(node, txIds);
    node.finalized.recentIds.set(header.height, blockId);
    node.finalized.recentIds.delete(header.height - RECENT_IDS_MAX);
    const proof = { certificate: blockId === tip.id ? certificate : null, synced, skipped: i === 0 ? skipped : null };
    trace(context, { type: "final", tip: tipOf(header, blockId), header, txIds, ...proof });
  }
  if (steps !== undefined) {
    trace(context, { type: "kept", height: tip.height });
    expirePending(context);
    // Record the validator sets that the node skipped over, except the newest one, which `enterSet` adds below.
    node.sets.push(...steps.slice(0, -1).map(setOfStep));
  }
  releaseEarly(context);
  requestOrphans(context);
  if (!synced) {
    adaptSize(node, node.finalized.last.header, certificate.round, context.now.monotonicMs, node.finalized.last.body);
    node.finalized.settledHeight = tip.height;
  }
  node.blocks.isBacklogged = proposable(node) > 0;
  forgetHeight(context);
  const pool = { type: "pool", waiting: proposable(node) } as const;
  const decided = { type: "decided", tip, certificate } as const;
  // `decided` moves the consensus core to the next height, and `pool` tells the core how many transactions are waiting.
  // If the validator set has changed, queue `decided` first, so that the core does not handle `pool` with the new set
  // while it is still at the old height.
  context.queue.push(
    ...(set === null ? [pool, decided] : [{ ...decided, seating: enterSet(node, set, tip.height) }, pool]),
  );
  for (const { onFinal } of features) onFinal?.(context, writing, certificate);
  if (set !== null) settleSet(context, before, steps, certificate);
  reconsider(context, tip);
}

function settleSet(context: Context, before: ChainConfig, steps: Writing["steps"], last: FinalityCertificate): void {
  const { node, features } = context;
  // P22: reset the download of the chain's newest blocks, which the UI shows during catch-up (newest.ts). This node may
  // need the new validator set to verify their certificate.
  node.sync.newest = null;
  if (ageGoal(node.sync, before.q - before.f, last, steps?.length))
    trace(context, { type: "behind", by: node.sync.goal - last.height });
  for (const { onSetChanged } of features) onSetChanged?.(context, before);
  trace(context, { type: "seated", from: node.table.from });
  const step = steps?.at(-1);
  // P34: report a checkpoint for the table's link. New nodes that join through the link will trust this block. Use the
  // block of the newest validator set change, unless former validators may have forged it. In that case, use this
  // node's own checkpoint.
  const given = step !== undefined && !isConfirmed(node, step) ? node.checkpoint : null;
  const { height, blockId } = given ?? step?.certificate ?? last;
  if (isPrunable(node.table.params)) trace(context, { type: "checkpoint", height, blockId });
}

/** Removes finalized transactions from the mempool, from pending submissions and from pending requests to peers. */
function settleAll(node: NodeState, ids: readonly TxId[]): void {
  removeFromPool(node.pool, ids);
  settleSubmissions(node, ids);
  forgetExpired(node, ids);
  for (const id of ids) {
    got(node.mempool.wants, id);
    resolve(node.mempool.early, id);
  }
}

/** Drops the proposed blocks of the height that was just decided, and cancels the requests for their contents. */
function forgetHeight({ node }: Context): void {
  node.blocks.assembly.blocks.clear();
  node.blocks.assembly.missing.clear();
  node.blocks.examined.clear();
  node.blocks.durable.clear();
  forgetNeeded(node.blocks.wants);
  forgetNeeded(node.mempool.wants);
}

/** Passes the messages that arrived early, and were buffered for this height, back to the runtime for processing. */
function reconsider({ node, out }: Context, tip: Tip): void {
  const isDue = (message: WireMessage): boolean =>
    message.type !== "evidence" || message.evidence.first.height <= tip.height + 1;
  for (const [from, peer] of node.peers) {
    const held = peer.ahead;
    peer.ahead = held.filter((message) => !isDue(message));
    for (const message of held) if (isDue(message)) out.push({ type: "reconsider", from, message });
  }
}
