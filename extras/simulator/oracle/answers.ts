/**
 * Checks answers (P38) against the oracle's record of what each validator has signed.
 *
 * S24: in the answers' namespace, an honest proposer orders only answers that their seat has signed, to recent blocks, and
 * no more for one block than a validator can need. S19: a validator keeps a block until its own shares and the answers of
 * a quorum are final.
 */

import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import { toHex } from "@/lib/base/bytes";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { type Transaction, txIdsOf } from "@/lib/protocol/chain/transaction";
import type { OpenerBlock } from "@/lib/protocol/envelope/opener";
import { ANSWER_HEIGHTS, ANSWERS, hasEnvelopeTag, sharesOf } from "./envelopes";
import { quorumOf } from "./ownCodec";
import { keyAt, paramsAt, seatAt, sizeAt } from "./setBooks";
import { fail } from "./state";

/** A proposer may know an answer to a block that is this far above its own. */
const AHEAD_HEIGHTS = 16;
const OVERDUE_HEIGHTS = 128;
/** The bytes of an answer's entry, and more than those of its other fields. */
const BYTES = { entry: 65, rest: 200 };

/** @param batch names the answers that count towards one limit */
export function noteSigned(world: World, host: Host, height: Height, txs: readonly Transaction[], batch: string): void {
  const { answers } = world.oracle.envelopes;
  for (const id of txIdsOf(world.table.networkId, txs))
    answers.set(id, { key: host.key, height, batch, isAgain: answers.has(id) });
}

export function notePooled(world: World, host: Host, ids: readonly TxId[]): void {
  const { envelopes } = world.oracle;
  // A host that has not reached the amendment which turns sealing on takes answers as ordinary transactions, unverified.
  if (!paramsAt(world, (host.node?.core.tip.height ?? 0) + 1).sealedMax) return;
  for (const id of ids) if (envelopes.answers.has(id)) envelopes.pooled.add(`${host.index}/${host.incarnation}/${id}`);
}

/**
 * S19: whether the host has no reason to keep a block for its envelopes, and has had none since the height `since`. It has
 * verified all answers of a quorum of correct validators, its own among them, and these are final.
 */
export function hasSeenAnswers(world: World, host: Host, height: Height, since: Height): boolean {
  const { envelopes, final } = world.oracle;
  const isSeen = (id: TxId): boolean =>
    envelopes.pooled.has(`${host.index}/${host.incarnation}/${id}`) && (final.get(id) ?? since + 1) <= since;
  const answers = [...envelopes.answers].filter(([, answer]) => answer.height === height);
  const whole = world.hosts.filter((signer) => {
    const own = answers.filter(([, { key }]) => key === signer.key);
    return isCorrect(signer) && own.length > 0 && own.every(([id]) => isSeen(id));
  });
  // A restart loses the count of the answers that each validator signs for an earlier block.
  if (height <= host.startHeight || !whole.includes(host)) return false;
  return new Set(whole.map(({ key }) => key)).size >= quorumOf(sizeAt(world, height));
}

/** S19: a correct host is about to adopt an anchor. */
export function judgeAnchor(world: World, host: Host, anchor: Height): void {
  const { oracle } = world;
  const tip = host.node?.core.tip.height ?? 0;
  const mayOwe =
    paramsAt(world, tip + 1).sealedMax && seatAt(world, tip + 1, host) >= 0 && oracle.chain.size - tip < ANSWER_HEIGHTS;
  if (mayOwe && host.node?.joining.trial === null)
    fail("S19", `host ${host.index} may owe answers at height ${tip}, but adopts an anchor without trying to sync`);
  // S8: the validator cannot look up its answers below the anchor. It sends those again that it has not seen become final,
  // or has signed again after a restart.
  for (const [id, { key, isAgain }] of oracle.envelopes.answers) {
    const height = oracle.log.heights[oracle.log.newest.get(id) ?? -1] ?? 0;
    if (key === host.key && height > (isAgain ? 0 : tip) && height < anchor) oracle.log.repeatable.add(id);
  }
}

