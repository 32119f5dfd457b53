"use client";
/** Keeps the screen on, because a phone stops a page and its workers when the screen turns off. */
import { useEffect, useState } from "react";

/** Returns whether the browser has granted the lock. It has none on plain http, and may refuse one to save power. */
export function useWakeLock(isWanted: boolean): boolean {
  const [lock, setLock] = useState<WakeLockSentinel | null>(null);
  useEffect(() => {
    if (!isWanted || !("wakeLock" in navigator)) return;
    const end = new AbortController();
    const { signal } = end;
    async function request(): Promise<void> {
      if (document.visibilityState !== "visible") return;
      const granted = await navigator.wakeLock.request("screen").catch(() => null);
      if (granted === null || signal.aborted) return granted?.release();
      granted.addEventListener("release", () => setLock((held) => (held === granted ? null : held)));
      signal.addEventListener("abort", () => void granted.release());
      setLock(granted);
    }
    void request();
    // The browser releases the lock whenever the page is hidden.
    document.addEventListener("visibilitychange", () => void request(), { signal });
    return () => end.abort();
  }, [isWanted]);
  return lock !== null;
}
