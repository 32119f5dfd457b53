/** The results of `npm run bench -- timing`, and their table. */
import type { Source } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";
import type { Figures } from "./measure";

export interface TimingRow extends Figures {
  readonly name: string;
}

/** A simulation gives the same result on every machine, so no machine is stored. */
export interface TimingResults extends Source {
  readonly command: string;
  readonly rows: readonly TimingRow[];
}

/** In fewer blocks, chance decides a seat's share and the number of failed rounds. */
const BLOCKS_PER_SEAT_MIN = 25;

export const hasManyBlocks = ({ blocks, shares }: Figures): boolean => blocks >= BLOCKS_PER_SEAT_MIN * shares.length;

export const timingTable = ({ rows }: Pick<TimingResults, "rows">): string =>
  markdownTable([
    ["situation", "p50 / p99, ms", "longest wait, ms", "failed rounds per 100 blocks", "turns, %"],
    ...rows.map((row) => [
      row.name,
      `${figure(row.p50Ms)} / ${figure(row.p99Ms)}`,
      figure(row.waitMs),
      figure(row.failed),
      hasManyBlocks(row) ? row.shares.join(" ") : "–",
    ]),
  ]);
