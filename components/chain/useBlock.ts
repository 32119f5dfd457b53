"use client";
/** Loads final blocks for components. */
import { useEffect, useMemo, useState } from "react";
import { type BlockRow, rowOfDetail, rowOfSummary } from "@/lib/page/selectors/blockFacts";
import { type BlockBook, createBlockBook } from "@/lib/page/state/chain/blockBook";
import type { BlockDetail } from "@/lib/page/state/chain/checking";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";

export function useBlockBook(): BlockBook {
  const { session, isSandbox } = useTab();
  const run = useTabState(({ self }) => (isSandbox ? self : null));
  // biome-ignore lint/correctness/useExhaustiveDependencies: After a rewind, or at another seat, a sandbox may have other blocks.
  return useMemo(
    () => createBlockBook(async (height) => (await session.node().ask({ type: "block", height })).block),
    [session, run],
  );
}

export type Asked<T> =
  | { readonly type: "loading" }
  | { readonly type: "ready"; readonly value: T }
  | { readonly type: "absent" }
  | { readonly type: "failed"; readonly detail: string };

const LOADING = { type: "loading" } as const;

/** @param isFinal whether the block is final in the displayed view; it is requested only then */
export function useBlock(book: BlockBook, height: number, isFinal: boolean): Asked<BlockDetail> {
  const [response, setResponse] = useState<Asked<BlockDetail>>(LOADING);
  useEffect(() => {
    if (!isFinal) return;
    let isAsked = true;
    const tell = (next: Asked<BlockDetail>) => isAsked && setResponse(next);
    book.block(height).then(
      (value) => tell(value === null ? { type: "absent" } : { type: "ready", value }),
      (error: unknown) => tell({ type: "failed", detail: error instanceof Error ? error.message : String(error) }),
    );
    return () => {
      isAsked = false;
    };
  }, [book, height, isFinal]);
  return response;
}

/** Lines that are only scrolled past are not requested. */
const REQUEST_DELAY_MS = 80;

/** One line of the list, from the view if the block is recent, else from the store. */
export function useBlockRow(book: BlockBook, height: number): BlockRow | null {
  const summary = useView(({ blocks }) => blocks.find((block) => block.height === height) ?? null);
  const [read, setRead] = useState<BlockRow | null>(null);
  const known = summary === null ? (read?.height === height ? read : book.row(height)) : undefined;
  const isNeeded = summary === null && known === undefined;
  useEffect(() => {
    if (!isNeeded) return;
    let isAsked = true;
    async function ask(): Promise<void> {
      const block = await book.block(height);
      if (isAsked && block !== null) setRead(rowOfDetail(block));
    }
    // If the request fails, the line stays a placeholder; the block's page says why.
    const timer = setTimeout(() => void ask().catch(() => undefined), REQUEST_DELAY_MS);
    return () => {
      isAsked = false;
      clearTimeout(timer);
    };
  }, [book, height, isNeeded]);
  return summary === null ? (known ?? null) : rowOfSummary(summary);
}
