/**
 * The state machine of a room. Pure: `roomStep` takes an input and the time and returns the next state and the events
 * for all members. Handlers apply the input (members.ts, founding.ts); then `settle` drafts or starts if the new state
 * allows it, whatever the input was. Streams, addresses, signatures and secrets are handled in lib/server.
 */

import { unreachable } from "@/lib/base/assert";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import { admit } from "./admission";
import type { ProvenRecord } from "./checks";
import type { SessionId } from "./fields";
import { acknowledge, listRecord, settle, start } from "./founding";
import { depart, enter, expire, link, markHost, ROOM_IDLE_MS, see, silentIn } from "./members";
import type { SignedAcknowledgement } from "./messages";
import type { Offer } from "./offer";
import { OFFERS_MAX } from "./offer";
import { claim } from "./pinning";
import type { Presence } from "./presence";
import type { Room, RoomStep } from "./state";
import { changed, refusing, seatKeys } from "./state";

export type RoomInput =
  /** `reports`: the session will report its links. */
  | { readonly type: "presence"; readonly presence: Verified<Presence>; readonly reports?: boolean }
  | { readonly type: "links"; readonly session: SessionId; readonly seats: readonly PublicKey[] }
  | { readonly type: "alive"; readonly sessions: readonly SessionId[] }
  | { readonly type: "leave"; readonly session: SessionId }
  /** The caller has checked that the sender may start. */
  | { readonly type: "start" }
  /** The caller has checked the starter's secret. */
  | { readonly type: "admit"; readonly seatKey: PublicKey }
  /** The caller has checked the starter's secret. */
  | { readonly type: "host"; readonly session: SessionId }
  | { readonly type: "acknowledge"; readonly acknowledgement: Verified<SignedAcknowledgement> }
  | { readonly type: "record"; readonly proven: Verified<ProvenRecord> }
  /** The caller has checked that the genesis owns the room code, and that the sender is one of its founders. */
  | { readonly type: "claim"; readonly pinned: PinnedGenesis }
  /** The caller has verified the signatures. */
  | { readonly type: "offer"; readonly offer: Offer }
  /** Time passes. Whoever was not heard for PRESENCE_MS is removed. */
  | { readonly type: "tick" }
  /** The same, where the caller knows who was heard: several servers hear the members of one room (server/shared). */
  | { readonly type: "expire"; readonly sessions: readonly SessionId[] };

/**
 * @param nowMs monotonic milliseconds, for timeouts
 * @param dateMs milliseconds since the Unix epoch, for times that are sent to clients
 */
export function roomStep(room: Room, input: RoomInput, nowMs: number, dateMs: number): RoomStep {
  const step = handle({ room, events: [], refused: null }, input, nowMs);
  return step.refused === null ? settle(step, nowMs, dateMs) : step;
}

/** The time from which on the room changes by itself if all its members are heard, in monotonic milliseconds. */
export function dueMs({ phase, members, aliveMs }: Room): number {
  if (phase.type === "closed") return Number.POSITIVE_INFINITY;
  if (phase.type === "sealing") return phase.untilMs;
  return members.size === 0 ? aliveMs + ROOM_IDLE_MS : Number.POSITIVE_INFINITY;
}

function handle(step: RoomStep, input: RoomInput, nowMs: number): RoomStep {
  switch (input.type) {
    case "presence":
      return enter(step, input.presence, input.reports === true, nowMs);
    case "links":
      return link(step, input.session, input.seats);
    case "alive":
      return see(step, input.sessions, nowMs);
    case "leave":
      return depart(step, input.session, "left");
    case "start":
      return start(step);
    case "admit":
      return admit(step, input.seatKey);
    case "host":
      return markHost(step, input.session);
    case "acknowledge":
      return acknowledge(step, input.acknowledgement);
    case "record":
      return listRecord(step, input.proven);
    case "claim":
      return claim(step, input.pinned, nowMs);
    case "offer":
      return keepOffer(step, input.offer);
    case "tick":
      return expire(step, silentIn(step.room, nowMs), nowMs);
    case "expire":
      return expire(step, input.sessions, nowMs);
    default:
      return unreachable(input);
  }
}

// Keeps the offers of new tables in a room (offer.ts).

/** The caller has verified the offer. */
function keepOffer(step: RoomStep, offer: Offer): RoomStep {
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
