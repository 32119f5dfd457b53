/** Remembers which of the browser's stores has a tab's Ethereum chain. */
import type { TabMemory } from "@/lib/client/seatMemory";
import type { TabState } from "@/lib/validator/session/state";
import { seatStorePrefix } from "./storedKeys";

export interface StoreMemories {
  /** Remembers the tab's store across a reload. */
  readonly memory: TabMemory | null;
  /**
   * Remembers the store of a seat that has pruned blocks, after its tab is closed. That store may be the only copy of the
   * chain, so the seat must find it again.
   */
  readonly lasting: TabMemory | null;
}

export function createStoreMemory({ memory, lasting }: StoreMemories, networkId: string) {
  const tabKey = `roundtable/ethereum-store/${networkId}`;
  const seatKey = ({ self }: TabState) => `${seatStorePrefix(networkId)}${self?.signingKey}`;
  let written = "";
  return {
    read(state: TabState): number | null {
      const text = memory?.getItem(tabKey) ?? lasting?.getItem(seatKey(state)) ?? "";
      return /^\d{1,2}$/.test(text) ? Number(text) : null;
    },
    write(state: TabState, slot: number): void {
      const isNeeded = state.view.seat !== null && (state.view.firstKept ?? 1) > 1;
      if (written === `${slot} ${isNeeded}`) return;
      written = `${slot} ${isNeeded}`;
      try {
        memory?.setItem(tabKey, String(slot));
        if (isNeeded) lasting?.setItem(seatKey(state), String(slot));
      } catch {
        // The storage is full. The next tab takes the first free store.
      }
    },
  };
}
