/** Reads the offers of a new table from the server, and keeps the one that a validator of this table has signed. */

import { withRetries } from "@/lib/browser/withRetries";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { parse } from "@/lib/network/signaling/fields";
import { type Offer, offersSchema } from "@/lib/network/signaling/offer";
import type { PageStore } from "@/lib/page/state/pageSession";
import { seatName } from "@/lib/trace/selectors/rounds";
import type { View } from "@/lib/trace/view";

export type Browser = Pick<typeof globalThis, "fetch" | "crypto">;

const REQUEST_MS = 10_000;
/** The members of a lecture hall that leave within this time cause one request. */
const GATHER_MS = 1_000;

/**
 * A validator leaves the room right after its offer, so the page reads the offers whenever a member leaves, and needs no
 * polling. Returns a function that stops watching.
 */
export function watchOffers(
  browser: Browser,
  store: PageStore,
  after: (delayMs: number, run: () => void) => () => void,
): () => void {
  let cancel: (() => void) | null = null;
  const stop = store.subscribe(({ members, online, view }, before) => {
    const hasLeft =
      members !== before.members && before.members.some((it) => !members.some(({ session }) => session === it.session));
    // A view that crosses from the worker is a copy, so its validators are compared by the height of the set.
    const hasNewSet = view.seatedFrom !== before.view.seatedFrom || before.view.table === null;
    if (view.table === null || online !== true || !(hasLeft || hasNewSet || before.online !== true)) return;
    cancel ??= after(GATHER_MS, () => {
      cancel = null;
      exchangeOffers(browser, store).catch(() => undefined);
    });
  });
  return () => {
    stop();
    cancel?.();
  };
}

/**
 * Sends `own`, if given, and stores the offer that this page follows.
 * @throws if the server does not respond with offers
 */
export async function exchangeOffers(browser: Browser, store: PageStore, own?: Offer): Promise<void> {
  const sent = own && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(own) };
  const path = `/api/rooms/${store.getState().roomCode}/offers`;
  const response = await withRetries(() => browser.fetch(path, { ...sent, signal: AbortSignal.timeout(REQUEST_MS) }));
  const reply = await response.json();
  const read = parse(offersSchema, reply);
  if (!read.ok) throw new Error(String(Object(reply).detail ?? read.error.detail));
  const checks = createSignalChecks(browser.crypto.subtle);
  const { view } = store.getState();
  const checked = await Promise.all(read.value.offers.filter((it) => seatOf(it, view) >= 0).map(checks.offer));
  const offer = followed(checked.flatMap((it) => (it.ok ? [it.value] : [])));
  store.setState({
    offer: offer && {
      by: seatName(view, seatOf(offer, view)),
      code: offer.next,
      issuedAtMs: offer.presence.issuedAtMs,
    },
  });
}

/** The seat of the offer's signer in the present set, or -1. */
const seatOf = ({ presence: { seatKey, networkId } }: Offer, { table }: View): number =>
  table?.networkId === networkId ? table.validators.findIndex(({ signingKey }) => signingKey === seatKey) : -1;

/** A validator that starts over within this time after the followed offer follows it too, so that the members stay together. */
const TOGETHER_MS = 30_000;

/** The offer of the table to which the last signer has gone. That signer applied the same rule to the same list. */
function followed(oldestFirst: readonly Offer[]): Offer | null {
  let chosen: Offer | null = null;
  for (const offer of oldestFirst)
    if (chosen === null || Math.abs(offer.presence.issuedAtMs - chosen.presence.issuedAtMs) > TOGETHER_MS)
      chosen = offer;
  return chosen;
}
