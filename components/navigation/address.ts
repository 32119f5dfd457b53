"use client";
/**
 * The state that is stored in the address: the view, and the selected object. `/r/<room>?v=live&sel=v3` shows everybody
 * the same.
 */
import { createParser, parseAsStringLiteral, useQueryState } from "nuqs";
import { useCallback } from "react";
import type { ExtraViewId } from "@/lib/page/state/chain/tableAddress";
import { formatSelection, parseSelection, type Selection, sameSelection } from "@/lib/page/state/display/selection";
import { useParts } from "@/lib/page/state/useTab";

/** The names of the views that every table has. */
const VIEW_IDS = ["live", "timeline", "chain", "pool", "validators", "lab", "events", "learn"] as const;
export type ViewId = (typeof VIEW_IDS)[number] | ExtraViewId;

/** An address may name a view in either letter case, and with the punctuation of a sentence. The table may lack that view. */
const viewIdIn = (text: string) => (text.toLowerCase().replace(/[^a-z]/g, "") || null) as ViewId | null;

/** Each view is an entry in the browser's history, so that Back leads to the previous view. A frame adds no entries, because they would
 * belong to the page around it. */
export const view = createParser<ViewId>({ parse: viewIdIn, serialize: String })
  .withDefault("live")
  .withOptions({ history: typeof window === "undefined" || window.top === window ? "push" : "replace" });
export const selection = createParser<Selection>({
  parse: parseSelection,
  serialize: formatSelection,
  eq: sameSelection,
});

/** A table shows the first view in place of a view that it does not offer. */
export function useViewId(): readonly [ViewId, (id: ViewId) => void] {
  const [id, set] = useQueryState("v", view);
  const isOffered = [...VIEW_IDS, ...useParts().map((parts) => parts.view?.id)].includes(id);
  return [
    isOffered ? id : view.defaultValue,
    useCallback(
      (next: ViewId) => {
        // Opening the current view must not add an entry to the history.
        if (next !== id) void set(next);
      },
      [id, set],
    ),
  ];
}

const VALIDATORS_TABS = ["roster", "links", "amendments"] as const;
const validatorsTab = parseAsStringLiteral(VALIDATORS_TABS).withDefault("roster");
type ValidatorsTab = (typeof VALIDATORS_TABS)[number];

/** The tab of the Validators view. Choosing a tab also opens that view. */
export function useValidatorsTab(): readonly [ValidatorsTab, (tab: ValidatorsTab) => void] {
  const [tab, set] = useQueryState("tab", validatorsTab);
  const [, go] = useViewId();
  return [
    tab,
    (next) => {
      go("validators");
      void set(next);
    },
  ];
}

/** Selecting the selected object deselects it. */
export function useSelection(): readonly [Selection | null, (next: Selection | null) => void] {
  const [selected, set] = useQueryState("sel", selection);
  const select = useCallback(
    (next: Selection | null) => void set((known) => (sameSelection(known, next) ? null : next)),
    [set],
  );
  return [selected, select];
}
