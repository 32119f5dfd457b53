/** The EIP-1193 provider of a tab: turns calls into JSON-RPC for the worker, and lets a signer answer first. */
import { createListeners, type Listeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import type { EthereumProvider, ProviderEvents } from "@/lib/validator/port/ethereum";
import type { Signer } from "./node";
import { PROVIDER_CODES, ProviderError } from "./providerError";

/** EIP-1193 has its own error for the methods of a wallet that a provider lacks. */
const WALLET_METHOD = /^(wallet_|personal_|eth_(sign|sendTransaction|decrypt|getEncryptionPublicKey))/;

export interface Provider {
  readonly provider: EthereumProvider;
  setSigner(signer: Signer | null): void;
  /** Emits `connect` or `disconnect` if this is a change. @param reason null if the node answers requests */
  setDisconnected(reason: string | null): void;
  /** Takes the text of an `eth_subscription` notification. */
  notify(text: string): void;
}

/** @param send resolves to the text of the response, or rejects with a ProviderError */
export function createProvider(chainId: number, send: (text: string, method: string) => Promise<string>): Provider {
  const chain = `0x${chainId.toString(16)}`;
  const { emit, on, removeListener } = createEvents();
  let signer: Signer | null = null;
  let isConnected = false;
  const provider: EthereumProvider = {
    async request(args) {
      if (typeof args?.method !== "string")
        throw new ProviderError(PROVIDER_CODES.invalidRequest, "got no method, want request({ method, params })");
      const { method, params } = args;
      if (method === "eth_chainId") return chain;
      if (method === "eth_accounts" || method === "eth_requestAccounts") return [...(signer?.accounts ?? [])];
      if (signer !== null && Object.hasOwn(signer.methods, method)) return signer.methods[method]?.(params);
      if (WALLET_METHOD.test(method))
        throw new ProviderError(
          PROVIDER_CODES.unsupported,
          `the page's wallet does not support ${method.slice(0, 100)}`,
        );
      const { result, error } = JSON.parse(await send(requestText(method, params), method));
      if (error !== undefined) throw new ProviderError(error.code, error.message, error.data);
      return result;
    },
    on(event, listener) {
      on(event, listener);
      return provider;
    },
    removeListener(event, listener) {
      removeListener(event, listener);
      return provider;
    },
  };
  return {
    provider,
    setSigner(next) {
      signer = next;
      emit("accountsChanged", next?.accounts ?? []);
    },
    setDisconnected(reason) {
      if (isConnected === (reason === null)) return;
      isConnected = reason === null;
      if (reason === null) emit("connect", { chainId: chain });
      else emit("disconnect", new ProviderError(PROVIDER_CODES.disconnected, reason));
    },
    notify: (text) => emit("message", { type: "eth_subscription", data: JSON.parse(text).params }),
  };
}

function requestText(method: string, params: unknown): string {
  try {
    return JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  } catch (error) {
    throw new ProviderError(PROVIDER_CODES.invalidRequest, `got params that are not JSON: ${error}`);
  }
}

function createEvents() {
  type Name = keyof ProviderEvents;
  const listeners: { [T in Name]?: Listeners<ProviderEvents[T]> } = {};
  const removers = new Map<Name, Map<unknown, () => void>>();
  return {
    emit: <T extends Name>(event: T, value: ProviderEvents[T]): void => listeners[event]?.emit(value),
    on<T extends Name>(event: T, listener: (value: ProviderEvents[T]) => void): void {
      const own: Listeners<ProviderEvents[T]> = listeners[event] ?? createListeners(sayMistake);
      Object.assign(listeners, { [event]: own });
      removers.set(event, (removers.get(event) ?? new Map()).set(listener, own.add(listener)));
    },
    removeListener(event: Name, listener: unknown): void {
      removers.get(event)?.get(listener)?.();
      removers.get(event)?.delete(listener);
    },
  };
}
