"use client";
/** Keeps the screen of a phone on for its validator, or asks the user to do so. */
import { Sun } from "lucide-react";
import { useState } from "react";
import { Bar } from "@/components/ui/bar";
import { Button } from "@/components/ui/button";
import { useMedia } from "@/components/ui/useWide";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { useWakeLock } from "./wakeLock";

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
