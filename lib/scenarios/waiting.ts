/** What an edge case waits for, and about how long. */
import { currentRound } from "@/lib/trace/phase";
import type { Scene } from "./scenario";

export const about = (ms: number): string =>
  ms < 90_000 ? `about ${Math.max(1, Math.round(ms / 1_000))} s` : `about ${Math.round(ms / 60_000)} min`;

/** The wait until a round of that height has timed out, at the pace of empty blocks. */
export function describeTimeout({ view, nowMs }: Scene, height: number): string {
  const { enteredAt = nowMs, deadlineMs = 0 } = currentRound(view) ?? {};
  if (view.height >= height) return `Waiting for the round to time out: ${about(enteredAt + deadlineMs - nowMs)}.`;
  const { idleMs = 0, roundMs = 0 } = view.table?.params ?? {};
  const leftMs = (height - view.height) * idleMs - Math.min(idleMs, nowMs - enteredAt) + roundMs;
  return `Waiting for #${height} and its timeout: ${about(leftMs)}.`;
}

/** The height from which the play's latest fault withholds a message; 0 if there is none. */
export const withheldFrom = ({ told }: Scene): number =>
  told.flatMap((act) => (act.type === "inject" && act.fault.type === "withhold" ? (act.fault.from ?? 0) : [])).at(-1) ??
  0;
