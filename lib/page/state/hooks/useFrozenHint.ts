"use client";
import { useSyncExternalStore } from "react";
import { useTab } from "@/lib/page/state/useTab";

const LIVE = { isStopped: () => false, subscribe: () => () => undefined };

/** What a scenario waits for while a sandbox's clock stands still; otherwise null. */
export function useFrozenHint(): string | null {
  const { isStopped, subscribe } = useTab().simulation ?? LIVE;
  return useSyncExternalStore(subscribe, isStopped, isStopped) ? "The clock is frozen. Press Run to go on." : null;
}
