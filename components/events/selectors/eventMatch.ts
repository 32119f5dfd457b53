/** Whether an event of the trace matches a query. */
import { hexIn } from "@/lib/base/pasted";
import { eventLine } from "@/lib/page/selectors/eventText";
import { folded } from "@/lib/page/selectors/textMatch";
import { nameParts } from "@/lib/trace/selectors/names";
import type { TraceEvent } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { NumberKey, NumberTerm, Term } from "./eventQuery";

export const matches = (terms: readonly Term[], event: TraceEvent, table: View["table"]): boolean =>
  terms.every((term) => holds(term, event, table) !== term.not);

function holds(term: Term, event: TraceEvent, table: View["table"]): boolean {
  switch (term.key) {
    case "type":
      return term.words.some((word) => kindsOf(event).includes(word));
    case "ok":
      return okOf(event) === term.value;
    case "text":
      return (
        folded(eventLine(event, table).text).includes(folded(term.text)) ||
        (isNullify(event) && folded(asSkip(event, table)).includes(folded(term.text))) ||
        names(event, term.text) ||
        (event.type === "final" && event.block.height === term.height)
      );
    default:
      return compares(term, numberOf(event, term.key)) || isNamed(term, numberOf(event, term.key), table);
  }
}

/** @param table the set to which the event's seats refer */
function isNamed({ names: wanted = [] }: NumberTerm, seat: number | null, table: View["table"]): boolean {
  const name = wanted.length === 0 ? undefined : table?.validators[seat ?? -1]?.name;
  return name !== undefined && wanted.includes(folded(nameParts(name).short).trim());
}

const isNullify = (event: TraceEvent): boolean => event.type === "counted" && event.kind === "nullify";

/** Queries, which links can contain, also find a vote to give up a round by the word "skip". */
const asSkip = (event: TraceEvent, table: View["table"]): string =>
  eventLine(event, table).text.replace("votes to give up", "votes to skip");

/** Fewer digits may be a word, or match too many ids. */
const ID_DIGITS_MIN = 4;

/** Whether the event names a block or a transaction whose id begins with these digits. */
function names(event: TraceEvent, text: string): boolean {
  // Most events name none; this check avoids parsing the text.
  const ids = idsOf(event);
  const digits = ids.length === 0 ? null : hexIn(text);
  return digits !== null && digits.length >= ID_DIGITS_MIN && ids.some((id) => id.startsWith(digits));
}

function idsOf(event: TraceEvent): readonly string[] {
  switch (event.type) {
    case "tx":
      return [event.id];
    case "pooled":
      return event.ids;
    case "final":
      return [event.block.id, ...event.block.txIds];
    case "proposed":
    case "refused":
      return [event.blockId];
    case "counted":
      return event.blockId === null ? [] : [event.blockId];
    case "certified":
      return "blockId" in event.certificate ? [event.certificate.blockId] : [];
    case "halted":
    case "disputed":
      return event.blockIds;
    default:
      return [];
  }
}

function kindsOf(event: TraceEvent): readonly string[] {
  if (event.type === "message") return [event.type, event.kind, event.of];
  if (event.type === "counted") return [event.type, event.kind];
  return event.type === "certified" ? [event.type, event.certificate.type] : [event.type];
}

/** True: verified. False: refused. Null: nothing was checked. */
export function okOf(event: TraceEvent): boolean | null {
  switch (event.type) {
    case "message":
      return event.verified;
    case "counted":
    case "certified":
    case "drawn":
    case "final":
      return true;
    case "refused":
    case "blamed":
    case "accused":
    case "halted":
      return false;
    default:
      return null;
  }
}

function compares({ compare, numbers }: NumberTerm, value: number | null): boolean {
  if (value === null) return false;
  const [first = 0] = numbers;
  switch (compare) {
    case "=":
      return numbers.includes(value);
    case ">":
      return value > first;
    case ">=":
      return value >= first;
    case "<":
      return value < first;
    case "<=":
      return value <= first;
  }
}

function numberOf(event: TraceEvent, key: NumberKey): number | null {
  switch (key) {
    case "seq":
      return event.seq;
    case "height":
    case "round":
      return placeOf(event)?.[key] ?? null;
    case "bytes":
      return event.type === "message" ? event.bytes : null;
    case "to":
      return event.type === "message" ? event.to : null;
    case "from":
      return event.type === "message" ? event.from : seatOf(event);
    case "seat":
      return seatOf(event);
  }
}

/** The seat that caused the event. */
function seatOf(event: TraceEvent): number | null {
  switch (event.type) {
    case "entered":
    case "drawn":
      return event.committer;
    case "proposed":
      return event.proposer;
    case "final":
      return event.block.proposer;
    case "message":
      return event.from;
    default:
      return "seat" in event ? event.seat : null;
  }
}

/** The height and round of the event. */
function placeOf(event: TraceEvent): { readonly height: number; readonly round: number | null } | null {
  switch (event.type) {
    case "certified":
      return event.certificate;
    case "final":
      return { height: event.block.height, round: event.block.finalRound };
    case "message":
      return event.height === null ? null : { height: event.height, round: event.round };
    default:
      return "height" in event && "round" in event ? event : null;
  }
}
