/** Derives the scene in the page, so that the painting thread needs none of the protocol's code. */
import { presentRound } from "@/lib/trace/phase";
import type { View } from "@/lib/trace/view";
import { arcsOf } from "./clockFace";
import type { HandMotion, Scene, SceneTime } from "./scene";

export function sceneOf(view: View, time: SceneTime, motion: HandMotion, isBusy = false): Scene {
  const round = presentRound(view);
  return {
    seats: view.table?.n ?? 0,
    round:
      round === undefined || view.table === null
        ? null
        : { enteredAt: round.enteredAt, deadlineMs: round.deadlineMs, arcs: arcsOf(round) },
    time,
    hand: view.mode.type === "paused" ? { type: "stands" } : motion,
    isBusy,
  };
}
