/** Draws curves over time with uPlot, in the colours of the theme. */
import uPlot from "uplot";
import { formatClock } from "@/lib/page/selectors/clockText";

export interface Series {
  readonly label: string;
  /** A CSS custom property. */
  readonly color: string;
  readonly dash: readonly number[];
}

interface Shape {
  readonly series: readonly Series[];
  readonly span: number;
  readonly isSparse: boolean;
}

/** Distance between two times on the axis; one is about 45 px wide. */
const CLOCK_PX = 64;

/** Fills the element. */
export const createPlot = (element: HTMLElement, shape: Shape, data: uPlot.AlignedData): uPlot =>
  new uPlot(optionsOf(element, shape), data, element);

function optionsOf(element: HTMLElement, { series, span, isSparse }: Shape): uPlot.Options {
  const style = getComputedStyle(document.documentElement);
  const color = (name: string) => style.getPropertyValue(name);
  const axis: uPlot.Axis = {
    stroke: color("--muted"),
    grid: { stroke: color("--line"), width: 1 },
    ticks: { show: false },
    font: "11px sans-serif",
  };
  return {
    width: element.clientWidth,
    height: element.clientHeight,
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: true, range: (_plot, _min, max) => [(max ?? 0) - span, max ?? 0] },
      y: { range: (_plot, _min, max) => [0, Math.max(1, (max ?? 0) * 1.1)] },
    },
    axes: [
      { ...axis, space: CLOCK_PX, values: (_plot, moments) => moments.map((atS) => formatClock(atS * 1_000)) },
      { ...axis, size: 44 },
    ],
    series: [
      {},
      ...series.map(({ label, color: name, dash }) => ({
        label,
        stroke: color(name),
        width: 1.5,
        dash: [...dash],
        spanGaps: isSparse,
        points: { show: isSparse, size: 4 },
      })),
    ],
  };
}
