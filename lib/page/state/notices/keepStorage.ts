/**
 * Asks the browser not to evict a seat's data when disk space is low, because a validator that loses its votes must
 * recover through its peers. The browser decides, or asks the user.
 * https://developer.mozilla.org/docs/Web/API/StorageManager/persist
 */
import type { PageState, PageStore } from "@/lib/page/state/pageSession";

/** Asks once, when a seat is taken. Returns a function that unsubscribes. @param storage undefined on plain http */
export function keepStorage(storage: Pick<StorageManager, "persist"> | undefined, store: PageStore): () => void {
  const stop = store.subscribe((state) => {
    if (!isSeated(state)) return;
    stop();
    storage?.persist().catch(() => undefined); // A refusal changes nothing.
  });
  return stop;
}

const isSeated = ({ self }: PageState): boolean => self !== null && self.signingKey !== null;
