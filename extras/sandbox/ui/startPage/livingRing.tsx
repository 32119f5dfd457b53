"use client";
/** The ring of the start page: the same clock, needle and messages as at a table, with plain words and no controls. */
import { Face } from "@/components/glyphs/face";
import { Glyph } from "@/components/glyphs/glyph";
import { AnimationCanvas } from "@/components/live/animationCanvas";
import { Needle } from "@/components/live/needle";
import { placeAt, RingFrame } from "@/components/live/ringFrame";
import { seatPoint } from "@/components/live/ringPlan";
import { Clock, Gauges } from "@/components/live/roundLayers";
import { PHASE_SIGNS } from "@/components/rounds/phasePill";
import { cn } from "@/components/ui/cn";
import { PLAIN_PHASES } from "@/extras/sandbox/page/selectors/silence";
import { useShown, useShownSeats } from "@/lib/page/state/hooks/useShown";
import { usePhase } from "@/lib/page/state/useTab";
import type { SeatSummary } from "@/lib/trace/selectors/seatSummary";
import { TableLinks } from "./stillRing";

export function LivingRing({ silent }: { readonly silent: number | null }) {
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
