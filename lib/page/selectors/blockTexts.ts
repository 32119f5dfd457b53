/** Chooses the transactions that a block shows in the row. The choice depends only on the block, so all validators agree on it. */

import type { Transaction } from "@/lib/protocol/chain/transaction";
import { paymentOf, SPLIT_PAYMENT_OFFSET } from "@/lib/scenarios/samplePayments";
import { type LineParams, type TxLine, txLine } from "./blockRow";

export interface BlockText extends TxLine {
  /** The position in the block, from 1. */
  readonly position: number;
  /** True for a text that is neither a sample payment nor load. */
  readonly isTyped: boolean;
  /** For the text of a sealed transaction, the height of the block that opened it. */
  readonly openedAt?: number | undefined;
}

/** The most texts that a block shows. */
export const TEXTS_MAX = 5;
/** The transactions of a block that are searched. */
const SEARCHED_MAX = 2_000;
/** The payloads of a block that are decoded. Load beyond the first positions is recognized without that. */
const DECODED_MAX = 32;
/** A sample payment follows from the height at which it was submitted, and may wait for this many blocks. */
const SAMPLE_BLOCKS = 8;
/** The beginning of the load generator's payloads, which a number follows. */
const LOAD = new TextEncoder().encode("load ");
const ROUTINE_LABELS = ["key shares", "test transaction"];

const isLoad = ({ payload }: Transaction): boolean =>
  payload.length > LOAD.length &&
  payload.every((byte, at) => (at < LOAD.length ? byte === LOAD[at] : byte >= 0x30 && byte <= 0x39));

const samplesBefore = (height: number): readonly string[] =>
  Array.from({ length: Math.min(height, SAMPLE_BLOCKS) + 1 }, (_, back) => height - back).flatMap((count) => [
    paymentOf(count),
    paymentOf(count + SPLIT_PAYMENT_OFFSET),
    paymentOf(count + 2 * SPLIT_PAYMENT_OFFSET),
  ]);

/**
 * The texts that a block can show, the most important one first: typed texts, then labels such as "sealed", then the rest.
 * @param body a recording may lack some of the transactions
 */
export function blockTexts(
  params: LineParams,
  height: number,
  body: readonly (Transaction | undefined)[],
): readonly BlockText[] {
  const samples = samplesBefore(height);
  const [typed, labels, rest]: [BlockText[], BlockText[], BlockText[]] = [[], [], []];
  for (const [at, tx] of body.slice(0, SEARCHED_MAX).entries()) {
    if (typed.length === TEXTS_MAX || typed.length + labels.length + rest.length === DECODED_MAX) break;
    if (tx === undefined || (at >= TEXTS_MAX && isLoad(tx))) continue;
    const line = txLine(params, tx);
    const isRoutine = isLoad(tx) || (line.isLabel ? ROUTINE_LABELS : samples).includes(line.text);
    const group = isRoutine ? rest : line.isLabel ? labels : typed;
    group.push({ ...line, position: at + 1, isTyped: group === typed });
  }
  return [...typed, ...labels, ...rest].slice(0, TEXTS_MAX);
}

/** The `count` most important texts, in the order of the block. */
export const textsInOrder = (texts: readonly BlockText[], count: number): readonly BlockText[] =>
  texts.slice(0, count).sort((a, b) => a.position - b.position);

/** The texts as a validator at that height has them. */
export const textsAt = (texts: readonly BlockText[], tip: number): readonly BlockText[] =>
  texts.some(({ openedAt = 0 }) => openedAt > tip)
    ? texts.map((it) => ((it.openedAt ?? 0) > tip ? { ...it, text: "sealed", isLabel: true, isTyped: false } : it))
    : texts;

/** Makes the transaction at that position the most important one. */
export function withFirst(texts: readonly BlockText[], line: TxLine, position: number): readonly BlockText[] {
  const same = texts.find((it) => it.position === position);
  return [same ?? { ...line, position, isTyped: false }, ...texts.filter((it) => it !== same)];
}
