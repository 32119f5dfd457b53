"use client";
/** A chart of values over time, drawn by uPlot. The newest values are also displayed as text beside it. */
import { useEffect, useRef } from "react";
import type uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import type { Series } from "./plot";

export interface ChartProps {
  readonly label: string;
  /** Seconds since the Unix epoch, ascending. */
  readonly times: readonly number[];
  readonly values: readonly (readonly (number | null)[])[];
  readonly series: readonly Series[];
  /** Width in seconds. */
  readonly span: number;
  /** True if most seconds have no value: the curve then connects those that have one. */
  readonly isSparse?: boolean;
}

const HEIGHT_PX = 160;

export function Chart({ label, times, values, series, span, isSparse = false }: ChartProps) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const data = useRef<uPlot.AlignedData>([[]]);
  useEffect(() => {
    if (box.current === null) return;
    const element = box.current;
    // The code arrives with this module, so that charts work without the server, but runs only here. uPlot begins by
    // setting up `Intl`, which would be the longest task of every tab that loads its views in the background.
    const { createPlot }: typeof import("./plot") = require("./plot");
    const draw = () => {
      plot.current?.destroy();
      plot.current = createPlot(element, { series, span, isSparse }, data.current);
    };
    draw();
    const resizing = new ResizeObserver(() => plot.current?.setSize({ width: element.clientWidth, height: HEIGHT_PX }));
    resizing.observe(element);
    // The canvas must be drawn again when the theme changes.
    const restyling = new MutationObserver(draw);
    restyling.observe(document.documentElement, { attributes: true, attributeFilter: ["data-theme"] });
    return () => {
      resizing.disconnect();
      restyling.disconnect();
      plot.current?.destroy();
      plot.current = null;
    };
  }, [series, span, isSparse]);
  useEffect(() => {
    data.current = [[...times], ...values.map((curve) => [...curve])];
    plot.current?.setData(data.current);
  });
  return (
    <div
      ref={box}
      role="img"
      aria-label={label}
      className="keep-colors w-full overflow-hidden"
      style={{ height: HEIGHT_PX }}
    />
  );
}
