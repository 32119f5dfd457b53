"use client";
/** Searches the chain for the page's search field, and returns results as they are found. */
import { useState } from "react";
import { sleep } from "@/lib/base/sleep";
import { sealingAt } from "@/lib/page/selectors/envelopeText";
import type { SearchResult } from "@/lib/page/selectors/finds";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";
import type { Session } from "@/lib/validator/session/session";
import { type ChainSource, searchChain } from "./chainSearch";
import { type ChainTexts, createChainTexts } from "./chainTexts";

const WHOLE = { above: 0 };

/** Waits for a pause in typing. */
const TYPING_PAUSE_MS = 150;
/** How often a long search says where it is. */
const PROGRESS_MS = 300;
/** Results until somebody asks for more. */
const FOUND_MAX = 20;

interface Reply {
  readonly text: string;
  readonly found: readonly SearchResult[];
  /** False while it searches. */
  readonly isDone: boolean;
  /** The height that it has reached, once it has taken a while or has found enough. */
  readonly at: number | null;
  /** Goes on from there; null at the end of the chain, and while it searches. */
  readonly goOn: (() => void) | null;
  /** Up to this block all were looked at. */
  readonly tip: number;
}

/**
 * @param begun a height up to which nothing is looked at; another object begins another search
 * @returns only results for this text
 */
export function useChainSearch(text: string, begun = WHOLE): Omit<Reply, "text"> {
  const { session } = useTab();
  const [response, setResponse] = useState<Reply>({ text: "", found: [], isDone: true, at: null, goOn: null, tip: 0 });
  useAsync(
    async ({ signal }) => {
      let toldMs = performance.now() + TYPING_PAUSE_MS;
      let at: number | null = null;
      let tip = 0;
      const found: SearchResult[] = [];
      const show = (isDone: boolean, goOn: Reply["goOn"] = null) =>
        signal.aborted || setResponse({ text, found: [...found], isDone, at, goOn, tip });
      const isRead = (height: number): boolean => {
        const nowMs = performance.now();
        if (nowMs - toldMs >= PROGRESS_MS) {
          toldMs = nowMs;
          at = height;
          show(false);
        }
        return !signal.aborted;
      };
      async function take(results: AsyncGenerator<SearchResult, void>): Promise<void> {
        for (let count = 0; count < FOUND_MAX; count++) {
          const { done, value } = await results.next();
          if (done === true) return void show(true);
          found.push(value);
          show(false);
        }
        const last = found.at(-1);
        at = last?.type === "validator" ? at : (last?.height ?? at);
        show(true, () => {
          show(false);
          void take(results).catch(() => show(true));
        });
      }
      await sleep(TYPING_PAUSE_MS);
      if (signal.aborted) return;
      try {
        const source = sourceOf(session);
        tip = source.tip;
        await take(searchChain(text, source, isRead, begun.above));
      } catch {
        // Recordings and tabs that have left have no worker to ask. The next search covers the unread blocks.
        tip = begun.above;
        show(true);
      }
    },
    [session, text, begun],
  );
  return response.text === text ? response : { found: [], isDone: text === "", at: null, goOn: null, tip: 0 };
}

function sourceOf(session: Session): ChainSource {
  const node = session.node();
  const { self, view } = session.store.getState();
  return {
    tip: view.tip.height,
    firstKept: view.firstKept,
    sealingAt: (height) => sealingAt(view, height),
    blocks: async (from, count) => (await node.ask({ type: "blocks", from, count })).blocks,
    status: async (txId) => (await node.ask({ type: "transaction", txId })).status,
    texts: textsOf(self ?? session),
  };
}

/** By the sitting at the table: a sandbox that went back in time makes other blocks, and then it has another one. */
const known = new WeakMap<object, ChainTexts>();

function textsOf(sitting: object): ChainTexts {
  const texts = known.get(sitting) ?? createChainTexts();
  known.set(sitting, texts);
  return texts;
}
