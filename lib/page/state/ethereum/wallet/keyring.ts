/**
 * The throwaway keys that this browser has for one table. Each tab uses a key of its own, so two tabs never compete for a
 * nonce and can pay each other. A tab holds a lock for its key; a new tab takes over the key of a closed tab.
 */
import { checksum, fromPublicKey } from "ox/Address";
import type { Hex } from "ox/Hex";
import { getPublicKey, randomPrivateKey } from "ox/Secp256k1";
import * as z from "zod/mini";
import { itemsWith, keyPrefix, type LockRequests } from "@/lib/page/state/ethereum/storedKeys";
import { hexField, hexQuantity, wordField } from "./responses";

const keptSchema = z.object({
  privateKey: wordField,
  /** Of the tab that used the key last. */
  name: z.string(),
  /** The account's latest transactions, newest first. `envelope` is the ID of the table's transaction, for a sealed one. */
  sent: z.array(
    z.object({ hash: hexField, title: z.string(), envelope: z.optional(z.string()), after: z.optional(z.number()) }),
  ),
  /** The contracts whose tokens the account has received. The node may no longer have the blocks that say so. */
  tokens: z.optional(z.array(hexField)),
  /** The L2's logs of the withdrawals that the L1 has not paid yet. */
  withdrawals: z.optional(z.array(z.object({ blockNumber: hexQuantity, topics: z.array(wordField), data: hexField }))),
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
  keep(changes: Partial<Omit<Kept, "privateKey">>): void;
  /** Lets another tab take the key. */
  close(): void;
}

export interface KeyringPlatform {
  readonly local: Pick<Storage, "getItem" | "setItem" | "key" | "length"> | null;
  /** Private to this tab. */
  readonly session: Pick<Storage, "getItem" | "setItem"> | null;
  /** Undefined on plain http. A new tab then always creates a key, and a duplicated tab shares the key of its original. */
  readonly locks: LockRequests | undefined;
}

/** After a reload, the lock of the previous page can outlive that page for a moment. */
const RELOAD_MS = 1_000;

export async function openKeyring(platform: KeyringPlatform, networkId: string, name: string): Promise<Keyring> {
  const { local, session, locks } = platform;
  const prefix = keyPrefix(networkId);
  const all = () => accountsIn(local, prefix);
  let release = (): void => undefined;

  /** Resolves to false if another tab holds the account's lock. */
  const hold = ({ address }: KeptAccount, options: LockOptions) =>
    new Promise<boolean>((tell) => {
      if (locks === undefined) return tell(true);
      const onLock = (lock: unknown) => {
        tell(lock !== null);
        if (lock === null) return undefined;
        return new Promise<void>((done) => {
          release = done;
        });
      };
      locks.request(prefix + address, options, onLock).catch(() => tell(false));
    });

  async function choose(): Promise<KeptAccount> {
    const kept = all();
    const last = kept.find(({ address }) => address === session?.getItem(prefix));
    if (last !== undefined && (await hold(last, { signal: AbortSignal.timeout(RELOAD_MS) }))) return last;
    for (const account of locks === undefined ? [] : kept)
      if (await hold(account, { ifAvailable: true })) return account;
    const privateKey = randomPrivateKey();
    const created = { address: addressOf(privateKey), privateKey, name, sent: [] };
    await hold(created, { ifAvailable: true });
    return created;
  }

  const own = { ...(await choose()), name };
  const { address: ownAddress, ...item } = own;
  const keep = (changes: Partial<Kept>) =>
    write(local, prefix + ownAddress, JSON.stringify(Object.assign(item, changes)));
  write(session, prefix, own.address);
  return {
    own,
    isKept: keep({}),
    others: () => all().filter(({ address }) => address !== ownAddress),
    keep,
    close: () => release(),
  };
}

const addressOf = (privateKey: Hex): Hex => checksum(fromPublicKey(getPublicKey({ privateKey })));

/** Each account is an item of its own, so that two tabs never overwrite each other's changes. */
function accountsIn(local: KeyringPlatform["local"], prefix: string): KeptAccount[] {
  return itemsWith(local, prefix)
    .toSorted()
    .flatMap((key) => {
      try {
        const kept = keptSchema.parse(JSON.parse(local?.getItem(key) ?? ""));
        return [{ ...kept, address: addressOf(kept.privateKey) }];
      } catch {
        // Another program or version may have written the item.
        return [];
      }
    });
}

function write(storage: KeyringPlatform["session"], key: string, value: string): boolean {
  try {
    storage?.setItem(key, value);
    return storage !== null;
  } catch {
    return false;
  }
}
