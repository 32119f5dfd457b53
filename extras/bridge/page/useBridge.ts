"use client";
/** The hook of the Bridge view. The bridge reads the chains only while a component uses this hook, or a story plays. */
import { useEffect } from "react";
import { useStore } from "zustand";
import type { BridgeState, PageBridge } from "./pageBridge";

export function useBridge(bridge: PageBridge): BridgeState {
  useEffect(() => bridge.watch(), [bridge]);
  return useStore(bridge.store);
}
