/** Builds, downloads and validates the blocks of the height being decided (P7, P8, P20). */

import { present } from "@/lib/base/assert";
import { type Bytes, equalBytes, fromHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { validateCheckpoint } from "@/lib/protocol/chain/checkpoint";
import { committerOf } from "@/lib/protocol/chain/delegation";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height, TxId } from "@/lib/protocol/chain/ids";
import { proposalLimit } from "@/lib/protocol/chain/logCapacity";
import { extensionOf } from "@/lib/protocol/chain/namespaces";
import { windowStart } from "@/lib/protocol/chain/params";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { pendingChange } from "@/lib/protocol/chain/seatChange";
import { nextSeed, vrfAlpha } from "@/lib/protocol/chain/seed";
import { provesParams, stamped } from "@/lib/protocol/chain/stamp";
import { encodedTxBytes, type Transaction } from "@/lib/protocol/chain/transaction";
import { setHashOf } from "@/lib/protocol/chain/validatorSet";
import {
  validateBody,
  validateBytes,
  validateDraw,
  validateEnvelopes,
  validateHeader,
  validateIds,
} from "@/lib/protocol/chain/validity";
import type { CheckBlock } from "@/lib/protocol/consensus/effect";
import type { BuiltBlock } from "@/lib/protocol/consensus/input";
import { type Assembling, abandon, begin, bodyIn, supply } from "@/lib/protocol/gossip/assembly";
import { got, need, want } from "@/lib/protocol/gossip/fetcher";
import { createSentLog, noteSent, takeRequest } from "@/lib/protocol/gossip/sentLog";
import { heldTx } from "@/lib/protocol/mempool/early";
import { type Pooled, pooledTx, poolSize } from "@/lib/protocol/mempool/pool";
import { takeFromPool } from "@/lib/protocol/mempool/selection";
import {
  awaitsAnswers,
  defersChange,
  envelopesInBlock,
  withoutChanges,
} from "@/lib/validator/machine/sealing/rules/proposing";
import { bytesNow, txsNow } from "@/lib/validator/machine/state/blockSize";
import { type Context, feed, seatedPeers, sendTo } from "@/lib/validator/machine/state/context";
import { hasWindow } from "@/lib/validator/machine/state/joinState";
import { growLog } from "@/lib/validator/machine/state/log";
import { proposalDelayMs } from "@/lib/validator/machine/state/pacing";
import { judgeChange } from "@/lib/validator/machine/state/sets";
import type { Build } from "@/lib/validator/machine/state/state";
import type { TxPlace } from "@/lib/validator/records/blocks";
import { awaitsVerdicts } from "./changes";

/**
 * P7: waits briefly for more transactions, and then builds a block. Builds at once if the mempool can already fill a
 * block. The wait grows with the CPU load (state/pacing.ts), and is measured from the start of the round.
 */
export function gatherBlock(context: Context, build: Build): void {
  const { node, now, out } = context;
  node.answering.isAwaited = false;
  const wholeMs = proposalDelayMs(node);
  const leftMs = Math.ceil(Math.min(wholeMs, node.core.current.enteredAtMs + wholeMs - now.monotonicMs));
  const isFull = poolSize(node.pool) >= txsNow(node);
  if (leftMs <= 0 || isFull) return buildBlock(context, build);
  node.blocks.gathering = build;
  out.push({ type: "schedule", timer: { type: "gather" }, delayMs: leftMs });
}

/**
 * P7: builds a new block. The mempool has one queue (lane) per sender, and the queues take turns to supply
 * transactions.
 */
