/** Turns two lists of another process's active faults into facts for this tab's trace. */
import type { ActiveFault, FaultFact, HealedWhy } from "@/lib/trace/fault";

/** @param isAsked true if this page has just asked to heal */
export function faultChanges(
  before: readonly ActiveFault[],
  now: readonly ActiveFault[],
  isAsked: boolean,
  dateMs: number,
): FaultFact[] {
  const whyOf = ({ untilMs, fault }: ActiveFault): HealedWhy => {
    if (isAsked) return "asked";
    if (untilMs <= dateMs) return "expired";
    return fault.type === "withhold" && fault.rounds !== null ? "done" : "asked";
  };
  return [
    ...before
      .filter((it) => !isAmong(now, it))
      .map((it) => ({ type: "healed", id: it.id, seat: it.seat, why: whyOf(it) }) as const),
    ...now.filter((it) => !isAmong(before, it)).map((it) => ({ type: "fault", ...it }) as const),
  ];
}

/** A restarted validator numbers its faults from 1 again, so the time is part of a fault's identity. */
const isAmong = (faults: readonly ActiveFault[], { seat, id, sinceMs }: ActiveFault): boolean =>
  faults.some((other) => other.seat === seat && other.id === id && other.sinceMs === sinceMs);
