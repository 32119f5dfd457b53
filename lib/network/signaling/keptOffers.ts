/** Keeps the offers of new tables in a room (offer.ts). */
import { OFFERS_MAX, type Offer } from "./offer";
import { changed, type RoomStep, refusing, seatKeys } from "./state";

/** The caller has verified the offer. */
export function keepOffer(step: RoomStep, offer: Offer): RoomStep {
  const { phase, members, offers = [], revision, code } = step.room;
  const { session, seatKey, room } = offer.presence;
  if (phase.type !== "sealed" || room !== code)
    return refusing(step, "malformed", "got an offer for a table that has not started in this room");
  if (members.get(session)?.presence.seatKey !== seatKey)
    return refusing(step, "unknown-session", `session ${session} has not joined the room`);
  const earlier = offers.find(({ presence }) => presence.seatKey === seatKey);
  // Every visitor can read an offer, and could send an old one again.
  if (earlier !== undefined && earlier.presence.issuedAtMs >= offer.presence.issuedAtMs) return step;
  const all = [...offers.filter((it) => it !== earlier), offer];
  // The server knows the founders only. Any visitor can make other keys, so only the offers of other keys give way.
  const founders: readonly (string | null)[] = seatKeys(step.room);
  const dropped = all.length > OFFERS_MAX ? all.find((it) => !founders.includes(it.presence.seatKey)) : undefined;
  // A new revision makes the server store the room, although there is no event.
  return changed(step, { offers: all.filter((it) => it !== dropped), revision: revision + 1 });
}