export function buildBlock(context: Context, build: Build): void {
  const { node } = context;
  if (!hasWindow(node)) return;
  const { height, round, commitment, wallMs } = build;
  const { tip } = node.core;
  const { params } = node.table;
  const txs = Math.min(txsNow(node), proposalLimit(node.table) - tip.logSize);
  const capped = params.sealedMax
    ? { max: envelopesInBlock(node, height), has: (tx: Transaction) => isEnvelope(params, tx) }
    : undefined;
  const taken = takeFromPool(node.pool, { txs, bytes: bytesNow(node), capped }, height);
  if (awaitsVerdicts(context, taken, height)) {
    node.blocks.gathering = build;
    return;
  }
  if (awaitsAnswers(context, build, taken)) return;
  const { txIds, set } = defersChange(node, height)
    ? { txIds: withoutChanges(node, taken, height).map(({ id }) => id), set: null }
    : withChange(context, taken, height);
  const grown = growLog(node.log, txIds);
  const { version, ...extension } = extensionOf(
    node.table,
    txIds,
    txIds.map((id) => present(pooledTx(node.pool, id), "a transaction of an own block")),
    set === null ? node.table.setHash : setHashOf(node.table.networkId, set),
  );
  // The fields are in the decoder's order, so that a header has the same JSON whether it was built or received.
  const header: Header = {
    ...(version && { version }),
    height,
    round,
    parentId: tip.id,
    timestampMs: Math.max(wallMs, tip.timestampMs + 1), // P15
    proposer: node.core.seat as number,
    commitmentProof: commitment.proof,
    seedAfter: stamped(nextSeed(tip.seed, commitment.beta), set?.params),
    txCount: txIds.length,
    logSize: grown.log.range.size,
    logRoot: grown.root,
    ...extension,
  };
  const blockId = blockIdOf(header);
  begin(node.blocks.assembly, blockId, { header, txIds }, (id) => pooledTx(node.pool, id));
  node.blocks.examined.set(blockId, { parentId: tip.id, grown, draw: null, repeats: null, holders: [] });
  feed(context, { type: "built", height, round, block: { blockId, header, txIds } });
}

/**
 * Resumes building a proposal that was waiting for more transactions, for signature checks, or for answers (the
 * validators' decryption shares for encrypted transactions). Does nothing if the proposal's round has ended.
 */
export function resumeBuild(context: Context): void {
  const { node, now } = context;
  const { height, round } = node.core.current;
  const build = node.blocks.gathering;
  node.blocks.gathering = null;
  node.answering.isAwaited = false;
  if (build?.height === height && build.round === round) buildBlock(context, { ...build, wallMs: now.wallMs });
}

/** P29: puts a verified validator set change first in the block. A change takes effect only in the first position. */
function withChange(context: Context, taken: readonly Pooled[], height: Height) {
  const { node } = context;
  const txIds = taken.map(({ id }) => id);
  const hasRoom = node.core.tip.logSize < node.table.params.maxLogSize;
  for (const [id, verdict] of hasRoom ? node.blocks.changes : []) {
    const change = verdict === "valid" ? pendingChange(node.table, height, pooledTx(node.pool, id)) : null;
    if (change === null) continue;
    // Make room for the set change, because the block may already be full. If the change is not in `taken`, it replaces
    // the last transaction. Then drop transactions from the end until the block fits in `maxBlockBytes`.
    const kept = taken.filter((other) => other.id !== id);
    if (kept.length === taken.length) kept.pop();
    const changeBytes = encodedTxBytes(present(pooledTx(node.pool, id), "a pending change"));
    let bytes = kept.reduce((sum, other) => sum + other.bytes, changeBytes);
    while (bytes > node.table.params.maxBlockBytes && kept.length > 0) bytes -= kept.pop()?.bytes ?? 0;
    return { txIds: [id, ...kept.map((other) => other.id)], set: change.set };
  }
  return { txIds, set: null };
}

/** Downloads the missing parts of a block from the peers that are expected to hold the block, and then validates it. */
export function fetchBlock(context: Context, { blockId, header, txIds, holders }: CheckBlock): void {
  const { node } = context;
  if (!hasWindow(node)) return;
  const from = seatedPeers(context, (seat) => holders.includes(seat));
  if (header !== null && txIds !== null && take(context, { blockId, header, txIds }, from)) return;
  begin(node.blocks.assembly, blockId, null, () => undefined);
  want(node.blocks.wants, blockId, from, true);
  node.wantsChanged = true;
}

/**
 * Responds to `wantBlock` with the block's header and transaction IDs, unless an earlier response may still be in
 * transit to this peer.
 */
export function onWantBlock(context: Context, from: PeerId, blockId: BlockId): void {
  const { node, now } = context;
  const [block, peer] = [node.blocks.assembly.blocks.get(blockId) ?? node.finalized.last, node.peers.get(from)];
  if (block?.blockId !== blockId || block.header === null || peer === undefined) return;
  peer.sent ??= createSentLog();
  if (!takeRequest(peer.sent, blockId, now.monotonicMs, () => false)) return;
  noteSent(peer.sent, blockId, null, ID_BYTES * block.txIds.length, now.monotonicMs);
  sendTo(context, [from], { type: "block", header: block.header, txIds: block.txIds });
}

