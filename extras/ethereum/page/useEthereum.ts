"use client";
/** Hooks through which components reach the tab's Ethereum node. */
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import type { PageParts } from "@/lib/page/state/extension";
import { useParts } from "@/lib/page/state/useTab";
import type { EthereumNode, EthereumState } from "./node";

/** What ui/extension.tsx shows once the node's code has loaded. */
export interface EthereumParts extends PageParts {
  readonly ethereumNode: EthereumNode;
}

/** Null until the node's code has loaded. Always null without an Ethereum chain, in the sandbox and in replays. */
export const useEthereum = (): EthereumNode | null =>
  useParts().find((parts): parts is EthereumParts => "ethereumNode" in parts)?.ethereumNode ?? null;

type Facts = Pick<EthereumState, "status" | "firstBlock" | "hasEnded" | "endedAt" | "settledFrom">;
const NO_FACTS = createStore<Facts>(() => ({ status: "starting", firstBlock: 0, hasEnded: false }));

export const useChainFact = <K extends keyof Facts>(name: K): Facts[K] =>
  useStore(useEthereum()?.store ?? NO_FACTS, (facts: Facts) => facts[name]);

/** The number of the oldest Ethereum block that the tab has. */
export const useFirstBlock = (): number => useChainFact("firstBlock");

/** True if the tab executes nothing more. After a reload, the tab learns of a freeze before it has executed the chain again. */
export function useIsAtEnd(): boolean {
  const isLive = useChainFact("status") === "live";
  return useChainFact("hasEnded") && isLive;
}

/** True for a block after the last output of a frozen portal. The portal pays as if that block had never been. */
export function useIsUndone(blockNumber: number | undefined): boolean {
  const endedAt = useChainFact("endedAt");
  return endedAt !== undefined && blockNumber !== undefined && blockNumber > endedAt;
}
