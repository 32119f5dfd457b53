"use client";
/** The middle of the ring: height, round and phase. */
import { Glyph, SIGNS } from "@/components/glyphs/glyph";
import { useShownSign } from "@/components/rounds/phasePill";
import { cn } from "@/components/ui/cn";
import { useShown } from "@/lib/page/state/hooks/useShown";
import { useView } from "@/lib/page/state/useTab";
import { presentUnknown } from "@/lib/trace/phase";
import { isFailure } from "@/lib/trace/selectors/rounds";
import { roundsBefore } from "@/lib/trace/selectors/shownRound";

export function Centre() {
  const { sign, words } = useShownSign();
  const isUnknown = useView(presentUnknown) !== null;
  const { height, round, failed, skipped } = useShown((it, view) => {
    const before = it === undefined ? [] : roundsBefore(view, it);
    const failed = before.filter(isFailure).length;
    return { height: it?.height ?? view.height, round: it?.round ?? 0, failed, skipped: before.length - failed };
  });
  return (
    <div className="absolute top-1/2 left-1/2 flex w-[31cqw] -translate-x-1/2 -translate-y-1/2 flex-col items-center text-center tiled:leading-tight">
      {!isUnknown && (
        <>
          <span className="text-[clamp(0.6875rem,2.1cqw,0.8125rem)] text-muted tiled:@max-[13rem]:sr-only presenting:text-[max(0.6875rem,2.7cqw)]">
            round {round}
            {/* A small ring has no room for them. */}
            <span className="@max-[27rem]:sr-only">
              {failed > 0 && <span className="text-fail">{` · ${failed} failed`}</span>}
              {skipped > 0 && ` · ${skipped} skipped`}
            </span>
          </span>
          <span className="font-semibold text-[clamp(1.25rem,6.6cqw,2.5rem)] leading-none tracking-tight presenting:text-[7.6cqw]">
            #{height}
          </span>
        </>
      )}
      <span
        className={cn(
          "mt-1 tiled:mt-0 tiled:@max-[11rem]:sr-only flex items-center gap-1 font-medium text-[clamp(0.6875rem,2.3cqw,0.875rem)] presenting:text-[max(0.6875rem,3.2cqw)]",
          SIGNS[sign].color,
        )}
      >
        <Glyph kind={sign} className="size-[1em]" />
        {words}
      </span>
    </div>
  );
}
