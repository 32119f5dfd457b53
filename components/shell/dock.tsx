"use client";
/**
 * The bottom of every view: the time slider and the chain. In Live and on a phone, the slider appears only while the view is
 * frozen or held. A sandbox has no slider, because its own bar shows the time. In a low window the two share a row.
 * The Live view of a tile has a slider only in a replay, so that freezing moves no block.
 */

import { useViewId } from "@/components/navigation/address";
import { FreezeButton } from "@/components/playback/playbackBar";
import { Scrubber } from "@/components/playback/scrubber";
import { useMoment } from "@/components/playback/useMoment";
import { ROW_FRAME } from "@/components/tile/blockRow";
import { TileBlocks } from "@/components/tile/blocks";
import { cn } from "@/components/ui/cn";
import { useIsTile } from "@/components/ui/useWide";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { usePlayer, useTab } from "@/lib/page/state/useTab";

/** @param isDrawn false: only its space is reserved */
export function Dock({ isDrawn }: { readonly isDrawn: boolean }) {
  const { isSandbox, replay } = useTab();
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const [view] = useViewId();
  const isLive = usePlayer(({ mode }) => mode === "live");
  const hasSlider = !isSandbox && (view !== "live" || !isLive || replay !== undefined);
  if (useIsTile() && view === "live")
    return (
      <section aria-label="Chain" className={cn(ROW_FRAME, "flex items-center")}>
        <Address />
        {replay !== undefined && !isHeld && <Scrubber hasMoment={false} />}
        <div className="h-full min-w-0 flex-2">{isDrawn && <TileBlocks />}</div>
      </section>
    );
  return (
    <section aria-label="Chain" className="border-line border-t compact:flex compact:justify-end">
      <Address />
      {hasSlider && <Scrubber />}
      <div className={cn("flex items-center flat:hidden", hasSlider ? "compact:w-[38rem]" : "compact:flex-1")}>
        {!isSandbox && (
          <span className={cn("pl-1 md:w-[4.5rem] md:pl-0 md:text-center", hasSlider && "md:hidden")}>
            <FreezeButton />
          </span>
        )}
        <div className="h-14 min-w-0 flex-1 px-2 py-1.5 tall:h-[5.75rem] tall:px-3 tall:py-2">
          {isDrawn && <TileBlocks />}
        </div>
      </div>
    </section>
  );
}

/** A component of its own, because it renders at every interval. */
function Address() {
  useMoment();
  return null;
}
