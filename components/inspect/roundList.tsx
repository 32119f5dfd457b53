"use client";
/** The rounds of the current height: the failed ones with their reasons, and the current one. */
import { Glyph } from "@/components/glyphs/glyph";
import { useSelection } from "@/components/navigation/address";
import { usePhaseSign } from "@/components/rounds/phasePill";
import { countOf } from "@/lib/base/format";
import { useView } from "@/lib/page/state/useTab";
import { presentRound } from "@/lib/trace/phase";
import { failureOf } from "@/lib/trace/selectors/failure";
import { failedRounds, isFailure } from "@/lib/trace/selectors/rounds";
import { Section } from "./rows";

/** Failed rounds that are listed; earlier ones are only counted. */
const FAILED_MAX = 4;

export function RoundList() {
  const height = useView((view) => view.height);
  const failed = useView((view) =>
    failedRounds(view).map((round) => ({
      round: round.round,
      words: failureOf(view, round).words,
      sign: isFailure(round) ? ("failed" as const) : ("wait" as const),
    })),
  );
  const current = useView((view) => presentRound(view)?.round ?? null);
  const { sign, words } = usePhaseSign();
  const [, select] = useSelection();
  const hidden = Math.max(0, failed.length - FAILED_MAX);
  const open = (round: number) => () => select({ type: "round", height, round });
  return (
    <Section title={`Rounds of #${height}`}>
      <ol className="flex flex-col gap-1 text-sm">
        {hidden > 0 && <li className="text-faint">{`${countOf(hidden, "earlier round")} ended without a block`}</li>}
        {failed.slice(-FAILED_MAX).map(({ round, words, sign: ended }) => (
          <li key={round}>
            <RoundLine onClick={open(round)} sign={ended} number={round} words={words} />
          </li>
        ))}
        {current !== null && (
          <li>
            <RoundLine onClick={open(current)} sign={sign} number={current} words={words} />
          </li>
        )}
      </ol>
    </Section>
  );
}

interface RoundLineProps {
  readonly sign: Parameters<typeof Glyph>[0]["kind"];
  readonly number: number;
  readonly words: string;
  readonly onClick: () => void;
}

const RoundLine = ({ sign, number, words, onClick }: RoundLineProps) => (
  <button
    type="button"
    onClick={onClick}
    className="flex min-h-7 pointer-coarse:min-h-11 w-full items-center gap-2 rounded-sm px-1 text-left hover:bg-hover"
  >
    <Glyph kind={sign} className="size-4" />
    <span className="shrink-0 text-muted">round {number}</span>
    <span className="min-w-0 truncate">{words}</span>
  </button>
);
