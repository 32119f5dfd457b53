"use client";

/**
 * The bars above the view: the question before a pause, a held view, notices and faults.
 */

import { Info, Pause, Play, Snowflake, TriangleAlert } from "lucide-react";
import { useLayoutEffect, useRef, useState } from "react";
import { ReviveDialog } from "@/components/amendments/reviveDialog";
import { PauseRequestBar } from "@/components/faults/pauseRequestBar";
import { useShell } from "@/components/navigation/shellState";
import { ActionButton } from "@/components/notices/actionButton";
import { noticesOf } from "@/components/notices/notices";
import { useDismissed } from "@/components/notices/useDismissed";
import { ReplayBar } from "@/components/playback/replayBar";
import { SeatNewsBar, useSeatNews } from "@/components/seats/seatNewsBar";
import { StandInDialog } from "@/components/seats/standInDialog";
import { OfferBar } from "@/components/seats/startOver";
import { Bar, BarStack } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { useEscape } from "@/components/ui/useEscape";
import { useIsTile } from "@/components/ui/useWide";
import { countOf } from "@/lib/base/format";
import { setOwnPaused, usePausable, usePauseRequest } from "@/lib/page/state/actions/pauses";
import { useKeyOf } from "@/lib/page/state/browser/preferences";
import { useIsLed, useIsSplit } from "@/lib/page/state/four/useQuarter";
import { useIsStepping } from "@/lib/page/state/hooks/useRoundStepper";
import type { Notice, NoticeKind } from "@/lib/page/state/notices/notice";
import { useDisplayed, usePlayer, useTab, useTabState } from "@/lib/page/state/useTab";
import type { Mode } from "@/lib/trace/trace";
import { keptOut } from "@/lib/validator/session/userError";
import { AwakeBar } from "./awakeBar";
import { FaultChips } from "./faultChips";
import { FollowBar } from "./follow";
import { Leaving } from "./leaving";
import { LookBars } from "./looks";
import { openOffer } from "./openOffer";
import { ThroughBar } from "./throughBar";

export function Bars() {
  const { replay } = useTab();
  // Notices are about the present.
  if (useIsLed()) return null;
  return replay === undefined ? <TableBars /> : <ReplayBar replay={replay} />;
}

/** The offer of a new table answers these, and so does the bar above four quarters that are split. */
const BESIDE_THE_POINT: readonly NoticeKind[] = ["no-quorum", "partitioned", "observing", "table-over"];

/** These can stay for a whole visit, so they come after the bars that ask for a decision. */
const MINOR: readonly NoticeKind[] = [
  "through-server",
  "plain-http",
  "readable-key",
  "clock-off",
  "not-durable",
  "late-proposer",
  "discarded",
];

function rankOf({ kind, tone, action }: Notice): "failure" | "warning" | "watching" | "status" | "minor" {
  if (MINOR.includes(kind)) return "minor";
  if (tone === "fail") return "failure";
  if (tone !== "plain") return "warning";
  if (action === "none" || action === "dismiss") return "status";
  // A watcher cannot dismiss this notice, so it must not hide "Stop following", or the faults of a devnet.
  return kind === "observing" ? "watching" : "warning";
}

