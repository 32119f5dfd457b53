"use client";
/** The sentences that explain the shown round: who drew whom, and what the round waits for or how it ended. */

import { Fragment } from "react";
import { Countdown } from "@/components/motion/passing";
import { Draw } from "@/components/tile/draw";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { useLinkText } from "@/lib/page/state/hooks/useLinkText";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { useDisplayed, usePhase, useTab, useTabState, useView } from "@/lib/page/state/useTab";
import { describeCaughtUp } from "@/lib/trace/selectors/catchUp";
import { shownDraw } from "@/lib/trace/selectors/drawText";
import { explain, explainOutcome, headline, type Part } from "@/lib/trace/selectors/explain";

const AFTERWARDS = ["This was the state when this tab left the table."] as const;

/** The height is fixed, so that the ring stands still. A longer text extends into the ring's empty top. */
const SIZES = {
  full: "min-h-17 justify-center-safe text-balance sm:min-h-18 md:h-18 presenting:@max-[44rem]:h-23",
  small: "h-17 justify-center-safe text-balance [&_b]:whitespace-nowrap [&_p]:min-h-0! [&_p]:text-xs",
  tile: "gap-1",
} as const;

interface SentenceProps {
  /** Its place: in the middle over the ring, at the left in a text. */
  readonly className?: string;
  readonly size?: keyof typeof SIZES;
}

export function Sentence({ className = "items-center text-center", size = "full" }: SentenceProps) {
  const { displayed } = useTab();
  const phase = usePhase(); // The sentence may change by time alone.
  const hasLeft = useTabState(({ left }) => left);
  const isHeld = useDisplayed(({ held }) => held);
  const explained = useShown((round, view) =>
    round?.outcome ? explainOutcome(round, view) : explain(view, displayed.nowMs()),
  );
  const draw = useShown(headline);
  const equation = useShown((round, view) => (size === "tile" ? shownDraw(round, view) : null));
  const caughtUp = useDisplayed(({ view, held }) => (held ? null : describeCaughtUp(view)));
  const isKnown = useShown((round) => round !== undefined);
  const isOver = hasLeft && !isHeld;
  // The button of idle mode needs the room.
  const hasDraw = !isOver && draw.length > 0 && !(size !== "full" && phase === "rest");
  return (
    <div className={cn("mx-auto flex w-full max-w-3xl shrink-0 flex-col gap-0.5", SIZES[size], className)}>
      {hasDraw && equation !== null && <Draw {...equation} />}
      {hasDraw && equation === null && (
        <p className="text-base sm:text-xl sm:@max-[47rem]:text-[1.0625rem] tiled:min-h-9.5 tiled:content-center tiled:text-lg/4.75 tiled:ample:min-h-12 tiled:ample:text-xl/6 presenting:text-[clamp(1.1875rem,3.7cqw,1.5rem)]/tight">
          <Parts parts={draw} />
        </p>
      )}
      <p
        className={
          hasDraw
            ? "text-muted text-sm max-sm:min-h-10 tiled:min-h-8 tiled:text-xs [@container_round_(max-height:6.5rem)]:sr-only tiled:ample:min-h-10 tiled:ample:text-base/5 presenting:text-[clamp(0.8125rem,2.7cqw,1rem)]/tight"
            : "text-lg tiled:text-sm presenting:text-[clamp(1rem,3.4cqw,1.25rem)]/tight"
        }
      >
        {caughtUp === null || isOver ? (
          <Parts parts={isOver ? AFTERWARDS : explained} isCoarse={size === "tile"} />
        ) : (
          <b role="status" className="font-semibold text-final tiled:text-base/4">
            {caughtUp}
          </b>
        )}
        {phase === "rest" && isKnown && !hasLeft && !isHeld && <ExitIdle />}
      </p>
    </div>
  );
}

function Parts({ parts, isCoarse = false }: { readonly parts: readonly Part[]; readonly isCoarse?: boolean }) {
  const linkText = useLinkText();
  const self = useView(({ seat }) => seat);
  return parts.map((part, at) => {
    return (
      // biome-ignore lint/suspicious/noArrayIndexKey: The parts of a sentence have an order and nothing else.
      <Fragment key={at}>
        {typeof part === "string" ? (
          <Words text={part} />
        ) : "untilMs" in part ? (
          <Countdown untilMs={part.untilMs} isInline isCoarse={isCoarse} />
        ) : (
          <b className="font-semibold">{part.seat === self ? `${part.name} (${linkText.self})` : part.name}</b>
        )}
      </Fragment>
    );
  });
}

/** A browser may break a line after an ellipsis, which would split a shortened number such as 0xb2…1f. */
function Words({ text }: { readonly text: string }) {
  const [, before, number, after] = /^(.*)(0x\w+…\w+)(.*)$/.exec(text) ?? [];
  if (number === undefined) return text;
  return (
    <>
      {before}
      <span className="whitespace-nowrap">{number}</span>
      {after}
    </>
  );
}

/**
 * P14: ends idle mode, for users who want to see rounds. Not offered in a recording, nor while the validator is paused.
 */
function ExitIdle() {
  const { session, replay } = useTab();
  const isPaused = useView(({ mode }) => mode.type === "paused");
  if (replay !== undefined || isPaused) return null;
  return (
    <Button variant="secondary" size="sm" className="ml-2 align-middle" onClick={session.exitIdle}>
      Leave idle mode
    </Button>
  );
}
