"use client";
/**
 * The place of the living table on the start page. Its validators are loaded after the first paint; a button that is
 * pressed before that takes effect when they are there.
 */

import { type ComponentType, type ReactNode, useState } from "react";
import { Loading } from "@/components/ui/loading";
import { useAsync } from "@/lib/page/state/useAsync";
import type { LivingProps } from "./living";
import { type Action, LivingControls, LivingFrame, Purpose } from "./livingFrame";

/** @param still the picture until the validators are loaded */
export function LivingPart({ still }: { readonly still: ReactNode }) {
  const [Living, setLiving] = useState<ComponentType<LivingProps> | null>(null);
  const [action, setAction] = useState<Action | null>(null);
  const [hasFailed, setFailed] = useState(false);
  const [retries, setRetries] = useState(0);
  const isWanted = action !== null;
  function onAction(next: Action): void {
    setAction(next);
    if (hasFailed) setRetries(retries + 1);
    setFailed(false);
  }
  // biome-ignore lint/correctness/useExhaustiveDependencies: Each press of a button after a failure loads it again.
  useAsync(
    async ({ signal, onEnd }) => {
      await new Promise<void>((resolve) => onEnd(afterPaint(resolve)));
      const part = await import("./living").catch(() => null);
      if (signal.aborted) return;
      setFailed(part === null);
      if (part !== null) setLiving(() => part.Living);
    },
    [retries],
  );
  const meanwhile = isWanted ? <Loading what="the validators" className="p-0!" /> : <Purpose />;
  if (Living !== null) return <Living action={action} onAction={setAction} still={still} meanwhile={meanwhile} />;
  return (
    <LivingFrame
      ring={still}
      story={
        hasFailed && isWanted ? (
          <p>The validators could not be loaded. Check that the server is reachable, or reload the page.</p>
        ) : (
          meanwhile
        )
      }
      controls={<LivingControls isRunning={false} isSilent={false} onAction={onAction} />}
    />
  );
}

/** Runs it when the page is painted and has nothing else to do. */
function afterPaint(run: () => void): () => void {
  const timers: ReturnType<typeof setTimeout>[] = [];
  const frame = requestAnimationFrame(() => timers.push(setTimeout(run)));
  return () => {
    cancelAnimationFrame(frame);
    for (const timer of timers) clearTimeout(timer);
  };
}
