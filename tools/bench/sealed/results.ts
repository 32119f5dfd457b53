/** The results of `npm run bench -- sealed`, and their table. */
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

const rounded = (value: number): string => figure(Math.round(value));

export function sealedTable({ command, tables }: Pick<SealedResults, "command" | "tables">): string {
  const row = (name: string, of: (figures: SealedFigures) => string) => [name, ...tables.map(of)];
  return `\`${command}\`:\n\n${markdownTable([
    row("measurement", ({ seats }) => `${seats} seats`),
    row("until final, p50, ms", ({ finalMs }) => rounded(finalMs)),
    row("until readable, p50, ms", ({ readableMs }) => rounded(readableMs)),
    row("sealed and opened, tx/s", ({ openedTps }) => rounded(openedTps)),
    row("unsealed, tx/s", ({ unsealedTps }) => rounded(unsealedTps.sealing)),
    row("unsealed with `--no-sealing`, tx/s", ({ unsealedTps }) => rounded(unsealedTps.plain)),
  ])}`;
}

export function floodTable({ quiet, paced, malformed, ordinary }: FloodFigures): string {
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
    row("flood accepted, tx/s", ({ floodTps }) => rounded(floodTps)),
    row("unsealed, until readable, p50", ({ unsealedMs }) => `${unsealedMs} ms`),
    row("sealed, until readable, p50", ({ sealedMs }) => `${sealedMs} ms`),
    row("failed rounds / blocks", ({ failedRounds, blocks }) => `${failedRounds} / ${blocks}`),
  ]);
}
