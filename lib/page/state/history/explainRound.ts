/** Reads a round from the history, and explains it. */
import type { TxLine } from "@/lib/page/selectors/blockRow";
import { type NamedTx, paymentIn } from "@/lib/page/selectors/roundPayment";
import { type RoundSteps, roundSteps, STAGES, type Stage } from "@/lib/page/selectors/roundSteps";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { History } from "@/lib/trace/history";
import type { TraceEvent, TxStatus } from "@/lib/trace/trace";
import type { RoundPlace } from "./looks";

export interface Explained extends RoundSteps {
  /** The round that is explained. */
  readonly of: RoundPlace;
  /** The transaction that the steps follow. */
  readonly payment: NamedTx | null;
  /** True until its height is decided: more steps will follow. */
  readonly isOpen: boolean;
}

/** A trace has only the IDs of transactions. */
export interface PaymentReader {
  /** The transactions that the person has typed. */
  typed(): readonly TxId[];
  /** Undefined if the validator does not have the transaction. */
  read(id: TxId): Promise<TxLine | undefined>;
}

/** Null if the history does not have the round. */
export async function explainRound(
  history: History,
  of: RoundPlace,
  payment: NamedTx | null = null,
): Promise<Explained | null> {
  const span = spanOf(history, of);
  if (span === null) return null;
  const events = await eventsBetween(history, span.from + 1, span.to);
  const [first, last, view, newest] = [
    await history.load(span.from),
    await history.load(span.heightEnd),
    await history.load(span.to),
    await history.load(history.range().last),
  ];
  if (events === null || first === null || view === null || last === null) return null;
  const followed = payment && { ...payment, newest: newest ?? last };
  return {
    ...roundSteps({ first, events, view, hasFailed: span.to < span.heightEnd }, last, followed),
    of,
    payment,
    isOpen: span.isNewest && last.tip.height < of.height,
  };
}

/** The index of the last step up to that stage; -1 if there is none. */
export const stepAt = ({ steps }: RoundSteps, stage: Stage): number =>
  steps.findLastIndex((step) => STAGES[step.stage] <= STAGES[stage]);

/** Null if no transaction waited in the round, or if the validator cannot read it. */
export async function readPayment(history: History, of: RoundPlace, reader: PaymentReader): Promise<NamedTx | null> {
  const span = spanOf(history, of);
  const view = span && (await history.load(span.to));
  const id = view ? paymentIn(view, reader.typed()) : undefined;
  const line = id && (await reader.read(id));
  return id && line ? { id, line } : null;
}

/** The own transaction that this validator had in its proposal of that round. Null if it had none, or cannot read it. */
export async function readProposed(history: History, of: RoundPlace, reader: PaymentReader): Promise<NamedTx | null> {
  const span = spanOf(history, of);
  const events = span && (await eventsBetween(history, span.from + 1, span.to));
  const isProposed = (it: TxStatus) => it.type === "proposed" && it.height === of.height && it.round === of.round;
  const [id] = events?.flatMap((event) => (event.type === "tx" && isProposed(event.status) ? [event.id] : [])) ?? [];
  const line = id && (await reader.read(id));
  return id && line ? { id, line } : null;
}

/** The first and the last event of the round, and the last event of its height. */
export function spanOf(history: History, of: RoundPlace) {
  const marks = history.marks();
  const at = marks.findLastIndex(({ height, round }) => height === of.height && round === of.round);
  const lastAt = marks.findLastIndex(({ height }) => height === of.height);
  const from = marks[at]?.seq;
  if (from === undefined) return null;
  const heightEnd = endOfHeight(history, of.height);
  const to = Math.min(heightEnd, (marks[at + 1]?.seq ?? heightEnd + 1) - 1);
  return { from, to, heightEnd, isNewest: lastAt === marks.length - 1 };
}

/** The last event before the validator began a later height, or fetched a later block. */
export function endOfHeight(history: History, height: number): number {
  const marks = history.marks();
  const next = marks.findLastIndex((mark) => mark.height <= height) + 1;
  const end = (marks[next]?.seq ?? history.range().last + 1) - 1;
  for (let seq = marks[next - 1]?.seq ?? history.opening(); seq <= end; seq++) {
    const event = history.eventAt(seq);
    if (event?.type === "final" && event.block.height > height) return seq - 1;
  }
  return end;
}

/** Both ends are inclusive. Null if some events are gone. */
export async function eventsBetween(history: History, from: number, to: number): Promise<TraceEvent[] | null> {
  if (to < from) return [];
  const piece = await history.pieceBefore(to + 1);
  const before = piece && (await eventsBetween(history, from, piece.base.seq));
  return piece && before && [...before, ...piece.events.filter(({ seq }) => seq >= from)];
}
