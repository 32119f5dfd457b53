"use client";
/** Four validators in this page that order transactions, and what happens when one of them is silent. */

import { Camera } from "lucide-react";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { Face } from "@/components/glyphs/face";
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { AnimationCanvas } from "@/components/live/animationCanvas";
import { Needle } from "@/components/live/needle";
import { placeAt, RingFrame } from "@/components/live/ringFrame";
import { seatPoint } from "@/components/live/ringPlan";
import { Clock, Gauges } from "@/components/live/roundLayers";
import { useMotionLevel } from "@/components/motion/useMotionLevel";
import { PHASE_SIGNS } from "@/components/rounds/phasePill";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Opened } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { LoadingAbove } from "@/components/ui/loading";
import { loadToasts } from "@/components/ui/toaster";
import { type LivingTable, openLivingTable, useLivingState } from "@/extras/sandbox/page/livingTable";
import {
  hasFailed,
  PLAIN_PHASES,
  type Silence,
  type SilenceStage,
  silenceStage,
} from "@/extras/sandbox/page/selectors/silence";
import { messageOf } from "@/lib/base/messageOf";
import { watchSight } from "@/lib/page/state/browser/visibility";
import { useShown, useShownSeats } from "@/lib/page/state/hooks/useShown";
import { lastOrdered } from "@/lib/page/state/transactions/submissions";
import { useAsync } from "@/lib/page/state/useAsync";
import { TabProvider, usePhase, useSubmissions, useView } from "@/lib/page/state/useTab";
import type { SeatSummary } from "@/lib/trace/selectors/seatSummary";
import { type Action, LivingControls, LivingFrame, Purpose } from "./livingFrame";
import { TableLinks } from "./stillRing";

const MomentDialog = later(
  () => import("@/components/moment/momentDialog").then((it) => it.MomentDialog),
  <LoadingAbove what="the dialog" />,
);

export interface LivingProps {
  /** What was asked for before this part was loaded. */
  readonly action: Action | null;
  readonly onAction: (action: Action) => void;
  /** The picture and the text until the table is open. */
  readonly still: ReactNode;
  readonly meanwhile: ReactNode;
}

export function Living({ action, onAction, still, meanwhile }: LivingProps) {
  const [why, setWhy] = useState<string | null>(null);
  const table = useAsync(
    async ({ onEnd }) => {
      const opened = await openLivingTable(window);
      onEnd(() => opened.close());
      return opened;
    },
    [],
    (reason) => setWhy(messageOf(reason)),
  );
  if (table !== undefined)
    return (
      <TabProvider value={table.tab}>
        <Running table={table} action={action} />
      </TabProvider>
    );
  return (
    <LivingFrame
      ring={still}
      story={why === null ? meanwhile : <p>The validators cannot run in this browser: {why}</p>}
      controls={<LivingControls isRunning={false} isSilent={false} onAction={onAction} />}
    />
  );
}

function Running({ table, action }: { readonly table: LivingTable; readonly action: Action | null }) {
  const { isRunning, isSilent, silence } = useLivingState(table);
  const place = useRef<HTMLDivElement>(null);
  const isStill = useMotionLevel() !== "full";
  const stage = useStage(silence);
  const [isSharing, setSharing] = useState(false);
  useEffect(loadToasts, []);
  const first = useRef(action ?? (isStill ? null : "run"));
  const carryOut = (asked: Action) => (asked === "silence" ? table.silence() : table.run(asked === "run"));
  // biome-ignore lint/correctness/useExhaustiveDependencies: Only once, when the table is there.
  useEffect(() => {
    if (first.current !== null) carryOut(first.current);
    first.current = null;
  }, []);
  useEffect(() => (place.current === null ? undefined : watchSight(place.current, table.tab.sandbox.see)), [table]);
  return (
    <div ref={place} className="w-full">
      <LivingFrame
        ring={<LivingRing silent={isSilent && silence !== null ? silence.seat : null} />}
        story={stage === null ? <Purpose /> : <Story stage={stage} />}
        offer={
          stage !== null &&
          hasFailed(stage) && (
            <Button variant="ghost" size="sm" onClick={() => setSharing(true)}>
              <Camera /> Share this moment
            </Button>
          )
        }
        controls={<LivingControls isRunning={isRunning} isSilent={isSilent} onAction={carryOut} />}
        order={<Order />}
      />
      {isSharing && (
        <Opened what="Sharing this moment" onClose={() => setSharing(false)}>
          <MomentDialog onClose={() => setSharing(false)} />
        </Opened>
      )}
    </div>
  );
}

/** How long the end of a story stays, to be read and shared: blocks that follow its decision. */
const BLOCKS_TOLD = 10;

/** What the last silence has come to; null before the first one, and when its story is over. */
const useStage = (silence: Silence | null): SilenceStage | null =>
  useView((view) => {
    const stage = silence === null ? null : silenceStage(view, silence);
    return stage?.type === "decided" && view.tip.height >= stage.height + BLOCKS_TOLD ? null : stage;
  });

function Story({ stage }: { readonly stage: SilenceStage }) {
  const { sign, title, text } = toldOf(stage);
  return (
    <div>
      <p className="flex items-center justify-center gap-2 font-semibold">
        <Glyph kind={sign} /> {title}
      </p>
      <p className="text-muted">{text}</p>
    </div>
  );
}

