/** Opens the envelopes of verified blocks with the validators' answers, which it reads with completeness proofs (P39). */

import { type BlocksDeps, readNamespace } from "@/extras/sdk/blocks";
import type { Transport } from "@/extras/sdk/transport";
import { doubled } from "@/lib/base/doubled";
import { RoundtableError } from "@/lib/client/error";
import type { Block, Transaction, VoidEntry } from "@/lib/client/values";
import { ANSWERS_NAMESPACE, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { OpenerBlock, Opening } from "@/lib/protocol/envelope/opener";
import { setAt } from "@/lib/protocol/lightClient/sets";
import { loadEnvelopes } from "./load";

/** Resolves to the verified block of the answers' namespace at a height. */
export type AnswersAt = (height: number) => Promise<Block>;

/** A block as the protocol types it. The SDK's public types have plain strings for IDs. */
const typed = (block: Block): OpenerBlock => block as OpenerBlock;

/** P40: by the parameters of the block's own height. @param block a verified one */
export function hasEnvelope({ lineage }: BlocksDeps, block: Block): boolean {
  const { params } = setAt(lineage.sets(), block.header.height);
  return typed(block).body.some((tx) => isEnvelope(params, tx));
}

/** Resolves to an opening for each transaction of the block, or null for one that is no envelope. */
export async function openingsOf(
  { lineage }: BlocksDeps,
  block: Block,
  answersAt: AnswersAt,
): Promise<readonly (Opening | null)[]> {
  const { height, seatsAfter } = block.header;
  // P20: a block with an envelope does not change the set, so `seatsAfter` names the set that decided it.
  const [{ createOpener, primitives }, set] = await Promise.all([
    loadEnvelopes(),
    lineage.setAfter({ height, seats: seatsAfter }),
  ]);
  const opener = createOpener(primitives, set.params);
  opener.addBlock(typed(block), set);
  let last = block;
  for (let wanted = opener.wanted(); wanted !== null; wanted = opener.wanted()) {
    const answers = await answersAt(wanted);
    if (wanted === last.header.height + 1 && answers.header.parentId !== last.blockId)
      throw new RoundtableError("diverged", `block ${wanted} of the answers does not follow block ${last.blockId}`);
    opener.addAnswers(wanted, typed(answers).txIds, typed(answers).body);
    last = answers;
  }
  return opener.take().flatMap(({ openings }) => openings);
}

/** The block with opened payloads in `body` and void envelopes in `voided`. A block without envelopes is unchanged. */
export async function openBlock(deps: BlocksDeps, block: Block, answersAt: AnswersAt): Promise<Block> {
  if (!hasEnvelope(deps, block)) return block;
  const openings = await openingsOf(deps, block, answersAt);
  const [txIds, body, voided]: [string[], Transaction[], VoidEntry[]] = [[], [], []];
  for (const [at, tx] of block.body.entries()) {
    const [id, opening] = [block.txIds[at] as string, openings[at]];
    if (opening?.state === "void")
      voided.push({ id, namespace: tx.namespace, reason: opening.reason, before: body.length });
    else {
      txIds.push(id);
      body.push(opening ? { ...tx, payload: opening.payload, sealed: true } : tx);
    }
  }
  return { ...block, txIds, body, ...(voided.length > 0 && { voided }) };
}

/** Answers usually follow within two blocks. */
export const ANSWERS_PAGE = 16;
const POLL_MS = [25, 1_000] as const;

/** The gateway has no block at a height whose answers are needed. */
class StillSealed extends RoundtableError {}

/**
 * Reads answers page by page, and keeps them for the next blocks.
 * @param untilMs gives the time until which the reader polls for a block that is not final yet
 * @param read the kept blocks by height; the caller deletes those that it no longer needs
 */
function pagedAnswers(deps: BlocksDeps, untilMs: () => number, read = new Map<number, Block>()): AnswersAt {
  return pollAnswers(deps.transport, untilMs, async (height) => {
    if (!read.has(height)) for (const [at, block] of await readAnswers(deps, height)) read.set(at, block);
    return read.get(height);
  });
}

/** One page of the answers' namespace, by height. */
export async function readAnswers(deps: BlocksDeps, from: number): Promise<ReadonlyMap<number, Block>> {
  const blocks = await readNamespace(deps, ANSWERS_NAMESPACE, { from, count: ANSWERS_PAGE });
  return new Map(blocks.map((block) => [block.header.height, block]));
}

/** @param look resolves to undefined while the block is not final */
export function pollAnswers(
  { pause }: Transport,
  untilMs: () => number,
  look: (height: number) => Promise<Block | undefined>,
): AnswersAt {
  return async (height) => {
    for (let waitMs: number = POLL_MS[0]; ; waitMs = doubled(waitMs, POLL_MS[1])) {
      const block = await look(height);
      if (block !== undefined) return block;
      if (Date.now() + waitMs >= untilMs())
        throw new StillSealed("timeout", `an envelope waits for answers, but block ${height} is not final yet`, true);
      await pause(waitMs);
    }
  };
}

/**
 * Opens consecutive blocks, and ends before the first one with an envelope that still waits. If that is the first block
 * of the list, it waits, because an empty list tells the caller that no block is final.
 * @param timeoutMs null to return an empty list instead of waiting
 */
export async function openBlocks(
  deps: BlocksDeps,
  blocks: readonly Block[],
  timeoutMs: number | null,
): Promise<readonly Block[]> {
  const opened: Block[] = [];
  const untilMs = timeoutMs === null ? 0 : Date.now() + timeoutMs;
  const kept = new Map<number, Block>();
  const answersAt = pagedAnswers(deps, () => (opened.length === 0 ? untilMs : 0), kept);
  try {
    for (const block of blocks) {
      // A faulty proposer can fill the answers' namespace with other data.
      kept.delete(block.header.height);
      opened.push(await openBlock(deps, block, answersAt));
    }
  } catch (error) {
    if (!(error instanceof StillSealed) || (opened.length === 0 && timeoutMs !== null)) throw error;
  }
  return opened;
}
