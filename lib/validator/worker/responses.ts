/** Answers the page's questions from the store and the running validator. */

import { unreachable } from "@/lib/base/assert";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { roundInEra } from "@/lib/protocol/chain/era";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { BlockId, Seat, TxId } from "@/lib/protocol/chain/ids";
import { moveBytes, type UnsignedMove } from "@/lib/protocol/chain/move";
import { windowStart } from "@/lib/protocol/chain/params";
import { isOwn, poolBytes, pooledTx, poolSize } from "@/lib/protocol/mempool/pool";
import { wireOf } from "@/lib/protocol/wire/codec";
import { RANGE_BLOCKS_MAX, RANGE_BYTES } from "@/lib/protocol/wire/limits";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import type { TxStatus } from "@/lib/trace/trace";
import type { FaultInjector } from "@/lib/validator/faults/faultInjector";
import { withSigners } from "@/lib/validator/machine/evidence";
import { canVoteUnseated, handoverObstacle } from "@/lib/validator/machine/execution/bridgeHandover";
import { FEATURES } from "@/lib/validator/machine/features";
import { EXPIRED } from "@/lib/validator/machine/mempool/window";
import { acceptedSize, isStranded, STRANDED } from "@/lib/validator/machine/state/logRoom";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { isUnsendable, UNSENDABLE } from "@/lib/validator/machine/state/submitters";
import { withUnstored } from "@/lib/validator/machine/state/unstored";
import { whyNotPruning } from "@/lib/validator/machine/sync/prune";
import type { Duties } from "@/lib/validator/port/port";
import { EVENTS_PER_RESPONSE_MAX, type NodeResponse, type Question } from "@/lib/validator/port/port";
import type { Tracer } from "@/lib/validator/recording/tracer";
import { contentOf } from "@/lib/validator/runtime/content";
import { keptStart } from "@/lib/validator/runtime/keptStart";
import { blockDetail, consistencyProof, inclusionBundle, placeOf, seatSteps } from "@/lib/validator/runtime/proofs";
import { receiptOf } from "@/lib/validator/runtime/receipt";
import type { Runner } from "@/lib/validator/runtime/runner";
import { isUnreadable } from "@/lib/validator/storage/readable";
import type { Store } from "@/lib/validator/storage/store";
import type { Opened } from "./identity";
import type { Instruments } from "./instruments";
import { takeRequest } from "./requests";

export interface Responder {
  readonly runner: Runner;
  readonly tracer: Pick<Tracer, "events" | "base" | "view">;
  readonly injector: Pick<FaultInjector, "inject" | "heal"> | undefined;
  readonly writeRecording?: Instruments["writeRecording"] | undefined;
  readonly keys?: Opened["keys"];
}

const error = (code: string, detail: string): NodeResponse => ({ type: "error", code, detail });

/** @param responder null before the table has started */
export async function respondTo(question: Question, responder: Responder | null): Promise<NodeResponse> {
  if (responder === null) return error("not-started", "this call is not available before the table has started");
  const { node } = responder.runner;
  const { kept } = node;
  // Reading the view applies all waiting events, which a submission need not pay for.
  const halt = ABOUT_BLOCKS.has(question.type) ? responder.tracer.view.halt : null;
  if (halt !== null && isOnLostBranch(halt)) return error("lost-branch", lostBranchText(halt.height));
  try {
    if (lowestHeightOf(question) < kept.height) return pruned(node);
    const response = await respondFrom(question, responder);
    return isLost(node, question, response) ? pruned(node) : response;
  } catch (thrown) {
    // P22: the validator may have pruned a record between two reads for this response.
    if (node.kept !== kept) return respondTo(question, responder);
    // A damaged record fails this response only; the validator goes on.
    if (isUnreadable(thrown)) return error("storage-failed", String(thrown));
    throw thrown;
  }
}

/** P43: a node on a lost branch does not know where that branch begins, so it presents none of its blocks as final. */
const ABOUT_BLOCKS: ReadonlySet<Question["type"]> = new Set([
  "transaction",
  "block",
  "blocks",
  "keptStart",
  "proof",
  "receipt",
  "consistency",
  "seatSteps",
]);

const pruned = ({ kept: { height } }: NodeState): NodeResponse => ({
  type: "error",
  code: "pruned",
  detail: `this validator has only the blocks from height ${height} on: ask a gateway with a full archive`,
  first: height,
});

