/**
 * The throwaway keys that this browser has for one table. A tab keeps its key until the user chooses another. A new tab gets a
 * key that no open tab uses, so that tabs can pay each other and do not compete for a nonce. The lock of a key only tells
 * other tabs that the key is in use: no tab waits for a lock, or gives up its key because of one.
 */
import { checksum, fromPublicKey } from "ox/Address";
import type { Hex } from "ox/Hex";
import { getPublicKey, randomPrivateKey } from "ox/Secp256k1";
import * as z from "zod/mini";
import { keyPrefix, type LockRequests } from "@/extras/ethereum/page/storedKeys";
import { itemsWith } from "@/lib/page/state/browser/storages";
import { hexField, hexQuantity, wordField } from "./responses";

/** Of secp256k1 (SEC 2, 2.4.1). */
const CURVE_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;

/** Only the key cannot be found again, so damage in another field does not lose the account. */
const keptSchema = z.object({
  privateKey: wordField.check(z.refine((key) => BigInt(key) > 0n && BigInt(key) < CURVE_ORDER)),
  /** Of the tab that used the key last. */
  name: z.catch(z.string(), ""),
  /** The account's latest transactions, newest first. `envelope` is the ID of the table's transaction, for a sealed one. */
  sent: z.catch(
    z.array(
      z.object({ hash: hexField, title: z.string(), envelope: z.optional(z.string()), after: z.optional(z.number()) }),
    ),
    [],
  ),
  /** In wei, as last read. The start page has no node, and names the balance before it deletes the key. */
  balance: z.catch(z.optional(z.string()), undefined),
  /** The contracts whose tokens the account has received. The node may no longer have the blocks that say so. */
  tokens: z.catch(z.optional(z.array(hexField)), undefined),
  /** The L2's logs of the withdrawals that the L1 has not paid yet. */
  withdrawals: z.catch(
    z.optional(z.array(z.object({ blockNumber: hexQuantity, topics: z.array(wordField), data: hexField }))),
    undefined,
  ),
});
export type Kept = z.output<typeof keptSchema>;

export interface KeptAccount extends Kept {
  readonly address: Hex;
}

export interface Keyring {
  readonly own: KeptAccount;
  /** False if the browser has refused to store the key. */
  readonly isKept: boolean;
  /** The browser's other accounts at this table. */
  others(): readonly KeptAccount[];
  /** The addresses that other tabs are using, which can include the own one. Empty on plain http. */
  usedElsewhere(): Promise<readonly string[]>;
  /** The own account as it is now. Another tab may have changed it, so derive each new list from this one. */
  stored(): Kept;
  keep(changes: Partial<Omit<Kept, "privateKey">>): void;
  /** Lets another tab take the key. */
  close(): void;
}

export interface KeyringPlatform {
  readonly local: Pick<Storage, "getItem" | "setItem" | "key" | "length"> | null;
  /** Private to this tab. */
  readonly session: Pick<Storage, "getItem" | "setItem"> | null;
  /** Undefined on plain http, where a new tab always creates a key. */
  readonly locks: (LockRequests & Partial<Pick<LockManager, "query">>) | undefined;
}

/** The address of a stored account, or a new account. */
export type AccountChoice = Hex | "new";

/** @param choice the user's; default: the account that the tab has had, or else one that no tab uses */
export async function openKeyring(
  platform: KeyringPlatform,
  networkId: string,
  name: string,
  choice?: AccountChoice,
): Promise<Keyring> {
  const { local, session, locks } = platform;
  const prefix = keyPrefix(networkId);
  const all = () => accountsIn(local, prefix);
  const closing = new AbortController();
  const closed = new Promise<void>((done) => closing.signal.addEventListener("abort", () => done()));

  /** Resolves to false if another tab holds the account's lock. */
  const hold = ({ address }: KeptAccount, options: LockOptions) =>
    new Promise<boolean>((emit) => {
      if (locks === undefined) return emit(false);
      const onLock = (lock: unknown) => {
        emit(lock !== null);
        return lock === null ? undefined : closed;
      };
      locks.request(prefix + address, options, onLock).catch(() => emit(false));
    });
  /** The page before a reload, or a duplicate of this tab, may hold the lock for any time. */
  function use(account: KeptAccount): KeptAccount {
    void hold(account, { signal: closing.signal });
    return account;
  }

  async function choose(): Promise<KeptAccount> {
    const kept = choice === "new" ? [] : all();
    const find = (wanted?: string | null) => kept.find(({ address }) => address === wanted);
    // Another tab may have deleted the chosen account since the list was drawn.
    const wanted = find(choice) ?? find(session?.getItem(prefix));
    if (wanted !== undefined) return use(wanted);
    // A validator that returns in a new tab has its name again.
    for (const account of kept.toSorted((a, b) => Number(b.name === name) - Number(a.name === name)))
      if (await hold(account, { ifAvailable: true })) return account;
    const privateKey = randomPrivateKey();
    return use({ address: addressOf(privateKey), privateKey, name, sent: [] });
  }

  const own = { ...(await choose()), name };
  const { address: ownAddress, ...item } = own;
  const itemName = prefix + ownAddress;
  /** False while the storage lacks this tab's last change. */
  let isWritten = true;
  const stored = (): Kept => ({ ...item, ...(isWritten && keptIn(local, itemName)) });
  /** Reads the item first, because another tab may use the same account. */
  function keep(changes: Partial<Kept>): boolean {
    isWritten = write(local, itemName, JSON.stringify(Object.assign(item, stored(), changes)));
    return isWritten;
  }
  write(session, prefix, own.address);
  return {
    own,
    isKept: keep({ name }),
    others: () => all().filter(({ address }) => address !== ownAddress),
    async usedElsewhere() {
      const { held = [], pending = [] } = (await locks?.query?.().catch(() => undefined)) ?? {};
      const names = [...held, ...pending].flatMap((lock) => (lock.name?.startsWith(prefix) ? lock.name : []));
      // One of the requests for the own account is this tab's.
      return names.filter((_, at) => at !== names.indexOf(itemName)).map((it) => it.slice(prefix.length));
    },
    stored,
    keep,
    close: () => closing.abort(),
  };
}

const addressOf = (privateKey: Hex): Hex => checksum(fromPublicKey(getPublicKey({ privateKey })));

/** Each account is an item of its own, so that two tabs never overwrite each other's changes. */
function accountsIn(local: KeyringPlatform["local"], prefix: string): KeptAccount[] {
  return itemsWith(local, prefix)
    .toSorted()
    .flatMap((key) => {
      const kept = keptIn(local, key);
      return kept === null ? [] : [{ ...kept, address: addressOf(kept.privateKey) }];
    });
}

function keptIn(local: KeyringPlatform["local"], key: string): Kept | null {
  try {
    return keptSchema.parse(JSON.parse(local?.getItem(key) ?? ""));
  } catch {
    // Another program may have written the item.
    return null;
  }
}

function write(storage: KeyringPlatform["session"], key: string, value: string): boolean {
  try {
    storage?.setItem(key, value);
    return storage !== null;
  } catch {
    return false;
  }
}
