/** The results of `npm run bench:sealed`, and their table. */
import type { Origin } from "@/tools/bench/origin";
import { figure, markdownTable } from "@/tools/bench/table";

export interface SealedFigures {
  readonly seats: number;
  /** Medians of the time from the call of `submitSealed`. */
  readonly finalMs: number;
  readonly readableMs: number;
  readonly openedTps: number;
  /** Unsealed transactions per second, on the table with sealing and on the one without. */
  readonly unsealedTps: { readonly sealing: number; readonly plain: number };
}

/** What a client in another namespace sees while a flood runs. */
export interface FloodPhase {
  readonly floodTps: number;
  /** Medians of the time until the payload is readable. */
  readonly unsealedMs: number;
  readonly sealedMs: number;
  readonly blocks: number;
  readonly failedRounds: number;
}

export type FloodFigures = Readonly<Record<"quiet" | "paced" | "malformed" | "ordinary", FloodPhase>>;

export interface SealedResults extends Origin {
  readonly command: string;
  readonly tables: readonly SealedFigures[];
  readonly flood: FloodFigures;
}

const tps = (value: number): string => `${figure(Math.round(value))} tx/s`;

export function sealedTable({ command, tables, flood }: Omit<SealedResults, keyof Origin>): string {
  const row = (name: string, required: string, of: (figures: SealedFigures) => string) => [
    name,
    ...tables.map(of),
    required,
  ];
  return `\`${command}\`:\n\n${markdownTable([
    row("measurement", "required at 4 seats", ({ seats }) => `${seats} seats`),
    row("time until final, p50", "", ({ finalMs }) => `${Math.round(finalMs)} ms`),
    row("time until readable, p50", "", ({ readableMs }) => `${Math.round(readableMs)} ms`),
    row("readable / final", "≤ 2.5", ({ readableMs, finalMs }) => (readableMs / finalMs).toFixed(2)),
    row("sealed and opened", "≥ 200 tx/s", ({ openedTps }) => tps(openedTps)),
    row("unsealed, table without sealing", "", ({ unsealedTps }) => tps(unsealedTps.plain)),
    row("unsealed, table with sealing", "", ({ unsealedTps }) => tps(unsealedTps.sealing)),
    row("with / without", "≥ 0.95", ({ unsealedTps }) => (unsealedTps.sealing / unsealedTps.plain).toFixed(2)),
  ])}\n\n${floodTable(flood)}`;
}

function floodTable({ quiet, paced, malformed, ordinary }: FloodFigures): string {
  const row = (name: string, of: (phase: FloodPhase) => string) => [
    name,
    ...[quiet, paced, malformed, ordinary].map(of),
  ];
  return markdownTable([
    [
      "another namespace, 4 seats",
      "no flood",
      "malformed envelopes, paced",
      "malformed envelopes, full speed",
      "ordinary data, full speed",
    ],
    row("flood accepted", ({ floodTps }) => tps(floodTps)),
    row("unsealed, until readable, p50", ({ unsealedMs }) => `${unsealedMs} ms`),
    row("sealed, until readable, p50", ({ sealedMs }) => `${sealedMs} ms`),
    row("failed rounds / blocks", ({ failedRounds, blocks }) => `${failedRounds} / ${blocks}`),
  ]);
}
