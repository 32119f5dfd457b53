"use client";
/** A running scenario: its narration, its expectations, and the controls for its steps. */
import { Check, ChevronLeft, ChevronRight, Circle, RotateCcw, X } from "lucide-react";
import { useEffect, useState } from "react";
import { FailureCard } from "@/components/live/failureCard";
import { Ring } from "@/components/live/ring";
import { RoundsGrid } from "@/components/rounds/roundsGrid";
import { Badge } from "@/components/ui/badge";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { useFrozenHint } from "@/lib/page/state/hooks/useFrozenHint";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useLab, useLiveView, useTab } from "@/lib/page/state/useTab";
import type { Play, Verdict } from "@/lib/scenarios/play";
import { ChainsView } from "./chainsView";
import { ComparisonView } from "./comparisonView";
import { Exhibits } from "./exhibits";

export function PlayPanel({ play }: { readonly play: Play }) {
  const { lab } = useTab();
  const isHeld = useRoundStepper(({ held }) => held !== null);
  const { scenario, state, why } = play;
  return (
    <section tabIndex={-1} aria-label={scenario.title} data-state={state} className="flex flex-col gap-4 outline-none">
      <header className="flex flex-wrap items-center gap-3">
        <h2 className="font-semibold text-lg">{scenario.title}</h2>
        <Outcome state={state} />
        <Button className="ml-auto" size="sm" variant="ghost" onClick={lab.clear}>
          {state === "running" ? "Stop, and heal everything" : "All scenarios"}
        </Button>
      </header>
      <div className="grid grid-cols-1 gap-4 lg:grid-cols-[minmax(0,1fr)_24rem] lg:grid-rows-[auto_1fr]">
        <div>
          <div hidden={isHeld}>
            <Narration play={play} holdsView />
          </div>
          {isHeld && <FailureCard />}
        </div>
        {/* Shows what the text describes. */}
        <Ring className="mb-6 h-80 lg:row-span-2 lg:h-96" />
        <div className="flex min-w-0 flex-col gap-4">
          {why !== null && <p className="text-fail text-sm">{why}</p>}
          <Results play={play} />
          <Expectations play={play} />
          <RoundsGrid />
        </div>
      </div>
    </section>
  );
}

/** What stays on the page when the steps of a failed round have replaced the narration. */
export const Results = ({ play: { shown, comparison, failed } }: { readonly play: Play }) => (
  <>
    {comparison !== undefined && failed !== null && <ComparisonView comparison={comparison} />}
    <Exhibits shown={shown} />
  </>
);

export const Expectations = ({ play: { scenario, verdicts } }: { readonly play: Play }) => (
  <ol aria-label="Expectations" className="flex flex-col gap-1.5 rounded-lg border border-line bg-panel p-4">
    {scenario.steps.map(({ expect }, at) =>
      expect === undefined ? null : (
        <li key={expect.text} className="flex items-center gap-2 text-sm">
          <Tick verdict={verdicts[at] ?? null} />
          {expect.text}
        </li>
      ),
    )}
  </ol>
);

/** While a sentence stands still, the view is held at the moment that it describes. */
function useHeldAt(moment: Play["moments"][number] | undefined): void {
  const { player, roundStepper, history } = useTab();
  useEffect(() => {
    if (moment === undefined || roundStepper.store.getState().held !== null) return;
    const next = history.marks().find(({ height }) => height - 1 === moment.block);
    void player.seek(next === undefined ? moment.seq : next.seq - 1);
    return () => {
      if (roundStepper.store.getState().held === null) player.live();
    };
  }, [player, roundStepper, history, moment]);
}

const OUTCOMES = {
  running: ["wait", "running"],
  passed: ["final", "PASS"],
  failed: ["fail", "FAIL"],
  aborted: ["warn", "stopped"],
} as const;

export function Outcome({ state }: Pick<Play, "state">) {
  const [tone, word] = OUTCOMES[state];
  return (
    <span role="status">
      <Badge tone={tone}>{word}</Badge>
    </span>
  );
}

/** The latest text, or an earlier one after "Back". @param holdsView true beside a picture of the table */
export function Narration({ play, holdsView = false }: { readonly play: Play; readonly holdsView?: boolean }) {
  const { lab, simulation } = useTab();
  const isHalted = useLiveView(({ halt }) => halt !== null);
  const { isAuto, isWaiting } = useLab((state) => ({ isAuto: state.isAuto, isWaiting: state.isWaiting }));
  const frozen = useFrozenHint();
  const [back, setBack] = useState(0);
  const at = Math.max(0, play.said.length - 1 - back);
  const isLast = at >= play.said.length - 1;
  const failed = holdsView ? play.failed : null;
  // A table that has halted stands still by itself.
  const isStill = !isLast || isWaiting || (play.state === "passed" && !isHalted);
  useHeldAt(holdsView && failed === null && isStill ? play.moments[at] : undefined);
  const chains = isLast ? play.chains : play.moments[at + 1]?.chains;
  const comparison = isLast ? play.comparison : play.moments[at + 1]?.comparison;
  if (failed !== null) return <Replay sees={play.scenario.sees} failed={failed} />;
  return (
    <div className="flex flex-col gap-3 rounded-lg border border-line bg-raised p-4">
      <p aria-live="polite" className="min-h-12 text-lg">
        {play.said[at] ?? "Waiting for the right moment to start."}
      </p>
      <p className={cn("text-muted text-sm", !(play.state === "running" && isLast) && "invisible")}>
        {isWaiting ? "Press Next when you are ready." : (frozen ?? play.wait ?? "Still waiting for it to happen …")}
      </p>
      <div className="mt-auto flex flex-wrap items-center gap-2">
        <Button size="sm" variant="ghost" disabled={at === 0} data-repeats onClick={() => setBack(back + 1)}>
          <ChevronLeft /> Back
        </Button>
        <Button
          size="sm"
          variant={isWaiting ? "primary" : "secondary"}
          disabled={isLast && !isWaiting}
          data-repeats
          onClick={() => (isLast ? lab.next() : setBack(back - 1))}
        >
          Next <ChevronRight />
        </Button>
        {isHalted && simulation !== undefined && (
          <Button size="sm" variant="primary" onClick={simulation.startOver}>
            <RotateCcw /> Start over
          </Button>
        )}
        <label className="touchable ml-auto flex items-center gap-2 text-sm">
          <input type="checkbox" checked={isAuto} onChange={({ target }) => lab.setAuto(target.checked)} /> Auto
        </label>
      </div>
      {chains !== undefined && <ChainsView chains={chains} />}
      {comparison !== undefined && <ComparisonView comparison={comparison} />}
    </div>
  );
}

/** The steps of a scenario's failed round replace its narration. */
function Replay({ sees, failed }: { readonly sees: string; readonly failed: NonNullable<Play["failed"]> }) {
  const { roundStepper } = useTab();
  return (
    <div className="flex flex-col items-start gap-3 rounded-lg border border-line bg-raised p-4">
      <p>{sees}</p>
      <Button size="sm" onClick={() => roundStepper.hold(failed.height, failed.round)}>
        Show the failed round again
      </Button>
    </div>
  );
}

const TICKS = {
  open: [Circle, "text-faint", "not yet"],
  pass: [Check, "text-final", "seen"],
  fail: [X, "text-fail", "not seen"],
} as const;

function Tick({ verdict }: { readonly verdict: Verdict | null }) {
  const [Icon, tone, word] = TICKS[verdict ?? "open"];
  return (
    <span className={cn("flex items-center [&_svg]:size-4", tone)}>
      <Icon aria-hidden />
      <span className="sr-only">{word}:</span>
    </span>
  );
}
