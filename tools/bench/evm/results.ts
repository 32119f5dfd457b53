/** The results of `npm run bench -- evm`, and their table. */
import { unreachable } from "@/lib/base/assert";
import { median } from "@/lib/base/statistics";
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";
import type { DiskFigures } from "./disk";
import type { LatencyFigures } from "./latency";
import type { RestartFigures } from "./restart";
import type { SnapshotFigures } from "./snapshot";
import type { TransferFigures } from "./transfers";

export const PARTS = ["transfers", "latency", "restart", "snapshot", "disk"] as const;

export type Part = (typeof PARTS)[number];

/** The measurements of one turn follow each other directly, so the machine's drift hardly affects their comparison. */
export type Measurement =
  | { readonly part: "transfers"; readonly turns: readonly TransferFigures[] }
  | { readonly part: "latency"; readonly rate: number; readonly turns: readonly LatencyFigures[] }
  | { readonly part: "restart"; readonly transfers: RestartFigures; readonly turns: readonly RestartFigures[] }
  | { readonly part: "snapshot"; readonly accounts: number; readonly turns: readonly SnapshotFigures[] }
  | { readonly part: "disk"; readonly window: number; readonly turns: readonly DiskFigures[] };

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
      const tps = (of: (turn: TransferFigures) => number): string => `${figure(Math.round(medianBy(turns, of)))} tx/s`;
      const modes = turns[0]?.anvil ?? [];
      const best = Math.max(...modes.map((_, at) => medianBy(turns, ({ anvil }) => anvil[at]?.tps ?? 0)));
      const ratio = medianBy(turns, ({ devnet }) => devnet) / best;
      return [
        ...modes.map(({ blockSeconds }, at) => [
          `transfers: anvil, a block every ${blockSeconds} s`,
          tps(({ anvil }) => anvil[at]?.tps ?? 0),
          "",
        ]),
        ["transfers: devnet", tps(({ devnet }) => devnet), `${ratio.toFixed(2)} × anvil's best`],
      ];
    }
    case "latency": {
      const { turns, rate } = measured;
      const ms = (name: keyof LatencyFigures): number => Math.round(medianBy(turns, (turn) => turn[name]));
      const p50 = (name: keyof LatencyFigures): string => `p50 ${ms(name)} ms`;
      const extraMs = ms("devnet") - ms("api");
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
        `${(medianBy(turns, (turn) => turn[name]) / 1_000).toFixed(2)} s`,
      ];
      const ratio = medianBy(turns, ({ long }) => long) / medianBy(turns, ({ short }) => short);
      return [
        [...cells("short"), ""],
        [...cells("long"), `${ratio.toFixed(2)} × the row above`],
      ];
    }
    case "snapshot": {
      const { turns, accounts } = measured;
      const row = (name: keyof SnapshotFigures, what: string): string[] => [
        `${figure(accounts)} accounts: ${what}`,
        `${(medianBy(turns, (turn) => turn[name]) / 1_000).toFixed(2)} s of CPU`,
        name === "replay"
          ? ""
          : `${(medianBy(turns, (turn) => turn[name]) / medianBy(turns, ({ replay }) => replay)).toFixed(2)} × the replay`,
      ];
      return [row("replay", "replay"), row("loading", "loading a snapshot"), row("serving", "serving that snapshot")];
    }
    case "disk": {
      const { turns, window } = measured;
      const row = (name: keyof DiskFigures["old"], what: string): string[] => [
        `${what}, 10 windows of ${figure(window)}`,
        `${(medianBy(turns, ({ old }) => old[name]) / 2 ** 20).toFixed(1)} MiB`,
        `${(medianBy(turns, ({ old }) => old[name]) / medianBy(turns, ({ young }) => young[name])).toFixed(2)} × after 2 windows`,
      ];
      return [row("all", "disk: a pruning validator"), row("chain", "disk: only its Ethereum chain")];
    }
    default:
      return unreachable(measured);
  }
}

const medianBy = <T>(turns: readonly T[], of: (turn: T) => number): number => median(turns.map(of));
