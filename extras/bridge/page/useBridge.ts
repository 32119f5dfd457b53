"use client";
/** The hooks of the Bridge view. */
import { useEffect } from "react";
import { useStore } from "zustand";
import type { PageParts } from "@/lib/page/state/extension";
import { useParts } from "@/lib/page/state/useTab";
import type { BridgeState, PageBridge } from "./pageBridge";

/** What ui/extension.tsx shows once the bridge's code has loaded. */
export interface BridgeParts extends PageParts {
  readonly pageBridge: PageBridge;
}

export const usePageBridge = (): PageBridge | undefined =>
  useParts().find((parts): parts is BridgeParts => "pageBridge" in parts)?.pageBridge;

/** The bridge reads the chains only while a component uses this hook, or a story plays. */
export function useBridge(bridge: PageBridge): BridgeState {
  useEffect(() => bridge.watch(), [bridge]);
  return useStore(bridge.store);
}
