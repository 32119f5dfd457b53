/**
 * P7, P8, P38: what sealed transactions add to proposing and attesting: how many envelopes a proposer takes, when it waits
 * for answers, when it proposes a change of the set, and when a validator withholds its attestation.
 */

import { doubled } from "@/lib/base/doubled";
import { ANSWER_HEIGHTS_MAX, isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import { pendingChange } from "@/lib/protocol/chain/seatChange";
import { answerIn } from "@/lib/protocol/envelope/answer";
import { type Assembled, assembled } from "@/lib/protocol/gossip/assembly";
import { answerQueues, type Pooled, pooledTx } from "@/lib/protocol/mempool/pool";
import { hasAnswered } from "@/lib/validator/machine/state/answeringState";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import type { Build, NodeState } from "@/lib/validator/machine/state/state";

/** A proposer with an answer that is this many heights late takes no envelopes, so that answers catch up. */
const LATE_HEIGHTS = 32;
/**
 * A validator attests no new block while it has not signed an answer that is more than this many heights late. The chain
 * thus cannot outrun the f + 1 honest validators of a quorum, and their answers have the remaining heights to become final.
 */
const OVERDUE_HEIGHTS = ANSWER_HEIGHTS_MAX / 2;
/** The longest wait for answers, as a part of `roundMs`. */
const WAIT_SHARE = 1 / 8;
/** The heights that a proposer lets pass after its first failed attempt to change the set, and after later ones at most. */
const PAUSE_HEIGHTS = { first: 4, max: 64 } as const;

/**
 * How many envelopes a proposer takes. It takes none while a change of the set is pending, and fewer while it is behind
 * with its own answers. A flood then waits in the mempool, where it does not use up the heights for answering.
 */
export function envelopesInBlock(node: NodeState, height: Height): number {
  const { sealedMax = 0 } = node.table.params;
  const { owed, signed } = node.answering;
  if (sealedMax === 0 || isChangePending(node, height)) return 0;
  const oldest = Math.min(...owed.keys(), ...Array.from(signed.values(), (answer) => answer.height));
  if (height - oldest > LATE_HEIGHTS) return 0;
  const backlog = [...owed.values()].reduce((sum, { txIds }) => sum + txIds.length, 0);
  return Math.max(0, Math.min(sealedMax, 2 * sealedMax - backlog));
}

export const isChangePending = ({ table, pool, blocks }: NodeState, height: Height): boolean =>
  [...blocks.changes].some(
    ([id, verdict]) => verdict === "valid" && pendingChange(table, height, pooledTx(pool, id)) !== null,
  );

/**
 * True if the proposer waits briefly for the answers that open the previous block, which saves their readers a whole
 * height. It never waits if the block has a transaction that is neither an envelope nor an answer, and never for longer
 * than it would with an empty mempool.
 */
export function awaitsAnswers({ node, now, out }: Context, build: Build, taken: readonly Pooled[]): boolean {
  const { table, answering, core } = node;
  const { params } = table;
  if (roundInEra(build.round) > 0 || (answering.owed.size === 0 && answering.signed.size === 0)) return false;
  const waitMs = params.clearingMs + Math.min(params.idleMs, WAIT_SHARE * params.roundMs);
  const leftMs = Math.ceil(core.current.enteredAtMs + waitMs - now.monotonicMs);
  // A pending change of the set is no reason to hurry: it must wait for this validator's answers anyway.
  const others = withoutChanges(node, taken, build.height);
  if (leftMs <= 0 || !others.every(({ tx }) => isEnvelope(params, tx) || isAnswer(params, tx))) return false;
  // Empty blocks in quick succession would use up the heights in which the owed answers count.
  if (!lacksAnswers(node) && !(others.length === 0 && answering.isWorking)) return false;
  node.blocks.gathering = build;
  answering.isAwaited = true;
  out.push({ type: "schedule", timer: { type: "gather" }, delayMs: leftMs });
  return true;
}

/** True if the tip needs answers, and the mempool holds those of at most f validators. */
function lacksAnswers({ answering: { owed, signed }, core: { tip }, pool, table }: NodeState): boolean {
  if (!owed.has(tip.height) && ![...signed.values()].some(({ height }) => height === tip.height)) return false;
  const answered = answerQueues(pool).filter((queue) => {
    const newest = [...queue.values()].at(-1);
    return newest !== undefined && answerIn(newest.tx)?.height === tip.height;
  });
  return answered.length <= table.f;
}

/**
 * True if the proposer must keep a pending change of the set for a later block. Once its own answers are final, those of
 * the other validators have probably arrived too. If they have not, the round fails. Later rounds of that height then
 * leave the change out, and this proposer doubles its pause before the next attempt.
 */
export function defersChange(node: NodeState, height: Height): boolean {
  const { table, answering, core } = node;
  if (!table.params.sealedMax) return false;
  if (!isChangePending(node, height)) {
    answering.retry = null;
    return false;
  }
  const hasFailed = [...core.current.blocks.values()].some(
    ({ header }) => header !== null && header.seatsAfter !== table.setHash,
  );
  if (hasFailed || !hasAnswered(answering) || height < (answering.retry?.from ?? 0)) return true;
  const pause = answering.retry?.pause ?? PAUSE_HEIGHTS.first;
  answering.retry = { from: height + pause, pause: doubled(pause, PAUSE_HEIGHTS.max) };
  return false;
}

/** Leaves out every change that may be valid, because it would take effect in the first place, and be lost in any other. */
export const withoutChanges = ({ table, blocks }: NodeState, taken: readonly Pooled[], height: Height): Pooled[] =>
  taken.filter(({ id, tx }) => blocks.changes.get(id) === "invalid" || pendingChange(table, height, tx) === null);

/** Runs after every input: tells the consensus core which valid blocks this validator's answers allow it to attest. */
export function clearBlocks(context: Context): void {
  const { node } = context;
  if (!node.table.params.sealedMax) return;
  for (const [blockId, { verdict, isAnswered }] of node.core.current.blocks) {
    const block = verdict === "valid" && !isAnswered ? assembled(node.blocks.assembly, blockId) : null;
    if (block !== null && mayAttest(node, block)) feed(context, { type: "answered", blockId });
  }
}

/** A faulty proposer ignores {@link envelopesInBlock}, so the attesters enforce what that limit is for. */
function mayAttest(node: NodeState, { header, txIds, body }: Assembled): boolean {
  const { table, answering } = node;
  if (header.seatsAfter !== table.setHash) return hasAnswered(answering, txIds);
  if (header.height - Math.min(...answering.owed.keys()) > OVERDUE_HEIGHTS) return false;
  // Later rounds are exempt, because their honest proposers may not know the change.
  return (
    roundInEra(header.round) > 0 ||
    !isChangePending(node, header.height) ||
    !body.some((tx) => isEnvelope(table.params, tx))
  );
}
