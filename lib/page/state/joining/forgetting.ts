/** Forgets a table: its line on the start page, its practice validators, and its Ethereum keys, contracts and chain. */
import { countOf } from "@/lib/base/words";
import { localMemory } from "@/lib/page/state/browser/storages";
import { itemsWith, keyPrefix, removeContracts, removeKeys } from "@/lib/page/state/ethereum/storedKeys";
import { removeUnlistedStores } from "@/lib/page/state/ethereum/unlistedStores";
import { createPracticeMemory, practiceKeys } from "@/lib/page/state/lab/practiceMemory";
import type { ToNode } from "@/lib/port/port";
import { forgetTable, type RecentTable, recentTables } from "./recentTables";

/** The keys that forgetting deletes, as a sentence; null if there are none. */
export function keysLostWith({ code, networkId }: RecentTable): string | null {
  const accounts = networkId === null ? 0 : itemsWith(localMemory(), keyPrefix(networkId)).length;
  const practice = practiceKeys(localMemory(), code).length;
  const losses = [
    accounts > 0 &&
      `This browser has the only keys of ${countOf(accounts, "Ethereum account")} at this table. Without the keys, any ether there is lost.`,
    practice > 0 && `${countOf(practice, "practice validator")} will be deleted, and can never vote again.`,
  ].filter((loss) => loss !== false);
  return losses.length === 0 ? null : losses.join(" ");
}

export function forget({ code, networkId }: RecentTable): void {
  const local = localMemory();
  forgetTable(local, code);
  if (networkId !== null) {
    void removeKeys(local, navigator.locks, networkId);
    removeContracts(local, networkId);
  }
  void removeUnlistedStores(navigator, recentTables(local));
  const practice = practiceKeys(local, code);
  for (const key of practice) createPracticeMemory(local, undefined, code).forget(key);
  // If this fails, the next page of any table deletes the seats.
  if (practice.length > 0) deleteSeats().catch(() => undefined);
}

async function deleteSeats(): Promise<void> {
  const { takeWorker } = await import("./validatorWorker");
  takeWorker().postMessage({ type: "sweep", kept: practiceKeys(localMemory()) } satisfies ToNode);
}
