"use client";
/** The sandbox for a frame of 640 × 400 px: the ring, the edge cases and their steps. A taller frame adds the grid. */

import { Maximize2 } from "lucide-react";
import { useEffect } from "react";
import { EdgeCases } from "@/components/live/edgeCases";
import { FailureCard } from "@/components/live/failureCard";
import { Ring } from "@/components/live/ring";
import { ChainsView } from "@/components/live/scenario/chainsView";
import { ComparisonView } from "@/components/live/scenario/comparisonView";
import { Sentence } from "@/components/live/sentence";
import { RoundsGrid } from "@/components/rounds/roundsGrid";
import { Mark } from "@/components/theme/mark";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { loadToasts } from "@/components/ui/toaster";
import { useMedia } from "@/components/ui/useWide";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { isEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useLab, useTab, useView } from "@/lib/page/state/useTab";
import { LinkWarnings, RunButton } from "./clockBar";
import { useSandboxState } from "./useSandbox";

export function Compact({ sandbox }: { readonly sandbox: Sandbox }) {
  const hasTable = useView(({ table }) => table !== null);
  const isPlaying = useLab(({ play }) => play?.state === "running");
  const { chains, comparison } = useLab(({ play }) => ({ chains: play?.chains, comparison: play?.comparison }));
  const hasPicture = Boolean(chains ?? comparison);
  const isWaiting = useSandboxState(sandbox, ({ status }) => status?.speed === 0 && status.instant.events === 0);
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const isTall = useMedia("(min-width: 36rem) and (min-height: 32rem), (min-height: 56rem)");
  useEffect(loadToasts, []);
  useEffect(returnFocusAfterClicks, []);
  useEffect(() => {
    if (isPlaying) sandbox.run(1);
  }, [isPlaying, sandbox]);
  // In a narrow frame the controls come first, because the frame may end below them.
  return (
    <main className="grid min-h-dvh content-start gap-x-3 gap-y-2 px-3 py-2 min-[36rem]:h-dvh min-[36rem]:grid-cols-[minmax(0,1fr)_clamp(18.5rem,44%,34rem)] min-[36rem]:grid-rows-[auto_auto_minmax(0,1fr)]">
      <header className="flex items-center gap-1.5 min-[36rem]:col-start-2">
        <Mark />
        <h1 className="mr-auto font-semibold">Roundtable</h1>
        <RunButton sandbox={sandbox} />
        <Button size="icon" variant="ghost" asChild>
          <a href={fullAddress()} target="_blank" rel="noreferrer" aria-label="Open the full sandbox in a new tab">
            <Maximize2 />
          </a>
        </Button>
      </header>
      <div className="min-[36rem]:col-start-2">
        <LinkWarnings sandbox={sandbox} />
        {hasTable && !hasPicture && <EdgeCases />}
      </div>
      <div className="flex min-h-0 flex-col min-[36rem]:col-start-1 min-[36rem]:row-span-3 min-[36rem]:row-start-1">
        {chains && <ChainsView chains={chains} className="my-auto" />}
        {comparison && <ComparisonView comparison={comparison} className="my-auto min-h-0 overflow-y-auto" />}
        {/* No details panel could show a selected seat. */}
        <div inert hidden={hasPicture} className="mb-6 flex min-h-64 flex-1 min-[36rem]:min-h-0">
          <Ring className="flex-1" />
        </div>
        {hasTable &&
          !hasPicture &&
          (isWaiting ? (
            <p className="flex h-17 items-center justify-center">Press Run to start.</p>
          ) : (
            // A narrow frame needs this room for the card of a held round.
            <div className={cn("contents", isHeld && "max-[36rem]:hidden")}>
              <Sentence size="small" />
            </div>
          ))}
      </div>
      <div className="min-h-0 overflow-y-auto min-[36rem]:col-start-2">
        {hasTable && <Story />}
        {hasTable && isTall && <RoundsGrid className="mt-3" />}
      </div>
    </main>
  );
}

/** An edge case has its card. Another scenario has its narration, until the user closes it. */
function Story() {
  const { lab } = useTab();
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const title = useLab(({ play }) => (isEdgeCase(play) ? undefined : lab.store.getState().play?.scenario.title));
  const text = useLab(({ play, refused }) => refused?.why ?? (title && (play?.why ?? play?.said.at(-1))));
  if (text === undefined || isHeld) return <FailureCard hasDetails={false} />;
  return (
    <section
      aria-label="Scenario"
      className="flex flex-col items-start gap-1.5 rounded-lg border border-line p-3 text-sm"
    >
      {title !== undefined && <h2 className="font-semibold">{title}</h2>}
      <p aria-live="polite">{text}</p>
      <Button size="sm" onClick={lab.clear}>
        Close
      </Button>
    </section>
  );
}

function fullAddress(): string {
  const query = new URLSearchParams(window.location.search);
  query.delete("compact");
  return `?${query}`;
}

/**
 * A click gives a frame the keyboard, and a presenter's clicker would no longer turn the slides around it. A user who enters
 * the frame with Tab keeps the focus.
 */
function returnFocusAfterClicks(): () => void {
  const onClick = ({ detail }: MouseEvent): void => {
    if (detail > 0 && window.parent !== window) window.parent.focus();
  };
  window.addEventListener("mouseup", onClick);
  window.addEventListener("click", onClick);
  return () => {
    window.removeEventListener("mouseup", onClick);
    window.removeEventListener("click", onClick);
  };
}
