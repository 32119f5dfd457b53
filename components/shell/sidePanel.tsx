"use client";
/**
 * The column at the right of a wide page: the details of the selection, else the Live view's panel or an overview. On other pages the details
 * open as a sheet.
 */
import { X } from "lucide-react";
import { Overview } from "@/components/inspect/overview";
import { titleOf } from "@/components/inspect/title";
import { LivePanel, usePresentedWidth } from "@/components/live/livePanel";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Guarded } from "@/components/ui/errorBoundary";
import { later } from "@/components/ui/later";
import { Loading } from "@/components/ui/loading";
import { Scroller } from "@/components/ui/scroller";
import { Sheet } from "@/components/ui/sheet";
import { useEscape } from "@/components/ui/useEscape";
import { useWide } from "@/components/ui/useWide";
import { useView } from "@/lib/page/state/useTab";

const Details = later(
  () => import("@/components/inspect/details").then((it) => it.Details),
  <Loading what="the details" />,
);

/** @param isDrawn false: only its space is reserved */
export function SidePanel({ isDrawn }: { readonly isDrawn: boolean }) {
  const [selection, select] = useSelection();
  const title = useView((view) => (selection === null ? "" : titleOf(selection, view)));
  const isWide = useWide();
  const [view] = useViewId();
  const { isPresenting } = useShell();
  const presentedWidth = usePresentedWidth();
  const width = view !== "live" ? "w-[22.5rem]" : isPresenting ? presentedWidth : "w-[min(40%,46rem)]";
  const close = () => select(null);
  useEscape(isWide && selection !== null, close);
  if (!isWide)
    return (
      <Sheet open={selection !== null} onOpenChange={(isOpen) => !isOpen && select(null)} title={title}>
        {selection !== null && (
          <Guarded what="The details">
            <Details selection={selection} />
          </Guarded>
        )}
      </Sheet>
    );
  // The statistics of the overview would distract from the explanations in these views.
  if (selection === null && (view === "learn" || view === "lab")) return null;
  return (
    <aside
      aria-label="Details"
      tabIndex={-1}
      className={cn("flex shrink-0 flex-col border-line border-l bg-panel outline-offset-[-2px] contain-strict", width)}
    >
      {!isDrawn ? null : selection === null ? (
        <>
          <h2 className="sr-only">The table at a glance</h2>
          {view === "live" ? <LivePanel className="min-h-0 flex-1 overflow-y-auto px-4 py-3" /> : <Overview />}
        </>
      ) : (
        <>
          <div className="flex h-12 shrink-0 items-center justify-between border-line border-b pr-2 pl-4">
            <h2 className="truncate font-semibold">{title}</h2>
            <Button variant="ghost" size="icon" aria-label="Close the details" onClick={close}>
              <X />
            </Button>
          </div>
          <Scroller label={title} className="min-h-0 flex-1 overflow-y-auto p-4">
            <Guarded what="The details">
              <Details selection={selection} />
            </Guarded>
          </Scroller>
        </>
      )}
    </aside>
  );
}
