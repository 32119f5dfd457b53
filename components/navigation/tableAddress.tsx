"use client";
/**
 * Lets components read and write the address of a table as a query, also where its path names a block or a transaction
 * (lib/page/state/chain/tableAddress.ts).
 */

import { usePathname, useSearchParams } from "next/navigation";
import {
  type unstable_AdapterInterface as Adapter,
  unstable_createAdapterProvider as createAdapterProvider,
  renderQueryString,
} from "nuqs/adapters/custom";
import { useMemo, useSyncExternalStore } from "react";
import { createListeners } from "@/lib/base/listeners";
import { addressFor, pathsOf, queryIn, type ViewPaths } from "@/lib/page/state/chain/tableAddress";
import { quarterHost } from "@/lib/page/state/four/quarter";
import { useTab } from "@/lib/page/state/useTab";

export const TableAddress = createAdapterProvider(useTableAddress);

/** Browsers limit how often a page may change its address; Next changes it more than once for each update. */
const RATE_FACTOR = 3;
/** For the library all places of a table are one page, whose query changes. */
const TABLE = "/r";

function useTableAddress(): Adapter {
  // Next renders again when something else has changed the address. What it returns is a moment old.
  usePathname();
  useSearchParams();
  const address = useSyncExternalStore(subscribe, currentAddress, () => "");
  const { extensions } = useTab();
  const adapter = useMemo(() => adapterFor(pathsOf(extensions)), [extensions]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: The query is read from the same address.
  const searchParams = useMemo(adapter.getSearchParamsSnapshot, [address]);
  return { ...adapter, searchParams };
}

const adapterFor = (paths: readonly ViewPaths[]) =>
  ({
    pathname: TABLE,
    updateUrl: (query, { history }) => updateUrl(query, history, paths),
    getSearchParamsSnapshot: () =>
      queryIn(window.location.pathname, new URLSearchParams(window.location.search), paths),
    rateLimitFactor: RATE_FACTOR,
  }) satisfies Partial<Adapter>;

const written = createListeners((mistake) => reportError(mistake));

function subscribe(onChange: () => void): () => void {
  const stop = written.add(onChange);
  window.addEventListener("popstate", onChange);
  return () => {
    stop();
    window.removeEventListener("popstate", onChange);
  };
}

const currentAddress = (): string => `${window.location.pathname}${window.location.search}`;

function updateUrl(query: URLSearchParams, how: "push" | "replace", paths: readonly ViewPaths[]): void {
  const { pathname, search } = addressFor(window.location.pathname, query, paths);
  const url = `${pathname}${renderQueryString(search)}${window.location.hash}`;
  // The entries of a frame would belong to the page around it, which Back must leave in one step.
  if (how === "push" && quarterHost() === null) window.history.pushState(null, "", url);
  else window.history.replaceState(null, "", url);
  written.emit();
}
