/** The switch for sample payments. A sandbox makes them in its worker (lib/lab/sandbox/table.ts). */

import { createListeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import { paymentDelayMs, paymentOf } from "@/lib/port/samplePayments";
import type { TabStore } from "@/lib/validator/session/store";

export interface Payments {
  isOn(): boolean;
  set(isOn: boolean): void;
  subscribe(onChange: () => void): () => void;
}

/** Submits one payment after each final block, so none pile up at a table that has stopped. */
export function createPayments(
  store: TabStore,
  submit: (payload: Uint8Array<ArrayBuffer>) => Promise<void>,
  after: (delayMs: number, run: () => void) => () => void,
): Payments {
  const changes = createListeners<boolean>(sayMistake);
  let unsubscribe: (() => void) | null = null;
  let cancel = (): void => undefined;

  function plan(): void {
    const { table, tip } = store.getState().view;
    cancel();
    if (table === null) return;
    // The page's notices say why a validator refuses transactions, and the next block brings another try.
    const pay = () => void submit(new TextEncoder().encode(paymentOf(tip.height))).catch(() => undefined);
    cancel = after(paymentDelayMs(table.params), pay);
  }

  return {
    isOn: () => unsubscribe !== null,
    subscribe: changes.add,
    set(isOn) {
      unsubscribe?.();
      cancel();
      unsubscribe = isOn
        ? store.subscribe((now, before) => now.view.tip.height > before.view.tip.height && plan())
        : null;
      if (isOn) plan();
      changes.tell(isOn);
    },
  };
}
