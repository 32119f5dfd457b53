"use client";
/** The Events view: every event of the trace on a line, with a query field, and details on a click. */
import { Download, FolderOpen, History } from "lucide-react";
import { parseAsString, useQueryState } from "nuqs";
import { useCallback, useId, useMemo, useRef, useState } from "react";
import { ColumnsMenu } from "@/components/dataGrid/columnsMenu";
import { parseQuery, QUERY_CHARS_MAX, type QueryError, type Term } from "@/components/events/selectors/eventQuery";
import { type FoundEvents, findEvents } from "@/components/events/selectors/foundEvents";
import { useRoutes } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { Input } from "@/components/ui/field";
import { countOf } from "@/lib/base/format";
import { useActiveSession, useTab, useTraceLog, useView } from "@/lib/page/state/useTab";
import { nameParts } from "@/lib/trace/selectors/names";
import { EventLog } from "./eventLog";
import { EVENT_COLUMNS } from "./eventRow";
import { exportTrace } from "./exportTrace";
import { type OlderEvents, useOlder } from "./useOlder";
import { usePlaced } from "./usePlaced";

export function EventsView() {
  const tab = useTab();
  const [address, setAddress] = useQuery();
  const [typed, setTyped] = useState(address);
  const seats = useView(({ table }) => (table?.validators ?? []).map(({ name }) => nameParts(name).short));
  const parsed = parseQuery(typed, seats);
  const [good, setGood] = useState(parsed.ok ? parsed.value : []);
  const terms = usePlaced(good);
  const { found, events: newest } = useFound(terms);
  const older = useOlder(terms, found);
  const events = useMemo(() => (older.found.length === 0 ? found : [...older.found, ...found]), [older.found, found]);
  const looked = newest.length + older.looked;
  const session = useActiveSession();
  function onType(text: string): void {
    setTyped(text);
    const next = parseQuery(text, seats);
    if (!next.ok) return;
    setGood(next.value);
    setAddress(text);
  }
  return (
    <div className="flex min-h-0 flex-1 flex-col">
      <div className="flex flex-wrap items-start gap-2 border-line border-b px-4 py-2">
        <QueryField typed={typed} seats={seats} error={parsed.ok ? null : parsed.error} onType={onType} />
        <p className="flex h-9 items-center whitespace-nowrap text-muted text-sm" aria-live="off">
          {events.length === looked ? countOf(looked, "event") : `${events.length} of ${countOf(looked, "event")}`}
        </p>
        {/* Together on a line of their own where they do not fit beside the query. */}
        <div className="flex flex-wrap gap-2">
          <OlderButton older={older} />
          <ColumnsMenu grid="events" columns={EVENT_COLUMNS} canPin={false} className="h-9" />
          <Button onClick={() => void exportTrace(tab)}>
            <Download /> Export
          </Button>
          <ReplayLink />
        </div>
      </div>
      <EventLog key={session} events={events} isAll={good.length === 0} />
    </div>
  );
}

/** Searches events that this browser keeps but the list does not hold. */
const OlderButton = ({ older: { left, isLooking, look: poll } }: { readonly older: OlderEvents }) =>
  left === 0 ? null : (
    <Button onClick={poll} aria-disabled={isLooking}>
      <History /> {isLooking ? "Looking …" : `Search ${left} older`}
    </Button>
  );

/** An example with the name of a validator; a name that is hard to type is replaced by a number. */
function exampleFor([first = ""]: readonly string[]): string {
  const name = /^[\p{L}\p{N}]+$/u.test(first) ? first : /^[\p{L}\p{N} ]+$/u.test(first) ? `"${first}"` : "0";
  return `type:attest from:${name}`;
}

interface QueryFieldProps {
  readonly typed: string;
  readonly seats: readonly string[];
  readonly error: QueryError | null;
  readonly onType: (text: string) => void;
}

/** While the query is invalid, the list keeps the last valid one, and the mistake is marked. */
function QueryField({ typed, seats, error, onType }: QueryFieldProps) {
  const about = useId();
  const example = exampleFor(seats);
  return (
    <div className="min-w-0 flex-1 basis-48">
      <Input
        type="search"
        aria-label="Query"
        aria-invalid={error !== null}
        aria-describedby={about}
        maxLength={QUERY_CHARS_MAX}
        placeholder={example}
        value={typed}
        onChange={({ target }) => onType(target.value)}
        className="font-mono text-sm"
      />
      <p id={about} className={error === null ? "sr-only" : "pt-1 text-fail text-xs"}>
        {error === null ? (
          `Filter with terms like ${example} round:>2 ok:false "text", or with an id. A leading minus negates a term.`
        ) : (
          <>
            <mark className="rounded-sm bg-fail/15 px-1 font-mono text-fail">
              {typed.slice(error.at, error.at + error.length)}
            </mark>{" "}
            {error.detail}
          </>
        )}
      </p>
    </div>
  );
}

/** The events of this tab's trace that match a query. */
function useFound(terms: readonly Term[]): FoundEvents {
  const events = useTraceLog();
  const { tableAt } = useTab().history;
  const before = useRef<FoundEvents | null>(null);
  let known = before.current;
  if (known === null || known.events !== events || known.terms !== terms || known.tableAt !== tableAt)
    known = findEvents(events, terms, tableAt, known);
  before.current = known;
  return known;
}

/** The query, stored in the address, so that a link shows the same events. */
function useQuery(): readonly [string, (query: string) => void] {
  const [query, set] = useQueryState("q", parseAsString.withDefault(""));
  return [query, useCallback((next: string) => void set(next === "" ? null : next), [set])];
}

function ReplayLink() {
  if (useRoutes() === null) return null;
  return (
    <Button asChild>
      <a href="/replay" target="_blank" rel="noreferrer">
        <FolderOpen /> Open a trace
      </a>
    </Button>
  );
}
