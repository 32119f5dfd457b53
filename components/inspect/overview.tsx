"use client";
/** An overview of the table while nothing is selected: its rounds, validators and latest events. */
import { useState } from "react";
import { Face } from "@/components/glyphs/face";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { usePhaseSign } from "@/components/rounds/phasePill";
import { Badge } from "@/components/ui/badge";
import { cn } from "@/components/ui/cn";
import { Tabs } from "@/components/ui/tabs";
import { countOf } from "@/lib/base/format";
import { formatClock } from "@/lib/page/selectors/clockText";
import { eventLine, isMainEvent } from "@/lib/page/selectors/eventText";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useSeatSummaries, useTab, useTraceLog, useView } from "@/lib/page/state/useTab";
import { presentRound } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { isSeatNumber } from "@/lib/trace/selectors/names";
import { failedRounds, isFailure } from "@/lib/trace/selectors/rounds";
import { THROUGH_SERVER_TEXT } from "@/lib/trace/selectors/seatSummary";
import { Section } from "./rows";
import { TableFigures } from "./tableFigures";

export function Overview() {
  const [tab, setTab] = useState<"table" | "events">("table");
  return (
    <Tabs
      label="The table"
      value={tab}
      onChange={setTab}
      className="flex-1"
      tabs={[
        {
          value: "table",
          label: "Table",
          panel: (
            <div className="flex flex-col gap-6 p-4 [&>section]:mt-0">
              <RoundList />
              <PeerList />
              <TableFigures />
            </div>
          ),
        },
        { value: "events", label: "Events", panel: <EventList /> },
      ]}
    />
  );
}

/** Events in this list. */
const EVENTS_MAX = 80;

/** The latest main events, newest first. The Events view has the whole trace. */
function EventList() {
  const events = useTraceLog();
  const { history } = useTab();
  const [, select] = useSelection();
  const latest = events.filter(isMainEvent).slice(-EVENTS_MAX).reverse();
  return (
    <ol className="py-2 text-sm">
      {latest.map((event) => {
        const { sign, text, place } = eventLine(event, history.tableAt(event.seq));
        return (
          <li key={event.seq}>
            <button
              type="button"
              onClick={() => select({ type: "message", seq: event.seq })}
              className="flex w-full items-baseline gap-2 px-4 py-1 pointer-coarse:py-3 text-left hover:bg-hover"
            >
              <time className="shrink-0 font-mono text-faint text-xs">{formatClock(event.at)}</time>
              <span className="w-3.5 shrink-0 self-center">
                {sign !== null && <Glyph kind={sign} className="size-3.5" />}
              </span>
              <span className="min-w-0 flex-1">{text}</span>
              {place !== null && <span className="shrink-0 font-mono text-faint text-xs">{place.split(" ")[0]}</span>}
            </button>
          </li>
        );
      })}
    </ol>
  );
}

/** The validators and this tab's link to each of them. */
export function PeerList() {
  // Without their part in the round, which changes several times a second.
  const seats = useSeatSummaries(({ seat, name, signingKey, head, link, rttMs, isPractice, isThroughServer }) => {
    return { seat, name, signingKey, head, link, rttMs, isPractice, isThroughServer };
  });
  const linkText = useLinkText();
  const paused = usePausedSeats();
  const [selection, select] = useSelection();
  const observers = useView(({ peers }) => peers.filter(({ seat }) => seat === null).length);
  const table = useView((view) => view.table);
  if (table === null) return null;
  return (
    <Section
      title={
        table.n === 1
          ? "One seat, which decides alone"
          : `${countOf(table.n, "seat")}, ${countOf(table.q, "makes", "make")} a quorum, tolerates ${table.f} faulty`
      }
    >
      <ul className="flex flex-col text-sm">
        {seats.map((summary) => {
          const { seat, name, signingKey, head, link, rttMs, isPractice, isThroughServer } = summary;
          const isPaused = paused.includes(seat);
          const isSelected = selection?.type === "validator" && selection.seat === seat;
          return (
            <li key={seat}>
              <button
                type="button"
                aria-pressed={isSelected}
                onClick={() => select({ type: "validator", seat })}
                className="touchable flex h-9 w-full items-center gap-2.5 rounded-sm px-1 text-left hover:bg-hover"
              >
                {!isSeatNumber(name, seat) && <span className="w-4 text-right font-mono text-faint">{seat}</span>}
                <Face signingKey={signingKey} head={head} className="size-5" />
                <span className="min-w-0 truncate font-medium">{name}</span>
                {isPractice && <Badge>practice</Badge>}
                {isThroughServer && <span className="flex-1 truncate text-faint text-xs">{THROUGH_SERVER_TEXT}</span>}
                <span
                  className={cn(
                    "ml-auto shrink-0 tabular-nums",
                    isPaused ? "font-semibold text-pause" : link === "suspect" ? "text-warn" : "text-muted",
                  )}
                >
                  {isPaused
                    ? "paused"
                    : link === "linked" && rttMs !== null
                      ? `${rttMs.toFixed(0)} ms`
                      : linkText[link]}
                </span>
              </button>
            </li>
          );
        })}
      </ul>
      {observers > 0 && <p className="mt-1 px-1 text-faint text-xs">{`and ${observers} watching through this tab`}</p>}
    </Section>
  );
}

/** Failed rounds that are listed; earlier ones are only counted. */
const FAILED_MAX = 4;

/** The rounds of the current height: the failed ones with their reasons, and the current one. */
function RoundList() {
  const height = useView((view) => view.height);
  const failed = useView((view) =>
    failedRounds(view).map((round) => ({
      round: round.round,
      words: failureOf(view, round).words,
      sign: isFailure(round) ? ("failed" as const) : ("wait" as const),
    })),
  );
  const current = useView((view) => presentRound(view)?.round ?? null);
  const { sign, words } = usePhaseSign();
  const [, select] = useSelection();
  const hidden = Math.max(0, failed.length - FAILED_MAX);
  const open = (round: number) => () => select({ type: "round", height, round });
  return (
    <Section title={`Rounds of #${height}`}>
      <ol className="flex flex-col gap-1 text-sm">
        {hidden > 0 && <li className="text-faint">{`${countOf(hidden, "earlier round")} ended without a block`}</li>}
        {failed.slice(-FAILED_MAX).map(({ round, words, sign: ended }) => (
          <li key={round}>
            <RoundLine onClick={open(round)} sign={ended} number={round} words={words} />
          </li>
        ))}
        {current !== null && (
          <li>
            <RoundLine onClick={open(current)} sign={sign} number={current} words={words} />
          </li>
        )}
      </ol>
    </Section>
  );
}

interface RoundLineProps {
  readonly sign: Parameters<typeof Glyph>[0]["kind"];
  readonly number: number;
  readonly words: string;
  readonly onClick: () => void;
}

const RoundLine = ({ sign, number, words, onClick }: RoundLineProps) => (
  <button
    type="button"
    onClick={onClick}
    className="flex min-h-7 pointer-coarse:min-h-11 w-full items-center gap-2 rounded-sm px-1 text-left hover:bg-hover"
  >
    <Glyph kind={sign} className="size-4" />
    <span className="shrink-0 text-muted">round {number}</span>
    <span className="min-w-0 truncate">{words}</span>
  </button>
);
