/**
 * The row of blocks. It follows the table's height instead of the validator's own, so that the blocks that a validator lacks
 * are gaps.
 */
import { formatBytes } from "@/lib/base/format";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { changeIn } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { lineOf, payloadText } from "@/lib/trace/selectors/payload";
import type { View } from "@/lib/trace/view";
import { sealingAt, sealingLabel } from "./envelopeText";

/** The height of a row with three lines. */
const TALL_PX = 64;

export interface RowRoom {
  /** In units of the font size. */
  readonly widthEm: number;
  /** Whether a block shows its ID. */
  readonly isWide: boolean;
  /** Whether a block shows its proposer and signers. */
  readonly isTall: boolean;
}

export const rowRoom = (widthPx: number, heightPx: number, fontPx: number): RowRoom => ({
  widthEm: Math.floor(widthPx / fontPx),
  isWide: widthPx / fontPx >= 70,
  isTall: heightPx >= TALL_PX * Math.max(1, fontPx / 16),
});

/** Time to see that the gaps have filled. */
const FILLED_MS = 6_000;

/** The first block that the validator is fetching, or has just fetched. */
export const fetchedFromOf = ({ catchUp, caughtUp, at }: View): number | undefined =>
  catchUp?.from ?? (caughtUp !== undefined && at - caughtUp.at < FILLED_MS ? caughtUp.from : undefined);

/**
 * The highest final block that the page knows of.
 * @param browserTip the highest block of this browser's validators; 0 if unknown
 */
export const rowTop = ({ tip, behindBy, newest }: View, browserTip: number): number =>
  Math.max(tip.height + behindBy, newest.at(-1)?.height ?? 0, browserTip);

/** Whether the table may finalize blocks of which this validator hears nothing, so that only other tabs can tell. */
export const mayFallBehind = ({ mode, behindBy, catchUp, faults }: View): boolean =>
  (mode.type !== "validating" && mode.type !== "observing") ||
  behindBy > 0 ||
  catchUp !== undefined ||
  faults.some(({ fault }) => fault.type !== "withhold");

export interface Waiting {
  /** The transaction that stands for all. Undefined if the events did not list it. */
  readonly id: TxId | undefined;
  readonly count: number;
}

/** What waits in the mempool, named by the newest transaction, so that each new payment is seen to arrive. */
export function waitingIn({ pool, waitingSince }: View): Waiting | undefined {
  // After a block, `pool.waiting` is out of date until the next report of the mempool.
  const count = Math.max(pool.shown.length, waitingSince === null ? 0 : pool.waiting);
  return count === 0 ? undefined : { id: pool.shown.at(-1)?.id, count };
}

/** Whether transactions wait for longer than they do at a healthy table. */
export const isDelayed = (view: View): boolean =>
  mayFallBehind(view) ||
  view.rounds.length > 1 ||
  (view.table !== null && view.at - (view.waitingSince ?? view.at) > view.table.params.roundMs);

/** Says which blocks a validator lacks whose chain ends at `tip`. */
export function describeLack(tip: number, top: number): string {
  if (top <= tip) return `This chain stays at #${tip}.`;
  const lacked = top === tip + 1 ? `#${top}` : `#${tip + 1} ${top === tip + 2 ? "and" : "to"} #${top}`;
  return `Lacks ${top === tip + 1 ? "block" : "blocks"} ${lacked}.`;
}

/** What a block shows of a transaction. */
export interface TxLine {
  readonly text: string;
  /** True if the text describes the payload instead of quoting it. */
  readonly isLabel: boolean;
}

/** More than the widest block shows. */
const LINE_CHARS_MAX = 60;
/** The beginning of a longer payload says little about it. */
const QUOTED_BYTES_MAX = 2_000;
/** The ending of `fresh` in lib/scenarios/sight.ts. A scenario's transactions have no salt, and typed ones have. */
const SCENARIO_TEXT = /, play \d+( \d+)?$/;

export type LineParams = Pick<Params, "sealedMax" | "evm">;

/** The settings that decide the labels in the block of that height. */
export const lineParams = (view: Pick<View, "table" | "sealedFrom">, height: number): LineParams => ({
  sealedMax: sealingAt(view, height).sealedMax,
  evm: view.table?.params.evm,
});

export function txLine(params: LineParams, tx: Transaction): TxLine {
  const label = (text: string): TxLine => ({ text, isLabel: true });
  const sealing = sealingLabel(params, tx);
  if (sealing !== null) return label(sealing === "sealed transaction" ? "sealed" : "key shares");
  if (changeIn(tx) !== null) return label("table change");
  const { length } = tx.payload;
  const size = formatBytes(length);
  const text = payloadText(tx.payload);
  if (text === null) return label(tx.namespace === params.evm?.namespace ? "Ethereum" : `binary, ${size}`);
  if (length > QUOTED_BYTES_MAX) return label(`text, ${size}`);
  if (text.trim() === "") return label(`blank, ${size}`);
  if (tx.salt.length === 0 && SCENARIO_TEXT.test(text)) return label("test transaction");
  return { text: lineOf(text.trim(), LINE_CHARS_MAX), isLabel: false };
}
