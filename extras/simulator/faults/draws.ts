/**
 * Injects and counts faults. Each fault has an ID that stays the same when the run is repeated, so the minimiser can
 * disable the fault and check whether the run still fails.
 */

import { record } from "@/extras/simulator/traces/recording";
import { chance, type Random } from "@/extras/simulator/world/random";
import type { World } from "@/extras/simulator/world/world";
import type { FaultName } from "./faultNames";

/** Draws whether a fault happens now. After healing the result is always false. */
export function drawFault(world: World, random: Random, fault: FaultName, probability: number): boolean {
  if (probability <= 0 || world.healed) return false;
  const at = random.counter;
  return chance(random, probability) && injectFault(world, fault, `${random.purpose}#${at}`);
}

/**
 * Records a fault that was drawn or scheduled. Returns false if the fault is disabled; the caller must then skip it.
 */
export function injectFault(world: World, fault: FaultName, which: string): boolean {
  const id = `${fault}: ${which}`;
  if (world.spared.has(id)) return false;
  world.faults.set(fault, (world.faults.get(fault) ?? 0) + 1);
  record(world, { type: "fault", id });
  return true;
}
