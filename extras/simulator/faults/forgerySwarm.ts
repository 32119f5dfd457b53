/** Draws runs with a forged chain (P34): small, calm tables whose validators are replaced quickly. forgeryProbe.ts ends them. */
import type { SimConfig } from "@/extras/simulator/world/config";
import { chance, pick, randomStream } from "@/extras/simulator/world/random";
import { CHANGE_BYTES_MIN } from "@/lib/protocol/chain/params";
import { windowConfig } from "./windowSwarm";

const SIZES = [1, 1, 1, 2, 2, 3, 4] as const;

export const forgeriesOf = (seed: number, seats?: number): SimConfig =>
  seed % 8 === 7 && seats === undefined ? withFalseChange(forgeryConfig(seed, 1)) : forgeryConfig(seed, seats);

/** Only in a table of one seat have a quorum's keys left with the last change. Only the joining host prunes. */
function withFalseChange(config: SimConfig): SimConfig {
  const { window, forgery, seating, seats } = config;
  if (window === undefined || forgery === undefined) return config;
  const keep = [...Array<null>(seats + (seating?.newcomers ?? 0)).fill(null), 1, null, null];
  return {
    ...config,
    window: { ...window, keep, keepForMs: 0 },
    forgery: { ...forgery, tactic: "false change" },
  };
}

function forgeryConfig(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "forgeries");
  const size = pick(random, SIZES);
  const { window, ...config } = windowConfig(seed, seats ?? size);
  const { network, node, params } = config;
  const { submitters: _, dedupWindow, ...rest } = params;
  const tactic = pick(random, ["own chain", "mixed", "mixed", "late anchor", "true outline"] as const);
  const isVersion2 = tactic !== "late anchor" && chance(random, 0.3);
  const version2 = { ...rest, maxLogSize: 2 ** 20, maxTxBytes: Math.max(CHANGE_BYTES_MIN, params.maxTxBytes) };
  return {
    ...config,
    params: isVersion2 ? version2 : { ...rest, dedupWindow },
    observers: 1,
    chaosMs: 4_000 + 2_000 * config.seats,
    network: { ...network, loss: 0, partitionEveryMs: 0 },
    node: { ...node, allCrash: 0, crashEveryMs: 0, pauseEveryMs: 0, late: 0 },
    weak: [],
    ...(window !== undefined && !isVersion2 && { window: { ...window, faultEveryMs: 1e9 } }),
    seating: {
      newcomers: config.seats + pick(random, [0, 0, 1]),
      clickEveryMs: 20,
      departEveryMs: 500,
      absenceEveryMs: 0,
      absenceMs: 0,
      seatsMax: config.seats,
      silent: 0,
    },
    forgery: {
      tactic,
      headStartMs: tactic === "late anchor" ? 300 : pick(random, [0, 300, 3_000, 8_000]),
      farBehind: pick(random, [2, 200]),
    },
  };
}
