"use client";
/** Says why this tab's node does not prune, or why a change of the seats waits. */
import { useState } from "react";
import { pageTimers } from "@/lib/page/state/browser/timers";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";

/** No trace event reports these reasons, so the page asks for them. */
const ASK_MS = 2_000;

export function Waits() {
  const { session, isSandbox } = useTab();
  const [waits, setWaits] = useState<readonly string[]>([]);
  useAsync(
    async ({ signal }) => {
      if (isSandbox) return;
      const ask = async () => (await session.node().ask({ type: "duties" })).waits;
      while (!signal.aborted) {
        // A recording, or a validator that is restarting, has no answer.
        const found = await ask().catch(() => []);
        if (signal.aborted) return;
        setWaits(found);
        await new Promise<void>((resolve) => pageTimers.after(ASK_MS, resolve));
      }
    },
    [session, isSandbox],
  );
  if (waits.length === 0) return null;
  return (
    <ul aria-label="What this node waits for" className="max-w-prose space-y-1 px-4 text-sm">
      {waits.map((sentence) => (
        <li key={sentence}>{sentence}</li>
      ))}
    </ul>
  );
}
