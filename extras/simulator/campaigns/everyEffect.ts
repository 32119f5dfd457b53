/**
 * Repeats one run many times, and crashes a validator before a different effect each time. This covers every crash
 * point, such as between a write and its completion, or between two messages of one response (P16, P17).
 */

import { play, type RunResult, run } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { PRESETS } from "@/lib/protocol/chain/params";

const VARIANT = 1;
const CRASHING = 0;
/** Long enough for every kind of effect, and for rounds after 0. */
const CHAOS_ROUNDS = 2;

function everyEffectConfig(): SimConfig {
  const calm = calmConfig(4, { ...PRESETS.fast, idleMs: 100 });
  return {
    ...calm,
    variant: VARIANT,
    chaosMs: CHAOS_ROUNDS * calm.params.roundMs,
    network: { ...calm.network, delay: { kind: "exponential", meanMs: 20 }, loss: 0.1 },
    node: { ...calm.node, downMs: 200 },
    load: { transactions: 6, sizeMax: 2_000 },
  };
}

/** The number of effects at which the validator can crash. */
export function effectsToCrashAt(): number {
  const world = createWorld(VARIANT, everyEffectConfig());
  play(world);
  return world.hosts[CRASHING]?.effects ?? 0;
}

export const runCrashingAt = (effect: number): RunResult =>
  run(VARIANT, everyEffectConfig(), { crashAt: { host: CRASHING, effect } });
