/** Judges the figures of a situation by its limits, and by the stored figures. */
import type { Params } from "@/lib/protocol/chain/params";
import { figure } from "@/tools/bench/table";
import type { Figures } from "./measure";
import { hasManyBlocks } from "./results";
import type { Limits } from "./situations";

const NAMES = {
  p50Ms: "the p50 in ms",
  p99Ms: "the p99 in ms",
  waitMs: "the longest wait in ms",
  playMs: "the duration in ms",
  failed: "the number of failed rounds per 100 blocks",
} as const;

/**
 * A figure is clearly worse above `factor` times the stored one, plus `margin`. Any change of the rules draws other leaders and
 * delays, so these lie above the differences between two sets of seeds. By chance, a round fails, or a transaction just misses one.
 */
const worseAt = ({ roundMs, clearingMs }: Params) => ({
  p50Ms: { factor: 1.3, margin: 50 + clearingMs },
  p99Ms: { factor: 2, margin: roundMs },
  waitMs: { factor: 2.5, margin: roundMs },
  failed: { factor: 1.4, margin: 10 },
});
/** The same for a seat's share of the turns, in percent. */
const FEWER_TURNS = { factor: 0.5, margin: 3 } as const;

/** One sentence for each limit that the figures break. */
export function brokenLimits(figures: Figures, limits: Limits): readonly string[] {
  const over = (["p50Ms", "p99Ms", "waitMs", "playMs"] as const)
    .filter((key) => figures[key] > (limits[key] ?? Number.POSITIVE_INFINITY))
    .map((key) => `${NAMES[key]} is ${figure(figures[key])}, above the limit of ${figure(limits[key] ?? 0)}`);
  const starved = figures.shares.flatMap((share, seat) =>
    share < (limits.share ?? 0) ? [`seat ${seat} has ${share} % of the turns, below the limit of ${limits.share}`] : [],
  );
  return [...over, ...starved];
}

/** One sentence for each figure that is clearly worse than the stored one. */
export function regressions(figures: Figures, stored: Figures | undefined, params: Params): readonly string[] {
  if (stored === undefined) return ["no figures are stored"];
  const bounds = worseAt(params);
  const worse = (["p50Ms", "p99Ms", "waitMs", ...(hasManyBlocks(stored) ? ["failed" as const] : [])] as const)
    .filter((key) => figures[key] > bounds[key].factor * stored[key] + bounds[key].margin)
    .map((key) => `${NAMES[key]} is ${figure(figures[key])}, and was ${figure(stored[key])}`);
  const starved = (hasManyBlocks(stored) ? stored.shares : []).flatMap((was, seat) => {
    const share = figures.shares[seat] ?? 0;
    const isFewer = share < FEWER_TURNS.factor * was - FEWER_TURNS.margin;
    return isFewer ? [`seat ${seat} has ${share} % of the turns, and had ${was}`] : [];
  });
  return [...worse, ...starved];
}
