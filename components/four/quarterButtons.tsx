"use client";
/** The buttons that a table's top bar has in a quarter of "Four side by side". */
import { LayoutGrid, Maximize2, SquareArrowOutUpRight, X } from "lucide-react";
import { useEffect } from "react";
import { useSelection, useViewId } from "@/components/navigation/address";
import { useShell } from "@/components/navigation/shellState";
import { Button } from "@/components/ui/button";
import { Tooltip } from "@/components/ui/tooltip";
import { useEscape } from "@/components/ui/useEscape";
import { type Host, quarterHost } from "@/lib/page/state/four/quarter";
import { useIsBeside, useIsLed } from "@/lib/page/state/four/useQuarter";

export function QuarterButtons() {
  const host = quarterHost();
  return host && <Buttons host={host} />;
}

function Buttons({ host }: { readonly host: Host }) {
  const [isBeside, isLed] = [useIsBeside(), useIsLed()];
  const showAll = useRoom(host);
  useEscape(!isBeside, showAll);
  if (!isBeside)
    return (
      <Button size="sm" className="ml-1" onClick={showAll}>
        <LayoutGrid /> <span className="slim:sr-only">All four</span>
      </Button>
    );
  const buttons = [
    { label: "Move to a tab", Icon: SquareArrowOutUpRight, act: host.moveToTab, className: "slim:hidden" },
    { label: "Enlarge", Icon: Maximize2, act: () => host.enlarge(true) },
    { label: "Close", Icon: X, act: host.close },
  ].filter(({ label }) => !isLed || label === "Enlarge");
  return (
    <div className="flex">
      {buttons.map(({ label, Icon, act, className }) => (
        <Tooltip key={label} label={label}>
          <Button variant="ghost" size="icon" aria-label={label} className={className} onClick={() => act()}>
            <Icon />
          </Button>
        </Tooltip>
      ))}
    </div>
  );
}

/**
 * A quarter has room only for the Live view, so anything else enlarges it.
 * @returns a function that returns to the Live view and to all four
 */
function useRoom(host: Host): () => void {
  const { dialog, open, present, showSeatTable } = useShell();
  const [view, setView] = useViewId();
  const [selection, select] = useSelection();
  const needsRoom = view !== "live" || selection !== null || dialog !== null;
  useEffect(() => {
    if (needsRoom) host.enlarge(true);
  }, [needsRoom, host]);
  return () => {
    setView("live");
    select(null);
    open(null);
    present(false);
    showSeatTable(false);
    host.enlarge(false);
  };
}
