/**
 * P38: performs the effects of answering (machine/sealing/answering.ts). The runtime and the simulator share these
 * procedures. They call `pace` after each small piece of work, so that the runtime can handle votes in between.
 */
import type { Bytes } from "@/lib/base/bytes";
import { isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { BlockId, Height, Seat, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import {
  type Answer,
  type AnswerEntry,
  answerBytes,
  answerCheck,
  answerIn,
  answerToChecked,
  answerTransaction,
  splitEntries,
} from "@/lib/protocol/envelope/answer";
import { checkEnvelopes } from "@/lib/protocol/envelope/envelope";
import type { Primitives } from "@/lib/protocol/envelope/types";
import type { AnsweringEffect, AnsweringInput } from "@/lib/validator/machine/state/answeringState";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { Sets } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { type BlockStore, type Procedure, wait } from "@/lib/validator/storage/procedure";
import { readableBlocks } from "@/lib/validator/storage/readable";

export interface Answerer {
  readonly store: Pick<BlockStore, "blocks">;
  readonly sets: Sets;
  readonly primitives: Primitives;
  readonly vrfSecret: Bytes;
  /** Signs with the seat's signing key. */
  sign(bytes: Bytes): Bytes | Promise<Bytes>;
  /** Lets other tasks run if this work has had its slice of time. */
  pace(): undefined | Promise<void>;
}

type Effect<K> = Extract<AnsweringEffect, { type: K }>;

export const performAnswering = (answerer: Answerer, effect: AnsweringEffect): Procedure<AnsweringInput> =>
  effect.type === "answerEnvelopes" ? answerEnvelopes(answerer, effect) : findUnanswered(answerer, effect);

function* answerEnvelopes(answerer: Answerer, effect: Effect<"answerEnvelopes">): Procedure<AnsweringInput> {
  const { height, blockId, seat, txIds } = effect;
  const envelopes = effect.envelopes ?? (yield* storedEnvelopes(answerer, effect));
  if (envelopes === null) return { type: "envelopesAnswered", height, answers: null };
  const table = finalTableAt(answerer.sets, height);
  const entries: AnswerEntry[] = [];
  const { primitives, vrfSecret } = answerer;
  for (let from = 0; from < envelopes.length; ) {
    const batch = batchAt(primitives, envelopes, from);
    yield* wait(answerer.pace());
    for (const [at, checked] of checkEnvelopes(primitives, table, batch).entries()) {
      if (at > 0) yield* wait(answerer.pace());
      const txId = txIds[from + at];
      if (txId === undefined || typeof checked === "string") continue;
      const entry = answerToChecked(primitives, checked, seat, vrfSecret, txId);
      if (entry) entries.push(entry);
    }
    from += batch.length;
  }
  const answers: Transaction[] = [];
  for (const part of splitEntries(table.params, entries)) {
    const unsigned = { height, blockId, seat, entries: part };
    answers.push(answerTransaction(unsigned, yield* wait(answerer.sign(answerBytes(table.networkId, unsigned)))));
  }
  return { type: "envelopesAnswered", height, answers };
}

/** The signatures of a batch are verified without a pause, in about one slice of time if they are valid. */
const BATCH = { envelopes: 16, bytes: 64 * 1024 };

function batchAt({ verifyBatch }: Primitives, envelopes: readonly Transaction[], from: number): Transaction[] {
  const next = envelopes.slice(from, from + (verifyBatch === undefined ? 1 : BATCH.envelopes));
  let bytes = 0;
  return next.filter(({ payload }, at) => {
    bytes += payload.length;
    return at === 0 || bytes <= BATCH.bytes;
  });
}

function* storedEnvelopes(
  { store }: Answerer,
  { height, blockId, txIds }: Effect<"answerEnvelopes">,
): Procedure<readonly Transaction[] | null> {
  const [block] = yield* readableBlocks(store, height, 1);
  if (block?.blockId !== blockId || block.body === null) return null;
  const wanted = new Set<TxId | undefined>(txIds);
  return block.body.filter((_, at) => wanted.has(block.txIds[at]));
}

/** The blocks that one read asks for: few, because the store decodes them without a pause. */
const READ_BLOCKS = 16;
/**
 * The search verifies at most this many forged answers (P23). After that it believes no answer, and the validator
 * answers some envelopes a second time.
 */
const FORGERIES_MAX = 256;

interface Search {
  readonly seats: ReadonlyMap<Height, Seat>;
  readonly open: Map<Height, { readonly blockId: BlockId; readonly envelopes: number; readonly txIds: Set<TxId> }>;
  forgeries: number;
}

function* findUnanswered(answerer: Answerer, { seats, tip }: Effect<"findUnanswered">): Procedure<AnsweringInput> {
  const search: Search = { seats: new Map(seats.map((at) => [at.height, at.seat])), open: new Map(), forgeries: 0 };
  const damaged: Height[] = [];
  for (let height = seats[0]?.height ?? tip + 1; height <= tip; ) {
    yield* wait(answerer.pace());
    const count = Math.min(READ_BLOCKS, tip + 1 - height);
    const blocks = yield* readableBlocks(answerer.store, height, count, (at) => damaged.push(at));
    for (const block of blocks) yield* searchBlock(answerer, search, block);
    height += Math.max(1, blocks.length);
  }
  const blocks = [...search.open].map(([height, block]) => ({ ...block, height, txIds: [...block.txIds] }));
  return { type: "unansweredFound", blocks, damaged };
}

function* searchBlock(
  answerer: Answerer,
  search: Search,
  { header, blockId, txIds, body }: FinalBlock,
): Procedure<void> {
  const { params } = finalTableAt(answerer.sets, header.height);
  const envelopes = new Set<TxId>();
  for (const [at, txId] of txIds.entries()) {
    const tx = body?.[at];
    if (tx === undefined) continue;
    if (isEnvelope(params, tx)) envelopes.add(txId);
    if (!isAnswer(params, tx)) continue;
    yield* wait(answerer.pace());
    const answer = answerIn(tx);
    if (answer !== null) countAnswer(answerer, search, answer);
  }
  if (search.seats.has(header.height))
    search.open.set(header.height, { blockId, envelopes: envelopes.size, txIds: envelopes });
}

/** Any proposer can put an answer in this seat's name into a block, so only one with a valid signature counts. */
function countAnswer({ sets, primitives }: Answerer, search: Search, answer: Answer): void {
  const { height, blockId, seat, entries } = answer;
  const open = search.open.get(height);
  if (open?.blockId !== blockId || search.seats.get(height) !== seat || search.forgeries >= FORGERIES_MAX) return;
  const { networkId, validators } = finalTableAt(sets, height);
  const key = validators[seat]?.signingKey;
  if (key === undefined || !entries.some(({ txId }) => open.txIds.has(txId))) return;
  if (primitives.verify(answerCheck(networkId, key, answer))) for (const { txId } of entries) open.txIds.delete(txId);
  else search.forgeries++;
}
