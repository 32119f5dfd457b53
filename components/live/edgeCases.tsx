"use client";
/** One button for each of the whitepaper's edge cases. */
import { useId } from "react";
import { Glyph } from "@/components/glyphs/glyph";
import { cn } from "@/components/ui/cn";
import { EDGE_CASES, edgeObstacle, runEdgeCase } from "@/lib/page/state/actions/edgeCases";
import { usePausable } from "@/lib/page/state/actions/pauses";
import { edgeHint } from "@/lib/page/state/lab/edgeButtons";
import { useLab, useTab, useTabState } from "@/lib/page/state/useTab";

export function EdgeCases() {
  const tab = useTab();
  const { lab, isSandbox } = tab;
  const title = useId();
  const obstacle = useTabState((state) => edgeObstacle(state, isSandbox));
  const running = useLab(({ play }) => (play?.state === "running" ? play.scenario.id : null));
  // What a scenario needs depends on the validators that this browser runs.
  const pausable = usePausable();
  const hasPaused = pausable.some(({ isPaused }) => isPaused);
  const isWatcher = useTabState(({ view }) => view.seat === null) && pausable.length === 0;
  const cases = EDGE_CASES.filter(({ scenario }) => !isWatcher || lab.unmet(scenario) === null);
  // The sentence stands above all buttons, so it names the one that it is about.
  const missing = cases.map(
    ({ label, scenario }) => obstacle ?? lab.unmet(scenario)?.replace(/^It /, `“${label}” `) ?? null,
  );
  if (cases.length === 0) return null;
  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; these buttons do something at once.
    <div role="group" aria-labelledby={title} className="@container">
      <div className="flex flex-wrap items-baseline justify-between gap-x-3">
        <h2 id={title} className="font-semibold">
          Edge cases
        </h2>
        <p className="text-muted text-xs">{missing.find(Boolean) ?? edgeHint(hasPaused)}</p>
      </div>
      <div className="mt-1.5 grid auto-cols-fr grid-flow-col gap-2">
        {cases.map(({ label, sign, scenario: { id } }, at) => (
          <button
            key={id}
            type="button"
            disabled={missing[at] !== null}
            data-selected={id === running}
            onClick={() => runEdgeCase(tab, id)}
            className={cn(
              "touchable flex min-w-0 items-center justify-center gap-1.5 rounded-md border px-1 py-1.5 font-medium text-sm leading-tight transition-colors disabled:opacity-45",
              id === running ? "border-ink bg-chosen" : "border-line bg-raised enabled:hover:border-edge",
            )}
          >
            <Glyph kind={sign} className="@max-xs:hidden size-4 shrink-0" />
            <span className="@max-md:max-w-[min(5.5em,100%)] [overflow-wrap:anywhere]">{label}</span>
          </button>
        ))}
      </div>
    </div>
  );
}
