"use client";
import type { Term } from "@/components/events/selectors/eventQuery";
/**
 * Looks up the block of a transaction whose id is searched, because events list only some of a block's transactions.
 */
import { hashIn } from "@/lib/base/pasted";
import type { Selection } from "@/lib/page/state/display/selection";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab } from "@/lib/page/state/useTab";

type Selected = Extract<Selection, { readonly type: "transaction" }>;

export function usePlaced(terms: readonly Term[]): readonly Term[] {
  const { session } = useTab();
  const placed = useAsync(async () => {
    const place = async (term: Term): Promise<Term> => {
      const txId = term.key === "text" ? hashIn(term.text) : null;
      if (term.key !== "text" || txId === null) return term;
      const { status } = await session.node().ask({ type: "transaction", txId: txId as Selected["id"] });
      return status.type === "final" ? { ...term, height: status.height } : term;
    };
    // Recordings and tabs that have left have no worker to ask.
    const found = await Promise.all(terms.map(place)).catch(() => terms);
    return found.some((term, at) => term !== terms[at]) ? { of: terms, terms: found } : undefined;
  }, [session, terms]);
  return placed?.of === terms ? placed.terms : terms;
}
