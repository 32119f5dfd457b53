/** Finds the wallets that are installed in the browser, and the gateway through which they can reach the chain. */
import * as z from "zod/mini";
import { isWalletUrl, type WalletChain } from "@/extras/ethereum/page/selectors/walletChain";
import { failureOf, type Requester } from "./responses";

export interface ExternalWallet {
  readonly id: string;
  readonly name: string;
  readonly provider: Requester;
}

const providerField = z.custom<Requester>(
  (value) => typeof value === "object" && value !== null && "request" in value && typeof value.request === "function",
);
const announcementSchema = z.object({
  detail: z.object({ info: z.object({ uuid: z.string(), name: z.string() }), provider: providerField }),
});

/**
 * Reports the wallets that announce themselves (EIP-6963), or else `window.ethereum`, until the returned function is called.
 * @param own the page's provider, which announces itself too
 */
export function watchWallets(
  page: EventTarget,
  own: Requester,
  emit: (wallets: readonly ExternalWallet[]) => void,
): () => void {
  const announced = new Map<string, ExternalWallet>();
  function onAnnouncement(event: Event): void {
    const detail = announcementSchema.safeParse(event).data?.detail;
    if (detail === undefined || detail.provider === own) return;
    announced.set(detail.info.uuid, { id: detail.info.uuid, name: detail.info.name, provider: detail.provider });
    emit([...announced.values()]);
  }
  const injected = providerField.safeParse(Reflect.get(page, "ethereum")).data;
  emit(injected === undefined ? [] : [{ id: "injected", name: "your wallet", provider: injected }]);
  page.addEventListener("eip6963:announceProvider", onAnnouncement);
  page.dispatchEvent(new Event("eip6963:requestProvider"));
  return () => page.removeEventListener("eip6963:announceProvider", onAnnouncement);
}

/** EIP-1193 */
const USER_REJECTED = 4001;

/** Resolves to the outcome as a sentence. */
export async function addChain(
  { provider }: ExternalWallet,
  chain: WalletChain,
): Promise<{ isRefused: boolean; text: string }> {
  try {
    await provider.request({ method: "wallet_addEthereumChain", params: [chain] });
    return { isRefused: false, text: `The wallet now has the network “${chain.chainName}”.` };
  } catch (cause) {
    const { code, message } = failureOf(cause);
    const text = code === USER_REJECTED ? "You declined the request in the wallet." : `The wallet refused: ${message}`;
    return { isRefused: true, text };
  }
}

export type Gateway =
  | { readonly type: "serving" }
  /** The table is not open to programs, or the server has no gateway. */
  | { readonly type: "absent" }
  /** The gateway requires an API key, and the URL has no valid one. */
  | { readonly type: "needs-key" }
  | { readonly type: "failing"; readonly reason: string };

/** A gateway holds a request for up to 10 s while its chain starts. */
const PROBE_MS = 15_000;

const responseSchema = z.object({
  result: z.optional(z.string()),
  error: z.optional(z.object({ message: z.string() })),
  /** Of an HTTP problem. */
  detail: z.optional(z.string()),
});

/** A wallet can set only a URL, so an API key goes there. */
export function withKey(chain: WalletChain, key: string): WalletChain {
  return key === "" ? chain : { ...chain, rpcUrls: [`${chain.rpcUrls[0]}?key=${encodeURIComponent(key)}`] };
}

/** Asks the RPC URL for its chain ID, as a wallet does. Nothing else tells a page whether a gateway serves its table. */
export async function probeGateway(
  fetch: typeof globalThis.fetch,
  { rpcUrls, chainId }: WalletChain,
): Promise<Gateway> {
  const call = (method: string) =>
    fetch(rpcUrls[0], {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method }),
      signal: AbortSignal.timeout(PROBE_MS),
    });
  try {
    const response = await call("eth_chainId");
    if (response.status === 404) return { type: "absent" };
    if (response.status === 401) return { type: "needs-key" };
    const { result, error, detail } = responseSchema.parse(await response.json());
    // A table with `submitters` needs a key only for the methods that submit. Without parameters, this one has no effect.
    if (result === chainId)
      return { type: (await call("roundtable_requestFunds")).status === 401 ? "needs-key" : "serving" };
    return { type: "failing", reason: error?.message ?? detail ?? `got chain ID ${result}, want ${chainId}` };
  } catch {
    return { type: "failing", reason: "the server does not respond" };
  }
}

/** Why no wallet can add the chain, as sentences; null if one can. @param gateway null until it has answered */
export function obstacleOf({ rpcUrls }: WalletChain, gateway: Gateway | null, walletCount: number): string | null {
  if (gateway === null) return "Asking the gateway …";
  if (gateway.type === "absent")
    return "No gateway serves this table, so this URL does not respond. To use a wallet, start a table with “Open to programs”.";
  if (gateway.type === "needs-key")
    return rpcUrls[0].includes("?key=")
      ? "The gateway does not know this API key."
      : "This gateway requires an API key. Ask the server's operator for one.";
  if (gateway.type === "failing") return `The gateway does not serve this chain at present: ${gateway.reason}.`;
  if (!isWalletUrl(rpcUrls[0]))
    return "Wallets accept only an https or localhost URL. Programs such as viem and Foundry can use this one.";
  return walletCount === 0
    ? "No wallet is installed in this browser. Programs such as viem and Foundry can use this URL."
    : null;
}
