/**
 * The contracts that a visitor has added at one table. All tabs of the browser share them. Each contract is an item of its
 * own in local storage, so that two tabs never overwrite each other's changes.
 */
import type { Hex } from "ox/Hex";
import * as z from "zod/mini";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { contractPrefix } from "@/extras/ethereum/page/storedKeys";
import { addressField, wordField } from "@/extras/ethereum/page/wallet/responses";
import { createListeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { itemsWith } from "@/lib/page/state/browser/storages";
import { type Abi, type Item, parseAbi } from "./abi";
import { NAME_CHARS_MAX } from "./artifact";

export interface Contract {
  /** In lower case: the address, or the hash of the deployment until the address is known. */
  readonly id: Hex;
  readonly name: string;
  readonly abi: Abi;
  readonly addedAtMs: number;
  /** False if the browser has refused to store the contract. */
  readonly isKept: boolean;
}

export interface Book {
  /** Newest first. */
  contracts(): readonly Contract[];
  /** Returns how to unsubscribe. */
  subscribe(onChange: () => void): () => void;
  /** Replaces a contract with the same ID. The caller checks {@link hasRoom}. */
  add(id: Hex, contract: Pick<Contract, "name" | "abi">): void;
  /** Gives a contract that was being deployed its address, unless it has been removed. */
  settle(hash: Hex, address: Hex): void;
  remove(id: Hex): void;
  /** Reads what other tabs have changed. */
  refresh(): void;
}

/** With the largest ABIs, they take a third of the local storage. */
export const CONTRACTS_MAX = 16;

export const hasRoom = (contracts: readonly Contract[]): boolean => contracts.length < CONTRACTS_MAX;

export const isDeployed = ({ id }: Contract): boolean => id.length === 42;

export const contractAt = (contracts: readonly Contract[], address: Hex | null): Contract | undefined =>
  contracts.find(({ id }) => id === address?.toLowerCase());

/** The name of the called function, if the call goes to one of these contracts. */
export const functionName = (
  contracts: readonly Contract[],
  { to, input }: { readonly to: Hex | null; readonly input: Hex },
): string | undefined =>
  contractAt(contracts, to)?.abi.functions.find(({ selector }) => input.startsWith(selector))?.name;

/** The errors of all contracts, because a contract passes on those of the contracts that it calls. Its own come first. */
export const errorsOf = (contracts: readonly Contract[], own?: Abi): readonly Item[] => [
  ...(own?.errors ?? []),
  ...contracts.flatMap(({ abi }) => abi.errors),
];

type Local = Pick<Storage, "getItem" | "setItem" | "removeItem" | "key" | "length">;

export function openBook(local: Local | null, networkId: string, nowMs: () => number): Book {
  const prefix = contractPrefix(networkId);
  let listed: readonly Contract[] = [];
  const listeners = createListeners(sayMistake);
  const unkept = new Map<Hex, Contract>();
  /** By item name and text, so that an unchanged contract keeps its identity. */
  let parsed = new Map<string, Contract | null>();

  function refresh(): void {
    parsed = new Map(
      itemsWith(local, prefix).map((item) => {
        const text = local?.getItem(item) ?? "";
        return [item + text, parsed.get(item + text) ?? contractIn(item.slice(prefix.length), text)];
      }),
    );
    const kept = [...parsed.values()].filter((it) => it !== null).filter(({ id }) => !unkept.has(id));
    listed = [...kept, ...unkept.values()].toSorted((a, b) => b.addedAtMs - a.addedAtMs);
    listeners.emit();
  }

  function write(givenId: Hex, { name, abi, addedAtMs }: Pick<Contract, "name" | "abi" | "addedAtMs">): void {
    const id: Hex = `0x${givenId.slice(2).toLowerCase()}`;
    unkept.set(id, { id, name, abi, addedAtMs, isKept: false });
    try {
      local?.setItem(prefix + id, JSON.stringify({ name, abi: abi.entries, addedAtMs }));
      if (local !== null) unkept.delete(id);
    } catch {
      // The storage is full. The contract stays in memory, and the page says so.
    }
  }

  function remove(id: Hex): void {
    unkept.delete(id);
    local?.removeItem(prefix + id);
    refresh();
  }

  refresh();
  return {
    contracts: () => listed,
    subscribe: listeners.add,
    refresh,
    remove,
    add(id, contract) {
      write(id, { ...contract, addedAtMs: nowMs() });
      refresh();
    },
    settle(hash, address) {
      const deployed = contractAt(listed, hash);
      if (deployed === undefined) return;
      write(address, deployed);
      remove(hash);
    },
  };
}

const keptSchema = z.object({ name: z.string(), abi: z.unknown(), addedAtMs: z.number() });

/** Null for an item that another program or version has written. */
function contractIn(id: string, text: string): Contract | null {
  try {
    const { name, abi: entries, addedAtMs } = keptSchema.parse(JSON.parse(text));
    const abi = parseAbi(entries);
    const fields = { id: z.union([addressField, wordField]).parse(id), name: safeLine(name, NAME_CHARS_MAX) };
    return abi.ok ? { ...fields, abi: abi.value, addedAtMs, isKept: true } : null;
  } catch {
    return null;
  }
}