const ID_BYTES = 32;

/** Handles a peer's response to `wantBlock`: the block's header and transaction IDs. */
export function onBlockContent(context: Context, from: PeerId, header: Header, txIds: readonly TxId[]): void {
  const blockId = blockIdOf(header);
  if (context.node.blocks.assembly.blocks.get(blockId)?.header !== null) return;
  const error =
    validateIds(header, txIds) ??
    (take(context, { blockId, header, txIds }, [from])
      ? undefined
      : reject("bad-log", `got transaction ids that do not lead to the log root of block ${blockId}`));
  // Blame the peer that sent the response, but do not reject the block, which may be valid. The request stays open and
  // goes to the next peer.
  if (error !== undefined) context.out.push({ type: "blame", peer: from, rejection: error });
}

/**
 * Validates a block's header and transaction IDs before any transaction is downloaded (P8). Returns false if the IDs do
 * not match the header's Merkle root (`logRoot`). A mismatch does not make the block invalid: the proposer signs only
 * the header (P7), so the peer that relayed the IDs may have altered them.
 */
function take(context: Context, block: BuiltBlock, holders: readonly PeerId[]): boolean {
  const { node, out } = context;
  const { blockId, header, txIds } = block;
  const { tip } = node.core;
  if (node.blocks.examined.get(blockId)?.parentId === tip.id) {
    proceed(context, blockId);
    return true;
  }
  const draw =
    validateHeader(header, tip, node.table) ??
    validateCheckpoint(node.checkpoint, header.height, blockId) ??
    judgeDraw(context, block);
  const isBad = draw !== undefined && draw !== null;
  const grown = isBad ? null : growLog(node.log, txIds);
  if (grown !== null && grown.root !== header.logRoot) return false;
  got(node.blocks.wants, blockId);
  if (isBad) {
    feed(context, { type: "blockChecked", blockId, parentId: tip.id, header, txIds, fault: draw });
    return true;
  }
  begin(
    node.blocks.assembly,
    blockId,
    block,
    (id) => pooledTx(node.pool, id) ?? heldTx(node.mempool.early, id) ?? bodyIn(node.blocks.assembly, id),
  );
  const repeats = txIds.length === 0 ? null : undefined;
  node.blocks.examined.set(blockId, { parentId: tip.id, grown, draw, repeats, holders });
  if (repeats === undefined) out.push({ type: "lookUp", ids: txIds, purpose: { type: "block", blockId } });
  proceed(context, blockId);
  return true;
}

/** Adds a received transaction to every incomplete block that lists the transaction. */
export function supplyBody(context: Context, id: TxId, tx: Transaction): void {
  const { node } = context;
  for (const { blockId } of supply(node.blocks.assembly, id, tx, node.table.params.maxBlockBytes))
    proceed(context, blockId);
}

/**
 * Advances the validation of a block. Once the header and IDs are valid, requests the missing transactions. Once the
 * block is complete or known to be invalid, reports the result to the consensus core.
 */
function proceed(context: Context, blockId: BlockId): void {
  const { node } = context;
  const block = node.blocks.assembly.blocks.get(blockId);
  const examination = node.blocks.examined.get(blockId);
  if (block === undefined || block.header === null || examination === undefined) return;
  // Stop if the node lacks part of the deduplication window, because the duplicate check may then have missed a
  // transaction. This happens if sync has skipped ahead to a recent block during this validation.
  if (!hasWindow(node)) return;
  const { draw, repeats, parentId } = examination;
  if (draw === undefined || (draw === null && repeats === undefined)) return;
  const error = draw ?? repeats ?? validateBytes(block.bytes, node.table) ?? null;
  if (error === null && block.lacking > 0) return fetchBodies(context, block, examination.holders);
  const { header, txIds, body } = block;
  const whole = body as readonly Transaction[];
  const verdict =
    error ??
    validateBody(node.table, header, txIds, whole) ??
    validateEnvelopes(node.table, header, whole) ??
    validateNextSet(context, header, txIds, whole);
  if (verdict === "checking") return;
  // Cancel the requests for the transactions of an invalid block.
  if (verdict !== null) for (const id of abandon(node.blocks.assembly, blockId)) got(node.mempool.wants, id);
  feed(context, { type: "blockChecked", blockId, parentId, header, txIds, fault: verdict });
}

/**
 * P29: checks that the header names the right validator set for the next height. The set changes only if the block's
 * first transaction is a valid change.
 */
