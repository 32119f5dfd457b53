"use client";
/** For the page of a table's block: the Ethereum blocks that were derived from it. */
import { useCallback } from "react";
import { Section } from "@/components/inspect/rows";
import { type DerivedBlocks as Derived, readDerivedBlocks } from "@/extras/ethereum/page/explorer/blocks";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { formatCount } from "@/extras/ethereum/page/selectors/etherText";
import { BlockLines } from "./blocksPage";
import { useRead } from "./useRead";

const isComplete = (derived: Derived) => derived.isComplete;

export function DerivedBlocks({ height }: { readonly height: number }) {
  const reading = useRead(
    useCallback((provider: Provider) => readDerivedBlocks(provider, height), [height]),
    isComplete,
  );
  if (reading.type !== "read" || reading.value.count === 0) return null;
  const { count, blocks } = reading.value;
  return (
    <Section title={formatCount(count, "Ethereum block")}>
      <div className="@container">
        <BlockLines label="Ethereum blocks of this block" blocks={blocks} />
      </div>
      {count > blocks.length && <p className="mt-1 text-muted text-sm">{`and ${count - blocks.length} more`}</p>}
    </Section>
  );
}
