"use client";
/** Opens a sandbox at a moment, and starts a scenario if one is named. */
import { useState } from "react";
import { useStore } from "zustand";
import { REDUCED_MOTION } from "@/components/motion/useMotionLevel";
import type { Sandbox, SandboxState } from "@/extras/sandbox/page/sandboxClient";
import type { SandboxTab } from "@/extras/sandbox/page/sandboxTab";
import { SANDBOX_SCENARIOS } from "@/extras/sandbox/scenarios";
import { onceShown, watchSight } from "@/lib/page/state/browser/visibility";
import { useAsync } from "@/lib/page/state/useAsync";
import { useShared } from "@/lib/page/state/useTab";
import type { SandboxStatus } from "@/lib/validator/port/sandbox";
import type { Opened } from "@/lib/validator/port/sandboxLink";

interface Opening extends Opened {
  /** The sandbox that this one is forked from. */
  readonly original?: SandboxStatus;
}

/**
 * @param moment the same object while the table is the same; null while it is unknown
 * @param isCompact the form for other sites, which does not start by itself if the reader prefers reduced motion
 * @throws the error that kept it from opening, for the page's error boundary
 */
export function useSandbox(moment: Opening | null, run: string | null, isCompact = false): SandboxTab | null {
  const [tab, setTab] = useState<SandboxTab | null>(null);
  const [error, setError] = useState<{ readonly reason: unknown } | null>(null);
  useAsync(
    async ({ signal, onEnd }) => {
      if (moment === null) return;
      const { openSandboxTab } = await import("@/extras/sandbox/page/sandboxTab");
      if (signal.aborted) return;
      const opened = openSandboxTab(window, moment);
      const stops: (() => void)[] = [];
      onEnd(() => {
        for (const stop of stops) stop();
        opened.close();
        setTab(null);
      });
      setTab(opened);
      const { sandbox } = opened;
      stops.push(watchSight(document.documentElement, sandbox.see), opened.lab.follow(sandbox));
      if (moment.original !== undefined) sandbox.align(moment.original);
      const isStill = isCompact && window.matchMedia(REDUCED_MOTION).matches;
      const hasScenario = isListed(run);
      const start = (): void => {
        const isUntouched = (sandbox.store.getState().status?.instant.events ?? 0) <= moment.instant.events;
        if (!isStill && isUntouched) sandbox.run(1);
      };
      // A scenario plays once, and a deck may keep its next slide on the screen, transparent.
      if (hasScenario && window.parent !== window) stops.push(onceShown(document.documentElement, start));
      // A link to a moment shows that moment; a new table starts running.
      else if (hasScenario || (moment.instant.events === 0 && moment.original === undefined)) start();
      beginPlay(opened, run);
    },
    [moment, run, isCompact],
    (reason) => setError({ reason }),
  );
  if (error !== null) throw error.reason;
  return tab;
}

/** The state of a sandbox. */
export const useSandboxState = <T>(sandbox: Sandbox, selector: (state: SandboxState) => T): T =>
  useStore(sandbox.store, useShared(selector));

/** Final blocks before the scenario starts. */
const BLOCKS_BEFORE_START = 2;

const isListed = (id: string | null): boolean => SANDBOX_SCENARIOS.some((scenario) => scenario.id === id);

/** For an unknown scenario the Lab view explains why it cannot run. */
function beginPlay({ sandbox, lab }: SandboxTab, id: string | null): void {
  if (id === null) return;
  if (!isListed(id)) return void lab.run(id);
  const stop = sandbox.store.subscribe(({ status }) => {
    if (status?.goal !== null || status.view.tip.height < BLOCKS_BEFORE_START) return;
    stop();
    lab.run(id);
  });
}
