"use client";
/** Keeps the screen of a phone on for its validator, or asks the user to do so. */
import { Sun } from "lucide-react";
import { useEffect, useState } from "react";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { useMedia } from "@/components/ui/useWide";
import { useTab, useTabState } from "@/lib/page/state/useTab";

export function AwakeBar() {
  const state = useWakeLock(useNeedsScreen());
  const [isDismissed, setDismissed] = useState(false);
  return (
    <>
      {state === "needsTap" && (
        <Bar tone="plain" icon={<Sun />} title="Your phone may lock" text="A locked phone stops voting.">
          {/* Every click on the page requests the lock. */}
          <Button size="sm">Keep screen on</Button>
        </Bar>
      )}
      {state === "unavailable" && !isDismissed && (
        <Bar
          tone="plain"
          icon={<Sun />}
          title="Keep your screen on"
          text="A locked phone stops voting, and this page cannot prevent the lock. It reconnects when you unlock the phone."
        >
          <Button size="sm" variant="ghost" onClick={() => setDismissed(true)}>
            Dismiss
          </Button>
        </Bar>
      )}
    </>
  );
}

function useNeedsScreen(): boolean {
  const { isSandbox } = useTab();
  const isPhone = useMedia("(pointer: coarse)");
  // The lobby counts too, because a sleeping seat keeps the table from starting.
  const isNeeded = useTabState(
    ({ view, practice, left }) => !left && (practice > 0 || VOTING.includes(view.mode.type)),
  );
  return isPhone && isNeeded && !isSandbox;
}

const VOTING: readonly string[] = ["waiting", "listening", "validating", "amnesiac"];

/**
 * `needsTap`: WebKit grants a page's first lock only during a gesture (`WakeLock::request`).
 * `unavailable`: plain http has no lock, and a browser may refuse one to save power.
 */
type WakeState = "off" | "held" | "needsTap" | "unavailable";

/** Keeps the screen on, because a phone stops a page and its workers when the screen turns off. */
function useWakeLock(isWanted: boolean): WakeState {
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
