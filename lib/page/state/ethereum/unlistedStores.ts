/** Deletes the stored Ethereum chains of tables that this browser no longer lists. */
import { networkOfStore } from "@/lib/evm/browser/messages";
import { localMemory } from "@/lib/page/state/browser/storages";
import { itemsWith, seatStorePrefix } from "./storedKeys";

/** Leaves the stores that an open tab is using. Never rejects: the next call deletes what this call could not. */
export async function removeUnlistedStores(
  { locks, storage }: Partial<Pick<Navigator, "locks" | "storage">>,
  listed: readonly { readonly networkId: string | null }[],
): Promise<void> {
  if (locks === undefined || storage === undefined) return;
  try {
    const root = await storage.getDirectory();
    const names: string[] = [];
    for await (const name of root.keys()) names.push(name);
    for (const name of names) {
      const network = networkOfStore(name);
      if (network === undefined || listed.some(({ networkId }) => networkId === network)) continue;
      // A seat that has pruned blocks cannot execute its chain again.
      if (itemsWith(localMemory(), seatStorePrefix(network)).length > 0) continue;
      await locks.request(name, { ifAvailable: true }, (lock) => lock && root.removeEntry(name, { recursive: true }));
    }
  } catch {
    // The browser refuses access to its file system, or another tab has deleted the store.
  }
}
