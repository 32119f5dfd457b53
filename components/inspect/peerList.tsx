"use client";
/** The validators and this tab's link to each of them. */

import { Face } from "@/components/glyphs/face";
import { useSelection } from "@/components/navigation/address";
import { Badge } from "@/components/ui/badge";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/format";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useSeatSummaries, useView } from "@/lib/page/state/useTab";
import { isSeatNumber } from "@/lib/trace/selectors/names";
import { THROUGH_SERVER_TEXT } from "@/lib/trace/selectors/seatSummary";
import { Section } from "./rows";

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