interface Told {
  readonly sign: GlyphKind;
  readonly title: string;
  readonly text: string;
}

function toldOf(stage: SilenceStage): Told {
  switch (stage.type) {
    case "before":
      return {
        sign: "wait",
        title: `${began(stage.who)} is paused`,
        text: "The other validators continue until its turn comes.",
      };
    case "awaited":
      return {
        sign: "wait",
        title: `${began(stage.who)} is paused, and it is its turn`,
        text: "The other validators wait for the round to time out.",
      };
    case "failed":
      return {
        sign: "failed",
        title: `The round failed: ${stage.why}`,
        text: "The next round begins at once.",
      };
    case "decided":
      return {
        sign: "final",
        title: `The next round decided block ${stage.height}`,
        text: `The previous round failed: ${stage.why}. No payment is lost.`,
      };
  }
}

/** A name at the beginning of a sentence. */
const began = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1);

const SHOWN = 3;

/** The newest transactions in their final order, and what still waits. */
function Order() {
  const all = useSubmissions();
  const waiting = useView(({ pool }) => pool.waiting);
  const ordered = lastOrdered(all, SHOWN);
  return (
    <>
      <h2 className="flex justify-between text-muted text-xs">
        <span>In order</span>
        <span>{`${waiting} waiting`}</span>
      </h2>
      <ol className="mt-1">
        {ordered.map(({ id, index, height, text }) => (
          <li key={id} className="flex items-center gap-3 py-0.5 text-sm">
            <span className="w-6 text-right font-mono text-faint">{index + 1}</span>
            <span className="flex-1 truncate">{text}</span>
            <span className="flex items-center gap-1.5 text-muted text-xs">
              <Glyph kind="final" className="size-3.5" /> block {height}
            </span>
          </li>
        ))}
      </ol>
    </>
  );
}

/** The ring of the start page: the same clock, needle and messages as at a table, with plain words and no controls. */
function LivingRing({ silent }: { readonly silent: number | null }) {
  const seats = useShownSeats();
  return (
    <RingFrame className="size-full">
      <svg aria-hidden viewBox="0 0 1000 1000" className="absolute inset-0 size-full" fill="none">
        <TableLinks />
        <Clock hasPins />
        <Gauges />
      </svg>
      <Needle />
      <AnimationCanvas />
      {seats.map((summary) => (
        <Seat key={summary.seat} summary={summary} n={seats.length} isSilent={summary.seat === silent} />
      ))}
      <Middle />
    </RingFrame>
  );
}

interface SeatProps {
  readonly summary: SeatSummary;
  readonly n: number;
  readonly isSilent: boolean;
}

function Seat({ summary, n, isSilent }: SeatProps) {
  const { seat, name, signingKey, head, isCommitter, isProposer, attested, votedFinal } = summary;
  return (
    <div aria-hidden className="absolute size-0" style={placeAt(seatPoint(seat, n))}>
      <div className="absolute -translate-x-1/2 -translate-y-1/2">
        <div
          className={cn(
            "relative flex size-[12.4cqw] items-center justify-center rounded-full border-2 border-edge bg-page transition-[border-color,opacity] duration-300",
            isCommitter && "border-commit",
            isProposer && "border-propose",
            isSilent && "border-fail border-dashed",
          )}
        >
          <Face signingKey={signingKey} head={head} className={cn("w-[46%]", isSilent && "opacity-25")} />
          {(attested || votedFinal) && (
            <span className="-right-1 -bottom-1 absolute flex size-[4.4cqw] items-center justify-center rounded-full bg-page">
              <Glyph kind={votedFinal ? "finality" : "attest"} className="size-[3.6cqw]" />
            </span>
          )}
        </div>
      </div>
      <span
        className={cn(
          "absolute -translate-x-1/2 whitespace-nowrap text-[clamp(0.6875rem,2.7cqw,0.8125rem)]",
          // The needle points at the seat from below.
          seat === 0 ? "bottom-[7cqw]" : "top-[7cqw]",
          isSilent ? "font-medium text-fail" : "text-muted",
        )}
      >
        {isSilent ? "paused" : name}
      </span>
    </div>
  );
}

function Middle() {
  const height = useShown((round, view) => round?.height ?? view.height);
  const outcome = useShown((round) => round?.outcome);
  const phase = usePhase();
  return (
    <div
      aria-hidden
      className="-translate-x-1/2 -translate-y-1/2 absolute top-1/2 left-1/2 flex w-[30cqw] flex-col items-center text-center"
    >
      <span className="text-[clamp(0.6875rem,2.7cqw,0.8125rem)] text-muted">block</span>
      <span className="font-semibold text-[clamp(1.5rem,8cqw,2.5rem)] leading-none tracking-tight">{height}</span>
      <span className="mt-1.5 flex items-center gap-1 font-medium text-[clamp(0.6875rem,2.7cqw,0.8125rem)]">
        <Glyph kind={outcome ?? PHASE_SIGNS[phase]} className="size-[1em]" />
        {outcome ?? PLAIN_PHASES[phase]}
      </span>
    </div>
  );
}
