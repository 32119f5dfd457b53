"use client";
/** The place of a transaction in the order, between those before and after it in its block. */

import { ContentLine } from "@/components/inspect/content";
import { Section } from "@/components/inspect/rows";
import { cn } from "@/components/ui/cn";
import { countOf } from "@/lib/base/format";
import type { ChainPage } from "@/lib/page/state/chain/chainPage";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { shortHash } from "@/lib/trace/selectors/hashes";

export interface NeighboursProps {
  readonly id: BlockDetail["txIds"][number];
  /** The block that it is final in. */
  readonly block: BlockDetail;
  readonly onOpen: (page: ChainPage) => void;
}

/** Transactions listed before it, and after it. */
const BESIDE = 2;
const LINE_CHARS = 60;

export function Neighbours({ id, block: { header, txIds, body }, onOpen }: NeighboursProps) {
  const at = txIds.indexOf(id);
  const from = Math.max(0, at - BESIDE);
  const before = header.logSize - header.txCount;
  return (
    <Section title={`Position ${at + 1} of ${countOf(txIds.length, "transaction")} in block #${header.height}`}>
      <ol data-repeats className="flex flex-col divide-y divide-line border-line border-y text-sm">
        {txIds.slice(from, at + BESIDE + 1).map((other, i) => {
          const tx = body?.[from + i];
          const isIt = other === id;
          return (
            <li key={other}>
              <button
                type="button"
                aria-current={isIt || undefined}
                disabled={isIt}
                onClick={() => onOpen({ type: "transaction", id: other })}
                className={cn(
                  "touchable flex h-9 w-full min-w-0 items-center gap-3 px-2 text-left",
                  isIt ? "bg-chosen font-medium" : "hover:bg-hover",
                )}
              >
                <span className="w-12 shrink-0 text-right font-mono text-muted text-xs">{before + from + i}</span>
                <span className="shrink-0 font-mono text-xs">{shortHash(other)}</span>
                {tx !== undefined && <ContentLine id={other} tx={tx} height={header.height} charsMax={LINE_CHARS} />}
              </button>
            </li>
          );
        })}
      </ol>
      <button
        type="button"
        onClick={() => onOpen({ type: "block", height: header.height })}
        className="touchable mt-2 text-sm underline decoration-dotted underline-offset-4"
      >
        {`Block #${header.height}`}
      </button>
    </Section>
  );
}
