/** The secret in a devnet's link, with which this tab controls the devnet's validators. */
import { controlIn, identityIn } from "@/lib/base/pasted";
import { replaceAddress } from "@/lib/page/state/browser/address";
import { askedFor } from "@/lib/page/state/joining/invite";
import type { TabMemory } from "@/lib/validator/session/platform";

/**
 * Moves the secret from the page's address to the tab's session storage, so that a copied address does not contain it,
 * and makes the tab an observer. Returns the secret, also after a reload; null if the tab has none.
 */
export function takeSecret(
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
