"use client";
import { useMemo, useState } from "react";
import { type BlockRow, rowOfDetail, rowOfSummary } from "@/components/inspect/selectors/blockFacts";
import { messageOf } from "@/lib/base/messageOf";
import { sleep } from "@/lib/base/sleep";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useTabState, useView } from "@/lib/page/state/useTab";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
/** Loads final blocks for components. */
import { inspect } from "@/lib/validator/session/inspection";
import { type BlockBook, createBlockBook } from "./blockBook";

export function useBlockBook(): BlockBook {
  const { session, isSandbox } = useTab();
  const run = useTabState(({ self }) => (isSandbox ? self : null));
  // biome-ignore lint/correctness/useExhaustiveDependencies: After a rewind, or at another seat, a sandbox may have other blocks.
  return useMemo(() => createBlockBook((height) => inspect(session).block(height)), [session, run]);
}

export type Asked<T> =
  | { readonly type: "loading" }
  | { readonly type: "ready"; readonly value: T }
  | { readonly type: "absent" }
  | { readonly type: "failed"; readonly detail: string };

const LOADING = { type: "loading" } as const;

/** @param isFinal whether the block is final in the displayed view; it is requested only then */
export function useBlock(book: BlockBook, height: number, isFinal: boolean): Asked<BlockDetail> {
  const response = useAsync(async () => {
    if (!isFinal) return;
    return book.block(height).then<Asked<BlockDetail>, Asked<BlockDetail>>(
      (value) => (value === null ? { type: "absent" } : { type: "ready", value }),
      (error: unknown) => ({ type: "failed", detail: messageOf(error) }),
    );
  }, [book, height, isFinal]);
  return response ?? LOADING;
}

/** Lines that are only scrolled past are not requested. */
const REQUEST_DELAY_MS = 80;

/** One line of the list, from the view if the block is recent, else from the store. */
export function useBlockRow(book: BlockBook, height: number): BlockRow | null {
  const summary = useView(({ blocks }) => blocks.find((block) => block.height === height) ?? null);
  const [read, setRead] = useState<BlockRow | null>(null);
  const known = summary === null ? (read?.height === height ? read : book.row(height)) : undefined;
  const isNeeded = summary === null && known === undefined;
  useAsync(
    async ({ signal }) => {
      if (!isNeeded) return;
      await sleep(REQUEST_DELAY_MS);
      if (signal.aborted) return;
      // If the request fails, the line stays a placeholder; the block's page says why.
      const block = await book.block(height).catch(() => null);
      if (!signal.aborted && block !== null) setRead(rowOfDetail(block));
    },
    [book, height, isNeeded],
  );
  return summary === null ? (known ?? null) : rowOfSummary(summary);
}
