/**
 * What a Chromium profile held after an earlier release had run a table of two tabs in it. A fixture is JSON compressed with
 * Brotli. It lacks the trace events, which expire after a day, and the random bytes that reserve disk space.
 */
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import type { BrowserContext } from "@playwright/test";

export interface StoredBrowser {
  readonly room: string;
  readonly networkId: string;
  /** A block that both tabs have. */
  readonly tip: { readonly height: number; readonly id: string };
  /** The IDs of the final transactions. */
  readonly order: readonly string[];
  /**
   * IndexedDB's records by database, object store and key. Bytes are `{ hex }`, and a `CryptoKey` is `{ pkcs8 }`. To allow that
   * export, the release's build was changed to generate extractable keys.
   */
  readonly databases: Readonly<Record<string, Record<string, Record<string, unknown>>>>;
  /** The journals' files in hexadecimal, by name. Release 0.1.0 has none. */
  readonly journals: Readonly<Record<string, string>>;
  readonly localStorage: Readonly<Record<string, string>>;
}

export function storedBrowser(release: "0.1.0" | "1.0.0"): StoredBrowser {
  const packed = readFileSync(new URL(`testing/tabs-${release}.json.br`, import.meta.url));
  return JSON.parse(brotliDecompressSync(packed).toString());
}

/** Writes the data into the origin's storage, without running any of the product's code. */
export async function restoreBrowser(context: BrowserContext, origin: string, stored: StoredBrowser): Promise<void> {
  const page = await context.newPage();
  await page.route("**/*", (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await page.goto(origin);
  await page.evaluate(restoreInPage, stored);
  await page.close();
}

async function restoreInPage({ databases, journals, localStorage: items }: StoredBrowser): Promise<void> {
  const bytesOf = (hex: unknown) =>
    Uint8Array.from(String(hex).match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
  async function revive(value: unknown): Promise<unknown> {
    if (typeof value !== "object" || value === null) return value;
    if ("hex" in value) return bytesOf(value.hex);
    if ("pkcs8" in value) return crypto.subtle.importKey("pkcs8", bytesOf(value.pkcs8), "Ed25519", false, ["sign"]);
    const fields = Object.entries(value).map(async ([key, field]) => [key, await revive(field)]);
    return Object.fromEntries(await Promise.all(fields));
  }
  for (const [name, encoded] of Object.entries(databases)) {
    const stores = (await revive(encoded)) as typeof encoded;
    const opening = indexedDB.open(name, 1);
    opening.onupgradeneeded = () => {
      for (const [storeName, records] of Object.entries(stores)) {
        const store = opening.result.createObjectStore(storeName);
        for (const [key, value] of Object.entries(records)) store.put(value, key);
      }
    };
    await new Promise((onsuccess, onerror) => Object.assign(opening, { onsuccess, onerror }));
    opening.result.close();
  }
  for (const [name, hex] of Object.entries(journals)) {
    const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle("roundtable", { create: true });
    const file = await (await folder.getFileHandle(name, { create: true })).createWritable();
    await file.write(bytesOf(hex));
    await file.close();
  }
  for (const [key, value] of Object.entries(items)) localStorage.setItem(key, value);
}
