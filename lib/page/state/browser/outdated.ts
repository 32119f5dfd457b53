/**
 * Notices that the server was updated and no longer has this page's scripts, which only a reload repairs. Browsers do not
 * say why a script failed to load, so the page requests the script's status.
 */
import { create } from "zustand";

export const useIsOutdated = create<boolean>(() => false);

/** Covers every `import()` of the page, because the bundler loads modules with script elements. @returns stops watching */
export function watchScripts(): () => void {
  function onError({ target }: Event): void {
    if (target instanceof HTMLScriptElement) void checkScripts([target.src]);
  }
  addEventListener("error", onError, true);
  return () => removeEventListener("error", onError, true);
}

/**
 * A worker's error does not name the missing script. But one of the page's scripts contains that name, and every name is a
 * hash of the content, so that script of the page is gone too.
 */
export function watched(worker: Worker): Worker {
  const check = () => void checkScripts(Array.from(document.scripts, ({ src }) => src).reverse());
  worker.addEventListener("error", check, { once: true });
  return worker;
}

/** Stops at the first script that the server does not deliver. Any failure other than 404 may pass by itself. */
export async function checkScripts(urls: readonly string[]): Promise<void> {
  for (const url of urls.filter((it) => it.includes("/_next/static/"))) {
    if (useIsOutdated.getState()) return;
    const response = await fetch(url, { method: "HEAD", cache: "no-store" }).catch(() => null);
    if (response?.status === 404) useIsOutdated.setState(true);
    if (!response?.ok) return;
  }
}
