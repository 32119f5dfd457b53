/** Names the items in which the browser stores a table's Ethereum keys and contracts. Loads no cryptography. */
import { networkOfStore } from "@/extras/ethereum/browser/messages";
import { formatEther, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherText";
import { countOf } from "@/lib/base/format";
import type { StoredItems } from "@/lib/page/state/extension";

export interface LockRequests {
  request(name: string, options: LockOptions, onLock: (lock: unknown) => Promise<void> | undefined): Promise<unknown>;
}

/** With an address appended, this is the name of an item, and of the lock that a tab holds while it uses the key. */
export const keyPrefix = (networkId: string): string => `roundtable/ethereum/${networkId}/`;

/** With an address or a transaction hash appended, this is the name of an item. */
export const contractPrefix = (networkId: string): string => `roundtable/contracts/${networkId}/`;

/** With a seat's signing key appended, this is the name of the item that finds the seat's store (storeMemory.ts). */
export const seatStorePrefix = (networkId: string): string => `roundtable/seat-store/${networkId}/`;

/** For the start page, which lists stored tables and forgets them. */
export const storedItems: StoredItems = {
  networkOfFile: networkOfStore,
  networkOfItem(name) {
    const owner = ownerOf(name);
    return [keyPrefix, contractPrefix, seatStorePrefix].some((prefix) => name.startsWith(prefix(owner)))
      ? owner
      : undefined;
  },
  lossOf(name, value) {
    const prefix = keyPrefix(ownerOf(name));
    return name.startsWith(prefix) ? accountLoss(name.slice(prefix.length), value) : null;
  },
};

const ownerOf = (name: string): string => name.split("/")[2] ?? "";

function accountLoss(address: string, item: string | null): string {
  const { balance, tokens, withdrawals } = fieldsIn(item);
  const counted = (list: unknown, one: string, many?: string) =>
    Array.isArray(list) && list.length > 0 && countOf(list.length, one, many);
  const seen = [
    typeof balance === "string" && /^\d+$/.test(balance) && formatEther(BigInt(balance), SHORT_DIGITS),
    counted(tokens, "kind of token", "kinds of token"),
    counted(withdrawals, "unclaimed withdrawal"),
  ].filter((part) => part !== false);
  // Only a tab that shows this account records its funds, so a payment from another tab may be missing.
  const last =
    seen.length === 0
      ? "Its balance is unknown."
      : `Last seen with ${new Intl.ListFormat("en").format(seen)}, but it may have received more since.`;
  return `The Ethereum account ${address} will be lost unless you keep it, with any ether that it has. ${last}`;
}

/** A damaged item may still hold a key, so it is named too. */
function fieldsIn(item: string | null): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(item ?? "") ?? {};
  } catch {
    return {};
  }
}
