/** A tab that was opened with the secret in a devnet's link controls the devnet's validators. */
import { controlIn, identityIn } from "@/lib/base/pasted";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { sessionMemory } from "@/lib/page/state/browser/storages";
import { pageTimers } from "@/lib/page/state/browser/timers";
import type { PageExtension } from "@/lib/page/state/extension";
import { askedFor } from "@/lib/page/state/joining/invite";
import type { TabMemory } from "@/lib/validator/session/platform";
import { faultsWithDevnet, stageWithDevnet } from "./controls";
import { openDevnet } from "./devnet";

/** Must be called before `openTab`, because it changes the address from which the tab reads its role. */
export function devnetExtension(page: Window, roomCode: string): PageExtension {
  const secret = takeSecret(page, sessionMemory(), roomCode);
  if (secret === null) return {};
  return {
    open({ session }) {
      const platform = { dateMs: Date.now, after: pageTimers.after, fetch: page.fetch.bind(page) };
      const devnet = openDevnet(platform, session, secret);
      return {
        faults: (own) => faultsWithDevnet(own, devnet),
        stage: (own) => stageWithDevnet(own, devnet),
        close: devnet.close,
      };
    },
  };
}

/**
 * Moves the secret from the page's address to the tab's session storage, so that a copied address does not contain it,
 * and makes the tab an observer. Returns the secret, also after a reload; null if the tab has none.
 */
function takeSecret(
  { location, history }: Pick<Window, "location" | "history">,
  memory: TabMemory | null,
  roomCode: string,
): string | null {
  const { pathname, search, hash } = location;
  const key = `roundtable/devnet/${roomCode}`;
  const given = controlIn(hash);
  if (given !== null) {
    const query = askedFor(search).watch ? search : `?watch${search.replace("?", "&")}`;
    replaceAddress(history, `${pathname}${query}#${identityIn(hash.slice(1))}`);
  }
  try {
    if (given !== null) memory?.setItem(key, given);
    return given ?? memory?.getItem(key) ?? null;
  } catch {
    // Without storage, the secret lasts until the tab is reloaded.
    return given;
  }
}
