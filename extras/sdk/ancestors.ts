/** The ids of a trusted block's ancestors: each header names its parent, so no signature is needed. */

import { RoundtableError } from "@/lib/client/error";
import { notProven, stale } from "@/lib/client/refusals";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { headersForm, LIST_MAX, read } from "./responses";
import type { Transport } from "./transport";

/** Block ids by height. */
export type BlockIds = Map<number, string>;

/**
 * Verifies pages of headers downwards from `top`, and resolves to the ids of the page that has `height`.
 * @param marks trusted blocks, among them the one at `top`. The walk adds one below each page, for later walks.
 */
export async function walkDown(transport: Transport, marks: BlockIds, top: number, height: number): Promise<BlockIds> {
  for (let last = top; ; last -= LIST_MAX) {
    const { from, headers } = await pageUpTo(transport, last, height);
    const page: BlockIds = new Map();
    let want = marks.get(last) as string;
    for (const header of headers.toReversed()) {
      const blockId = blockIdOf(header);
      if (blockId !== want)
        throw notProven(`block ${header.height} has ID ${blockId}, but the trusted chain has ${want}`);
      page.set(header.height, blockId);
      want = header.parentId;
    }
    marks.set(from - 1, want);
    if (from <= height) return page;
  }
}

/** The page of headers that ends at `last`. It is shorter if the archive starts within it, at or below `needed`. */
async function pageUpTo(transport: Transport, last: number, needed: number) {
  const pageFrom = async (from: number) => ({ from, ...(await headersAt(transport, from, last - from + 1)) });
  const from = Math.max(1, last - LIST_MAX + 1);
  return pageFrom(from).catch((error: unknown) => {
    const isPruned = error instanceof RoundtableError && error.code === "pruned";
    if (isPruned && from < needed) return pageFrom(needed);
    throw error;
  });
}

/** Exactly these heights, not verified yet. */
export async function headersAt(transport: Transport, from: number, count: number) {
  const response = read(headersForm, await transport.get("headers", { from, count }));
  const { length, 0: first } = response.headers;
  if (length < count) throw stale(`the gateway returned only ${length} of ${count} headers from height ${from}`);
  if (length > count || first?.height !== from)
    throw notProven(`requested ${count} headers from height ${from}, but got ${length} from height ${first?.height}`);
  return response;
}
