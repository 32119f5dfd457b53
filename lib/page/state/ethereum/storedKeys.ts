/** Names and deletes the items in which the browser stores a table's Ethereum keys and contracts. Loads no cryptography. */

export interface LockRequests {
  request(name: string, options: LockOptions, onLock: (lock: unknown) => Promise<void> | undefined): Promise<unknown>;
}

type Items = Pick<Storage, "key" | "length">;

/** With an address appended, this is the name of an item, and of the lock that a tab holds while it uses the key. */
export const keyPrefix = (networkId: string): string => `roundtable/ethereum/${networkId}/`;

/** With an address or a transaction hash appended, this is the name of an item. */
export const contractPrefix = (networkId: string): string => `roundtable/contracts/${networkId}/`;

/** With a seat's signing key appended, this is the name of the item that protects the seat's store (storeMemory.ts). */
export const seatStorePrefix = (networkId: string): string => `roundtable/seat-store/${networkId}/`;

export const itemsWith = (local: Items | null, prefix: string): string[] =>
  Array.from({ length: local?.length ?? 0 }, (_, at) => local?.key(at) ?? "").filter((name) => name.startsWith(prefix));

/**
 * Only for a table that the user asks to forget: unlike a chain, a key cannot be derived again. Leaves the keys that open
 * tabs are using, except on plain http, which has no locks. Also ends the protection of the seats' stores.
 */
export async function removeKeys(
  local: (Items & Pick<Storage, "removeItem">) | null,
  locks: LockRequests | undefined,
  networkId: string,
): Promise<void> {
  for (const name of itemsWith(local, seatStorePrefix(networkId))) local?.removeItem(name);
  for (const name of itemsWith(local, keyPrefix(networkId))) {
    const remove = () => void local?.removeItem(name);
    if (locks === undefined) remove();
    // If the browser refuses locks, no tab holds one.
    else await locks.request(name, { ifAvailable: true }, (lock) => (lock ? remove() : undefined)).catch(remove);
  }
}

export function removeContracts(local: (Items & Pick<Storage, "removeItem">) | null, networkId: string): void {
  for (const name of itemsWith(local, contractPrefix(networkId))) local?.removeItem(name);
}
