"use client";

/** The Pool view: waiting transactions, forms to submit some, a load generator, and latency. */

import { useEffect, useRef } from "react";
import type uPlot from "uplot";
import { Section } from "@/components/inspect/rows";
import { useSelection } from "@/components/navigation/address";
import { Steps } from "@/components/submit/tracker";
import { Scroller } from "@/components/ui/scroller";
import type { Second } from "@/lib/page/selectors/poolMeter";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { draftRefusal } from "@/lib/page/state/transactions/draft";
import { ownTransactions } from "@/lib/page/state/transactions/ownTransactions";
import { useDisplayed, useSubmissions, useTab, useTabState } from "@/lib/page/state/useTab";
import { shortHash } from "@/lib/trace/selectors/hashes";
import { Compose } from "./compose";
import "uplot/dist/uPlot.min.css";
import { LoadPanel } from "./loadPanel";
import type { Series } from "./plot";
import { Squares } from "./squares";

export const PoolView = () => (
  <Scroller label="Pool" className="min-h-0 flex-1 overflow-y-auto p-4">
    <div className="mx-auto flex max-w-5xl flex-col gap-6">
      <Squares />
      <Forms />
      <Figures />
      <OwnList />
    </div>
  </Scroller>
);

/** A recording accepts no transactions. */
function Forms() {
  if (useTab().replay !== undefined) return null;
  return (
    <div className="grid gap-6 xl:grid-cols-2 [&>section]:mt-0">
      <Compose />
      <LoadPanel />
    </div>
  );
}

/** Transactions that are listed; typed ones come before those of programs. */
const LISTED_MAX = 12;

/** Own transactions, newest first, with their progress. */
export function OwnList() {
  const view = useThrottledView();
  const [, select] = useSelection();
  const held = useDisplayed((displayed) => displayed.held);
  const maySubmit = useTabState(draftRefusal) === null;
  const all = ownTransactions({ view, held }, useSubmissions());
  const listed = all.toSorted((a, b) => Number(b.text !== null) - Number(a.text !== null)).slice(0, LISTED_MAX);
  return (
    <Section title="Submitted in this tab">
      {listed.length === 0 && (
        <p className="text-muted text-sm">
          Nothing yet.
          {maySubmit && " Submit a transaction and follow it: stored, sent to peers, proposed, attested, final."}
        </p>
      )}
      <ul className="flex flex-col divide-y divide-line">
        {listed.map((submission) => (
          <li key={submission.id} className="flex flex-col gap-1.5 py-2.5">
            <button
              type="button"
              onClick={() => select({ type: "transaction", id: submission.id })}
              className="touchable flex min-w-0 items-center py-0.5 gap-2 text-left text-sm hover:underline"
            >
              <span className="font-mono text-xs">{shortHash(submission.id)}</span>
              <bdi className="truncate font-medium">{submission.text ?? "submitted by a program"}</bdi>
            </button>
            <Steps submission={submission} />
          </li>
        ))}
      </ul>
      {all.length > listed.length && <p className="text-faint text-xs">{`and ${all.length - listed.length} more`}</p>}
    </Section>
  );
}

/** Seconds in a chart. */
const SPAN = 120;

const RATES: readonly Series[] = [
  { label: "submitted/s", color: "--commit", dash: [] },
  { label: "final/s", color: "--final", dash: [6, 3] },
  { label: "waiting", color: "--muted", dash: [2, 2] },
];
const LATENCIES: readonly Series[] = [
  { label: "p50", color: "--attest", dash: [] },
  { label: "p95", color: "--propose", dash: [6, 3] },
];

/** Charts of the last two minutes: submitted, final and waiting transactions, and latency. */
function Figures() {
  const { at } = useThrottledView();
  const { meter } = useTab();
  const second = Math.floor(at / 1_000);
  const seconds = meter.seconds(second * 1_000, SPAN);
  const times = seconds.map((it) => it.at);
  const of = (key: keyof Second) => seconds.map((it) => it[key]);
  const last = seconds.at(-1);
  return (
    <div className="grid gap-6 xl:grid-cols-2 [&>section]:mt-0">
      <Section title="Transactions per second, and mempool size">
        <Legend series={RATES} values={[last?.submitted, last?.final, last?.depth]} unit="" />
        <Chart
          label="Submitted, final and waiting transactions over two minutes"
          times={times}
          values={[of("submitted"), of("final"), of("depth")]}
          series={RATES}
          span={SPAN}
        />
      </Section>
      <Section title="Latency of this tab’s transactions from accepted to final, in ms">
        <Legend series={LATENCIES} values={[latest(seconds, "p50"), latest(seconds, "p95")]} unit=" ms" />
        <Chart
          label="Latency of this tab’s transactions over two minutes"
          times={times}
          values={[of("p50"), of("p95")]}
          series={LATENCIES}
          span={SPAN}
          isSparse
        />
      </Section>
    </div>
  );
}

/** The newest value, because in most seconds no own transaction becomes final. */
const latest = (seconds: readonly Second[], key: "p50" | "p95") => seconds.findLast((it) => it[key] !== null)?.[key];

interface LegendProps {
  readonly series: readonly Series[];
  readonly values: readonly (number | null | undefined)[];
  readonly unit: string;
}

const Legend = ({ series, values, unit }: LegendProps) => (
  <dl className="mb-2 flex flex-wrap gap-x-6 gap-y-1 text-sm">
    {series.map(({ label, color, dash }, at) => (
      <div key={label} className="flex items-center gap-2">
        <dt className="flex items-center gap-2 text-muted">
          <svg aria-hidden viewBox="0 0 20 4" className="h-1 w-5">
            <line
              x1="0"
              y1="2"
              x2="20"
              y2="2"
              stroke={`var(${color})`}
              strokeWidth="2"
              strokeDasharray={dash.join(" ")}
            />
          </svg>
          {label}
        </dt>
        <dd className="font-mono">{values[at] === null || values[at] === undefined ? "–" : `${values[at]}${unit}`}</dd>
      </div>
    ))}
  </dl>
);

interface ChartProps {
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

/** A chart of values over time, drawn by uPlot. The newest values are also displayed as text beside it. */
function Chart({ label, times, values, series, span, isSparse = false }: ChartProps) {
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
