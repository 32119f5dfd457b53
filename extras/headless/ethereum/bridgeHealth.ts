/** What a validator's readiness needs to know of the bridge. */
import { portalConflict, stallSeconds } from "@/extras/bridge/format/view";
import type { Execution } from "./execution";

/** B4: null unless the validator has seen an output in the portal that its chain has not made, or not yet. */
export function conflictIn(execution: Execution | null): string | null {
  const [bridge, newest] = [execution?.status?.bridge, execution?.newestOutput];
  return bridge && newest ? portalConflict(bridge, newest) : null;
}

/** For how long a certified output has been missing on the Layer 1, or null if that is still normal. */
export function stalledSeconds(execution: Execution | null): number | null {
  const [bridge, seconds] = [execution?.status?.bridge, (execution?.l1LateMs ?? 0) / 1_000];
  return bridge === undefined || bridge.isFrozen || seconds <= stallSeconds(bridge) ? null : seconds;
}
