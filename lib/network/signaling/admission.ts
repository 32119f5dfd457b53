/**
 * Tables by invitation. A joiner enters the room as usual, but gets a seat only when the table's creator has admitted
 * its signing key. The key stays admitted, so a joiner that reloads takes a seat again without waiting.
 */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Presence } from "./presence";
import { changed, type Room, type RoomStep, refusing, say } from "./state";

/** Admitted keys that a room remembers. Beyond this number, the oldest key must be admitted again after a reload. */
const ADMITTED_MAX = 256;

/** Admits a key, and seats its member if that is in the room. The caller has checked the starter's secret. */
export function admit(step: RoomStep, seatKey: PublicKey): RoomStep {
  const { phase, seats, seatsMax, members, admitted, revision } = step.room;
  if (phase.type === "closed") return refusing(step, "room-closed", "the room was closed after being empty for a day");
  if (phase.type === "sealed") return refusing(step, "room-sealed", "the table has already started");
  if (admitted === undefined)
    return refusing(step, "malformed", "got an admission, but the table is not by invitation");
  if (seats.includes(seatKey)) return step;
  if (seats.length >= seatsMax) return refusing(step, "room-full", `all ${seatsMax} seats are taken`);
  if (phase.type === "sealing") return refusing(step, "room-sealing", "the table is starting");
  const next = changed(step, {
    admitted: [...admitted.filter((key) => key !== seatKey), seatKey].slice(-ADMITTED_MAX),
  });
  const presence = Array.from(members.values(), (member) => member.presence).find((it) => it.seatKey === seatKey);
  // A new revision makes the server store the room, although there is no event.
  if (presence === undefined) return changed(next, { revision: revision + 1 });
  const seated = [...seats, seatKey];
  return say(changed(next, { seats: seated }), { type: "presence", presence, seats: seated });
}

/** Whether a presence claims a seat that the creator has not granted yet. */
export const isUnadmitted = ({ admitted, phase }: Room, { seatKey }: Presence): boolean =>
  phase.type !== "sealed" && admitted !== undefined && seatKey !== null && !admitted.includes(seatKey);
