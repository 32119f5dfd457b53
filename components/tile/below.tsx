"use client";
/** The link to the part of the Live view that lies below a tile's first screen. */

import { ChevronDown } from "lucide-react";
import type { RefObject } from "react";
import { useTab } from "@/lib/page/state/useTab";

export function BelowButton({ panel }: { readonly panel: RefObject<HTMLElement | null> }) {
  const { replay } = useTab();
  function show(): void {
    panel.current?.scrollIntoView();
    panel.current?.focus({ preventScroll: true });
  }
  return (
    <button
      type="button"
      onClick={show}
      className="touch-area ml-auto flex h-6 shrink-0 items-center gap-0.5 text-muted text-sm hover:text-ink"
    >
      {replay === undefined ? "Edge cases" : "Rounds"} <ChevronDown aria-hidden className="size-4" />
    </button>
  );
}
