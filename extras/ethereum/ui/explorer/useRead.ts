"use client";
/** Reads from the tab's Ethereum node for a component. */
import { useEffect, useState } from "react";
import { follow, type Reading } from "@/extras/ethereum/page/explorer/follow";
import type { Provider } from "@/extras/ethereum/page/explorer/rpc";
import { useEthereum } from "@/extras/ethereum/page/useEthereum";

export const ONCE = (): boolean => true;
export const LIVE = (): boolean => false;

/** Both functions must keep their identity between renders. Another `read` starts again with "loading". */
export function useRead<T>(read: (provider: Provider) => Promise<T>, isFinal: (value: T) => boolean): Reading<T> {
  const node = useEthereum();
  const [last, keep] = useState<{ readonly read: unknown; readonly reading: Reading<T> } | null>(null);
  useEffect(
    () => (node === null ? undefined : follow(node, read, isFinal, (reading) => keep({ read, reading }))),
    [node, read, isFinal],
  );
  return last?.read === read ? last.reading : { type: "loading" };
}
