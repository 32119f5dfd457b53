"use client";
import { type TxStage, txStages } from "@/components/chain/selectors/txStages";
/** The stages of a transaction, each with the time at which this tab saw it. */
import { Glyph, type GlyphKind } from "@/components/glyphs/glyph";
import { Section } from "@/components/inspect/rows";
import { cn } from "@/components/ui/cn";
import { Moment } from "@/components/ui/moment";
import type { Submission } from "@/lib/page/state/transactions/submissions";
import { useTraceLog, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";

export interface StagesProps {
  readonly id: Submission["id"];
  readonly block: BlockDetail | null;
  readonly submission: Submission | null;
}

const SIGNS: Readonly<Record<TxStage["name"], GlyphKind>> = {
  known: "wait",
  proposed: "propose",
  attested: "attest",
  final: "final",
};

export function Stages({ id, block, submission }: StagesProps) {
  const events = useTraceLog();
  const validators = useView(({ table }) => table?.validators);
  const its = block === null ? null : { ...block.header, id: block.blockId };
  const stages = txStages(events, id, its, submission, validators);
  const isForgotten = block !== null && stages.some(({ atMs }) => atMs === null);
  return (
    <Section title="From submission to finality">
      <ol aria-label="Stages" className="flex flex-col text-sm">
        {stages.map(({ name, words, atMs, sinceMs }) => (
          <li key={name} className="flex min-h-8 items-center gap-2.5">
            <Glyph kind={SIGNS[name]} className={cn("size-4", block === null && atMs === null && "opacity-35")} />
            <span className={cn("min-w-0 flex-1", block === null && atMs === null && "text-faint")}>{words}</span>
            {sinceMs !== null && sinceMs > 0 && (
              <span className="font-mono text-muted text-xs">{`+${Math.round(sinceMs)} ms`}</span>
            )}
            <span className="w-24 text-right font-mono text-xs">
              {atMs === null ? <span className="text-faint">–</span> : <Moment atMs={atMs} />}
            </span>
          </li>
        ))}
      </ol>
      {isForgotten && (
        <p className="mt-1.5 text-muted text-sm">
          A dash marks a stage that this tab did not see, because it joined later or was hidden.
        </p>
      )}
      {block !== null && (
        <p className="mt-1.5 text-muted text-sm">
          The block's timestamp is <Moment atMs={block.header.timestampMs} withDate />.
        </p>
      )}
    </Section>
  );
}