/** S24, for a new final block. */
export function judgeAnswers(world: World, { header, txIds, body }: OpenerBlock): void {
  if (world.config.envelopes === undefined) return;
  const { answers, ordered } = world.oracle.envelopes;
  const proposer = keyAt(world, header.height, header.proposer) ?? 0;
  if ((world.oracle.faulty >> proposer) & 1) return;
  const { sealedMax = 0, maxTxBytes } = paramsAt(world, header.height);
  if (sealedMax === 0) return;
  const max = 2 * Math.ceil(sealedMax / Math.floor((maxTxBytes - BYTES.rest) / BYTES.entry));
  for (const id of txIds.filter((_, at) => body[at]?.namespace === ANSWERS)) {
    const where = `honest host ${proposer} orders ${id} at height ${header.height}`;
    const { height, batch } = answers.get(id) ?? fail("S24", `${where}, which is no signed answer`);
    if (height < header.height - ANSWER_HEIGHTS || height >= header.height + AHEAD_HEIGHTS)
      fail("S24", `${where}, which answers height ${height}`);
    const ids = (ordered.get(`${proposer}/${batch}`) ?? new Set<TxId>()).add(id);
    ordered.set(`${proposer}/${batch}`, ids);
    if (ids.size > max) fail("S24", `${where}, and so more than ${max} answers of one validator to height ${height}`);
  }
}

/** Marks what has happened while a correct host was working on its answers to a height. */
export function markAnswered(world: World, height: Height): void {
  const { chain } = world.oracle;
  if (chain.size < height + OVERDUE_HEIGHTS) return;
  const next = world.oracle.heights.get(chain.size + 1);
  if (chain.size > height + OVERDUE_HEIGHTS) mark(world, "a validator was more than 128 heights late with an answer");
  else if (next?.certified.has("nullify/2"))
    mark(world, "the table waited for a validator that was late with an answer");
}

/** S19: a correct host is about to prune the blocks below a height. */
export function judgePruned(world: World, host: Host, firstKept: Height): void {
  const { blocks, answers } = world.oracle.envelopes;
  const tip = host.node?.core.tip.height ?? 0;
  const from = Math.max(host.disk.kept.height, tip + 1 - ANSWER_HEIGHTS, 1);
  for (const block of blocks.slice(from - 1, firstKept - 1)) {
    const { height } = block.header;
    if (!block.body.some(hasEnvelopeTag) || seatAt(world, height, host) < 0 || isBelowAnchor(world, host, height))
      continue;
    const published = blocks.slice(height).flatMap(({ body }) => body.filter(({ namespace }) => namespace === ANSWERS));
    for (const { id, share } of sharesOf(world, host, block))
      if (!published.some(({ payload }) => toHex(payload).includes(toHex(share))))
        fail("S19", `host ${host.index} prunes height ${height} before its answer to envelope ${id} is final`);
    const answered = [...answers].filter(([id, answer]) => answer.height === height && world.oracle.final.has(id));
    const seats = new Set(answered.map(([, { key }]) => key)).size;
    // A block whose envelopes all fail the public checks needs no answers.
    if (answered.some(([, { key }]) => key === host.key) && seats < quorumOf(sizeAt(world, height)))
      fail("S19", `host ${host.index} prunes height ${height}, although only ${seats} seats have answered`);
    mark(world, "a validator pruned a block whose envelopes it had answered");
  }
}

/** Whether the host has adopted an anchor above this height, and so cannot get the block (P22). */
function isBelowAnchor({ oracle }: World, { index }: Host, height: Height): boolean {
  const position = oracle.log.anchored.get(index)?.position ?? 0;
  return position > 0 && (oracle.chain.get(height)?.logSize ?? 0) <= position;
}

/** The heights below a host's anchor whose blocks may need its answers, which would still count at height `at`. */
export const owedBelowAnchor = (world: World, host: Host, at: Height): Height[] =>
  heightsIn(Math.max(1, at - ANSWER_HEIGHTS), host.disk.anchor ?? 0).filter(
    (height) => paramsAt(world, height).sealedMax && seatAt(world, height, host) >= 0,
  );

/**
 * Whether a correct validator may not attest a block with these transactions that changes the set: it is working on
 * answers, it has signed one that is neither final nor in that block, or it lacks a block that may need one.
 */
export function owesAnswer(world: World, host: Host, at: Height, proposed: readonly TxId[]): boolean {
  const { final, envelopes } = world.oracle;
  const isRecent = (height: Height): boolean => height >= at - ANSWER_HEIGHTS && seatAt(world, height, host) >= 0;
  if ((envelopes.workingUntilMs.get(host.index) ?? -1) >= world.nowMs) return true;
  const { from, until } = host.disk.missing ?? { from: 0, until: 0 };
  const lacking = [...host.unreadable, ...heightsIn(from, until), ...owedBelowAnchor(world, host, at)];
  const isPending = (id: TxId): boolean => (final.get(id) ?? at) >= at && !proposed.includes(id);
  return (
    lacking.some(isRecent) ||
    [...envelopes.answers].some(([id, { key, height }]) => key === host.key && isRecent(height) && isPending(id))
  );
}

const heightsIn = (from: Height, until: Height): Height[] => Array.from({ length: until - from }, (_, i) => from + i);
