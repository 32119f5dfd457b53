/**
 * A tab that is closed abruptly stays in the server's list for a while, like a tab behind a firewall. This watch marks the
 * time in which the page cannot tell the two apart, and the time in which tabs return to a server that was down.
 */
import { PRESENCE_MS } from "@/lib/network/signaling/members";
import type { PageStore } from "@/lib/page/state/pageSession";
import type { View } from "@/lib/trace/view";

/** The server's timeout, and time for its news to arrive. */
const DOUBT_MS = PRESENCE_MS + 10_000;
/** The longest pause between a tab's attempts to reach the server is 15 s, and its links take a few more. */
const RETURN_MS = 25_000;

/** Returns a function that stops watching. */
export function watchLosses(store: PageStore, after: (delayMs: number, run: () => void) => () => void): () => void {
  let cancel = (): void => undefined;
  let cancelReturn = (): void => undefined;
  const stop = store.subscribe(({ view, online }, { view: before, online: wasOnline }) => {
    if (online === true && wasOnline === false) {
      cancelReturn();
      cancelReturn = after(RETURN_MS, () => store.setState({ isServerJustBack: false }));
      store.setState({ isServerJustBack: true });
    }
    // A tab may also have closed just before this one opened.
    const isNew = view.table !== null && before.table === null;
    if (!isNew && linkedSeats(view) >= linkedSeats(before)) return;
    cancel();
    cancel = after(DOUBT_MS, () => store.setState({ hasFreshLoss: false }));
    store.setState({ hasFreshLoss: true });
  });
  return () => {
    stop();
    cancel();
    cancelReturn();
  };
}

const linkedSeats = ({ peers }: View): number => new Set(peers.flatMap(({ seat }) => seat ?? [])).size;
