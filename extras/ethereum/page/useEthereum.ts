"use client";
/** Hooks through which components reach the tab's Ethereum node. */
import { useStore } from "zustand";
import { createStore } from "zustand/vanilla";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import type { EthereumNode, EthereumState } from "./node";

const NONE = createStore<EthereumNode | null>(() => null);

/** Null until the node's code has loaded, and wherever {@link useHasEthereum} is false. */
export const useEthereum = (): EthereumNode | null => useStore(useTab().ethereum ?? NONE);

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

/** True on a live table with the parameter `evm`. False in the sandbox and in replays. */
export function useHasEthereum(): boolean {
  const hasEvm = useTabState(({ record }) => record?.genesis.params.evm !== undefined);
  // A tab that rejoins has no record for a moment, but keeps its node.
  const hasNode = useEthereum() !== null;
  return useTab().ethereum !== undefined && (hasEvm || hasNode);
}

/** True on a live table whose Ethereum chain settles on a Layer 1. */
export function useHasL1(): boolean {
  const hasL1 = useTabState(({ record }) => record?.genesis.params.evm?.l1 !== undefined);
  const hasBridge = useEthereum()?.bridge !== undefined;
  return useHasEthereum() && (hasL1 || hasBridge);
}
