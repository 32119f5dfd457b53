"use client";
/** The Lab view: scenarios that inject faults into this table, and check what must follow. */

import { useLayoutEffect, useRef, useState } from "react";
import { PlayPanel } from "@/components/live/scenario/playPanel";
import { cn } from "@/components/ui/cn";
import { useAsync } from "@/lib/page/state/useAsync";
import { useLab, useTab } from "@/lib/page/state/useTab";
import { groupsWith } from "@/lib/scenarios/groups";
import type { Scenario } from "@/lib/scenarios/scenario";
import { RefusedNote } from "./refusedNote";
import { ScenarioCard } from "./scenarioCard";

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
