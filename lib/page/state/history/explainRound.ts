/** Reads a round from the history, and explains it. */
import { type RoundSteps, roundSteps } from "@/lib/page/selectors/roundSteps";
import type { History } from "@/lib/trace/history";
import type { TraceEvent } from "@/lib/trace/trace";
import type { RoundPlace } from "./looks";

export interface Explained extends RoundSteps {
  /** The round that is explained. */
  readonly of: RoundPlace;
  /** True until its height is decided: more steps will follow. */
  readonly isOpen: boolean;
}

/** Null if the history does not have the round. */
export async function explainRound(history: History, of: RoundPlace): Promise<Explained | null> {
  const marks = history.marks();
  const at = marks.findLastIndex(({ height, round }) => height === of.height && round === of.round);
  const lastAt = marks.findLastIndex(({ height }) => height === of.height);
  const from = marks[at]?.seq;
  if (from === undefined) return null;
  const newest = history.range().last;
  const endOf = (mark: number): number => (marks[mark + 1]?.seq ?? newest + 1) - 1;
  const events = await eventsBetween(history, from + 1, endOf(at));
  const [first, last, view] = [
    await history.load(from),
    await history.load(endOf(lastAt)),
    await history.load(endOf(at)),
  ];
  if (events === null || first === null || view === null || last === null) return null;
  return {
    ...roundSteps({ first, events, view, hasFailed: at < lastAt }, last),
    of,
    isOpen: lastAt === marks.length - 1 && last.tip.height < of.height,
  };
}

/** Both ends are inclusive. Null if some events are gone. */
async function eventsBetween(history: History, from: number, to: number): Promise<TraceEvent[] | null> {
  if (to < from) return [];
  const piece = await history.pieceBefore(to + 1);
  const before = piece && (await eventsBetween(history, from, piece.base.seq));
  return piece && before && [...before, ...piece.events.filter(({ seq }) => seq >= from)];
}
