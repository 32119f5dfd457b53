/** The results of `npm run bench -- bridge`, and their table. */
import type { Origin } from "./origin";
import { markdownTable } from "./table";

const ROWS = [
  { name: "depositMs", what: "from a deposit's L1 receipt to its L2 receipt", targetMs: 2_000 },
  { name: "withdrawalMs", what: "from a withdrawal's L2 receipt to the payment on the L1", targetMs: 10_000 },
] as const;

type Figures = Readonly<Record<(typeof ROWS)[number]["name"], { readonly p50: number; readonly max: number }>>;

export interface BridgeResults extends Origin, Figures {
  readonly command: string;
}

export const meetsTargets = (figures: Figures): boolean =>
  ROWS.every(({ name, targetMs }) => figures[name].p50 <= targetMs);

export function bridgeTable(results: BridgeResults): string {
  const rows = ROWS.map(({ name, what }) => [
    what,
    ...[results[name].p50, results[name].max].map((ms) => (ms / 1_000).toFixed(2)),
  ]);
  return `\`${results.command}\`:\n\n${markdownTable([["measurement", "p50, s", "slowest, s"], ...rows])}`;
}
