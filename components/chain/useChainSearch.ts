"use client";
import { useState } from "react";
import { sleep } from "@/lib/base/sleep";
import { sealingAt, sealingLabel } from "@/lib/page/selectors/envelopeText";
import type { SearchResult } from "@/lib/page/selectors/finds";
import { ID_DIGITS, idIn } from "@/lib/page/selectors/finds";
import { foldedMatcherOf } from "@/lib/page/selectors/textMatch";
import { type OpenedBody, openedBody } from "@/lib/page/state/transactions/openedBody";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { payloadLine } from "@/lib/trace/selectors/payload";
import type { TxStatus } from "@/lib/trace/trace";
/** Searches the chain for the page's search field, and returns results as they are found. */
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { createReader, type Reader } from "./chainReader";
import { type ChainTexts, createChainTexts, type SearchedBlock, searchedBlock } from "./chainTexts";
import { createSlices, type Slices } from "./slices";

export const UNSEARCHED = "This page cannot read the chain now, so it cannot tell whether the chain has a match.";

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
  /** True if the chain could not be read, so that there may be matches that were not found. */
  readonly hasFailed?: boolean;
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
      let hasFailed = false;
      const found: SearchResult[] = [];
      const show = (isDone: boolean, goOn: Reply["goOn"] = null) =>
        signal.aborted || setResponse({ text, found: [...found], isDone, hasFailed, at, goOn, tip });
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
          void take(results).catch(fail);
        });
      }
      /** Recordings and tabs that have left have no worker to ask. The next search covers the unread blocks. */
      function fail(): void {
        [hasFailed, tip] = [true, begun.above];
        show(true);
      }
      await sleep(TYPING_PAUSE_MS);
      if (signal.aborted) return;
      try {
        const source = sourceOf(session);
        tip = source.tip;
        await take(searchChain(text, source, isRead, begun.above));
      } catch {
        fail();
      }
    },
    [session, text, begun],
  );
  return response.text === text ? response : { found: [], isDone: text === "", at: null, goOn: null, tip: 0 };
}

function sourceOf(session: Session): ChainSource {
  const validator = inspect(session);
  const { self, view } = session.store.getState();
  return {
    tip: view.tip.height,
    firstKept: view.firstKept,
    sealingAt: (height) => sealingAt(view, height),
    blocks: validator.blocks,
    status: validator.status,
    opened: (block) => openedBody(session, block),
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

// Searches the chain for a block id, a transaction id, a prefix of either, or part of a payload. A full transaction id
// is looked up directly. Otherwise the blocks are scanned, newest first, for as long as the caller wants more results.

interface ChainSource {
  /** Height of the newest final block. */
  readonly tip: number;
  /** The first height that is not pruned. Default: 1. */
  readonly firstKept?: number | undefined;
  /** In a block with `sealedMax`, the bytes of unopened envelopes and of answers are not searched. */
  sealingAt(height: number): Pick<Params, "sealedMax">;
  /** Returns up to `count` final blocks starting at `from`, and at least one if it exists. */
  blocks(from: number, count: number): Promise<readonly StoredBlock[]>;
  status(txId: TxId): Promise<TxStatus>;
  opened(block: StoredBlock): Promise<OpenedBody>;
  /** Cache of the blocks that earlier searches read. */
  readonly texts: ChainTexts;
}

const LINE_CHARS = 60;

/**
 * @param isWanted called with each height that is scanned; returns false once the search is cancelled
 * @param above blocks at or below this height are not scanned
 */
export async function* searchChain(
  text: string,
  source: ChainSource,
  isWanted: (height: number) => boolean,
  above = 0,
): AsyncGenerator<SearchResult, void> {
  const digits = idIn(text);
  const matches = foldedMatcherOf(text);
  if (matches === null) return;
  if (digits?.length === ID_DIGITS) {
    const known = await source.status(digits as TxId);
    if (known.type === "final")
      return yield { type: "transaction", id: digits as TxId, height: known.height, line: null };
  }
  const slices = createSlices();
  const floor = Math.max(above, (source.firstKept ?? 1) - 1);
  const read = createReader(source, floor);
  for (let height = source.tip; height > floor && isWanted(height); height--) {
    const searched = source.texts.block(height) ?? (await readBlock(height, read, source, slices));
    if (searched === null) continue;
    if (digits !== null && searched.hashes.some((hash) => hash.startsWith(digits))) yield { type: "block", height };
    for (const [at, id] of searched.txIds.entries()) {
      if (slices.isOver()) await slices.next();
      const content = searched.texts[at];
      if (!(digits !== null && id.startsWith(digits)) && (content === undefined || !matches(content))) continue;
      if (!isWanted(height)) return;
      yield { type: "transaction", id, height, line: await lineOf(source, height, at) };
    }
  }
}

async function readBlock(
  height: number,
  read: Reader,
  source: ChainSource,
  slices: Slices,
): Promise<SearchedBlock | null> {
  const block = await read(height);
  if (block === null) return null;
  const { body, isSettled } = await source.opened(block);
  const searched = await searchedBlock({ ...block, body }, source.sealingAt(height), slices);
  if (isSettled) source.texts.add(height, searched);
  return searched;
}

/** The original payload text. It is fetched only for results that are shown. */
async function lineOf(source: ChainSource, height: number, at: number): Promise<string | null> {
  const [block] = await source.blocks(height, 1);
  const tx = block && (await source.opened(block)).body?.[at];
  if (tx === undefined) return null;
  return sealingLabel(source.sealingAt(height), tx) ?? payloadLine(tx.payload, LINE_CHARS).text;
}
