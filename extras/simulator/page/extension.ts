"use client";
/** Lets the replay verify the trace of a simulated run. */
import type { PageExtension } from "@/lib/page/state/extension";

export const simulatorExtension: PageExtension = {
  spawnSimulator: () =>
    new Worker(new URL("../traces/replayWorker.ts", import.meta.url), { type: "module", name: "simulated run" }),
};
