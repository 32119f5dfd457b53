"use client";
/** Explains why a requested scenario, from a link for instance, cannot run here, and offers one that can. */
import { Play as PlayIcon } from "lucide-react";
import { useSandboxLink } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { sandboxTarget } from "@/lib/page/state/four/quarter";
import { offerFor } from "@/lib/page/state/lab/labOffer";
import { useLab, useTab } from "@/lib/page/state/useTab";
import type { Scenario } from "@/lib/scenarios/scenario";

/** @param added the scenarios of the page's extensions */
export function RefusedNote({ added }: { readonly added: readonly Scenario[] }) {
  const { lab } = useTab();
  const linkTo = useSandboxLink();
  const refused = useLab((state) => state.refused);
  if (refused === null) return null;
  const offer = offerFor(refused, added);
  return (
    <div role="alert" className="flex flex-wrap items-center gap-3 rounded-lg border border-warn/50 bg-warn/8 p-4">
      <p className="min-w-0 flex-1 break-words text-sm">{refused.why}</p>
      {offer.type === "other" ? (
        <Button size="sm" onClick={() => lab.run(offer.scenario)}>
          <PlayIcon /> {`Run “${offer.scenario.title}” instead`}
        </Button>
      ) : (
        <Button size="sm" asChild>
          {/* A plain link, because another table needs a fresh page. */}
          <a href={linkTo(offer.href)} target={sandboxTarget()}>
            <PlayIcon /> {`Run “${offer.scenario.title}” on a new table`}
          </a>
        </Button>
      )}
    </div>
  );
}
