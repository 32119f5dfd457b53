/** The switch for sample payments. A sandbox makes them in its worker (extras/sandbox/table.ts). */

import { createListeners } from "@/lib/base/listeners";
import { sayMistake } from "@/lib/network/signaling/isolate";
import type { DisplayClock } from "@/lib/page/state/display/displayedView";
import type { PageStore } from "@/lib/page/state/pageSession";
import { paymentDelayMs, paymentOf } from "@/lib/scenarios/samplePayments";
import { currentRound } from "@/lib/trace/phase";

export interface Payments {
  isOn(): boolean;
  set(isOn: boolean): void;
  subscribe(onChange: () => void): () => void;
}

/**
 * Submits one payment after each final block, so none pile up at a table that has stopped. A block for which a transaction
 * already waits gets none.
 * @param paysAfter false for the heights after which another validator submits the payment
 */
export function createPayments(
  store: PageStore,
  submit: (payload: Uint8Array<ArrayBuffer>) => Promise<void>,
  { after, dateMs }: DisplayClock,
  paysAfter = (_height: number): boolean => true,
): Payments {
  const changes = createListeners<boolean>(sayMistake);
  let unsubscribe: (() => void) | null = null;
  let cancel = (): void => undefined;

  const isFree = (): boolean => store.getState().view.pool.shown.length === 0;

  function plan(): void {
    const { view } = store.getState();
    const { table, tip } = view;
    cancel();
    if (table === null) return;
    // The page's notices say why a validator refuses transactions, and the next block brings another try.
    const pay = () => void submit(new TextEncoder().encode(paymentOf(tip.height))).catch(() => undefined);
    // The proposer's wait began with the round, which a busy page learns of late.
    const enteredAt = view.height > tip.height ? currentRound(view)?.enteredAt : undefined;
    const passedMs = enteredAt === undefined ? 0 : Math.max(0, dateMs() - enteredAt);
    cancel = after(
      Math.max(0, paymentDelayMs(table.params) - passedMs),
      () => isFree() && paysAfter(tip.height) && pay(),
    );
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
      changes.emit(isOn);
    },
  };
}
