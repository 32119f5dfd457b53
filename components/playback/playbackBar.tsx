"use client";
/** The controls for time travel: freeze and play, and for a view that is not live, steps, speed, and back to live. */
import { ChevronsRight, Play, Radio, SkipBack, SkipForward, Snowflake, StepBack, StepForward } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "@/components/ui/button";
import { cn } from "@/components/ui/cn";
import { Tooltip } from "@/components/ui/tooltip";
import { SPEEDS, type Speed } from "@/lib/page/state/history/player";
import { useIsStepping } from "@/lib/page/state/hooks/useRoundStepper";
import { usePlayer, useTab, useView } from "@/lib/page/state/useTab";

export function PlaybackBar({ className }: { readonly className?: string }) {
  const { player, replay } = useTab();
  const hasTable = useView(({ table }) => table !== null);
  const mode = usePlayer((state) => state.mode);
  const isStepping = useIsStepping();
  if (!hasTable || isStepping || (mode === "live" && replay === undefined)) return null;
  return (
    // biome-ignore lint/a11y/useSemanticElements: A fieldset is for a form; these buttons do something at once.
    <div role="group" aria-label="Time travel" className={cn("flex items-center", className)}>
      <PlaybackButton label="Round back" keys="⇧←" onClick={() => player.stepRound(-1)}>
        <SkipBack />
      </PlaybackButton>
      <PlaybackButton label="Event back" keys="←" onClick={() => player.stepEvent(-1)}>
        <StepBack />
      </PlaybackButton>
      <PlaybackButton label="Event forward" keys="→" isDisabled={mode === "live"} onClick={() => player.stepEvent(1)}>
        <StepForward />
      </PlaybackButton>
      <PlaybackButton label="Round forward" keys="⇧→" isDisabled={mode === "live"} onClick={() => player.stepRound(1)}>
        <SkipForward />
      </PlaybackButton>
      <SpeedSelect />
      <LiveButton />
    </div>
  );
}

/** Freezing holds the view; the validator goes on. */
export function FreezeButton({ hasText = false }: { readonly hasText?: boolean }) {
  const { player } = useTab();
  const mode = usePlayer((state) => state.mode);
  const label = { live: "Freeze the view; only the display stops", held: "Play from here", playing: "Hold" }[mode];
  return (
    <Tooltip label={`${label} (Space)`}>
      <Button
        variant="ghost"
        size={hasText ? "sm" : "icon"}
        aria-label="Freeze the view"
        aria-pressed={mode !== "live"}
        onClick={player.toggle}
        className={mode === "live" ? "" : "bg-frozen/15 text-frozen"}
      >
        {mode === "held" ? <Play /> : <Snowflake />}
        {hasText && <span className="w-24 text-left">{mode === "held" ? "Play the view" : "Freeze the view"}</span>}
      </Button>
    </Tooltip>
  );
}

interface PlaybackButtonProps {
  readonly label: string;
  readonly keys: string;
  readonly isDisabled?: boolean;
  readonly onClick: () => void;
  readonly children: ReactNode;
}

const PlaybackButton = ({ label, keys, isDisabled = false, onClick, children }: PlaybackButtonProps) => (
  <Tooltip label={`${label} (${keys})`}>
    <Button variant="ghost" size="icon" aria-label={label} aria-disabled={isDisabled} data-repeats onClick={onClick}>
      {children}
    </Button>
  </Tooltip>
);

/** Hidden while the view is live. */
function SpeedSelect() {
  const { player } = useTab();
  const { mode, speed } = usePlayer((state) => state);
  if (mode === "live") return null;
  return (
    <select
      aria-label="Speed"
      value={speed}
      onChange={({ target }) => player.setSpeed(Number(target.value) as Speed)}
      className="touchable h-8 rounded-md border border-line bg-raised px-1.5 font-mono text-sm"
    >
      {SPEEDS.map((each) => (
        <option key={each} value={each}>{`${each}×`}</option>
      ))}
    </select>
  );
}

function LiveButton() {
  const { player, replay } = useTab();
  const mode = usePlayer((state) => state.mode);
  if (replay !== undefined)
    return (
      <PlaybackButton label="To the end" keys="l" onClick={player.live}>
        <ChevronsRight />
      </PlaybackButton>
    );
  return (
    <Tooltip label={mode === "live" ? "This is the newest moment" : "Go live (l)"}>
      <Button
        variant="ghost"
        size="sm"
        aria-pressed={mode === "live"}
        onClick={player.live}
        className={cn("ml-1 text-xs", mode === "live" ? "text-final" : "text-muted")}
      >
        <Radio /> {mode === "live" ? "LIVE" : "live"}
      </Button>
    </Tooltip>
  );
}
