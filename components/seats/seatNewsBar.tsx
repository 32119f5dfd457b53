"use client";
/** Tells of amendments and of seats that change hands, one thing at a time, with what this person can do about it. */
import { Armchair, ScrollText } from "lucide-react";
import { useState } from "react";
import { useValidatorsTab, useViewId } from "@/components/shell/address";
import { Bar } from "@/components/shell/bar";
import { Button } from "@/components/ui/button";
import { type SeatNews, seatNews } from "@/lib/page/selectors/seatNews";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";

export function SeatNewsBar() {
  const [dismissed, setDismissed] = useState<readonly string[]>([]);
  const presence = useTabState(({ members, online }) => ({ members, online }));
  const hasLeft = useTabState(({ left }) => left);
  const [viewId] = useViewId();
  const [tab, show] = useValidatorsTab();
  const isNew = (it: SeatNews) => !dismissed.includes(it.id) && !(viewId === "validators" && it.tab === tab);
  const news = useLiveView((view) => seatNews(view, presence, view.at).find(isNew));
  if (news === undefined || hasLeft) return null;
  const dismiss = () => setDismissed([...dismissed, news.id]);
  return (
    <Bar
      tone="plain"
      icon={news.tab === "amendments" ? <ScrollText /> : <Armchair />}
      title={news.title}
      text={news.text}
    >
      {news.newcomer !== null && <Vouch newcomer={news.newcomer} onDone={dismiss} />}
      {news.tab !== undefined && (
        <Button size="sm" onClick={() => show(news.tab ?? tab)}>
          Review
        </Button>
      )}
      <Button size="sm" variant="ghost" onClick={dismiss}>
        Dismiss
      </Button>
    </Bar>
  );
}

interface VouchProps {
  readonly newcomer: NonNullable<SeatNews["newcomer"]>;
  readonly onDone: () => void;
}

function Vouch({ newcomer: { signingKey, name, seat }, onDone }: VouchProps) {
  const { session } = useTab();
  const vouch = () => {
    void session.seats.vouch(signingKey, seat ?? "handover");
    onDone();
  };
  return (
    <Button size="sm" onClick={vouch}>
      {seat === null ? "Vouch" : `Give ${name} the seat`}
    </Button>
  );
}
