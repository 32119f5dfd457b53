"use client";
/** What an edge case is about to do, and then why the last round failed. It stays, because a round may last one second. */
import { ChevronRight } from "lucide-react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/shell/address";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { type FailureStory, failureStory } from "@/lib/page/selectors/failureStory";
import { isEdgeCase } from "@/lib/page/state/lab/edgeCases";
import { usePausedSeats } from "@/lib/page/state/neighbours/pauses";
import { useLab, useView } from "@/lib/page/state/useTab";

export function FailureCard() {
  const paused = usePausedSeats();
  const story = useView((view) => failureStory(view, paused));
  const play = useLab(({ play }) =>
    isEdgeCase(play) ? { state: play.state, at: play.at, said: play.said, why: play.why } : null,
  );
  const isComing = play?.state === "running" && play.at === 0;
  const isFailure = story !== null && !isComing;
  return (
    <section
      aria-label="Last failed round"
      // The height is fixed, so that the buttons below stay under the pointer.
      className={cn(
        "flex min-h-44 flex-col gap-1.5 rounded-lg border p-3 text-sm",
        isFailure ? "border-fail/40 bg-fail/6" : "justify-center border-line border-dashed text-center",
      )}
    >
      {isFailure ? (
        <Story story={story} />
      ) : isComing ? (
        <p role="status" className="text-balance">
          {play.said[0] ?? "Waiting for the next draw …"}
        </p>
      ) : (
        <p className="text-balance text-muted">
          This tab has not seen a round fail. When one does, the reason appears here.
        </p>
      )}
      {play?.state === "failed" && <p className="text-warn">{`The edge case has ended early: ${play.why}.`}</p>}
    </section>
  );
}

function Story({ story: { height, round, words, cause, outcome } }: { readonly story: FailureStory }) {
  const [, select] = useSelection();
  return (
    <>
      <Button
        variant="ghost"
        size="sm"
        className="-mx-1.5 -mt-1 h-auto! items-start! justify-start! whitespace-normal! px-1.5! py-1 text-left text-ink!"
        onClick={() => select({ type: "round", height, round })}
      >
        <Glyph kind="failed" className="mt-0.5" />
        <span className="min-w-0 flex-1">
          <span className="block font-normal text-muted text-xs">{`Last failed: #${height} round ${round}`}</span>
          <span className="block font-semibold first-letter:uppercase">{words}</span>
        </span>
        <ChevronRight className="mt-0.5 text-muted" />
      </Button>
      <p>{cause}</p>
      <p className="text-muted">{outcome}</p>
    </>
  );
}
