"use client";
/** What an edge case is about to do, and then why the last round failed. It stays, because a round may last one second. */
import { ChevronRight } from "lucide-react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/shell/address";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { handFocusOn } from "@/components/ui/focusReturn";
import { asksToResume } from "@/lib/lab/scenarios/people";
import { type FailureStory, failureStory } from "@/lib/page/selectors/failureStory";
import { quorumOf } from "@/lib/page/selectors/quorum";
import { isEdgeCase } from "@/lib/page/state/lab/edgeCases";
import { usePausedSeats } from "@/lib/page/state/neighbours/pauses";
import { useLab, useTab, useTabState, useView } from "@/lib/page/state/useTab";

/** @param hasDetails false where no panel could show the details of the round */
export function FailureCard({ hasDetails = true }: { readonly hasDetails?: boolean }) {
  const { lab } = useTab();
  const paused = usePausedSeats();
  const presence = useTabState(({ members, online, returning }) => ({ members, online, returning }));
  const isStalled = useView((view) => quorumOf({ ...presence, view }) === "missing");
  const story = useView((view) => failureStory(view, paused, isStalled));
  // The first step of an edge case ends with its failed round.
  const play = useLab(({ play }) =>
    isEdgeCase(play) && play.at === 0 ? { state: play.state, said: play.said, why: play.why } : null,
  );
  const request = useLab(({ play }) =>
    isEdgeCase(play) && play.state === "running" ? play.said.find(asksToResume) : undefined,
  );
  const isComing = play?.state === "running";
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
        <Story story={story} hasDetails={hasDetails} />
      ) : isComing ? (
        <>
          <p role="status" className="text-balance">
            {play.said[0] ?? "Waiting for the next draw …"}
          </p>
          <Button ref={handFocusOn} variant="ghost" size="sm" className="self-center" onClick={() => lab.clear()}>
            Cancel
          </Button>
        </>
      ) : (
        <p className="text-balance text-muted">When a round fails, the reason appears here.</p>
      )}
      {request !== undefined && <p className="font-medium">{request}</p>}
      {play?.state === "failed" && <p className="text-warn">The edge case did not happen in time. Try it again.</p>}
      {play?.state === "aborted" && <p className="text-warn">{`The edge case has ended early: ${play.why}.`}</p>}
    </section>
  );
}

function Story({ story, hasDetails }: { readonly story: FailureStory; readonly hasDetails: boolean }) {
  const { height, round, words, cause, outcome } = story;
  const [, select] = useSelection();
  const title = (
    <>
      <Glyph kind="failed" className="mt-0.5 size-4" />
      <span className="min-w-0 flex-1">
        <span className="block font-normal text-muted text-xs">{`Last failed: #${height} round ${round}`}</span>
        <span className="block font-semibold first-letter:uppercase">{words}</span>
      </span>
    </>
  );
  return (
    <>
      {hasDetails ? (
        <Button
          variant="ghost"
          size="sm"
          className="-mx-1.5 -mt-1 h-auto! items-start! justify-start! whitespace-normal! px-1.5! py-1 text-left text-ink!"
          onClick={() => select({ type: "round", height, round })}
        >
          {title}
          <ChevronRight className="mt-0.5 text-muted" />
        </Button>
      ) : (
        <p className="flex gap-1.5">{title}</p>
      )}
      <p>{cause}</p>
      <p className="text-muted">{outcome}</p>
    </>
  );
}
