/**
 * `POST /api/rooms/:code/signal`: messages of one browser, handled in order. Cheap checks come first (is the session
 * bound to this stream?), then signatures. After an invalid signature the rest of the batch is refused, because
 * verifying is expensive.
 */
import { timingSafeEqual } from "node:crypto";
import { unreachable } from "@/lib/base/assert";
import { err, ok, type Result } from "@/lib/base/result";
import type { DialMessage } from "@/lib/network/signaling/dialMessage";
import type { RoomCode, SessionId } from "@/lib/network/signaling/fields";
import type { Signal, SignalMessage, SignalResponse } from "@/lib/network/signaling/messages";
import { type ProblemCode, problemOf, type Refusal, refuse } from "@/lib/network/signaling/problem";
import { longestSeated } from "@/lib/network/signaling/starter";
import { linkageOf } from "@/lib/network/signaling/state";
import { bill, chargeSession, type Hub } from "@/lib/server/hub";
import { type EntryInput, keyOf, owns, type RoomEntry, type StreamKey } from "./entry";
import { validateClock } from "./join";
import { unknownRoom } from "./rooms";

/** An older dial message belongs to a dial that was given up long ago. The limit is generous because clocks differ. */
export const DIAL_MESSAGE_AGE_MAX_MS = 10 * 60_000;
const COSTLY: readonly ProblemCode[] = ["bad-signature", "bad-record"];
/** Tokens that an address pays for an invalid signature: rejecting one takes about 3 ms. */
const BAD_SIGNATURE_COST = 30;

interface Sender {
  readonly hub: Hub;
  readonly code: RoomCode;
  readonly stream: StreamKey;
  /** Sessions in `alive` messages that are not in the room. */
  readonly unknown: SessionId[];
  /** Verified dial messages that have not been delivered yet. */
  readonly dialMessages: DialMessage[];
}

/**
 * Refuses the request with `unknown-room` only. Each message is accepted or refused by itself; the response lists the
 * refusals:
 * - all but `alive`, `start`, `admit` and `host`: `unknown-session` if the sender has not joined the room, `rate-limited` per session;
 * - `presence`, `leave`, `links`, `envelope`: `foreign-session` if another stream has joined with the session;
 * - `presence`: also the refusals of `join` that concern a presence or a seat;
 * - `envelope`: `clock-off`, `malformed` (another room), `wrong-version`, `bad-signature`, `unknown-recipient`;
 * - `acknowledge`: `bad-signature`, `wrong-attempt`;
 * - `sealed`: `bad-record`, `wrong-network`, `records-full`;
 * - `start`: `not-starter`, `too-few-seats`, `room-sealed`, `room-closed`;
 * - `host`: `not-starter`;
 * - `admit`: `not-starter`, `room-full`, `room-sealing`, `room-sealed`, `room-closed`, `malformed` (not by invitation).
 * @param address pays for invalid signatures
 */
export async function signal(
  hub: Hub,
  code: RoomCode,
  { stream, messages }: Signal,
  address: string,
): Promise<Result<SignalResponse, Refusal>> {
  const sender: Sender = { hub, code, stream: keyOf(stream), unknown: [], dialMessages: [] };
  const isUpToDate = (entry: RoomEntry): boolean => messages.every((message) => isKnown(entry, sender, message));
  if ((await hub.rooms.find(code, isUpToDate)) === undefined) return err(unknownRoom(code));
  const refused: SignalResponse["refused"] = [];
  let ended: Refusal | undefined;
  for (const [index, message] of messages.entries()) {
    const refusal = ended ?? (await take(sender, message));
    if (refusal === undefined) continue;
    refused.push({ index, problem: problemOf(refusal) });
    if (ended !== undefined || !COSTLY.includes(refusal.code)) continue;
    bill(hub, address, BAD_SIGNATURE_COST);
    ended = refuse(refusal.code, `skipped because an earlier message was refused with "${refusal.detail}"`);
  }
  await handOn(sender);
  // Clients that do not report links may not know this field.
  const entry = messages.some(({ type }) => type === "links") ? hub.rooms.get(code) : undefined;
  const linkage = entry && linkageOf(entry.room);
  return ok({ refused, unknown: sender.unknown, ...(linkage === undefined ? {} : { linkage }) });
}

/** Whether this server's copy of the room contains the message's sender and recipient. */
function isKnown(entry: RoomEntry, { stream }: Sender, message: SignalMessage): boolean {
  const isOwn = (session: SessionId): boolean => owns(entry, stream, session);
  switch (message.type) {
    case "presence":
      return isOwn(message.presence.session);
    case "alive":
      return message.sessions.every(isOwn);
    case "leave":
    case "links":
      return isOwn(message.session);
    case "envelope":
      return isOwn(message.envelope.from) && entry.streams.has(message.envelope.to);
    // These are rare, and depend on more than one session.
    case "acknowledge":
    case "sealed":
    case "start":
    case "admit":
    case "host":
      return false;
    default:
      return unreachable(message);
  }
}