function TableBars() {
  const { isSandbox } = useTab();
  const { isArmed, dialog, open } = useShell();
  const isStepping = useIsStepping();
  const isHeld = useDisplayed(({ held }) => held) && !isStepping;
  const request = usePauseRequest();
  const [dismissed, dismiss] = useDismissed();
  const [declined, decline] = useState<string | null>(null);
  const paused = usePausable().flatMap(({ seat, isPaused }) => (isPaused ? [seat] : []));
  const offered = useTabState(openOffer);
  const offer = offered?.code === declined ? null : offered;
  // A tile shows its own pause.
  const isPauseShown = useIsTile() || request !== null;
  const isSplit = useIsSplit();
  const hidden = [
    ...dismissed,
    ...(offer === null && !isSplit ? [] : BESIDE_THE_POINT),
    ...(isPauseShown ? ["paused"] : []),
  ];
  // An error that keeps this tab from joining fills the page below, and is not repeated here.
  const notice = useTabState((state) =>
    keptOut(state) === null
      ? noticesOf(state, isSandbox, paused).find(({ kind }) => !hidden.includes(kind))
      : undefined,
  );
  const rank = notice && rankOf(notice);
  const seats = useSeatNews();
  const news = seats && <SeatNewsBar {...seats} />;
  const outranksNews = rank === "warning" || rank === "watching";
  const needsReply = seats !== null && !outranksNews && (seats.news.choices.length > 0 || seats.news.tab !== undefined);
  const bar = notice && <NoticeBar key={notice.kind} notice={notice} onDismiss={() => dismiss(notice.kind)} />;
  return (
    <BarStack>
      {isArmed && <ArmedBar />}
      {request !== null && <PauseRequestBar request={request} />}
      {rank === "failure" && bar}
      {offer !== null && <OfferBar offer={offer} onDismiss={() => decline(offer.code)} />}
      <LookBars />
      {needsReply && news}
      {isHeld && <HeldBar />}
      {rank === "warning" && bar}
      <Leaving />
      <ThroughBar />
      {!isSplit && <FaultChips />}
      <AwakeBar />
      <FollowBar />
      {rank === "watching" && bar}
      {!needsReply && news}
      {rank === "status" && bar}
      {rank === "minor" && bar}
      {dialog === "revive" && <ReviveDialog onClose={() => open(null)} />}
      {dialog === "standIn" && <StandInDialog onClose={() => open(null)} />}
    </BarStack>
  );
}

function ArmedBar() {
  const tab = useTab();
  const { arm } = useShell();
  const key = useKeyOf("pause", "o");
  const yes = useRef<HTMLButtonElement>(null);
  useEscape(true, () => arm(false));
  // The cleanup must run before that of the bar, which would move the focus to the view.
  useLayoutEffect(() => {
    const before = document.activeElement;
    const buttons = yes.current?.parentElement;
    yes.current?.focus();
    return () => {
      if (buttons?.contains(document.activeElement) && before instanceof HTMLElement) before.focus();
    };
  }, []);
  return (
    <Bar
      tone="warn"
      icon={<Pause />}
      title="Pause this validator?"
      text="It will stop processing messages and voting. Its links stay open, so its peers see it as not voting."
    >
      <Button
        ref={yes}
        variant="warn"
        size="sm"
        // The key that opened this question may still be held down; its repetition is no answer.
        onKeyDown={(event) => event.repeat && event.preventDefault()}
        onClick={() => {
          setOwnPaused(tab, true);
          arm(false);
        }}
      >
        {`Pause (${key})`}
      </Button>
      <Button variant="ghost" size="sm" onClick={() => arm(false)}>
        Cancel
      </Button>
    </Bar>
  );
}

/** Modes in which a validator works while the view is held. */
const WORKING: ReadonlySet<Mode["type"]> = new Set(["listening", "validating", "observing", "amnesiac"]);

export function HeldBar() {
  const { player } = useTab();
  const isPlaying = usePlayer(({ mode }) => mode === "playing");
  const behind = useDisplayed((state) => state.behind);
  const goesOn = useTabState(({ view, left }) => !left && view.seat !== null && WORKING.has(view.mode.type));
  return (
    <Bar
      tone="frozen"
      icon={isPlaying ? <Play /> : <Snowflake />}
      title={isPlaying ? "Playing back" : "View frozen"}
      text={`${countOf(behind, "event")} behind.${goesOn ? " Your validator keeps running." : ""}`}
    >
      <Button size="sm" onClick={player.live}>
        Go live
      </Button>
    </Bar>
  );
}

function NoticeBar({ notice, onDismiss }: { readonly notice: Notice; readonly onDismiss: () => void }) {
  const { tone, title, text, action, also, canDismiss } = notice;
  const dismiss = (
    <Button size="sm" variant="ghost" onClick={onDismiss}>
      Dismiss
    </Button>
  );
  return (
    <Bar tone={tone} icon={notice.kind === "through-server" ? <Info /> : <TriangleAlert />} title={title} text={text}>
      {action === "dismiss" ? dismiss : <ActionButton action={action} />}
      {also !== undefined && <ActionButton action={also} isSecond />}
      {canDismiss && dismiss}
    </Bar>
  );
}
