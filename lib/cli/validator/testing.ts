/** The vitals of Ada, a healthy validator in seat 0 of four, for the tests of her signals. */
import { block, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { NO_VITALS, type Vitals } from "./readiness";

export const DUTIES = { answersLateBlocks: 0, isReplaced: false, accused: [] };

/** Ada has three links and has finalized block 1. These events follow, and then these changes to the view. */
export function vitalsAfter(facts: readonly TraceFact[], changes: Partial<View> = {}): Vitals {
  const final = { type: "final", block: block(1), synced: false } as const;
  const view = viewOf([...[1, 2, 3].map(peerUp), final, entered(0, "decided", 2), ...facts]);
  return { ...NO_VITALS, view: { ...view, ...changes }, duties: DUTIES };
}
