"use client";
/** What a user can try beside the ring, and what came of it: the edge cases, the held or failed round, and the grid. */
import type { Ref } from "react";
import { useShell } from "@/components/navigation/shellState";
import { RoundsGrid } from "@/components/rounds/roundsGrid";
import { ComposerSwitches } from "@/components/submit/composer";
import { cn } from "@/components/ui/cn";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { useIsTile } from "@/components/ui/useWide";
import { isEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useLab, useTab, useView } from "@/lib/page/state/useTab";
import { EdgeCases } from "./edgeCases";
import { FailureCard } from "./failureCard";

const Lesson = later(
  () => import("@/components/live/scenario/lesson").then((it) => it.Lesson),
  <Loading what="the lesson" />,
);

/** From this many seats on, the grid is two tables side by side, and says more on a projector than the ring. */
const GRID_FIRST_SEATS_MIN = 13;

/** The panel's width in a presentation, as a class. */
export const usePresentedWidth = (): string =>
  useView(({ table }) => ((table?.n ?? 0) < GRID_FIRST_SEATS_MIN ? "w-[46%]" : "w-[58.5%]"));

interface LivePanelProps {
  readonly className?: string;
  readonly hasGrid?: boolean;
  readonly ref?: Ref<HTMLDivElement>;
}

export function LivePanel({ className, hasGrid = true, ref }: LivePanelProps) {
  const { replay } = useTab();
  const { isPresenting } = useShell();
  const hasLesson = useLab(
    ({ play }) => isPresenting && play !== null && (!isEdgeCase(play) || play.scenario.compare !== undefined),
  );
  const isHeld = useRoundStepper(({ held }) => held !== null);
  // A tile has the card of a held round beside its ring.
  const isTile = useIsTile();
  return (
    <div
      ref={ref}
      tabIndex={isTile ? -1 : undefined}
      className={cn("flex flex-col gap-3 outline-none md:[--behind:var(--panel)]", className)}
    >
      {hasLesson ? <Lesson /> : replay === undefined && !(isPresenting && isHeld) && <EdgeCases />}
      {(isHeld ? !isTile : !hasLesson) && (
        <div className={cn(isHeld && "upright:order-first upright:mt-2 upright:mb-0!")}>
          <FailureCard />
        </div>
      )}
      {hasGrid && <RoundsGrid className="md:min-h-48" />}
      {isTile && replay === undefined && <ComposerSwitches />}
    </div>
  );
}
