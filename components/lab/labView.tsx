"use client";

/** The Lab view: scenarios that inject faults into this table, and check what must follow. */

import { Play as PlayIcon } from "lucide-react";
import { useLayoutEffect, useRef, useState } from "react";
import { PlayPanel } from "@/components/live/scenario/playPanel";
import { useSandboxLink } from "@/components/navigation/routes";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { useMayChange } from "@/lib/page/state/actions/requests";
import { sandboxTarget } from "@/lib/page/state/four/quarter";
import { offerFor, sandboxHref } from "@/lib/page/state/lab/labOffer";
import { useAsync } from "@/lib/page/state/useAsync";
import { useLab, useTab, useView } from "@/lib/page/state/useTab";
import { groupsWith } from "@/lib/scenarios/groups";
import type { Scenario } from "@/lib/scenarios/scenario";

export function LabView() {
  const play = useLab((state) => (state.isInLive ? null : state.play));
  const added = useAddedScenarios();
  const [last, setLast] = useState<string | null>(null);
  if (play !== null && play.scenario.id !== last) setLast(play.scenario.id);
  return (
    // A play begins at the top, however far down its card was.
    <div key={String(play === null)} className="min-h-0 flex-1 overflow-y-auto px-4 py-4">
      <div className="mx-auto flex max-w-5xl flex-col gap-4">
        {play === null ? added && <Scenarios last={last} added={added} /> : <PlayPanel play={play} />}
      </div>
    </div>
  );
}

/** The scenarios of the page's extensions; undefined while they load. The list omits any that fail to load. */
function useAddedScenarios(): readonly Scenario[] | undefined {
  const { extensions } = useTab();
  return useAsync(async () => {
    const lists = await Promise.all(extensions.map(async (it) => it.scenarios?.().catch(() => []) ?? []));
    return lists.flat();
  }, [extensions]);
}

interface ScenariosProps {
  readonly added: readonly Scenario[];
  /** The scenario that was played last. */
  readonly last: string | null;
}

function Scenarios({ added, last }: ScenariosProps) {
  const { replay, isSandbox } = useTab();
  const part = useRef<HTMLElement>(null);
  // After a play, the keyboard continues from the card that started it.
  useLayoutEffect(() => {
    if (last !== null && document.activeElement === document.body)
      part.current?.querySelector<HTMLElement>(`[data-scenario="${last}"] button`)?.focus();
  }, [last]);
  return (
    <section ref={part} tabIndex={-1} aria-label="Scenarios" className="flex flex-col gap-4 outline-none">
      <RefusedNote added={added} />
      <h2 className="font-semibold text-lg">What could go wrong</h2>
      <p className="max-w-prose text-muted text-sm">
        {replay === undefined
          ? `Each scenario injects faults into ${isSandbox ? "the simulated validators" : "this browser's validators"}, explains what happens, and removes the faults at the end.`
          : "This is a recording, so its scenarios open in the sandbox."}
        {replay === undefined &&
          !isSandbox &&
          " Some need practice validators, because a person's own key never signs conflicting messages."}
      </p>
      {groupsWith(added).map(({ title, scenarios }) => (
        <div key={title} className="mt-2 flex flex-col gap-2">
          <h3 className="font-medium text-muted text-xs uppercase tracking-wide">{title}</h3>
          <ul
            className={cn(
              "grid grid-cols-1 gap-3 sm:grid-cols-2",
              scenarios.length === 4 ? "xl:grid-cols-4" : "xl:grid-cols-3",
            )}
          >
            {scenarios.map((scenario) => (
              <li key={scenario.id} data-scenario={scenario.id} className="flex">
                <ScenarioCard scenario={scenario} />
              </li>
            ))}
          </ul>
        </div>
      ))}
    </section>
  );
}

// Explains why a requested scenario, from a link for instance, cannot run here, and offers one that can.

/** @param added the scenarios of the page's extensions */
function RefusedNote({ added }: { readonly added: readonly Scenario[] }) {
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

/** One scenario: what it shows, what it needs, and buttons to start it here or in the sandbox. */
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
