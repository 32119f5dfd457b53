"use client";

/**
 * The bars above the view: the question before a pause, a held view, notices and faults.
 */

import { Eye, HeartPulse, Info, Pause, Play, Snowflake, TriangleAlert, X } from "lucide-react";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { ReviveDialog } from "@/components/amendments/reviveDialog";
import { PauseRequestBar } from "@/components/faults/pauseRequestBar";
import { useViewId } from "@/components/navigation/address";
import { useSharedView } from "@/components/navigation/chainAddress";
import { usePerspective } from "@/components/navigation/perspective";
import { useShell } from "@/components/navigation/shellState";
import { ActionButton } from "@/components/notices/actionButton";
import { noticesOf } from "@/components/notices/notices";
import { useDismissed } from "@/components/notices/useDismissed";
import { ReplayBar } from "@/components/playback/replayBar";
import { SeatNewsBar, useSeatNews } from "@/components/seats/seatNewsBar";
import { StandInDialog } from "@/components/seats/standInDialog";
import { OfferBar } from "@/components/seats/startOver";
import { Bar, BarFrame, BarStack } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { toast } from "@/components/ui/toaster";
import { Tooltip } from "@/components/ui/tooltip";
import { useEscape } from "@/components/ui/useEscape";
import { useIsTile } from "@/components/ui/useWide";
import { countOf, withSeat } from "@/lib/base/format";
import { isStaged } from "@/lib/page/selectors/withholding";
import { isEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { setOwnPaused, usePausable, usePauseRequest } from "@/lib/page/state/actions/pauses";
import { useKeyOf } from "@/lib/page/state/browser/preferences";
import { useIsLed, useIsSplit } from "@/lib/page/state/four/useQuarter";
import { isSame, peopleOf } from "@/lib/page/state/history/sharedView";
import { useIsStepping } from "@/lib/page/state/hooks/useRoundStepper";
import type { Notice, NoticeKind } from "@/lib/page/state/notices/notice";
import { useDisplayed, useLab, useLiveView, usePlayer, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import type { ActiveFault } from "@/lib/trace/fault";
import { describeFault } from "@/lib/trace/selectors/faultText";
import { seatName } from "@/lib/trace/selectors/rounds";
import { keptOut } from "@/lib/trace/texts/userError";
import type { Mode } from "@/lib/trace/trace";
import { AwakeBar } from "./awakeBar";
import { Leaving } from "./leaving";
import { LookBars } from "./looks";
import { openOffer } from "./openOffer";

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

const keyOf = ({ seat, id }: ActiveFault): string => `${seat}/${id}`;

/**
 * The active faults of this browser's validators at the displayed moment, in every view, each with a button that ends it
 * if it is still active.
 */
export function FaultChips() {
  const { faults } = useTab();
  const [viewId] = useViewId();
  // Among tiles, the culprit of an edge case says itself what it withholds.
  const hasCards = useIsTile() && viewId === "live";
  const active = useView(({ faults }) => faults.filter((it) => !(hasCards && isStaged(it))));
  const stillActive = useLiveView((view) => view.faults.map(keyOf));
  // The Live view narrates an edge case itself, and a bar would move the ring.
  const isNarrated = useLab(({ play }) => isEdgeCase(play) && play.state === "running") && viewId === "live";
  const isStepping = useIsStepping();
  // A projector needs the height for the grid, which shows pauses itself.
  const isInGrid = useShell().isPresenting && viewId === "live" && active.every(({ fault }) => fault.type === "pause");
  if (active.length === 0 || isInGrid || isNarrated || isStepping) return null;
  return (
    <BarFrame tone="fault" label="Active faults">
      <div className="flex min-w-0 flex-1 flex-wrap gap-2 tile:flex-nowrap tile:overflow-x-auto tile:whitespace-nowrap tile:[scrollbar-width:none]">
        {active.map((fault) => (
          <span
            key={keyOf(fault)}
            className="inline-flex min-h-7 items-center gap-1 rounded-md border border-fault/50 border-dashed px-2 has-[button]:pr-0 text-fault text-sm"
          >
            {`seat ${fault.seat}: ${describeFault(fault.fault)}`}
            {stillActive.includes(keyOf(fault)) && (
              <Button
                variant="ghost"
                size="icon"
                className="size-6 text-fault"
                aria-label={`End: seat ${fault.seat} ${describeFault(fault.fault)}`}
                onClick={() => void faults.heal(fault)}
              >
                <X />
              </Button>
            )}
          </span>
        ))}
      </div>
      <Tooltip label="Remove all faults from this browser's validators (h)">
        <Button variant="ghost" size="sm" className="ml-auto" onClick={() => void faults.healAll()}>
          <HeartPulse /> Heal everything
        </Button>
      </Tooltip>
    </BarFrame>
  );
}

/** Well before the other page forgets who follows it. */
const ASK_AGAIN_MS = 20_000;

/** Following what somebody else at the table opens, and telling those who follow this page. */
function FollowBar() {
  const { session } = useTab();
  const { following, follow } = useShell();
  const self = useTabState((state) => state.self?.session ?? null);
  const people = useTabState(peopleOf);
  const followed = people.find((it) => following !== null && isSame(it, following))?.session ?? null;
  const [sight, show] = useSharedView();
  useEffect(() => {
    if (self !== null) session.sharedViews?.()?.display(sight);
  }, [session, self, sight]);
  useEffect(() => {
    const sharedViews = self === null ? null : session.sharedViews?.();
    return sharedViews?.on((event) => {
      if (event.type === "seen") return event.from === followed ? show(event.query) : undefined;
      const { members } = session.store.getState();
      const name = members.find((it) => it.session === event.by)?.name ?? "Someone";
      toast(`${name} follows you`, { description: "Views that you open also open on their page." });
    });
  }, [session, self, followed, show]);
  useEffect(() => {
    const sharedViews = self === null ? null : session.sharedViews?.();
    if (followed === null || sharedViews == null) return;
    sharedViews.ask(followed);
    const timer = setInterval(() => sharedViews.ask(followed), ASK_AGAIN_MS);
    return () => clearInterval(timer);
  }, [session, self, followed]);
  if (following === null) return null;
  return (
    <Bar
      tone="plain"
      icon={<Eye />}
      title={`Following ${following.name}`}
      text={followed === null ? "Not at the table right now." : "Views that they open also open here."}
    >
      <Button size="sm" onClick={() => follow(null)}>
        Stop following
      </Button>
    </Bar>
  );
}

/** Says through whose eyes the table is seen, if not through the own ones. */
function ThroughBar() {
  const perspective = usePerspective();
  const seat = perspective?.seat ?? null;
  const name = useView((view) => (seat === null ? "" : seatName(view, seat)));
  if (perspective === null || seat === null) return null;
  return (
    <Bar
      tone="fault"
      icon={<Eye />}
      title={`As ${withSeat(name, seat)} sees it`}
      text="Submit and Pause now act on that practice validator. Your own validator keeps running."
    >
      <Button size="sm" onClick={() => perspective.look(null)}>
        Back to your validator
      </Button>
    </Bar>
  );
}
