"use client";
/** What Ethereum adds to the start page: pasted links to its explorer, and its data in the list of stored tables. */
import { explorerPaths } from "@/extras/ethereum/page/explorer/explorerPage";
import type { PageExtension } from "@/lib/page/state/extension";

export const ethereumStartExtension: PageExtension = {
  paths: explorerPaths,
  stored: async () => (await import("./storedKeys")).storedItems,
};
