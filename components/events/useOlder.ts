"use client";
/**
 * Events older than those in the list, searched on request. The results are reset when the query or the session
 * changes.
 */
import { useEffect, useRef, useState } from "react";
import { matches } from "@/components/events/selectors/eventMatch";
import type { Term } from "@/components/events/selectors/eventQuery";
import { OLDER_EVENTS_MAX, type Older, searchOlder } from "@/components/events/selectors/olderEvents";
import { useActiveSession, useTab, useTraceLog } from "@/lib/page/state/useTab";
import type { TraceEvent } from "@/lib/trace/trace";

export interface OlderEvents {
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
export function useOlder(terms: readonly Term[], listed: readonly TraceEvent[]): OlderEvents {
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
