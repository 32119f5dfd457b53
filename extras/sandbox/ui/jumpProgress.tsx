"use client";
/** Shows how far a sandbox is on its way to a distant event, and lets the user stop it. */
import { Button } from "@/components/ui/button";
import type { Sandbox } from "@/extras/sandbox/page/sandboxClient";
import { useSandboxState } from "./useSandbox";

export function JumpProgress({ sandbox }: { readonly sandbox: Sandbox }) {
  const progress = useSandboxState(sandbox, ({ status }) =>
    status?.goal == null ? null : `Computing event ${status.instant.events} of ${status.goal} …`,
  );
  if (progress === null) return null;
  return (
    <p className="fixed bottom-3 left-3 z-50 flex items-center gap-2 rounded-lg border border-line bg-raised p-2 text-sm tabular-nums">
      <Button size="sm" onClick={() => sandbox.run(0)}>
        Stop here
      </Button>
      {progress}
    </p>
  );
}
