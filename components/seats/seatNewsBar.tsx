"use client";
import { Armchair, ScrollText } from "lucide-react";
import { useState } from "react";
import { useValidatorsTab, useViewId } from "@/components/shell/address";
import { Bar } from "@/components/shell/bar";
import { Button } from "@/components/ui/button";
import { type SeatNews, seatNews } from "@/lib/page/selectors/seatNews";
import { usePausable } from "@/lib/page/state/neighbours/pauses";
/** Tells of amendments and of seats that change hands, one thing at a time, with what this person can do about it. */
import { reopen } from "@/lib/page/state/neighbours/reopen";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";
import { ChoiceButton } from "./choiceButton";

export function SeatNewsBar() {
  const { faults, isSandbox, session } = useTab();
  const [dismissed, setDismissed] = useState<readonly string[]>([]);
  const presence = useTabState(({ members, online, returning }) => ({ members, online, returning }));
  const hasLeft = useTabState(({ left }) => left);
  const closed = useTabState((state) => state.closed[0]?.query);
  const [viewId] = useViewId();
  const [tab, show] = useValidatorsTab();
  // A user who has paused a validator knows that it is missing, and a new bar would move the button that resumes it.
  const hasPaused = usePausable().some(({ isPaused }) => isPaused);
  const isNew = (it: SeatNews) =>
    !(hasPaused && it.id.startsWith("spare")) &&
    !dismissed.includes(it.id) &&
    !(viewId === "validators" && it.tab === tab);
  const news = useLiveView((view) =>
    seatNews(view, presence, view.at, isSandbox ? [] : faults.practiceSeats()).find(isNew),
  );
  if (news === undefined || hasLeft) return null;
  const dismiss = () => setDismissed([...dismissed, news.id]);
  return (
    <Bar
      tone="plain"
      icon={news.tab === "amendments" ? <ScrollText /> : <Armchair />}
      title={news.title}
      text={news.text}
    >
      {news.choices.map((choice, at) => (
        <ChoiceButton key={choice.label} choice={choice} variant={at === 0 ? "primary" : "secondary"} />
      ))}
      {news.tab !== undefined && news.choices.length === 0 && (
        <Button size="sm" onClick={() => show(news.tab ?? tab)}>
          Review
        </Button>
      )}
      {news.id.startsWith("spare") && closed !== undefined && (
        <Button size="sm" onClick={() => reopen(session.store.getState(), [closed])}>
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
