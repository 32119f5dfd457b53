"use client";
/** The explanation of a failed round, step by step, with links to the events. */
import { useMemo } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { type Why, whyFailed } from "@/components/timeline/selectors/whyFailed";
import { useTab, useView } from "@/lib/page/state/useTab";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import type { TraceEvent } from "@/lib/trace/trace";

/** Null if these events do not show that the round was nullified. */
export function useWhy(events: readonly TraceEvent[], height: number, round: number): Why | null {
  const { history } = useTab();
  const known = useView((view) => asOf(view, height).table);
  // A held view does not know the validator sets that came after it.
  const entered = events.find((event) => event.type === "entered" && event.height === height);
  const table = (entered && history.tableAt(entered.seq)) ?? known;
  return useMemo(() => whyFailed(events, height, round, table), [events, height, round, table]);
}

export interface WhyTextProps {
  readonly why: Why;
  readonly height: number;
  readonly round: number;
}

export function WhyText({ why, height, round }: WhyTextProps) {
  const [, select] = useSelection();
  return (
    <>
      <h2 className="flex items-center gap-2 font-medium">
        <Glyph kind="failed" />
        {`Why did round ${round} of #${height} fail? ${why.words[0]?.toUpperCase()}${why.words.slice(1)}.`}
      </h2>
      <ol className="mt-2 flex flex-col gap-1 pl-2">
        {why.steps.map(({ text, seq }, at) => (
          <li key={text} className="flex items-baseline gap-1.5">
            {/* Not a marker, which would not stand beside the text of a button that is higher for a finger. */}
            <span className="text-faint">{`${at + 1}.`}</span>
            {seq === null ? (
              text
            ) : (
              <button
                type="button"
                onClick={() => select({ type: "message", seq })}
                className="touchable text-left underline decoration-dotted underline-offset-4"
              >
                {text}
              </button>
            )}
          </li>
        ))}
      </ol>
    </>
  );
}