function validateNextSet(
  context: Context,
  { height, seatsAfter, seedAfter }: Header,
  [id]: readonly TxId[],
  [first]: readonly Transaction[],
): Rejection | null | "checking" {
  const { networkId, setHash } = context.node.table;
  const judged = id === undefined ? null : judgeChange(context, id, first, height);
  if (judged?.verdict === "checking") return "checking";
  const want = judged?.verdict === "valid" ? setHashOf(networkId, judged.change.set) : setHash;
  if (seatsAfter !== want) return reject("wrong-set", `got set ${seatsAfter} for the next height, want ${want}`);
  return judged?.verdict !== "valid" || provesParams(seedAfter, judged.change.set.params)
    ? null
    : reject("wrong-seed", `got seed ${seedAfter}, want the stamp of the next height's parameters`);
}

/**
 * Records whether the signatures of a validator set change are valid. Then resumes any block validation or proposal
 * that was waiting for this result.
 */
export function onChangeVerified(context: Context, id: TxId, valid: boolean): void {
  const { node } = context;
  if (!node.blocks.changes.has(id)) return;
  node.blocks.changes.set(id, valid ? "valid" : "invalid");
  for (const { blockId, txIds } of node.blocks.assembly.blocks.values()) if (txIds[0] === id) proceed(context, blockId);
  if (![...node.blocks.changes.values()].includes("checking")) resumeBuild(context);
}

function fetchBodies({ node, now }: Context, { txIds, body }: Assembling, holders: readonly PeerId[]): void {
  const there = holders.filter((peer) => node.peers.has(peer));
  for (const [i, id] of txIds.entries())
    if (body[i] === undefined) need(node.mempool.wants, id, there, now.monotonicMs);
  node.wantsChanged = true;
}

/**
 * Checks that the header's VRF proof selects the proposer named in the header. Returns null if the check passes, or a
 * rejection if it fails. Returns undefined if the proof must be verified first, and asks the runtime to verify it. A
 * proof that this validator already received in the round's VRF commitment needs no second verification.
 */
function judgeDraw({ node, out }: Context, { blockId, header }: BuiltBlock): Rejection | null | undefined {
  const { tip, current } = node.core;
  const seen = current.rounds.get(header.round)?.commitment;
  if (seen && equalBytes(seen.proof, header.commitmentProof))
    return validateDraw(header, tip, node.table, seen.beta) ?? null;
  const committer = committerOf(node.table, header.height, header.round);
  const key = fromHex((node.table.validators[committer] as { vrfKey: string }).vrfKey);
  const alpha = vrfAlpha(node.table.networkId, header.height, header.round, tip.seed);
  out.push({ type: "verifyDraw", blockId, check: { key, alpha, proof: header.commitmentProof } });
  return undefined;
}

export function onDrawVerified(context: Context, blockId: BlockId, beta: Bytes | null): void {
  const { node } = context;
  const examination = node.blocks.examined.get(blockId);
  const header = node.blocks.assembly.blocks.get(blockId)?.header;
  if (examination === undefined || !header) return;
  const wrong = reject("bad-vrf", `got a VRF proof that does not verify in block ${blockId.slice(0, 8)}`);
  examination.draw = beta === null ? wrong : (validateDraw(header, node.core.tip, node.table, beta) ?? null);
  proceed(context, blockId);
}

/**
 * P20: handles the result of the duplicate check. Rejects the block if one of its transactions is among the last
 * `dedupWindow` log entries before the block.
 */
export function onRepeatsFound(
  context: Context,
  blockId: BlockId,
  ids: readonly TxId[],
  places: readonly (TxPlace | null)[],
): void {
  const examination = context.node.blocks.examined.get(blockId);
  const header = context.node.blocks.assembly.blocks.get(blockId)?.header;
  if (examination === undefined || !header) return;
  // Count a transaction as a duplicate only if it was finalized at an earlier height. Sync may have stored this very
  // block while the lookup was running, and the block's transactions must not count as duplicates of themselves.
  const start = windowStart(context.node.table.params, header.logSize - header.txCount);
  const at = places.findIndex((place) => place !== null && place.height < header.height && place.index >= start);
  examination.repeats =
    at < 0
      ? null
      : reject(
          "duplicate-transaction",
          `got transaction ${ids[at]} again, it is final at height ${places[at]?.height}`,
        );
  proceed(context, blockId);
}
