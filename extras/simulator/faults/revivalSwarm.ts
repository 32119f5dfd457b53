/** Draws runs in which too few stores survive, so that the revival gives final blocks up (P43). lostBranch.ts plays them. */
import type { LossConfig, SimConfig } from "@/extras/simulator/world/config";
import { chance, integer, pick, randomStream, shuffled } from "@/extras/simulator/world/random";
import { quorum } from "@/lib/protocol/chain/quorum";
import { windowConfig } from "./windowSwarm";

const SIZES = [2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 5, 7] as const;

export function revivalsOf(seed: number, seats?: number): SimConfig {
  const random = randomStream(seed, "lost branch");
  const size = seats ?? pick(random, SIZES);
  const { window, params, ...plain } = windowConfig(seed, size);
  const spare = size - quorum(size);
  const order = shuffled(random, [...Array(size).keys()]);
  const absent = order.splice(0, chance(random, 0.3) ? spare : 0);
  const loss: LossConfig = {
    lost: order.slice(integer(random, 0, spare)),
    absent,
    absentMs: null,
    atMs: integer(random, 300, 2_000),
    after: "calm",
    isolates: false,
    lateMs: 0,
    crashes: pick(random, [0, 0, 0.2]),
    again: 0,
    branch: { lastsMs: pick(random, [2_000, 4_000, 8_000]), waitsForVote: chance(random, 0.3) },
  };
  return {
    ...plain,
    observers: 1,
    chaosMs: 8_000,
    params: { ...params, maxTxBytes: 4_096 },
    weak: [],
    keyFiles: true,
    // The nodes of the lost branch are honest, although the oracle does not judge them.
    ...(window && {
      window: {
        ...window,
        burstEveryMs: 900,
        burstMax: 3,
        faultEveryMs: 3_000,
        lies: 0,
        ...(chance(random, 0.7) && { keep: [null] }),
      },
    }),
    amendments: { topics: ["timing"], motionEveryMs: 4_000, loss },
  };
}
