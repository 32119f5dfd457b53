/** The events of a trace that match a query. When the trace has grown, only new events are checked. */
import type { History } from "@/lib/trace/history";
import type { TraceEvent } from "@/lib/trace/trace";
import { matches } from "./eventMatch";
import type { Term } from "./eventQuery";

export interface FoundEvents {
  readonly terms: readonly Term[];
  readonly tableAt: History["tableAt"];
  /** The events that were searched. */
  readonly events: readonly TraceEvent[];
  readonly found: readonly TraceEvent[];
}

/**
 * @param events of one session, oldest first; numbers may be missing
 * @param before the previous result, of a shorter trace or of another session
 */
export function findEvents(
  events: readonly TraceEvent[],
  terms: readonly Term[],
  tableAt: History["tableAt"],
  before: FoundEvents | null,
): FoundEvents {
  if (terms.length === 0) return { terms, tableAt, events, found: events };
  const known = before?.terms === terms && before.tableAt === tableAt ? before : null;
  const lookedAt = known === null ? -1 : lastOf(known.events, events);
  const first = events[0]?.seq ?? 0;
  const old = lookedAt < 0 ? [] : (known?.found ?? []).filter(({ seq }) => seq >= first);
  const fresh = events.slice(lookedAt + 1).filter((event) => matches(terms, event, tableAt(event.seq)));
  return { terms, tableAt, events, found: [...old, ...fresh] };
}

/** Index of the last known event among these; −1 if they do not continue the known ones. */
function lastOf(known: readonly TraceEvent[], events: readonly TraceEvent[]): number {
  const last = known.at(-1);
  return last === undefined ? -1 : events.lastIndexOf(last);
}
