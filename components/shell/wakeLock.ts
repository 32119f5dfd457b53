"use client";
/** Keeps the screen on, because a phone stops a page and its workers when the screen turns off. */
import { useEffect, useState } from "react";

/**
 * `needsTap`: WebKit grants a page's first lock only during a gesture (`WakeLock::request`).
 * `unavailable`: plain http has no lock, and a browser may refuse one to save power.
 */
type WakeState = "off" | "held" | "needsTap" | "unavailable";

export function useWakeLock(isWanted: boolean): WakeState {
  const [state, setState] = useState<WakeState>("off");
  useEffect(() => {
    if (!isWanted) return;
    if (!("wakeLock" in navigator)) return setState("unavailable");
    const end = new AbortController();
    const { signal } = end;
    let lock: WakeLockSentinel | null = null;
    async function request(ifRefused: WakeState): Promise<void> {
      if (lock !== null || document.visibilityState !== "visible") return;
      const granted = await navigator.wakeLock.request("screen").catch(() => null);
      if (lock !== null || signal.aborted) return granted?.release();
      lock = granted;
      lock?.addEventListener("release", onRelease, { signal });
      setState(lock === null ? ifRefused : "held");
    }
    function onRelease(): void {
      lock = null;
      setState(document.visibilityState === "visible" ? "needsTap" : "off");
    }
    void request("needsTap");
    // The browser releases the lock whenever the page is hidden.
    document.addEventListener("visibilitychange", () => void request("needsTap"), { signal });
    // On an earlier event, the notice would disappear and move the target of the tap.
    document.addEventListener("click", () => void request("unavailable"), { signal, capture: true });
    return () => {
      end.abort();
      void lock?.release();
      setState("off");
    };
  }, [isWanted]);
  return isWanted ? state : "off";
}
