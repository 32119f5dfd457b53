"use client";
import { Download, FolderOpen, History } from "lucide-react";
import { parseAsString, useQueryState } from "nuqs";
import { useCallback, useEffect, useId, useMemo, useRef, useState } from "react";
import { ColumnsMenu } from "@/components/dataGrid/columnsMenu";
import { matches } from "@/components/events/selectors/eventMatch";
import { parseQuery, QUERY_CHARS_MAX, type QueryError, type Term } from "@/components/events/selectors/eventQuery";
import { type FoundEvents, findEvents } from "@/components/events/selectors/foundEvents";
import { OLDER_EVENTS_MAX, type Older, searchOlder } from "@/components/events/selectors/olderEvents";
import { useRoutes } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { Input } from "@/components/ui/field";
import { countOf } from "@/lib/base/format";
import { hashIn } from "@/lib/base/pasted";
import type { Selection } from "@/lib/page/state/display/selection";
import { useAsync } from "@/lib/page/state/useAsync";
import { useActiveSession, useTab, useTraceLog, useView } from "@/lib/page/state/useTab";
import { nameParts } from "@/lib/trace/selectors/names";
import type { TraceEvent } from "@/lib/trace/trace";
/** The Events view: every event of the trace on a line, with a query field, and details on a click. */
import { inspect } from "@/lib/validator/session/inspection";
import { EventLog } from "./eventLog";
import { EVENT_COLUMNS } from "./eventRow";
import { exportTrace } from "./exportTrace";

export function EventsView() {
  const tab = useTab();
  const [address, setAddress] = useQuery();
  const [typed, setTyped] = useState(address);
  const seats = useView(({ table }) => (table?.validators ?? []).map(({ name }) => nameParts(name).short));
  const former = useView(({ past }) =>
    past.flatMap(({ validators }) => validators.map(({ name }) => nameParts(name).short)),
  );
  const parsed = parseQuery(typed, seats, former);
  const [good, setGood] = useState(parsed.ok ? parsed.value : []);
  const terms = usePlaced(good);
  const { found, events: newest } = useFound(terms);
  const older = useOlder(terms, found);
  const events = useMemo(() => (older.found.length === 0 ? found : [...older.found, ...found]), [older.found, found]);
  const looked = newest.length + older.looked;
  const session = useActiveSession();
  function onType(text: string): void {
    setTyped(text);
    const next = parseQuery(text, seats, former);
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

// Events older than those in the list, searched on request. The results are reset when the query or the session
// changes.

interface OlderEvents {
  readonly found: readonly TraceEvent[];
  /** Number of older events that have been searched. */
  readonly looked: number;
  /**
   * Number of events not searched yet. 0 if there are none, if they were deleted, or if no more results can be
   * displayed.
   */
  readonly left: number;
  readonly isLooking: boolean;
  look(): void;
}

interface Known extends Older {
  /** The query and the session that the result belongs to. */
  readonly terms: readonly Term[] | null;
  readonly session: number;
  /** The first event of the list when the result was added to it. */
  readonly until: number;
}

const NOTHING: Known = { terms: null, session: 0, found: [], from: 0, isLost: false, until: 0 };

/** @param listed the matching events in the list of recent events */
function useOlder(terms: readonly Term[], listed: readonly TraceEvent[]): OlderEvents {
  const { history } = useTab();
  const events = useTraceLog();
  const session = useActiveSession();
  const [response, setResponse] = useState(NOTHING);
  const [looking, setLooking] = useState<readonly Term[] | null>(null);
  const { first } = history.range();
  const known = response.terms === terms && response.session === session ? response : NOTHING;
  const until = Math.max(first, events[0]?.seq ?? first);
  const from = known === NOTHING ? until : known.from;
  const before = useRef(listed);
  useEffect(() => {
    // Events that leave the list while older ones are displayed are kept, so that there is no gap.
    const forgotten = before.current.filter(({ seq }) => seq >= known.until && seq < until);
    before.current = listed;
    if (known === NOTHING || until <= known.until) return;
    setResponse({ ...known, until, found: [...known.found, ...forgotten].slice(-OLDER_EVENTS_MAX) });
  }, [known, listed, until]);

  async function poll(): Promise<void> {
    setLooking(terms);
    const more = await searchOlder(history, from, (event) => matches(terms, event, history.tableAt(event.seq)));
    setLooking((now) => (now === terms ? null : now));
    const found = [...more.found, ...known.found].slice(-OLDER_EVENTS_MAX);
    setResponse({ ...more, terms, session, found, until: known === NOTHING ? until : known.until });
  }

  return {
    found: known.found,
    looked: until - from,
    left: known.isLost || known.found.length >= OLDER_EVENTS_MAX ? 0 : Math.max(0, from - first),
    isLooking: looking === terms,
    look: () => void poll(),
  };
}

type Selected = Extract<Selection, { readonly type: "transaction" }>;

/**
 * Looks up the block of a transaction whose id is searched, because events list only some of a block's transactions.
 */
function usePlaced(terms: readonly Term[]): readonly Term[] {
  const { session } = useTab();
  const placed = useAsync(async () => {
    const place = async (term: Term): Promise<Term> => {
      const txId = term.key === "text" ? hashIn(term.text) : null;
      if (term.key !== "text" || txId === null) return term;
      const status = await inspect(session).status(txId as Selected["id"]);
      return status.type === "final" ? { ...term, height: status.height } : term;
    };
    // Recordings and tabs that have left have no worker to ask.
    const found = await Promise.all(terms.map(place)).catch(() => terms);
    return found.some((term, at) => term !== terms[at]) ? { of: terms, terms: found } : undefined;
  }, [session, terms]);
  return placed?.of === terms ? placed.terms : terms;
}
