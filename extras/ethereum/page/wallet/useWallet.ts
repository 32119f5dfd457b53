"use client";
/** The hooks of the Ethereum view. */

import { useEffect, useMemo, useState } from "react";
import { useStore } from "zustand";
import type { EthereumNode, EthereumState } from "@/extras/ethereum/page/node";
import { type WalletChain, walletChain } from "@/extras/ethereum/page/selectors/walletChain";
import { sleep } from "@/lib/base/sleep";
import { returnToLive } from "@/lib/page/state/liveActions";
import { useAsync } from "@/lib/page/state/useAsync";
import { useTab, useTabState } from "@/lib/page/state/useTab";
import { type ExternalWallet, type Gateway, probeGateway, watchWallets, withKey } from "./externalWallets";
import { describeRefusal } from "./payment";
import { failureOf } from "./responses";
import type { Wallet, WalletState } from "./wallet";

export const useNodeState = ({ store }: EthereumNode): EthereumState => useStore(store);

/** The wallet reads the chain only while a component uses this hook. */
export function useWallet(wallet: Wallet): WalletState {
  useEffect(() => wallet.watch(), [wallet]);
  return useStore(wallet.store);
}

export interface Action {
  /** For the `aria-disabled` of the action's button, which then starts no second run. */
  readonly isRunning: boolean;
  /** Why the last run failed, as a sentence. */
  readonly refusal: string | null;
  run(task: () => Promise<unknown>): void;
}

/** @param words turns a failure into a sentence */
export function useAction(words: (cause: unknown) => string = describeRefusal): Action {
  const tab = useTab();
  const [isRunning, setRunning] = useState(false);
  const [failure, setFailure] = useState<{ readonly cause: unknown } | null>(null);
  // A refusal for a rate limit is shown until the limit has passed.
  useEffect(() => {
    const seconds = failure && failureOf(failure.cause).data?.retryAfterSeconds;
    if (!seconds) return;
    const timer = setTimeout(() => setFailure(null), seconds * 1_000);
    return () => clearTimeout(timer);
  }, [failure]);
  return {
    isRunning,
    refusal: failure && words(failure.cause),
    run(task) {
      returnToLive(tab);
      setRunning(true);
      setFailure(null);
      void task()
        .catch((cause: unknown) => setFailure({ cause }))
        .finally(() => setRunning(false));
    },
  };
}

export interface WalletOffer {
  readonly chain: WalletChain;
  /** Null until the gateway has answered. */
  readonly gateway: Gateway | null;
  readonly wallets: readonly ExternalWallet[];
}

const PROBE_AGAIN_MS = 5_000;

/** @param key an API key for the gateway, or "" */
export function useWalletOffer(node: EthereumNode, key: string): WalletOffer {
  const { roomCode: code } = useTab();
  const networkId = useTabState((state) => state.networkId ?? code);
  const { chainId } = node.store.getState();
  const chain = useMemo(
    () => withKey(walletChain({ origin: window.location.origin, code, networkId, chainId }), key),
    [code, networkId, chainId, key],
  );
  const [gateway, setGateway] = useState<Gateway | null>(null);
  const [wallets, setWallets] = useState<readonly ExternalWallet[]>([]);
  useEffect(() => watchWallets(window, node.provider, setWallets), [node]);
  useAsync(
    async ({ signal }) => {
      setGateway(null);
      while (!signal.aborted) {
        const found = await probeGateway(fetch, chain);
        if (signal.aborted) return;
        setGateway(found);
        if (found.type !== "failing") return;
        await sleep(PROBE_AGAIN_MS);
      }
    },
    [chain],
  );
  return { chain, gateway, wallets };
}
