"use client";
/**
 * Navigation to blocks and proofs. What is open in the Chain view is part of the address, and each step adds an entry
 * to the browser's history.
 */
import { parseAsString, useQueryState, useQueryStates } from "nuqs";
import { useCallback, useEffect, useMemo } from "react";
import { useWide } from "@/components/ui/useWide";
import { type ChainPage, formatChainPage, parseChainPage, sameChainPage } from "@/lib/page/state/chain/chainPage";
import {
  type ExtraViewId,
  type Place,
  pathsOf,
  pathUrl,
  placeUrl,
  type ViewPaths,
} from "@/lib/page/state/chain/tableAddress";
import { formatSelection, parseSelection, type Selection } from "@/lib/page/state/display/selection";
import { sharedViewOf, sharedViewUrl } from "@/lib/page/state/history/sharedView";
import { identityOf } from "@/lib/page/state/joining/invite";
import { useTab } from "@/lib/page/state/useTab";
import { selection, useSelection, useViewId, view } from "./address";
import { useForOthers } from "./origins";

/**
 * `page` belongs to the Chain view or to an extension's view. nuqs passes a new value to all hooks of its key without
 * parsing it, so all of them must read it as text.
 */
const page = parseAsString;
const PLACE = { v: view, page, sel: selection };

/** What is open there, and a function that opens something else; null: only the list. */
export function useChainPage(): readonly [ChainPage | null, (next: ChainPage | null) => void] {
  const [{ v, page: written }, set] = useQueryStates(PLACE);
  const at = useMemo(() => parseChainPage(written ?? ""), [written]);
  const isWide = useWide();
  const open = useCallback(
    (next: ChainPage | null) => {
      // Opening the same thing again must not add an entry to the history.
      const isHere = v === "chain" && (next === null || at === null ? next === at : sameChainPage(next, at));
      // Without a column of their own the details would cover what is opened.
      const sel = isWide ? detailsOf(next) : null;
      void set({ v: "chain", page: next && formatChainPage(next), sel }, { history: isHere ? "replace" : "push" });
    },
    [v, at, set, isWide],
  );
  return [at, open];
}

/** The query parameter `page`, and a function that opens a page of an extension's view; null: its first page. */
export function useExtraPage(): readonly [string | null, (view: ExtraViewId, page: string | null) => void] {
  const [{ v, page: written }, set] = useQueryStates(PLACE);
  function open(next: ExtraViewId, nextPage: string | null): void {
    // On a narrow page, the details of a selection would cover the page.
    if (v !== next || written !== nextPage) void set({ v: next, page: nextPage, sel: null }, { history: "push" });
  }
  return [written, open];
}

/**
 * Puts a block that was selected in another view into the address, so that it stays open when its details are closed.
 */
export function useNamedBlock(height: number | null): void {
  const [, name] = useQueryState("page", page);
  useEffect(() => {
    if (height !== null) void name(formatChainPage({ type: "block", height }));
  }, [height, name]);
}

function detailsOf(page: ChainPage | null): Selection | null {
  if (page?.type === "block") return { type: "block", height: page.height };
  return page?.type === "transaction" ? { type: "transaction", id: page.id } : null;
}

/** What the page displays, as another one can be sent it, and a function that displays what another one does. */
export function useSharedView(): readonly [string, (sight: string) => void] {
  const [{ page: written, sel }, set] = useQueryStates(PLACE);
  const [v] = useViewId();
  const { extensions } = useTab();
  const at = canonicalPage(written ?? "", pathsOf(extensions));
  const query = new URLSearchParams({ v });
  if (at !== null) query.set("page", at);
  if (sel !== null) query.set("sel", formatSelection(sel));
  const show = useCallback(
    (sight: string) => {
      const shown = new URLSearchParams(sight);
      void set({
        v: view.parse(shown.get("v") ?? ""),
        page: canonicalPage(shown.get("page") ?? "", pathsOf(extensions)),
        sel: parseSelection(shown.get("sel") ?? ""),
      });
    },
    [set, extensions],
  );
  return [sharedViewOf(query), show];
}

function canonicalPage(text: string, extra: readonly ViewPaths[]): string | null {
  const inChain = parseChainPage(text);
  if (inChain !== null) return formatChainPage(inChain);
  return extra.map(({ canonical }) => canonical(text)).find((it) => it !== null) ?? null;
}

/** A link that opens where this page stands, and takes no seat. */
export function useSharedViewUrl(): () => string {
  const { roomCode, extensions } = useTab();
  const identity = useIdentity();
  const [sight] = useSharedView();
  const forOthers = useForOthers();
  return () => forOthers(sharedViewUrl(window.location.origin, roomCode, identity(), sight, pathsOf(extensions)));
}

/** Opens a block: in the Chain view its page, elsewhere its details. */
export function useOpenBlock(): (height: number) => void {
  const [viewId] = useViewId();
  const [, select] = useSelection();
  const [, open] = useChainPage();
  return useCallback(
    (height: number) => (viewId === "chain" ? open({ type: "block", height }) : select({ type: "block", height })),
    [viewId, select, open],
  );
}

/**
 * Links to blocks and transactions, for new tabs and for others; undefined in a sandbox and a recording, which exist
 * only in this page.
 */
export function usePlaceUrl(): (place: Place) => string | undefined {
  const { roomCode, isSandbox, replay } = useTab();
  const identity = useIdentity();
  const isAlone = isSandbox || replay !== undefined;
  return useCallback(
    (place: Place) => (isAlone ? undefined : placeUrl(window.location.origin, roomCode, identity(), place)),
    [roomCode, identity, isAlone],
  );
}

/** Links to paths below the table, such as the pages of an extension's view. */
export function usePathUrl(): (path: string) => string {
  const { roomCode } = useTab();
  const identity = useIdentity();
  return (path) => pathUrl(window.location.origin, roomCode, identity(), path);
}

/** What links say of the table, at the time when they are made. */
function useIdentity(): () => string | null {
  const { session } = useTab();
  return useCallback(() => identityOf(session.store.getState()), [session]);
}

/** The same for blocks by their height. */
export function useBlockHref(): (height: number) => string | undefined {
  const urlOf = usePlaceUrl();
  return useCallback((height: number) => urlOf({ type: "block", height }), [urlOf]);
}
