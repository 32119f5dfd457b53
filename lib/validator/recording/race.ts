/**
 * Notices a table whose blocks and transactions come faster than anybody can watch. Its validator then records no inputs, and
 * reports to its page less often.
 */

/**
 * Ten blocks a second, which only the Fast pace reaches. A test that awaits each transaction reaches them too, but not this
 * volume, and its trace must keep its inputs.
 */
export const RACE = { blocks: 20, withinMs: 2_000, txsPerSecond: 200 } as const;

export interface RaceWatch {
  /** Call for each block that this node has decided by votes. */
  noteBlock(atMs: number, txCount: number): void;
  isRacing(nowMs: number): boolean;
}

export function createRaceWatch(): RaceWatch {
  const blocks: { readonly atMs: number; readonly txCount: number }[] = [];
  let txs = 0;
  const isSetBack = (nowMs: number): boolean => nowMs < (blocks.at(-1)?.atMs ?? nowMs);
  return {
    noteBlock(atMs, txCount) {
      if (isSetBack(atMs)) [blocks.length, txs] = [0, 0];
      txs += txCount;
      if (blocks.push({ atMs, txCount }) > RACE.blocks) txs -= blocks.shift()?.txCount ?? 0;
    },
    isRacing(nowMs) {
      if (blocks.length < RACE.blocks || isSetBack(nowMs)) return false;
      const ms = nowMs - (blocks[0]?.atMs ?? 0);
      return ms < RACE.withinMs && 1_000 * txs >= RACE.txsPerSecond * ms;
    },
  };
}
