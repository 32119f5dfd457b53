"use client";
/** The card beside the ring: the held round, or what an edge case waits for, or one line about the last failed round. */
import { ChevronRight } from "lucide-react";
import { Glyph } from "@/components/glyphs/glyph";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { describeUnseenFailure, failureStory } from "@/lib/page/selectors/failureStory";
import { edgeObstacle, isEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { usePausedSeats } from "@/lib/page/state/actions/pauses";
import { useFrozenHint } from "@/lib/page/state/hooks/useFrozenHint";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useVoting } from "@/lib/page/state/hooks/useVoting";
import { useLab, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { HeldRound } from "./heldRound";
import { describeWhy, Why } from "./why";

/** @param hasDetails false where no panel could show the details of the round */
export function FailureCard({ hasDetails = true }: { readonly hasDetails?: boolean }) {
  const { held, missing } = useRoundStepper((state) => state);
  const edge = useLab(({ play }) =>
    isEdgeCase(play) && play.failed === null ? { title: play.scenario.title, why: play.why } : null,
  );
  const isHeld = held !== null;
  return (
    <section
      aria-label={held?.failure === null ? "Held round" : "Last failed round"}
      className={cn(
        "@container flex min-h-12 flex-col justify-center gap-1.5 rounded-lg border px-3 py-2 text-sm tiled:my-1 tiled:shrink-0 tiled:gap-1 tiled:py-1.5 tiled:leading-4",
        isHeld ? "border-frozen/50 bg-frozen/8" : "border-line",
      )}
    >
      {isHeld ? <HeldRound held={held} hasDetails={hasDetails} /> : edge?.why === null ? <Coming /> : <LastFailure />}
      {missing !== null && (
        <p
          role="status"
          className="text-warn"
        >{`This tab has no recording of #${missing.height} round ${missing.round}.`}</p>
      )}
      {!isHeld && edge?.why && (
        <p role="status" className="text-warn">{`“${edge.title}” has ended early: ${edge.why}.`}</p>
      )}
    </section>
  );
}

function Coming() {
  const { lab, isSandbox } = useTab();
  const { said, wait } = useLab(({ play }) => ({ said: play?.said.at(-1), wait: play?.wait }));
  const frozen = useFrozenHint();
  const obstacle = useTabState((state) => edgeObstacle(state, isSandbox));
  return (
    <>
      <p role="status">{said ?? "Choosing the validator that will fail."}</p>
      <div className="flex items-center justify-between gap-2">
        <p className="text-muted tabular-nums">
          {obstacle ?? frozen ?? wait ?? "Waiting for this browser's validators: a few seconds."}
        </p>
        <Button size="sm" onClick={() => lab.clear()}>
          Cancel
        </Button>
      </div>
    </>
  );
}

function LastFailure() {
  const { roundStepper } = useTab();
  const paused = usePausedSeats();
  const { quorum } = useVoting();
  const seats = useView(({ table }) => table?.n ?? 1);
  const unseen = useView(describeUnseenFailure);
  const story = useView((view) => failureStory(view, paused, quorum === "missing"));
  if (story === null) return <p className="text-muted">{unseen ?? "When a round fails, the reason appears here."}</p>;
  const { height, round, text, isStuck } = story;
  if (isStuck)
    return (
      <div>
        <p>{`#${height} round ${round}: ${text}`}</p>
        <Why text={describeWhy("wait", seats)} />
      </div>
    );
  return (
    <Button
      variant="ghost"
      size="sm"
      className="-mx-1.5 h-auto! justify-start! whitespace-normal! px-1.5! py-1 text-left font-normal!"
      onClick={() => roundStepper.hold(height, round)}
    >
      <Glyph kind="failed" className="size-4" />
      <span className="min-w-0 flex-1">{`Last failed: #${height} round ${round}, ${text}`}</span>
      <ChevronRight />
    </Button>
  );
}