async function take(sender: Sender, message: SignalMessage): Promise<Refusal | undefined> {
  // Deliver pending dial messages first, because another type of message may change the room.
  if (message.type !== "envelope") await handOn(sender);
  const { hub } = sender;
  switch (message.type) {
    case "presence": {
      const { presence } = message;
      const error = validateSender(sender, presence.session) ?? validateClock(hub, presence.issuedAtMs);
      if (error !== undefined) return error;
      if (presence.room !== sender.code)
        return refuse("malformed", `got a presence for another room, ${presence.room}`);
      const checked = await hub.checks.presence(presence);
      return checked.ok ? apply(sender, { type: "presence", presence: checked.value }) : checked.error;
    }
    case "alive": {
      sender.unknown.push(...(await hub.rooms.see(sender.code, sender.stream, message.sessions)));
      return undefined;
    }
    case "leave":
      return validateSender(sender, message.session) ?? apply(sender, { type: "leave", session: message.session });
    case "links":
      return validateSender(sender, message.session) ?? apply(sender, message);
    case "envelope":
      return check(sender, message.envelope);
    case "acknowledge": {
      const error = validateSenderIsMember(sender);
      if (error !== undefined) return error;
      const checked = await hub.checks.acknowledgement(message.acknowledgement);
      return checked.ok ? apply(sender, { type: "acknowledge", acknowledgement: checked.value }) : checked.error;
    }
    case "sealed": {
      const error = validateSenderIsMember(sender);
      if (error !== undefined) return error;
      const proven = await hub.checks.record(message.record);
      return proven.ok ? apply(sender, { type: "record", proven: proven.value }) : proven.error;
    }
    case "start":
      return mayStart(sender, message.starter)
        ? apply(sender, { type: "start" })
        : refuse("not-starter", "starting the table requires the starter's secret or the first seat");
    case "admit":
      return mayStart(sender, message.starter)
        ? apply(sender, { type: "admit", seatKey: message.seatKey })
        : refuse("not-starter", "admitting a joiner requires the starter's secret");
    case "host":
      return mayStart(sender, message.starter)
        ? apply(sender, { type: "host", session: message.session })
        : refuse("not-starter", "naming a session of the host requires the starter's secret");
    default:
      return unreachable(message);
  }
}

async function apply({ hub, code }: Sender, input: EntryInput): Promise<Refusal | undefined> {
  const applied = await hub.rooms.apply(code, input);
  return applied.ok ? undefined : applied.error;
}

/** Verifies a dial message and adds it to the batch to be delivered. The recipient verifies it again. */
async function check(sender: Sender, dialMessage: DialMessage): Promise<Refusal | undefined> {
  const { hub, code } = sender;
  const error = validateSender(sender, dialMessage.from) ?? validateAge(hub, dialMessage);
  if (error !== undefined) return error;
  if (dialMessage.room !== code) return refuse("malformed", `got a dial message for another room, ${dialMessage.room}`);
  const checked = await hub.checks.dialMessage(dialMessage);
  if (!checked.ok) return checked.error;
  const to = hub.rooms.get(code)?.streams.get(dialMessage.to);
  // With a single server, the recipient's stream must be connected here.
  if (to === undefined || !(hub.rooms.isShared || hub.streams.get(to) !== undefined))
    return refuse("unknown-recipient", `the recipient ${dialMessage.to} is not in the room`);
  sender.dialMessages.push(dialMessage);
  return undefined;
}

async function handOn(sender: Sender): Promise<void> {
  const dialMessages = sender.dialMessages.splice(0);
  if (dialMessages.length > 0) await apply(sender, { type: "envelopes", envelopes: dialMessages });
}

function validateAge(hub: Hub, { issuedAtMs }: DialMessage): Refusal | undefined {
  const ageMs = hub.dateMs() - issuedAtMs;
  if (ageMs <= DIAL_MESSAGE_AGE_MAX_MS) return validateClock(hub, issuedAtMs);
  return refuse("clock-off", `got a dial message ${ageMs} ms old, want at most ${DIAL_MESSAGE_AGE_MAX_MS} ms`, {
    limit: DIAL_MESSAGE_AGE_MAX_MS,
  });
}

/** Refuses a message for a session that is not bound to the sender's stream. */
function validateSender({ hub, code, stream }: Sender, session: SessionId): Refusal | undefined {
  const bound = hub.rooms.get(code)?.streams.get(session);
  if (bound === stream) return chargeSession(hub, session);
  if (bound === undefined) return refuse("unknown-session", `session ${session} has not joined the room`);
  return refuse("foreign-session", `session ${session} has joined through another event stream`);
}

/** The check for messages that carry their own signatures, which any session in the room may send. */
function validateSenderIsMember({ hub, code, stream }: Sender): Refusal | undefined {
  for (const [session, bound] of hub.rooms.get(code)?.streams ?? [])
    if (bound === stream) return chargeSession(hub, session);
  return refuse("unknown-session", "this event stream has no session in the room");
}

function mayStart({ hub, code, stream }: Sender, secret: string | undefined): boolean {
  const entry = hub.rooms.get(code);
  if (entry === undefined) return false;
  const { starter, room } = entry;
  if (secret !== undefined) return starter !== null && timingSafeEqual(Buffer.from(starter), Buffer.from(secret));
  const members = Array.from(room.members.values(), ({ presence }) => presence);
  const first = longestSeated(room.seats, members);
  return members.some(({ seatKey, session }) => first !== null && seatKey === first && owns(entry, stream, session));
}