/** The lowest height whose block a question needs; infinity if it names none. Height 0 has no block. */
function lowestHeightOf(question: Question): number {
  if (question.type === "block") return question.height || Number.POSITIVE_INFINITY;
  if (question.type === "blocks") return question.from || Number.POSITIVE_INFINITY;
  if (question.type === "consistency") return question.first || question.second || Number.POSITIVE_INFINITY;
  return Number.POSITIVE_INFINITY;
}

/** True if the validator has no proof of a transaction that is not pending, and so may be in a pruned block. */
function isLost({ kept, pool }: NodeState, question: Question, response: NodeResponse): boolean {
  const isEmpty = (response.type === "proof" && !response.proof) || (response.type === "receipt" && !response.receipt);
  return isEmpty && kept.logIndex > 0 && "txId" in question && pooledTx(pool, question.txId) === undefined;
}

async function respondFrom(question: Question, responder: Responder): Promise<NodeResponse> {
  const { runner, tracer, injector } = responder;
  const { whole: store } = runner;
  switch (question.type) {
    case "submit": {
      const response = await runner.submit(question, question.retryFrom);
      if (!response.ok) return error(response.rejection.code, response.rejection.detail);
      return { type: "submit", txId: response.id, duplicate: response.duplicate };
    }
    case "submitAll":
      return { type: "submitAll", results: await runner.submitAll(question.txs, question) };
    case "signMove":
      return signMove(responder, question.move);
    case "withdraw":
      runner.withdraw(question.request);
      return { type: "withdraw" };
    case "transaction":
      return { type: "transaction", status: withFirst(runner.node, await statusOf(runner.node, store, question.txId)) };
    case "content":
      return { type: "content", content: await contentOf(runner.node, store, question.txId) };
    case "block":
      return { type: "block", block: await blockDetail(store, question.height) };
    case "blocks":
      return { type: "blocks", blocks: await store.blocks(question.from, countOf(question), RANGE_BYTES) };
    case "keptStart":
      return { type: "keptStart", start: await keptStart(store, runner.node.sets) };
    case "proof": {
      const tip = await store.block(runner.node.core.tip.height);
      const proof = tip === null ? null : await inclusionBundle(store, runner.node.signedGenesis, question.txId, tip);
      return { type: "proof", proof };
    }
    case "receipt":
      return {
        type: "receipt",
        receipt: await receiptOf(store, runner.messageVerifier, runner.node, question.txId),
      };
    case "pool": {
      const { pool } = runner.node;
      return { type: "pool", transactions: poolSize(pool), bytes: poolBytes(pool), own: acceptedSize(runner.node) };
    }
    case "duties":
      return { type: "duties", ...dutiesOf(runner.node) };
    case "view":
      return { type: "view", view: tracer.view };
    case "bind":
      return { type: "bind", binding: await runner.executor.bind(question.address) };
    case "bridgeKey":
      return { type: "bridgeKey", secret: runner.executor.bridgeKey() };
    case "pooledEnvelopes":
      return { type: "pooledEnvelopes", txIds: question.txIds.filter((id) => isPooledEnvelope(runner.node, id)) };
    case "consistency": {
      const proof = await consistencyProof(store, question.first, question.second);
      return proof.ok ? { type: "consistency", proof: proof.value } : error("unknown-height", proof.error);
    }
    case "trace":
      return {
        type: "trace",
        events: tracer.events.filter(({ seq }) => seq >= question.fromSeq).slice(0, EVENTS_PER_RESPONSE_MAX),
        base: tracer.base,
      };
    case "recording": {
      const recording = runner.recorder?.recording() ?? null;
      const lines = recording === null ? [] : [...(responder.writeRecording?.(recording) ?? [])];
      return { type: "recording", lines, until: tracer.view.seq };
    }
    case "bytes": {
      const message = runner.recorder?.messageOf(question.seq) ?? null;
      return { type: "bytes", bytes: message === null ? null : wireOf(runner.node.table).encode(message) };
    }
    case "evidence":
      return { type: "evidence", evidence: withSigners(runner.node, (await store.boot()).evidence) };
    case "seatSteps":
      return { type: "seatSteps", steps: await seatSteps(store, runner.node.sets, question.from) };
    case "request":
    case "retract":
      return takeRequest(runner, question);
    case "inject":
      return inject(responder, question);
    case "heal": {
      const healed = injector?.heal(question.fault) ?? 0;
      runner.wake(); // So that the healed seat takes part at once.
      return { type: "heal", healed };
    }
    default:
      return unreachable(question);
  }
}

