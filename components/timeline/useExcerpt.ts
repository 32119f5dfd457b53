"use client";
/** The events in the timeline: the newest, those around the held moment, or older ones that were requested. */
import { useState } from "react";
import { useAsync } from "@/lib/page/state/useAsync";
import { useActiveSession, usePlayer, useTab, useTraceLog } from "@/lib/page/state/useTab";
import { EXCERPT_EVENTS_MAX, excerptAround, excerptUntil } from "@/lib/trace/excerpt";
import type { TraceEvent } from "@/lib/trace/trace";

export interface Excerpt {
  readonly events: readonly TraceEvent[];
  /** Null if there are no older events, or if they are lost. */
  readonly older: (() => void) | null;
  /** Null if these are the newest events. */
  readonly newer: (() => void) | null;
  /** Returns to the displayed moment. */
  follow(): void;
}

/** The last event that was requested, and its session. */
interface Asked {
  readonly session: number;
  readonly until: number | "newest";
}

export function useExcerpt(): Excerpt {
  const { history } = useTab();
  const newest = useTraceLog();
  const held = usePlayer(({ seq }) => seq);
  const session = useActiveSession();
  const [lastAsked, ask] = useState<Asked | null>(null);
  const asked = lastAsked?.session === session ? lastAsked.until : null;
  const begin = newest[0]?.seq ?? 0;
  const heldExcerpt = held !== null && held < begin ? excerptAround(held) : null;
  const until = asked === "newest" ? null : (asked ?? heldExcerpt);
  const lastLoaded = useAsync(
    async () => (until === null ? undefined : { session, events: await excerptUntil(history, until) }),
    [history, session, until],
  );
  const loaded = lastLoaded?.session === session ? lastLoaded : null;

  const isOlder = until !== null && loaded !== null && loaded.events.length > 0;
  const events = isOlder ? loaded.events : newest;
  const first = events[0]?.seq ?? 0;
  const last = events.at(-1)?.seq ?? 0;
  const isLost = loaded !== null && loaded.events.length === 0;
  const show = (seq: number): void => {
    const end = excerptAround(seq);
    ask({ session, until: end - EXCERPT_EVENTS_MAX < begin ? end : "newest" });
  };
  return {
    events,
    older: !isLost && first > history.range().first ? () => show(first) : null,
    newer: isOlder ? () => show(last) : null,
    follow: () => ask(null),
  };
}
