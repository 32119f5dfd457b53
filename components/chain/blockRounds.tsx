"use client";
import { Glyph } from "@/components/glyphs/glyph";
import { Missing } from "@/components/inspect/missing";
import { Section } from "@/components/inspect/rows";
import { countOf } from "@/lib/base/format";
import { useWholeView } from "@/lib/page/state/useTab";
/** The rounds of one height: the failed ones with their reasons, and the decided one. */
import { roundInEra } from "@/lib/protocol/chain/era";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { failureOf } from "@/lib/trace/selectors/failure";
import type { View } from "@/lib/trace/view";

export function BlockRounds({ detail }: { readonly detail: BlockDetail }) {
  const view = useWholeView();
  const { header, certificate } = detail;
  if (certificate === null) return null;
  const [proposed, decided] = [roundInEra(header.round), roundInEra(certificate.round)];
  return (
    <Section title={countOf(decided + 1, "round")}>
      <ol className="flex flex-col gap-1 text-sm">
        {Array.from({ length: Math.min(decided, LISTED_MAX) }, (_, round) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: A round is its number.
          <li key={round} className="flex min-h-7 items-center gap-2">
            <Glyph kind="failed" label="no block" />
            <span className="text-muted">round {round}</span>
            <Reason view={view} height={header.height} round={round} isCarried={round >= proposed} />
          </li>
        ))}
        {decided > LISTED_MAX && <li className="text-faint">{`and ${decided - LISTED_MAX} more`}</li>}
        <li className="flex min-h-7 items-center gap-2">
          <Glyph kind="final" label="decided" />
          <span className="text-muted">round {decided}</span>
          <span>
            {proposed === decided
              ? countOf(certificate.signers.length, "finality vote")
              : `${countOf(certificate.signers.length, "finality vote")}, block carried over from round ${proposed}`}
          </span>
        </li>
      </ol>
    </Section>
  );
}

/** Failed rounds that are listed. */
const LISTED_MAX = 12;

interface ReasonProps {
  readonly view: View;
  readonly height: number;
  readonly round: number;
  /** The round had a block from an earlier one, and lacked finality votes. */
  readonly isCarried: boolean;
}

/** The reasons are in the votes of that round, which are not stored once the height is final. */
function Reason({ view, height, round, isCarried }: ReasonProps) {
  const seen = view.failed.find((it) => it.height === height && it.round === round);
  if (seen === undefined) return <Missing>This tab did not see the round, or no longer has its details.</Missing>;
  if (seen.nullified.length === 0 && isCarried)
    return <span>attested, but not finalized in time; the block was carried over</span>;
  return <span>{failureOf(view, seen).words}</span>;
}
