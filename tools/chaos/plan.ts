/**
 * Plans which fault hits which tab, and when. A seed determines the plan, so that a run can be repeated. A quorum is
 * always left running. The real length of an outage depends on the machine, so the caller reports which seats are still
 * offline.
 */
import { integer, pick, type Random, randomStream, unit } from "@/extras/simulator/world/random";

export const BLOWS = ["kill tab", "kill browser", "freeze", "reload", "pause", "close"] as const;
export type Blow = (typeof BLOWS)[number];

export interface Strike {
  readonly seat: number;
  readonly blow: Blow;
  /** How long the fault lasts before the tab is restored. A reload needs no restoring. */
  readonly forMs: number;
}

export interface Plan {
  /** The pause before the next fault. */
  pauseMs(): number;
  /**
   * Returns the next fault, or null if another outage would break the quorum.
   * @param away the seats that have not recovered yet
   */
  strike(away: ReadonlySet<number>): Strike | null;
}

/** The pause between two faults, which gives about 500 faults per hour. */
const PAUSE_MIN_MS = 3_000;
const PAUSE_MAX_MS = 9_000;
/** Outages range from very short to longer than a link's heartbeat timeout (15 s). */
const OUTAGE_MIN_MS = 500;
const OUTAGE_MAX_MS = 20_000;

/** @param awayMax the number of seats that may be offline at once: n − q */
export function createPlan(seed: number, seats: number, awayMax: number): Plan {
  const random: Random = randomStream(seed, "chaos");
  return {
    pauseMs: () => integer(random, PAUSE_MIN_MS, PAUSE_MAX_MS),
    strike(away) {
      if (away.size >= awayMax) return null;
      const here = Array.from({ length: seats }, (_, seat) => seat).filter((seat) => !away.has(seat));
      const blow = pick(random, BLOWS);
      // The duration is log-uniform, which favours short outages, because most bugs appear in the first seconds.
      const forMs = Math.round(OUTAGE_MIN_MS * (OUTAGE_MAX_MS / OUTAGE_MIN_MS) ** unit(random));
      return { seat: pick(random, here), blow, forMs: blow === "reload" ? 0 : forMs };
    },
  };
}
