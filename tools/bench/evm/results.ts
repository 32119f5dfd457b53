/** The results of `npm run bench:evm`, and their table. */
import { unreachable } from "@/lib/base/assert";
import { medianOf } from "@/tools/bench/measure";
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";
import type { LatencyFigures } from "./latency";
import type { RestartFigures } from "./restart";
import type { TransferFigures } from "./transfers";

export const PARTS = ["transfers", "latency", "restart"] as const;

export type Part = (typeof PARTS)[number];

/** The measurements of one turn follow each other directly, so the machine's drift hardly affects their comparison. */
export type Measurement =
  | { readonly part: "transfers"; readonly turns: readonly TransferFigures[] }
  | { readonly part: "latency"; readonly rate: number; readonly turns: readonly LatencyFigures[] }
  | { readonly part: "restart"; readonly transfers: RestartFigures; readonly turns: readonly RestartFigures[] };

export interface EvmResults extends Origin {
  readonly command: string;
  readonly anvil: string;
  readonly measurements: readonly Measurement[];
}

export function evmTable({ command, anvil, measurements }: Omit<EvmResults, keyof Origin>): string {
  const head = ["measurement", "result", "comparison"];
  return `\`${command}\`, with anvil ${anvil}:\n\n${markdownTable([head, ...measurements.flatMap(rowsOf)])}`;
}

function rowsOf(measured: Measurement): string[][] {
  switch (measured.part) {
    case "transfers": {
      const { turns } = measured;
      const tps = (of: (turn: TransferFigures) => number): string => `${figure(Math.round(median(turns, of)))} tx/s`;
      const ratio = median(turns, ({ devnet, anvil }) => devnet / Math.max(...anvil.map((mode) => mode.tps)));
      return [
        ...(turns[0]?.anvil ?? []).map(({ blockSeconds }, at) => [
          `transfers: anvil, a block every ${blockSeconds} s`,
          tps(({ anvil }) => anvil[at]?.tps ?? 0),
          "",
        ]),
        ["transfers: devnet", tps(({ devnet }) => devnet), `${ratio.toFixed(2)} × anvil's best`],
      ];
    }
    case "latency": {
      const { turns, rate } = measured;
      const p50 = (name: keyof LatencyFigures): string => `p50 ${Math.round(median(turns, (turn) => turn[name]))} ms`;
      const extraMs = Math.round(median(turns, ({ devnet, api }) => devnet - api));
      const extra = `API ${extraMs < 0 ? "−" : "+"} ${Math.abs(extraMs)} ms`;
      return [
        [`latency at ${rate} tx/s: anvil, automine`, p50("anvil"), ""],
        [`latency at ${rate} tx/s: the devnet's HTTP API`, p50("api"), ""],
        [`latency at ${rate} tx/s: the devnet's JSON-RPC`, p50("devnet"), extra],
      ];
    }
    case "restart": {
      const { turns, transfers } = measured;
      const cells = (name: keyof RestartFigures): string[] => [
        `restart after ${figure(transfers[name])} transfers`,
        `${(median(turns, (turn) => turn[name]) / 1_000).toFixed(2)} s`,
      ];
      const ratio = median(turns, ({ short, long }) => long / short);
      return [
        [...cells("short"), ""],
        [...cells("long"), `${ratio.toFixed(2)} × the row above`],
      ];
    }
    default:
      return unreachable(measured);
  }
}

const median = <T>(turns: readonly T[], of: (turn: T) => number): number =>
  medianOf(turns.map(of).sort((a, b) => a - b));
