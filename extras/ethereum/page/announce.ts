/** Announces the page's provider to libraries that discover wallets (EIP-6963). */
import type { EthereumProvider } from "@/lib/validator/port/ethereum";

const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" width="96" height="96"><circle cx="48" cy="48" r="36" fill="none" stroke="#888" stroke-width="14"/></svg>';

/** Returns a function that stops answering requests for providers. */
export function announceProvider(page: Window & typeof globalThis, provider: EthereumProvider): () => void {
  const info = Object.freeze({
    uuid: randomUuid(page.crypto),
    name: "Roundtable",
    icon: `data:image/svg+xml,${encodeURIComponent(ICON)}`,
    // The project has no domain, and `localhost` is reserved.
    rdns: "localhost.roundtable",
  });
  const detail = Object.freeze({ info, provider });
  const announce = (): void => void page.dispatchEvent(new page.CustomEvent("eip6963:announceProvider", { detail }));
  page.addEventListener("eip6963:requestProvider", announce);
  announce();
  return () => page.removeEventListener("eip6963:requestProvider", announce);
}

/** Version 4. Pages on plain http lack `crypto.randomUUID`. */
const randomUuid = (crypto: Crypto): string =>
  "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, (place) => {
    const [byte = 0] = crypto.getRandomValues(new Uint8Array(1));
    return (place === "x" ? byte % 16 : 8 + (byte % 4)).toString(16);
  });
