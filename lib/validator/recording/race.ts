/** Notices a table that finalizes blocks faster than anybody can watch. Its validator then records no inputs, and reports to its page less often. */

/** Ten blocks a second. The Fast pace makes four empty ones, and the other paces at most five of any size. */
export const RACE = { blocks: 20, withinMs: 2_000 } as const;

export interface RaceWatch {
  /** Call for each block that this node has decided by votes. */
  noteBlock(atMs: number): void;
  isRacing(nowMs: number): boolean;
}

export function createRaceWatch(): RaceWatch {
  const times: number[] = [];
  return {
    noteBlock(atMs) {
      if (times.push(atMs) > RACE.blocks) times.shift();
    },
    // The wall clock may have been set back.
    isRacing: (nowMs) => times.length === RACE.blocks && Math.abs(nowMs - (times[0] ?? 0)) < RACE.withinMs,
  };
}
