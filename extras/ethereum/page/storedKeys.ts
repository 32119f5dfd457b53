/** Names the items in which the browser stores a table's Ethereum keys and contracts. Loads no cryptography. */

export interface LockRequests {
  request(name: string, options: LockOptions, onLock: (lock: unknown) => Promise<void> | undefined): Promise<unknown>;
}

type Items = Pick<Storage, "key" | "length">;

/** With an address appended, this is the name of an item, and of the lock that a tab holds while it uses the key. */
export const keyPrefix = (networkId: string): string => `roundtable/ethereum/${networkId}/`;

/** With an address or a transaction hash appended, this is the name of an item. */
export const contractPrefix = (networkId: string): string => `roundtable/contracts/${networkId}/`;

/** With a seat's signing key appended, this is the name of the item that finds the seat's store (storeMemory.ts). */
export const seatStorePrefix = (networkId: string): string => `roundtable/seat-store/${networkId}/`;

export const itemsWith = (local: Items | null, prefix: string): string[] =>
  Array.from({ length: local?.length ?? 0 }, (_, at) => local?.key(at) ?? "").filter((name) => name.startsWith(prefix));
