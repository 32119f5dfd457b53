"use client";
/** The newest blocks, or an older run of blocks. The list stands still while the user points at it. */
import { ChevronLeft, ChevronRight } from "lucide-react";
import { useCallback, useState } from "react";
import { useHold } from "@/components/chain/useHold";
import { Hash } from "@/components/glyphs/hash";
import { BLOCKS_PER_PAGE, type BlockRun, type BlockSummary, readBlocks } from "@/extras/ethereum/page/explorer/blocks";
import { type ExplorerPage, NEWEST_BLOCKS } from "@/extras/ethereum/page/explorer/explorerPage";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatCount, formatWhole } from "@/extras/ethereum/page/selectors/etherText";
import { formatClock, formatUtc } from "@/lib/page/selectors/clockText";
import { PageLink } from "./links";
import { LIST, StepLink, Title, Unread } from "./parts";
import { LIVE, useRead } from "./useRead";

export function BlocksPage({ from }: { readonly from: number | null }) {
  const latest = useRead(
    useCallback((provider: Provider) => readBlocks(provider, from), [from]),
    LIVE,
  );
  const { isHeld, handlers } = useHold();
  const [reading, show] = useState(latest);
  if (latest.type !== "loading" && latest !== reading && !(isHeld && reading.type === "read")) show(latest);
  if (reading.type !== "read") return <Unread reading={reading} />;
  const { first, head, blocks } = reading.value;
  const { newer, older, oldest } = stepsFrom(reading.value);
  return (
    <>
      <Title text={from === null ? "Newest blocks" : "Blocks"} />
      <div {...handlers}>
        <BlockLines label="Ethereum blocks, newest first" blocks={blocks} />
      </div>
      {head === 0 && (
        <p className="text-muted text-sm">The next block appears when there is a transaction to execute.</p>
      )}
      {head - first >= BLOCKS_PER_PAGE && (
        <nav aria-label="Pages of blocks" className="flex flex-wrap justify-center gap-1.5">
          <StepLink page={from === null ? null : NEWEST_BLOCKS}>Newest</StepLink>
          <StepLink page={newer}>
            <ChevronLeft /> Newer
          </StepLink>
          <StepLink page={older}>
            Older <ChevronRight />
          </StepLink>
          <StepLink page={oldest}>Oldest</StepLink>
        </nav>
      )}
    </>
  );
}

function stepsFrom({ first, head, blocks }: BlockRun): Record<"newer" | "older" | "oldest", ExplorerPage | null> {
  const top = blocks[0]?.number ?? head;
  const at = (from: number): ExplorerPage => ({ type: "blocks", from: from < head ? from : null });
  const hasOlder = top - first >= BLOCKS_PER_PAGE;
  return {
    newer: top < head ? at(top + BLOCKS_PER_PAGE) : null,
    older: hasOlder ? at(top - BLOCKS_PER_PAGE) : null,
    oldest: hasOlder ? at(first + BLOCKS_PER_PAGE - 1) : null,
  };
}

export const BlockLines = ({ label, blocks }: { readonly label: string; readonly blocks: readonly BlockSummary[] }) => (
  <ol aria-label={label} className={LIST}>
    {blocks.map((block) => (
      <li key={block.number}>
        <PageLink
          page={{ type: "block", id: block.number }}
          className="touchable flex h-10 items-center gap-3 whitespace-nowrap px-2 outline-offset-[-2px] hover:bg-hover"
        >
          <span className="min-w-10 font-mono font-semibold">{`#${block.number}`}</span>
          <Hash hash={block.hash.slice(2)} className="shrink-0" />
          <span className="min-w-0 flex-1 truncate">{describeContent(block)}</span>
          <span className="hidden text-muted tabular-nums @lg:inline">{`${formatWhole(block.gasUsed)} gas`}</span>
          <span title={formatUtc(block.timestampMs)} className="text-muted tabular-nums @lg:w-20 @lg:text-right">
            {formatClock(block.timestampMs)}
          </span>
        </PageLink>
      </li>
    ))}
  </ol>
);

function describeContent({ number, transactions, grants }: BlockSummary): string {
  if (number === 0) return "genesis";
  const parts = [
    transactions > 0 && formatCount(transactions, "transaction"),
    grants > 0 && formatCount(grants, "faucet grant"),
  ];
  return parts.filter(Boolean).join(", ");
}
