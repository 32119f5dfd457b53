"use client";
import { type OwnPart, ownPart } from "@/components/tile/selectors/ownPart";
/** What a quarter's own validator has or does at the step that the bar above the quarters explains. */
import { cn } from "@/components/ui/cn";
import type { Held } from "@/lib/page/state/history/roundStepper";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { useView } from "@/lib/page/state/useTab";
import { currentRound } from "@/lib/trace/phase";
import { shownDraw } from "@/lib/trace/selectors/drawText";
import { Draw } from "./draw";
import { Votes } from "./votes";

const TONES: Readonly<Record<OwnPart["tone"], string>> = {
  plain: "bg-raised ring ring-line ring-inset",
  final: "bg-raised text-final ring ring-final/50 ring-inset",
  paused: "keep-colors bg-pause text-page",
  withholding: "keep-colors bg-fault text-page",
};

export function HeldPart({ held: { height, steps, at } }: { readonly held: Held }) {
  const stage = steps[at]?.stage ?? "begin";
  const { text, tone } = useView((view) => ownPart(view, height, stage));
  // A validator that has fetched the block has not counted the votes of its round.
  const hasVotes = useView((view) => tone !== "final" || currentRound(view)?.certificates.finality === true);
  const isInRound = useView((view) => view.height === height) && tone !== "paused" && hasVotes;
  const draw = useShown((round, view) => (stage === "draw" ? shownDraw(round, view) : null));
  return (
    <div className="flex flex-col gap-2.5 ample:gap-4">
      <p
        className={cn(
          "flex min-h-16 items-center rounded-lg px-3 py-1.5 font-semibold text-[1.0625rem]/5.5 ample:min-h-24 ample:px-4 ample:text-2xl/7.5",
          TONES[tone],
        )}
      >
        {text}
      </p>
      <div className={cn("h-10 ample:h-12", !draw && "px-3 ample:px-4")}>
        {isInRound && (draw ? <Draw {...draw} /> : <Votes />)}
      </div>
    </div>
  );
}
