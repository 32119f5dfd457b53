/** The timings that the start page and the sandbox offer: the protocol's presets, and one that a person can follow. */
import { type Params, PRESETS } from "@/lib/protocol/chain/params";

export const PACE_NAMES = ["fast", "live", "steady", "lecture", "whitepaper"] as const;
export type Pace = (typeof PACE_NAMES)[number];

export const PACES: Readonly<Record<Pace, Params>> = {
  ...PRESETS,
  steady: { ...PRESETS.live, roundMs: 6_000, clearingMs: 1_500, idleMs: 3_000 },
};