function inject(
  { runner, injector }: Responder,
  { fault, forMs }: Extract<Question, { type: "inject" }>,
): NodeResponse {
  if (injector === undefined) return error("not-practice", "got a fault for an app's validator, which has none");
  runner.exitIdle(); // So that the fault has an effect at once.
  const injected = injector.inject(fault, forMs);
  return injected.ok ? { type: "inject", active: injected.value } : error(injected.error.code, injected.error.detail);
}

/** The worker builds the signed bytes itself, so that the page cannot have a vote signed. */
async function signMove({ runner: { node }, keys }: Responder, move: UnsignedMove): Promise<NodeResponse> {
  if (!keys || node.signingKey === null || seatOf(node.table, node.signingKey) === null)
    return error("no-seat", "this tab has no seat, so it cannot send a move");
  const signature = await keys.signing.sign(moveBytes(node.table.networkId, move));
  return { type: "signMove", move: { ...move, author: node.signingKey, signature } };
}

/** An unknown transaction may be in a pruned block. This is no error, because clients poll for those that have not arrived yet. */
const withFirst = ({ kept }: NodeState, status: TxStatus) =>
  status.type === "unknown" && kept.logIndex > 0 ? { ...status, first: kept.height } : status;

function isPooledEnvelope({ pool, table }: NodeState, txId: TxId): boolean {
  const tx = pooledTx(pool, txId);
  return tx !== undefined && isEnvelope(table.params, tx);
}

const countOf = ({ count = RANGE_BLOCKS_MAX }: Extract<Question, { type: "blocks" }>): number =>
  Math.min(count, RANGE_BLOCKS_MAX);

/**
 * Pooled, proposed, attested or final, as this validator knows it (P19). A proposal lists only IDs, so a transaction is
 * unknown until its bytes are in the mempool here: the proposer may have the only copy.
 */
async function statusOf(node: NodeState, store: Store, txId: TxId): Promise<TxStatus> {
  const stored = await placeOf(store, txId);
  // A final transaction leaves the mempool before its block is stored (P12).
  const [place = null] = withUnstored(node.finalized.unstored, [txId], [stored]);
  // A transaction that is final only below the window can be pending again (P20).
  if (pooledTx(node.pool, txId) === undefined) {
    if (place !== null) return { type: "final", ...place };
    return node.mempool.expired.has(txId) ? EXPIRED : { type: "unknown" };
  }
  if (place !== null && place.index >= windowStart(node.table.params, node.log.range.size))
    return { type: "final", ...place };
  if (isStranded(node, txId)) return STRANDED;
  if (isUnsendable(node, txId)) return UNSENDABLE;
  const { height, rounds } = node.core.current;
  const inBlock = (blockId: BlockId) => node.blocks.assembly.blocks.get(blockId)?.position.has(txId) ?? false;
  for (const [round, { attestCertificate }] of rounds)
    if (attestCertificate !== null && inBlock(attestCertificate.blockId))
      return { type: "attested", height, round: roundInEra(round) };
  for (const [round, { received }] of rounds)
    if (received !== null && inBlock(received.proposal.blockId))
      return { type: "proposed", height, round: roundInEra(round) };
  return { type: "pooled", own: isOwn(node.pool, txId) };
}

/** Reads from the validator's state what a health check or an operator needs and the view does not have. */
export function dutiesOf(node: NodeState): Duties {
  const { answering, core, sets, signingKey, table } = node;
  const signed = Array.from(answering.signed.values(), ({ height }) => height);
  const open = [...answering.owed.keys(), ...answering.unseen, ...signed];
  const hadSeat = sets.some(({ seats }) => seats.some((validator) => validator.signingKey === signingKey));
  const isReplaced = signingKey !== null && hadSeat && seatOf(table, signingKey) === null;
  const leaver = node.seating.leaving === null ? null : core.seat;
  return {
    answersLateBlocks: open.reduce((most, height) => Math.max(most, core.tip.height - height), 0),
    isReplaced,
    accused: [...node.accused.keys()].flatMap((key) => seatOf(table, key) ?? []),
    // A former validator that is shut out has no vote to give, and may never see the handover.
    handover:
      isReplaced && !canVoteUnseated(node.table.params, signingKey) ? undefined : handoverObstacle(node, leaver),
    waits: [...whyNotPruning({ node, features: FEATURES }), ...(core.seat === null ? [] : seatWaits(node, leaver))],
  };
}

const seatWaits = (node: NodeState, leaver: Seat | null): string[] =>
  FEATURES.flatMap(({ obstacleTo }) => obstacleTo?.(node, leaver) ?? []).map(
    ({ reason }) => `Changes of the seats wait: ${reason}.`,
  );
