"use client";

/** Tells of amendments and of seats that change hands, one thing at a time, with what this person can do about it. */

import { Armchair, ScrollText } from "lucide-react";
import { useState } from "react";
import { useValidatorsTab, useViewId } from "@/components/navigation/address";
import { type SeatNews, seatNews } from "@/components/seats/selectors/seatNews";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { usePausable } from "@/lib/page/state/actions/pauses";
import { reopen } from "@/lib/page/state/actions/reopen";
import { useIsBeside } from "@/lib/page/state/four/useQuarter";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useDisplayed, useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { seatName } from "@/lib/trace/selectors/rounds";
import { ChoiceButton } from "./choiceButton";

/** The most urgent news that the user has not dismissed. */
export function useSeatNews(): SeatNewsProps | null {
  const { faults, isSandbox } = useTab();
  const [dismissed, setDismissed] = useState<readonly string[]>([]);
  const presence = useTabState(({ members, online, returning }) => ({ members, online, returning }));
  const hasLeft = useTabState(({ left }) => left);
  const [viewId] = useViewId();
  const [tab] = useValidatorsTab();
  // A user who has paused a validator knows that it is missing, and a new bar would move the button that resumes it.
  const hasPaused = usePausable().some(({ isPaused }) => isPaused);
  // A closed quarter says so itself, beside this one.
  const isBeside = useIsBeside();
  const isNew = (it: SeatNews) =>
    !(isBeside && /^(spare|away) \d+$/.test(it.id)) &&
    !(hasPaused && it.id.startsWith("spare")) &&
    !dismissed.includes(it.id) &&
    !(viewId === "validators" && it.tab === tab);
  const voting = useVoting();
  // A held view is labelled as past, and a bar that came and went with each step would move the controls.
  const shown = useDisplayed(({ held }) => held) ? undefined : voting;
  const news = useLiveView((view) =>
    seatNews(view, presence, view.at, isSandbox ? [] : faults.practiceSeats(), shown).find(isNew),
  );
  if (news === undefined || hasLeft) return null;
  return { news, dismiss: () => setDismissed([...dismissed, news.id]) };
}

interface SeatNewsProps {
  readonly news: SeatNews;
  readonly dismiss: () => void;
}

export function SeatNewsBar({ news, dismiss }: SeatNewsProps) {
  const page = useTab();
  const [tab, show] = useValidatorsTab();
  const closed = useTabState(({ closed: all, view }) => {
    const absent = all.find(({ seat }) => news.id.startsWith("spare") || news.id === `away ${seat}`);
    return absent && { query: absent.query, name: seatName(view, absent.seat) };
  });
  return (
    <Bar
      tone="plain"
      icon={news.tab === "amendments" ? <ScrollText /> : <Armchair />}
      title={closed ? `The tab of ${closed.name} is closed` : news.title}
      text={closed ? "Its keys and votes are in this browser." : news.text}
      isWarning={news.isWarning}
    >
      {news.choices.map((choice, at) => (
        <ChoiceButton key={choice.label} choice={choice} variant={at === 0 ? "primary" : "secondary"} />
      ))}
      {news.tab !== undefined && news.choices.length === 0 && (
        <Button size="sm" onClick={() => show(news.tab ?? tab)}>
          Review
        </Button>
      )}
      {closed !== undefined && (
        <Button size="sm" onClick={() => reopen(page, [closed.query])}>
          Reopen
        </Button>
      )}
      {!news.isAwaited && (
        <Button size="sm" variant="ghost" onClick={dismiss}>
          Dismiss
        </Button>
      )}
    </Bar>
  );
}
