/** The split between the two upper and the two lower quarters. */

import type { Halves } from "@/lib/page/state/four/quarter";
import type { FourState } from "./fourState";

/** Null unless the four quarters have the table's four seats. */
export function halvesOf({ quarters }: FourState): Halves | null {
  const validators = quarters.find(({ report }) => report?.table)?.report?.validators ?? [];
  const seats = quarters.map(({ keyStart }) => validators.findIndex((it) => it.keyStart === keyStart));
  return validators.length !== seats.length || seats.includes(-1) ? null : [seats.slice(0, 2), seats.slice(2)];
}

/** Whether every link between the halves is cut, at the moment that the quarters display. */
export function isSplit(state: FourState): boolean {
  const cuts = state.quarters.flatMap(({ report }) => report?.cuts ?? []);
  const halves = cuts.length === 0 ? null : halvesOf(state);
  // Two validators that are both closed have no link to cut.
  const closed = (halves?.flat() ?? []).filter((_, index) => {
    const quarter = state.quarters[index];
    return quarter?.place !== "tab" && !quarter?.report?.table;
  });
  const isCut = (one: number, other: number) =>
    (closed.includes(one) && closed.includes(other)) ||
    cuts.some(({ seat, seats }) => seat === one && seats.includes(other));
  return halves?.[0].every((upper) => halves[1].every((lower) => isCut(upper, lower) || isCut(lower, upper))) ?? false;
}
