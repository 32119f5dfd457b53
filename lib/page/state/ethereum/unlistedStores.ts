/** Deletes the stored Ethereum chains of tables that this browser no longer lists. A tab can execute such a chain again. */
import { networkOfStore } from "@/lib/evm/browser/messages";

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
      await locks.request(name, { ifAvailable: true }, (lock) => lock && root.removeEntry(name, { recursive: true }));
    }
  } catch {
    // The browser refuses access to its file system, or another tab has deleted the store.
  }
}
