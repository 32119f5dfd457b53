/**
 * Accessors for browser storage. Each returns null if the storage is missing or forbidden (reading the property then
 * throws).
 */
export const localMemory = (): Storage | null => reach(() => window.localStorage);
export const sessionMemory = (): Storage | null => reach(() => window.sessionStorage);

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
