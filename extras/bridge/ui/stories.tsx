"use client";
/** The bridge's four stories, or the one that is playing. The lab plays them. */
import { Play as PlayIcon } from "lucide-react";
import { Expectations, Narration, Outcome } from "@/components/live/scenario/playPanel";
import { Button } from "@/components/ui/button";
import { BRIDGE_STORIES } from "@/extras/bridge/scenarios/bridgeStories";
import { useLab, useTab } from "@/lib/page/state/useTab";
import type { Play } from "@/lib/scenarios/play";

export function Stories() {
  const play = useLab((state) => state.play);
  const isStory = play !== null && BRIDGE_STORIES.some(({ id }) => id === play.scenario.id);
  return (
    <div tabIndex={-1} className="outline-none">
      {isStory ? <Playing play={play} /> : <Choice />}
    </div>
  );
}

function Choice() {
  const { lab } = useTab();
  return (
    <ol aria-label="Stories" className="grid @3xl:grid-cols-4 grid-cols-2 gap-3">
      {BRIDGE_STORIES.map((story) => {
        const missing = lab.unmet(story);
        return (
          <li key={story.id} className="flex">
            <button
              type="button"
              aria-disabled={missing !== null}
              onClick={() => missing === null && lab.run(story)}
              className="group flex w-full flex-col gap-1 rounded-lg border border-line bg-raised p-3 text-left transition-colors hover:border-edge aria-disabled:cursor-default aria-disabled:border-line aria-disabled:bg-page"
            >
              <span className="flex items-center gap-1.5 font-medium group-aria-disabled:text-muted">
                <PlayIcon aria-hidden className="size-3.5 shrink-0" />
                <span className="sr-only">Play: </span>
                {story.title}
              </span>
              <span className="text-muted text-xs">{missing ?? story.sees}</span>
            </button>
          </li>
        );
      })}
    </ol>
  );
}

function Playing({ play }: { readonly play: Play }) {
  const { lab } = useTab();
  const { scenario, state, why } = play;
  return (
    <section aria-label={scenario.title} data-state={state} className="flex flex-col gap-2">
      <header className="flex items-center gap-3">
        <h3 className="font-semibold text-lg">{scenario.title}</h3>
        <Outcome state={state} />
        <Button className="ml-auto" size="sm" variant={state === "running" ? "ghost" : "secondary"} onClick={lab.clear}>
          {state === "running" ? "Stop" : "All stories"}
        </Button>
      </header>
      <div className="grid @3xl:grid-cols-2 grid-cols-1 gap-3">
        <Narration play={play} />
        <Expectations play={play} />
      </div>
      {why !== null && <p className="break-words text-fail text-sm">{why}</p>}
    </section>
  );
}
