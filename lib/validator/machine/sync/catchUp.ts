/**
 * P22: catch-up sync. Requests the final blocks above the tip, validates them, and stores them through finalize.ts. A
 * validator that is far behind requests an outline instead of blocks with their bodies. An outline contains the
 * transaction IDs of many blocks, but the header and body of only the last block.
 */

import { present } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import { validateCertificate, votesIn } from "@/lib/protocol/chain/certificate";
import { signatureChecks } from "@/lib/protocol/chain/checks";
import { isAmendable } from "@/lib/protocol/chain/features";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { validateLogPart } from "@/lib/protocol/chain/logPart";
import { validateNamespaces } from "@/lib/protocol/chain/namespaces";
import { windowStart } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { pendingChange } from "@/lib/protocol/chain/seatChange";
import { namesSet } from "@/lib/protocol/chain/seatStep";
import { encodedTxBytes, txIdsOf } from "@/lib/protocol/chain/transaction";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import { type Tip, tipOf, validateHeader } from "@/lib/protocol/chain/validity";
import { isGivenUp } from "@/lib/protocol/consensus/recovery/revival";
import type { Assembled } from "@/lib/protocol/gossip/assembly";
import { isAncestryUnserved, validateAncestry } from "@/lib/protocol/sync/ancestry";
import { blocksOf } from "@/lib/protocol/sync/gaps";
import { newestDue, takeNewest } from "@/lib/protocol/sync/newest";
import { arrive, ban, nextRange, noteClaim, requestsDue, unserved } from "@/lib/protocol/sync/sync";
import { bodyBytes } from "@/lib/protocol/sync/transfer";
import type { Outline, Range } from "@/lib/protocol/wire/message";
import { type Context, sendTo, trace } from "@/lib/validator/machine/state/context";
import { skipIfLong } from "@/lib/validator/machine/state/executionState";
import { isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { growLog } from "@/lib/validator/machine/state/log";
import type { Applying, NodeState, RangeId } from "@/lib/validator/machine/state/state";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { openAncestry } from "./checkpoint";
import { writeFinal } from "./finalize";
import { ANCHOR_CHECK, awaitsAnchor, onAnchorVerified } from "./join";
import { examineNewest, onNewestVerified } from "./newest";

/** Sends any block requests that are due, and starts validating the next downloaded range of blocks. */
export function pumpSync(context: Context): void {
  const { node, now } = context;
  const { height } = node.core.tip;
  if (openAncestry(node) !== null) return reportUnserved(context);
  if (awaitsAnchor(context)) return;
  if ((node.sync.heads.size > 0 || node.sync.requests.size > 0) && !awaitsTransactions(context)) {
    const newest = isBelowCheckpoint(node) ? [] : newestDue(node.sync, height, now.monotonicMs);
    for (const { to, from, count } of [...newest, ...requestsDue(node.sync, height, now.monotonicMs, appliedTo(node))])
      sendTo(context, [to], { type: "wantRange", from, count });
  }
  if (node.sync.heads.size === 0) node.finalized.settledHeight = height;
  reportUnserved(context);
  if (node.finalized.writing !== null) return;
  if (node.catchUp.applying !== null) return finish(context, node.catchUp.applying);
  const next = node.sync.ranges.size > 0 ? nextRange(node.sync, height) : null;
  if (next !== null) begin(context, next.peer, next.range);
}

/**
 * If a peer delivered requested transactions less than this long ago, sync assumes that more are on their way. The
 * value is the time that one full message takes at 1 Mbit/s.
 */
const ARRIVING_MS = 2_000;
/**
 * The longest time that {@link awaitsTransactions} may postpone sync's requests at one height. Without a limit, a
 * faulty peer could stall sync by delivering unrelated transactions.
 */
const POSTPONED_MAX_MS = 10_000;

/**
 * True while the node lacks only the transactions of one final block, and transactions are still arriving. Sync then
 * requests no range, because the range would contain the same transactions again.
 */
function awaitsTransactions({ node: { core, sync, blocks, mempool }, now }: Context): boolean {
  const { decision, height } = core.current;
  if (decision === null || !blocks.assembly.blocks.get(decision.certificate.blockId)?.header) return false;
  if (Math.max(...sync.heads.values()) !== height) return false;
  if (now.monotonicMs - Math.max(...mempool.wants.deliveredAtMs.values()) >= ARRIVING_MS) return false;
  if (sync.postponed?.height !== height) sync.postponed = { height, sinceMs: now.monotonicMs };
  return now.monotonicMs - sync.postponed.sinceMs < POSTPONED_MAX_MS;
}

/**
 * P42: lets a validator download the block that removes it from the validator set. Peers that have finalized the
 * removal serve it that block only through sync (`wantRange`). This function adds the signers of the decided block as
 * sources for sync, if the validator lacks the block and the block may change the set.
 *
 * Call this function whenever the node repeats a request for the block or its transactions.
 */
export function syncLastBlock({ core, table, peers, sync, blocks }: NodeState): void {
  const { decision, height } = core.current;
  if (decision === null || decision.decideEmitted || core.seat === null || !isAmendable(table.params)) return;
  const { blockId, signers } = decision.certificate;
  if (blocks.assembly.blocks.get(blockId)?.header?.seatsAfter === table.setHash) return;
  for (const [peer, { seat }] of peers) if (seat !== null && signers.includes(seat)) noteClaim(sync, peer, height);
}

/** Emits a trace event if no connected peer can serve the missing blocks. The event is emitted once per outage. */
function reportUnserved(context: Context): void {
  const { node } = context;
  const by = node.catchUp.applying === null && node.finalized.writing === null ? unservedBlocks(node) : 0;
  if (by > 0 && !node.catchUp.isUnserved) trace(context, { type: "unserved", by });
  node.catchUp.isUnserved = by > 0;
}

function unservedBlocks(node: NodeState): number {
  const ancestry = openAncestry(node);
  if (ancestry === null) return unserved(node.sync, node.core.tip.height);
  return isAncestryUnserved(ancestry) ? node.sync.goal - node.core.tip.height : 0;
}

/**
 * Returns the height of the last block that is being validated or written. If there is none, returns the tip's height.
 */
function appliedTo({ core, catchUp, finalized }: NodeState): Height {
  const blocks = catchUp.applying?.blocks ?? finalized.writing?.blocks ?? [];
  return blocks.at(-1)?.header.height ?? core.tip.height;
}

export function onRange(context: Context, peer: PeerId, range: Range | Outline): void {
  const { node, now } = context;
  if (!arrive(node.sync, peer, range, now.monotonicMs)) return;
  skipIfLong(node.execution, node.sync, range);
  const newest = takeNewest(node.sync);
  if (newest !== null) examineNewest(context, newest.peer, newest.range);
  pumpSync(context);
}

/**
 * Validates a downloaded range of blocks: headers, bodies and the Merkle root of the transaction log (P22). Then asks
 * the runtime to verify the last block's certificate, and to look up the range's transactions in the store. None of
 * them may repeat an earlier transaction within the deduplication window (P20).
 */
function begin(context: Context, peer: PeerId, range: Range | Outline): void {
  const { node, out } = context;
  const last = blocksOf(range).at(-1);
  if (!last?.certificate)
    return refuse(context, peer, reject("bad-certificate", "got a range without a certificate at its end"));
  const { certificate, header } = last;
  const error = validateCertificate(certificate, node.table);
  if (error !== undefined) return refuse(context, peer, reject("bad-certificate", error));
  if (certificate.height !== header.height || certificate.blockId !== blockIdOf(header))
    return refuse(context, peer, reject("bad-certificate", "got a certificate that is not the last block's"));
  const opened = open(context, range);
  if ("code" in opened) return refuse(context, peer, opened);
  const ids = idsIn(opened);
  node.catchUp.applying = { peer, range, ...opened, verified: false, unrepeated: ids.length === 0 };
  out.push({ type: "verifyRange", peer, from: range.from, checks: signatureChecks(votesIn(certificate), node.table) });
  if (ids.length > 0) out.push({ type: "lookUp", ids, purpose: { type: "range", peer, from: range.from } });
}

type Opened = Pick<Applying, "skipped" | "blocks" | "grown" | "set">;

/**
 * Validates the blocks of a range. Returns the blocks with their IDs, together with the log and the validator set after
 * the last block. If a block is invalid, returns the first error instead.
 */
function open({ node }: Context, range: Range | Outline): Opened | Rejection {
  const { table } = node;
  const { ancestry } = node.catchUp;
  const start = range.type === "outline" ? skip(node, range) : { skipped: null, tip: node.core.tip };
  if ("code" in start) return start;
  const { skipped } = start;
  const blocks: Assembled[] = [];
  let { tip } = start;
  let set: ValidatorSet | null = null;
  for (const { header, body } of blocksOf(range)) {
    const error = validateHeader(header, tip, table) ?? validateSize(body, header.txCount, table.params.maxBlockBytes);
    if (error !== undefined) return error;
    const txIds = txIdsOf(table.networkId, body);
    // Only the last block of a range may change the validator set (P30). This node verifies only the last block's
    // certificate, so all blocks in the range must have been finalized by the same validator set.
    if (set !== null)
      return reject("wrong-set", `got block ${header.height} in a range that ends where the set changes`);
    if (header.seatsAfter !== table.setHash) {
      set = pendingChange(table, header.height, body[0])?.set ?? null;
      if (set === null || !namesSet(table.networkId, header, set))
        return reject(
          "wrong-set",
          `got set ${header.seatsAfter} after block ${header.height}, which does not lead to it`,
        );
    }
    const blockId = blockIdOf(header);
    const foreign = validateAncestry(ancestry, header.height, blockId);
    if (foreign !== undefined) return foreign;
    blocks.push({ blockId, header, txIds, body });
    tip = tipOf(header, blockId);
  }
  const ids = idsIn({ skipped, blocks });
  const repeated = repeatedIn(ids, node.log.range.size, windowStarts(node, { skipped, blocks }));
  if (repeated !== undefined)
    return reject("duplicate-transaction", `got transaction ${repeated} twice in one ${range.type}`);
  // Check the transaction IDs against the Merkle root in the last header only. That root covers all finalized
  // transactions and their order, so the roots in the earlier headers need no check.
  const grown = growLog(node.log, ids);
  if (grown.root !== tip.logRoot) return reject("bad-log", `got log root ${tip.logRoot}, want ${grown.root}`);
  for (const { header, txIds, body } of blocks) {
    const error = validateNamespaces(header, txIds, body);
    if (error !== undefined) return error;
  }
  return { skipped, blocks, grown, set };
}

/**
 * Validates the skipped part of an outline. For the skipped blocks, an outline has only the transaction IDs.
 *
 * Returns those IDs and a `tip`, which the caller needs to validate the outline's last block. That block's parent was
 * skipped, so `tip` takes the parent's height and ID from the last block's header. This is safe because the node later
 * verifies that header against a finality certificate.
 */
function skip(
  { core: { tip }, sync: { landmark } }: NodeState,
  { from, skipped, last: { header } }: Outline,
): (Pick<Opened, "skipped"> & { tip: Tip }) | Rejection {
  // P34: an outline must not skip the trusted checkpoint (at height `landmark`), because this node must compare that
  // block's ID with the trusted ID. Otherwise former validators could serve a chain in which they were never replaced.
  if (from <= landmark && landmark < header.height)
    return reject("wrong-chain", `got an outline that skips the checkpoint at height ${landmark}`);
  const error = validateLogPart(skipped, from, header.height);
  if (error !== undefined) return error;
  if (header.height === from) return { skipped: null, tip };
  const logSize = tip.logSize + skipped.ids.length;
  return { skipped, tip: { ...tip, height: header.height - 1, id: header.parentId, logSize } };
}

type Content = Pick<Opened, "skipped" | "blocks">;

const idsIn = ({ skipped, blocks }: Content): TxId[] => [
  ...(skipped?.ids ?? []),
  ...blocks.flatMap(({ txIds }) => txIds),
];

/**
 * P20: returns the start of each transaction's deduplication window, as a log position, in the order of {@link idsIn}.
 * A transaction must not repeat an ID in its window.
 *
 * The window is measured back from the start of the transaction's block. The node cannot verify where a skipped block
 * starts, so in such a block it measures from the transaction itself. That window may start too late, but never too
 * early, so the node never rejects a valid chain.
 */
function windowStarts({ table: { params } }: NodeState, { skipped, blocks }: Content): number[] {
  const startOf = ({ header }: Assembled): number => header.logSize - header.txCount;
  const ids = skipped?.ids ?? [];
  const first = startOf(present(blocks[0], "the first block of a range")) - ids.length;
  return [
    ...ids.map((_, i) => windowStart(params, first + i)),
    ...blocks.flatMap((block) => block.txIds.map(() => windowStart(params, startOf(block)))),
  ];
}

/**
 * Returns an ID that occurs twice in `ids` within one deduplication window, if there is one.
 * @param first the log position of `ids[0]`
 * @param starts for each ID, the log position at which its window starts
 */
function repeatedIn(ids: readonly TxId[], first: number, starts: readonly number[]): TxId | undefined {
  const newest = new Map<TxId, number>();
  return ids.find((id, i) => {
    const earlier = newest.get(id) ?? -1;
    newest.set(id, first + i);
    return earlier >= (starts[i] ?? 0);
  });
}

function validateSize(body: Assembled["body"], count: number, bytesMax: number): Rejection | undefined {
  if (body.length !== count) return reject("bad-body", `got ${body.length} transactions, want ${count}`);
  const bytes = body.reduce((sum, tx) => sum + encodedTxBytes(tx), 0);
  if (bytes <= bytesMax) return undefined;
  return reject("block-too-large", `got ${bytes} bytes of transactions, want at most ${bytesMax}`);
}

const applyingNow = ({ catchUp }: NodeState, { peer, from }: RangeId): Applying | null =>
  catchUp.applying !== null && catchUp.applying.peer === peer && catchUp.applying.range.from === from
    ? catchUp.applying
    : null;

export function onRangeVerified(context: Context, about: RangeId, valid: boolean): void {
  if (about.from === ANCHOR_CHECK) return onAnchorVerified(context, valid);
  const { newest } = context.node.catchUp;
  if (newest?.peer === about.peer && newest.from === about.from) return onNewestVerified(context, newest, valid);
  const applying = applyingNow(context.node, about);
  if (applying === null) return;
  if (!valid)
    return refuse(context, applying.peer, reject("bad-signature", "got a range whose certificate does not verify"));
  // `pumpSync` stores the range once all checks have passed. It runs after every input (features.ts).
  applying.verified = true;
}

export function onRangeLookedUp(
  context: Context,
  about: RangeId,
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): void {
  const applying = applyingNow(context.node, about);
  if (applying === null) return;
  // Treat a transaction as a duplicate only if the store lookup found it in a block before this range. Consensus may
  // have finalized some of the range's own blocks meanwhile, and the lookup then finds those transactions too.
  const starts = windowStarts(context.node, applying);
  const at = places.findIndex(
    (place, i) => place !== null && place.height < about.from && place.index >= (starts[i] ?? 0),
  );
  if (at >= 0)
    return refuse(context, applying.peer, reject("duplicate-transaction", `got transaction ${ids[at]} again`));
  applying.unrepeated = true;
}

/** Stores the range as final once the signature check and the duplicate lookup have both passed. */
function finish(context: Context, applying: Applying): void {
  const { node } = context;
  if (!applying.verified || !applying.unrepeated) return;
  node.catchUp.applying = null;
  // Consensus may have finalized the range's first block while the range was being validated. The remaining blocks are
  // still useful, so hand the range back to sync.
  const { peer, range } = applying;
  if (range.from !== node.core.tip.height + 1) {
    node.sync.ranges.set(range.from, { peer, range });
    return pumpSync(context);
  }
  const { skipped, blocks, grown, set } = applying;
  // Drop each certificate that names the wrong block. Only the last block's certificate has been verified, so
  // `writeFinal` stores the other certificates as unverified.
  const certificates = blocksOf(applying.range).map(({ certificate }, i) =>
    certificate?.blockId === blocks[i]?.blockId ? certificate : null,
  );
  const last = present(certificates.at(-1), "the certificate of a verified range");
  // P43: a revival (the restart of a stuck network) can abandon a branch of the chain. If these blocks are on such a
  // branch, stop syncing from the peer. Do not report the peer as faulty, because that would close the connection. The
  // peer needs the connection to learn that its branch was abandoned.
  if (isGivenUp(node.core, last)) {
    ban(node.sync, peer);
    return pumpSync(context);
  }
  const { trial } = node.joining;
  if (trial !== null) trial.bytes += bodyBytes(blocks);
  writeFinal(context, { skipped, blocks, grown, synced: true, set }, last, certificates);
}

/** Reports the peer as faulty, bans the peer from sync, and asks another peer at once. */
function refuse(context: Context, peer: PeerId, rejection: Rejection): void {
  context.node.catchUp.applying = null;
  ban(context.node.sync, peer);
  context.out.push({ type: "blame", peer, rejection });
  pumpSync(context);
}
