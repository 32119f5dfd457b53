/** Draws the README's chart: for each setup, one bar per figure shows how far Roundtable is ahead of CometBFT, or behind. */
import { type BesideRun, compare, type Pair, p50, p99, runsOf, tps } from "./beside";
import { SITE_DELAY_MS } from "./sites";
import { figure } from "./table";
import { THIN_LINKS, type ThinRun } from "./thin";

type Runs = readonly (Pair & { readonly rate: number })[];

const COLUMNS = ["median latency, ms", "p99 latency, ms", "finalized, tx/s"];
const [MARGIN, COLUMN_WIDTH, HEAD_HEIGHT, ROW_HEIGHT] = [12, 168, 58, 46];
/** The bar of this ratio fills its half of a column. The scale is logarithmic. */
const RATIO_MAX = 6;

/** The light colours are attributes, because the server's content security policy can block the style sheet. */
const PAINT = { ahead: 'class="ahead" fill="#0a62c9"', behind: 'class="behind" fill="#b54708"' };
/** The chart has its own background, because a page's theme can differ from the system's. */
const DARK = "svg { fill: #e6edf3 } .card { fill: #14171c } .ahead { fill: #62adff } .behind { fill: #ffa657 }";

export function headlineChart(beside: readonly BesideRun[], thin: readonly ThinRun[]): string {
  const setups: (readonly [string, Runs])[] = [
    ...[...new Set(thin.map(({ bytes }) => bytes))].map((size): [string, Runs] => [
      `${THIN_LINKS.uplinkMegabits} Mbit/s uplinks, ${figure(size)}-byte transactions`,
      thin.filter(({ bytes }) => bytes === size),
    ]),
    [`${SITE_DELAY_MS} ms between sites`, runsOf(beside, "sites")],
    ["No delay", runsOf(beside, "api")],
    ["No delay, browser tabs, one visible", runsOf(beside, "tabs")],
  ];
  const rows = setups.flatMap(([name, runs]) => drawRow(name, runs) ?? []);
  const [width, height] = [2 * MARGIN + COLUMNS.length * COLUMN_WIDTH, HEAD_HEIGHT + rows.length * ROW_HEIGHT + 6];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="system-ui, sans-serif" font-size="13">
<!-- Generated from tools/bench/results/*.json by tools/bench/chart.ts. -->
<title>Roundtable beside CometBFT</title>
<style>@media (prefers-color-scheme: dark) { ${DARK} }</style>
<rect class="card" fill="#fff" width="100%" height="100%" rx="8"/>
<text font-weight="600" x="${MARGIN}" y="22">Roundtable / CometBFT</text>
<text x="${width - MARGIN}" y="22" text-anchor="end"><tspan ${PAINT.behind}>← behind</tspan> | <tspan ${PAINT.ahead}>ahead →</tspan> (ratio, log scale)</text>
${COLUMNS.map((name, i) => `<text x="${axisOf(i)}" y="48" text-anchor="middle">${name}</text>`).join("\n")}
${rows.map((row, i) => `<g transform="translate(0 ${HEAD_HEIGHT + i * ROW_HEIGHT})">\n${row}\n</g>`).join("\n")}
</svg>
`;
}

/** Throughput is that of a setup's highest rate. Latency is that of the next rate, because at the highest it may measure only a queue. */
function drawRow(name: string, runs: Runs): string | null {
  const [highest, load] = [...new Set(runs.map(({ rate }) => rate))].sort((a, b) => b - a);
  if (highest === undefined || load === undefined) return null;
  const bars = [p50, p99, tps].map((of, column) => {
    const alike = runs.filter(({ rate }) => rate === (of === tps ? highest : load));
    const { ours, theirs, ratio } = compare(alike, of);
    return drawBar(axisOf(column), of === tps ? ratio : 1 / ratio, `${figure(ours)} / ${figure(theirs)}`);
  });
  const label = `<text x="${MARGIN}" y="16"><tspan font-weight="600">${name}</tspan>, ${figure(load)} tx/s</text>`;
  const width = COLUMNS.length * COLUMN_WIDTH;
  const offered = `<text font-size="12" x="${MARGIN + width}" y="16" text-anchor="end">${figure(highest)} offered</text>`;
  return [`<path stroke="gray" d="M${MARGIN} 0h${width}" opacity=".3"/>`, label, offered, ...bars].join("\n");
}

/** @param advantage above 1 if Roundtable is ahead */
function drawBar(axis: number, advantage: number, text: string): string {
  const length = Math.round(Math.min(1, Math.abs(Math.log(advantage)) / Math.log(RATIO_MAX)) * (COLUMN_WIDTH / 2 - 6));
  const [paint, x, textX, anchor] =
    advantage >= 1 ? [PAINT.ahead, axis, axis - 5, "end"] : [PAINT.behind, axis - length, axis + 5, "start"];
  const bar = `<rect x="${x}" y="25" width="${length}" height="14"/><path stroke="gray" d="M${axis} 22v20"/>`;
  return `<g ${paint}>${bar}<text font-size="12" x="${textX}" y="36" text-anchor="${anchor}">${text}</text></g>`;
}

const axisOf = (column: number): number => MARGIN + (column + 0.5) * COLUMN_WIDTH;
