/** viem's `subscribe` for a verifying transport. A socket could omit a notification, so logs and heads come from verified filters. */

import { pause } from "@/extras/sdk/retry";
import type { CallOptions } from "@/lib/client/options";
import { stale } from "@/lib/client/refusals";

export interface Subscribing {
  readonly params: readonly unknown[];
  readonly onData: (data: { readonly subscription: unknown; readonly result: unknown }) => void;
  readonly onError?: ((error: unknown) => void) | undefined;
}

type Request = (
  request: { readonly method: string; readonly params: readonly unknown[] },
  options?: CallOptions,
) => Promise<unknown>;

/** As often as viem polls a chain of `getChain`. */
const POLL_MS = 500;

/** After an error, the subscription goes on where it was. @param params begin with `logs` or `newHeads` */
export async function subscribeVerified(request: Request, { params: [topic, filter], onData, onError }: Subscribing) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const call = (method: string, ...params: readonly unknown[]) => request({ method, params }, { signal });
  const subscription = await (topic === "logs" ? call("eth_newFilter", filter ?? {}) : call("eth_newBlockFilter"));
  let waiting: unknown[] = [];

  async function deliver(): Promise<void> {
    if (waiting.length === 0) waiting = (await call("eth_getFilterChanges", subscription)) as unknown[];
    while (waiting.length > 0 && !signal.aborted) {
      const result = topic === "logs" ? waiting[0] : await call("eth_getBlockByHash", waiting[0], false);
      if (result === null) throw stale(`the gateway withholds the certified block ${waiting[0]}`);
      waiting.shift();
      if (!signal.aborted) onData({ subscription, result });
    }
  }

  async function run(): Promise<void> {
    for (await pause(POLL_MS, signal); !signal.aborted; await pause(POLL_MS, signal))
      await deliver().catch((error: unknown) => signal.aborted || onError?.(error));
  }

  void run();
  return {
    subscriptionId: subscription,
    async unsubscribe() {
      stopped.abort();
      return { jsonrpc: "2.0", result: await request({ method: "eth_uninstallFilter", params: [subscription] }) };
    },
  };
}
