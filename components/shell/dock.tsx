"use client";
/**
 * The bottom of every view: the time slider and the chain. On a phone the slider is displayed only while the view is
 * not live, and in a sandbox never, because its own bar shows the time. In a low window they share a row.
 */
import { ChainStrip } from "@/components/chain/strip";
import { Scrubber } from "@/components/transport/scrubber";
import { FreezeButton } from "@/components/transport/transport";
import { useMoment } from "@/components/transport/useMoment";
import { cn } from "@/components/ui/cn";
import { useWalk } from "@/lib/page/state/history/useWalk";
import { useTab } from "@/lib/page/state/useTab";

/** @param isDrawn false: only its space is reserved */
export function Dock({ isDrawn }: { readonly isDrawn: boolean }) {
  const { isSandbox } = useTab();
  const isHeld = useWalk(({ held }) => held !== null);
  return (
    <section aria-label="Chain" className="border-line border-t compact:flex compact:justify-end">
      <Address />
      {!isSandbox && <Scrubber />}
      <div
        className={cn(
          "flex items-center flat:hidden",
          isSandbox ? "compact:flex-1" : "compact:w-[calc(3*6.875rem+0.5rem)]",
          // A held round brings its own buttons, so the strip shows one block less.
          isHeld && "compact:pl-[6.875rem]",
        )}
      >
        {!isSandbox && (
          <span className="pl-1 md:hidden">
            <FreezeButton />
          </span>
        )}
        <div className="h-14 min-w-0 flex-1 tall:h-[5.75rem]">{isDrawn && <ChainStrip />}</div>
      </div>
    </section>
  );
}

/** A component of its own, because it renders at every interval. */
function Address() {
  useMoment();
  return null;
}
