/**
 * Accessors for browser storage. Each returns null if the storage is missing or forbidden (reading the property then
 * throws).
 */
import type { TabMemory } from "@/lib/client/seatMemory";

export const localMemory = (): Storage | null => reach(() => window.localStorage);

/** The session storage of the browser's tab, which all its frames share. */
export const sharedSessionMemory = (): Storage | null => reach(() => window.sessionStorage);

/** What this file needs of a frame of "Four side by side" (four/quarter.ts). */
type QuarterFrame = Element & { readonly quarterHost?: { readonly index: number } };

/** The session storage of this page alone. A quarter is a validator of its own, so its keys have a prefix. */
export function sessionMemory(): TabMemory | null {
  const shared = sharedSessionMemory();
  const host = (globalThis.frameElement as QuarterFrame | null | undefined)?.quarterHost;
  if (shared === null || host === undefined) return shared;
  const prefix = `quarter/${host.index}/`;
  return {
    getItem: (key) => shared.getItem(prefix + key),
    setItem: (key, value) => shared.setItem(prefix + key, value),
    removeItem: (key) => shared.removeItem(prefix + key),
  };
}

export const databases = (): IDBFactory | null => reach(() => window.indexedDB);

function reach<T>(get: () => T | undefined): T | null {
  try {
    return get() ?? null;
  } catch {
    return null;
  }
}

/** Empty if the browser cannot list its databases. */
export async function databaseNames(): Promise<readonly string[]> {
  try {
    return (await window.indexedDB.databases()).map(({ name = "" }) => name);
  } catch {
    return [];
  }
}

/** The names of the items that begin with this prefix. */
export const itemsWith = (local: Pick<Storage, "key" | "length"> | null, prefix: string): string[] =>
  Array.from({ length: local?.length ?? 0 }, (_, at) => local?.key(at) ?? "").filter((name) => name.startsWith(prefix));
