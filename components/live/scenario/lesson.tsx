"use client";
/** The scenario of a presentation, beside the ring. The Lab view also lists its expectations. */

import { Button } from "@/components/ui/button";
import { useRoundStepper } from "@/lib/page/state/hooks/useRoundStepper";
import { useLab, useTab } from "@/lib/page/state/useTab";
import { Narration, Outcome, Results } from "./playPanel";

export function Lesson() {
  const { lab } = useTab();
  const play = useLab((state) => state.play);
  const isHeld = useRoundStepper(({ held }) => held !== null);
  if (play === null) return null;
  return (
    <section aria-label={play.scenario.title} className="flex flex-col gap-2">
      <div className="flex items-center gap-3">
        <h2 className="font-semibold">{play.scenario.title}</h2>
        <Outcome state={play.state} />
        <Button className="ml-auto" size="sm" variant="ghost" onClick={lab.clear}>
          End the lesson
        </Button>
      </div>
      <div hidden={isHeld}>
        <Narration key={play.scenario.id} play={play} holdsView />
      </div>
      {play.why !== null && <p className="text-fail text-sm">{play.why}</p>}
      <Results play={play} />
    </section>
  );
}
