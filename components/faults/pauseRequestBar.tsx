"use client";
/** Another person's edge case needs this validator to pause. Nothing happens without a press. */
import { Pause, Play } from "lucide-react";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { setOwnPaused } from "@/lib/page/state/actions/pauses";
import type { PauseRequest } from "@/lib/page/state/lab/pauseRequests";
import { useLiveView, useTab, useTabState } from "@/lib/page/state/useTab";

export function PauseRequestBar({ request: { by, state } }: { readonly request: PauseRequest }) {
  const tab = useTab();
  const name = useTabState(({ members }) => members.find(({ session }) => session === by)?.name ?? "Someone");
  const isPaused = useLiveView(({ mode }) => mode.type === "paused");
  return (
    <div role="alert">
      {state === "over" ? (
        <Bar tone="warn" icon={<Play />} title="You can resume now">
          <Button size="sm" variant="primary" onClick={() => setOwnPaused(tab, false)}>
            Resume
          </Button>
        </Bar>
      ) : isPaused ? (
        <Bar tone="plain" icon={<Pause />} title="Stay paused. This line says when to resume." />
      ) : (
        <Bar tone="warn" icon={<Pause />} title={`${name} asks you to pause`}>
          <Button size="sm" variant="primary" onClick={() => setOwnPaused(tab, true)}>
            Pause
          </Button>
          <Button size="sm" variant="ghost" onClick={tab.pauseRequests?.decline}>
            No
          </Button>
        </Bar>
      )}
    </div>
  );
}
