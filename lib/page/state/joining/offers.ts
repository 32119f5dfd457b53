/** Reads the offers of a new table from the server, and keeps the one that a validator of this table has signed. */
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { parse } from "@/lib/network/signaling/fields";
import { type Offer, offersSchema } from "@/lib/network/signaling/offer";
import { seatName } from "@/lib/page/selectors/rounds";
import type { View } from "@/lib/trace/view";
import type { TabState } from "@/lib/validator/session/state";
import type { TabStore } from "@/lib/validator/session/store";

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
  store: TabStore,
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
export async function exchangeOffers(browser: Browser, store: TabStore, own?: Offer): Promise<void> {
  const sent = own && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(own) };
  const path = `/api/rooms/${store.getState().roomCode}/offers`;
  const reply = await (await browser.fetch(path, { ...sent, signal: AbortSignal.timeout(REQUEST_MS) })).json();
  const read = parse(offersSchema, reply);
  if (!read.ok) throw new Error(String(Object(reply).detail ?? read.error.detail));
  const checks = createSignalChecks(browser.crypto.subtle);
  const checked = await Promise.all(read.value.offers.map(checks.offer));
  const signed = checked.flatMap((offer) => (offer.ok ? [offer.value] : []));
  store.setState({ offer: chosenOf(signed, store.getState().view) });
}

/** Of offers that are made within this time, every page follows the first, so that the members stay together. */
const TOGETHER_MS = 30_000;

function chosenOf(signed: readonly Offer[], view: View): TabState["offer"] {
  const offers = signed.flatMap(({ presence: { seatKey, networkId, issuedAtMs }, next }) => {
    const seat = view.table?.validators.findIndex(({ signingKey }) => signingKey === seatKey) ?? -1;
    return seat < 0 || networkId !== view.table?.networkId
      ? []
      : [{ by: seatName(view, seat), code: next, issuedAtMs }];
  });
  const newestMs = offers.at(-1)?.issuedAtMs ?? 0;
  return offers.find(({ issuedAtMs }) => Math.abs(newestMs - issuedAtMs) <= TOGETHER_MS) ?? null;
}

/** A table that finalizes blocks this long after an offer has gone on without it. */
const OUTLIVED_MS = 10 * 60_000;

/** The offer that the page shows. */
export const openOffer = ({ offer, view }: Pick<TabState, "offer" | "view">): TabState["offer"] =>
  offer !== null && (view.blocks.at(-1)?.timestampMs ?? 0) <= offer.issuedAtMs + OUTLIVED_MS ? offer : null;
