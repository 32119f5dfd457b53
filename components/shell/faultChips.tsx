"use client";
/**
 * The active faults of this browser's validators at the displayed moment, in every view, each with a button that ends it
 * if it is still active.
 */

import { HeartPulse, X } from "lucide-react";
import { useViewId } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { BarFrame } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { Tooltip } from "@/components/ui/tooltip";
import { useIsTile } from "@/components/ui/useWide";
import { isStaged } from "@/lib/page/selectors/withholding";
import { isEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { useIsStepping } from "@/lib/page/state/hooks/useRoundStepper";
import { useLab, useLiveView, useTab, useView } from "@/lib/page/state/useTab";
import type { ActiveFault } from "@/lib/trace/fault";
import { describeFault } from "@/lib/trace/selectors/faultText";

const keyOf = ({ seat, id }: ActiveFault): string => `${seat}/${id}`;

export function FaultChips() {
  const { faults } = useTab();
  const [viewId] = useViewId();
  // Among tiles, the culprit of an edge case says itself what it withholds.
  const hasCards = useIsTile() && viewId === "live";
  const active = useView(({ faults }) => faults.filter((it) => !(hasCards && isStaged(it))));
  const stillActive = useLiveView((view) => view.faults.map(keyOf));
  // The Live view narrates an edge case itself, and a bar would move the ring.
  const isNarrated = useLab(({ play }) => isEdgeCase(play) && play.state === "running") && viewId === "live";
  const isStepping = useIsStepping();
  // A projector needs the height for the grid, which shows pauses itself.
  const isInGrid = useShell().isPresenting && viewId === "live" && active.every(({ fault }) => fault.type === "pause");
  if (active.length === 0 || isInGrid || isNarrated || isStepping) return null;
  return (
    <BarFrame tone="fault" label="Active faults">
      <div className="flex min-w-0 flex-1 flex-wrap gap-2 tile:flex-nowrap tile:overflow-x-auto tile:whitespace-nowrap tile:[scrollbar-width:none]">
        {active.map((fault) => (
          <span
            key={keyOf(fault)}
            className="inline-flex min-h-7 items-center gap-1 rounded-md border border-fault/50 border-dashed px-2 has-[button]:pr-0 text-fault text-sm"
          >
            {`seat ${fault.seat}: ${describeFault(fault.fault)}`}
            {stillActive.includes(keyOf(fault)) && (
              <Button
                variant="ghost"
                size="icon"
                className="size-6 text-fault"
                aria-label={`End: seat ${fault.seat} ${describeFault(fault.fault)}`}
                onClick={() => void faults.heal(fault)}
              >
                <X />
              </Button>
            )}
          </span>
        ))}
      </div>
      <Tooltip label="Remove all faults from this browser's validators (h)">
        <Button variant="ghost" size="sm" className="ml-auto" onClick={() => void faults.healAll()}>
          <HeartPulse /> Heal everything
        </Button>
      </Tooltip>
    </BarFrame>
  );
}
