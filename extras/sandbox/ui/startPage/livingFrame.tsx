/** The places of the table of the start page, which stay the same when its validators begin to run. */
import { CirclePause, Pause, Play } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "@/components/ui/button";

export interface LivingFrameProps {
  readonly ring: ReactNode;
  /** What happens, in one or two sentences. */
  readonly story: ReactNode;
  /** What can be done with it; its place is kept free. */
  readonly offer?: ReactNode;
  readonly controls: ReactNode;
  /** The transactions that have their place in the order. */
  readonly order?: ReactNode;
}

export const LivingFrame = ({ ring, story, offer, controls, order }: LivingFrameProps) => (
  <section aria-label="Four validators at work" className="mx-auto flex w-full max-w-112 flex-col 2xl:max-w-136">
    <div className="aspect-square w-full">{ring}</div>
    <div role="status" className="mt-2 flex min-h-12 items-center justify-center text-balance text-center">
      {story}
    </div>
    <div className="flex h-9 items-center justify-center">{offer}</div>
    <div className="mt-1 flex flex-wrap items-center justify-center gap-2">{controls}</div>
    <div className="mt-5 h-24 overflow-hidden">{order}</div>
  </section>
);

/** What four validators do while none of them fails. */
export const Purpose = () => (
  <p className="text-muted">
    Four validators agree on one order of payments. A block is final once three of them have signed it.
  </p>
);

export type Action = "run" | "stop" | "silence";

export interface LivingControlsProps {
  readonly isRunning: boolean;
  readonly isSilent: boolean;
  readonly onAction: (action: Action) => void;
}

export const LivingControls = ({ isRunning, isSilent, onAction }: LivingControlsProps) => (
  <>
    <Button aria-disabled={isSilent} onClick={() => onAction("silence")}>
      <CirclePause /> Pause a validator
    </Button>
    <Button
      variant="ghost"
      aria-label={isRunning ? "Stop the validators" : "Let the validators run"}
      onClick={() => onAction(isRunning ? "stop" : "run")}
    >
      {isRunning ? <Pause /> : <Play />}
      {isRunning ? "Stop" : "Play"}
    </Button>
  </>
);
