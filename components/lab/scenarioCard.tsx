"use client";
/** One scenario: what it shows, what it needs, and buttons to start it here or in the sandbox. */
import { Play as PlayIcon } from "lucide-react";
import { useSandboxLink } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { useMayChange } from "@/lib/page/state/actions/requests";
import { sandboxTarget } from "@/lib/page/state/four/quarter";
import { sandboxHref } from "@/lib/page/state/lab/labOffer";
import { useTab, useView } from "@/lib/page/state/useTab";
import type { Scenario } from "@/lib/scenarios/scenario";

export function ScenarioCard({ scenario }: { readonly scenario: Scenario }) {
  const { lab, isSandbox, replay } = useTab();
  const linkTo = useSandboxLink();
  // Renders again with each block, because its requirements may be met meanwhile.
  useView(({ tip }) => tip.height);
  const mayChange = useMayChange();
  const isLive = replay === undefined;
  const missing = !isLive ? null : mayChange ? lab.unmet(scenario) : "It needs a table with a quorum.";
  const elsewhere = isSandbox ? "On a new table" : "In the sandbox";
  return (
    <article className="flex w-full flex-col gap-2 rounded-lg border border-line bg-panel p-4">
      <h4 className="font-semibold">{scenario.title}</h4>
      <p className="flex-1 text-muted text-sm">{scenario.sees}</p>
      {/* The advice after a colon is for tables of tabs. */}
      {missing !== null && <p className="text-sm text-warn">{isSandbox ? missing.replace(/: .*/, ".") : missing}</p>}
      <div className="flex flex-wrap gap-2">
        {isLive && (
          <Button
            size="sm"
            aria-label={`Run: ${scenario.title}`}
            disabled={missing !== null}
            onClick={() => lab.run(scenario)}
          >
            <PlayIcon /> Run
          </Button>
        )}
        {(!isSandbox || missing !== null) && (
          <Button size="sm" variant={isLive ? "ghost" : "secondary"} asChild>
            {/* A plain link, because another table needs a fresh page. */}
            <a
              href={linkTo(sandboxHref(scenario))}
              target={sandboxTarget()}
              aria-label={`${elsewhere}: ${scenario.title}`}
            >
              {elsewhere}
            </a>
          </Button>
        )}
      </div>
    </article>
  );
}
