"use client";
/**
 * What the ring does not tell: how long the phases take, which rounds failed for whose silence, and how much becomes
 * final. Every bar has its number and its name as text beside it.
 */
import type { ReactNode } from "react";
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { phaseTimes, TIMED_PHASES, type TimedPhase } from "@/components/inspect/selectors/phaseTimes";
import { describeFailed, silencesOf } from "@/components/inspect/selectors/silences";
import { useSelection } from "@/components/navigation/address";
import { countOf } from "@/lib/base/format";
import { useThrottledView } from "@/lib/page/state/hooks/useThrottledView";
import { useTab } from "@/lib/page/state/useTab";
import type { View } from "@/lib/trace/view";
import { Section } from "./rows";

const PHASES: Readonly<Record<TimedPhase, readonly [name: string, sign: GlyphKind, color: string]>> = {
  commit: ["Commit", "commit", "bg-commit"],
  propose: ["Propose", "propose", "bg-propose"],
  attest: ["Attest", "attest", "bg-attest"],
  finalize: ["Finalize", "finality", "bg-final"],
};

export function TableFigures() {
  const view = useThrottledView();
  return (
    <>
      <Phases view={view} />
      <Silences view={view} />
      <Throughput view={view} />
    </>
  );
}

function Phases({ view }: { readonly view: View }) {
  const { log } = useTab();
  const { medianMs, rounds } = phaseTimes(log.events(), view.seq);
  if (rounds === 0) return null;
  const longest = Math.max(1, ...TIMED_PHASES.map((phase) => medianMs[phase] ?? 0));
  return (
    <Section title={`Median time of each phase, ${countOf(rounds, "round")}`}>
      <ul className="flex flex-col text-sm">
        {TIMED_PHASES.map((phase) => {
          const [name, sign, color] = PHASES[phase];
          const ms = medianMs[phase] ?? 0;
          return (
            <Bar
              key={phase}
              sign={sign}
              name={name}
              share={ms / longest}
              color={color}
              value={ms < 10_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(0)} s`}
            />
          );
        })}
      </ul>
    </Section>
  );
}

function Silences({ view }: { readonly view: View }) {
  const { rounds, failed, skipped, causes } = silencesOf(view);
  const [, select] = useSelection();
  if (rounds === 0) return null;
  const most = Math.max(1, ...causes.map((cause) => cause.rounds));
  return (
    <Section title={describeFailed({ rounds, failed, skipped })}>
      <ul className="flex flex-col text-sm">
        {causes.map(({ seat, words, rounds: count }) => (
          <Bar
            key={words}
            sign="failed"
            name={
              seat === null ? (
                <span className="truncate">{words}</span>
              ) : (
                <button
                  type="button"
                  onClick={() => select({ type: "validator", seat })}
                  className="touchable truncate text-left hover:underline"
                >
                  {words}
                  <span className="sr-only"> missed its turn</span>
                </button>
              )
            }
            share={count / most}
            color="bg-fail"
            value={countOf(count, "round")}
          />
        ))}
      </ul>
    </Section>
  );
}

interface BarProps {
  readonly sign: GlyphKind;
  readonly name: ReactNode;
  /** Of the longest bar. */
  readonly share: number;
  readonly color: string;
  readonly value: string;
}

const Bar = ({ sign, name, share, color, value }: BarProps) => (
  <li className="grid min-h-7 grid-cols-[1rem_7rem_1fr_auto] items-center gap-2">
    <Glyph kind={sign} className="size-3.5" />
    <span className="flex min-w-0">{name}</span>
    <span aria-hidden className="h-2">
      <span className={`keep-colors block h-full min-w-px rounded-sm ${color}`} style={{ width: `${100 * share}%` }} />
    </span>
    <span className="text-right font-mono text-muted text-xs">{value}</span>
  </li>
);

/** Seconds in the chart. */
const SPAN = 60;
const HEIGHT = 28;

function Throughput({ view }: { readonly view: View }) {
  const { meter } = useTab();
  const seconds = meter.seconds(view.at, SPAN);
  const finals = seconds.map(({ final }) => final ?? 0);
  const most = Math.max(0, ...finals);
  const all = finals.reduce((sum, count) => sum + count, 0);
  const words = `${countOf(all, "transaction")} in the last minute, at most ${most} per second`;
  return (
    <Section title="Transactions per second">
      <svg
        role="img"
        aria-label={words}
        viewBox={`0 0 ${SPAN * 4} ${HEIGHT}`}
        preserveAspectRatio="none"
        className="keep-colors h-8 w-full border-line border-b text-final"
      >
        {finals.map((count, i) => {
          const height = most === 0 ? 0 : (count / most) * HEIGHT;
          const x = (SPAN - finals.length + i) * 4;
          // biome-ignore lint/suspicious/noArrayIndexKey: A second is its place.
          return <rect key={i} x={x} y={HEIGHT - height} width="3" height={height} fill="currentColor" />;
        })}
      </svg>
      <p aria-hidden className="mt-1 text-muted text-xs">
        {words}
      </p>
    </Section>
  );
}
