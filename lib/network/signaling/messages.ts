/**
 * Schemas of the signaling API's request bodies and responses. Both ends validate with them, the client because it does
 * not trust the server. What a message does is defined in room.ts. `parse(schema, json)` reads, `toJson(schema, value)`
 * writes.
 */

import * as z from "zod/mini";
import { PRESET_NAMES, UNBOUNDED_LOG_SIZE } from "@/lib/protocol/chain/params";
import { dialMessageSchema } from "./dialMessage";
import {
  attemptField,
  countField,
  genesisField,
  givenNameField,
  keyField,
  nameField,
  networkField,
  ROOM_SEATS_MAX,
  ROOM_SESSIONS_MAX,
  recordField,
  roomField,
  type SessionId,
  STREAM_SESSIONS_MAX,
  seatField,
  sessionField,
  signatureField,
  starterField,
  streamField,
} from "./fields";
import { iceServersSchema } from "./ice";
import { linkageSchema, linksSchema } from "./links";
import { paramFields } from "./paramFields";
import { presenceSchema } from "./presence";
import { problemSchema } from "./problem";

/** Bytes of a request's body. */
export const BODY_BYTES_MAX = 64 * 1024;
/** Messages of one request: a dial's offer and its candidates with room to spare. */
export const BATCH_MAX = 32;
/** Rooms at which one browser has tabs. */
const ALIVE_ROOMS_MAX = STREAM_SESSIONS_MAX;
/** Networks listed under one room code: a second one is listed, never merged (P25). */
export const RECORDS_MAX = 8;

const paramsShape = paramFields(({ min, max, allowsZero }, name) => {
  const inRange = z.int().check(z.minimum(min), z.maximum(name === "maxLogSize" ? UNBOUNDED_LOG_SIZE : max));
  return allowsZero ? z.union([z.literal(0), inRange]) : inRange;
});

/** `POST /api/rooms`. `params` and `delegation` replace values of the preset. */
export const createRoomSchema = z.strictObject({
  name: z.optional(givenNameField),
  seats: z._default(z.int().check(z.minimum(1), z.maximum(ROOM_SEATS_MAX)), 4),
  preset: z._default(z.enum(PRESET_NAMES), "live"),
  params: z.optional(z.partial(z.strictObject(paramsShape))),
  delegation: z.optional(paramsShape.delegation),
  /** The genesis version. */
  version: z.optional(z.custom<3>((version) => version === 3, "want no such field: a new table has genesis version 3")),
  /** Whether programs may reach the table over HTTP, through a gateway of this server. */
  api: z._default(z.boolean(), false),
  /** Whether only joiners that the creator admits get a seat (admission.ts). */
  byInvitation: z.optional(z.boolean()),
});
export type CreateRoom = z.output<typeof createRoomSchema>;

/** Its response. The secret `starter` allows its holder to start before all seats are taken, and to admit joiners. */
export const createdSchema = z.strictObject({ code: roomField, url: z.string(), starter: starterField });
export type Created = z.output<typeof createdSchema>;

/** The genesis that the server proposes (P25). It can be acknowledged until `deadlineMs` on the server's clock. */
export const draftSchema = z.strictObject({ attempt: attemptField, genesis: genesisField, deadlineMs: countField });
export type Draft = z.output<typeof draftSchema>;

/** A seat's consent to a draft, signed with its signing key over (networkId, attempt) (P25). */
export const acknowledgementSchema = z.strictObject({
  attempt: attemptField,
  networkId: networkField,
  seatKey: keyField,
  signature: signatureField,
});
export type SignedAcknowledgement = z.output<typeof acknowledgementSchema>;

/** The state of a room. `revision` grows with every event of the room while this server process runs. */
export const snapshotSchema = z.strictObject({
  code: roomField,
  revision: countField,
  name: nameField,
  params: z.strictObject(paramsShape),
  seatsMax: z.int().check(z.minimum(1), z.maximum(ROOM_SEATS_MAX)),
  /** Absent unless true. */
  byInvitation: z.optional(z.literal(true)),
  phase: z.enum(["open", "sealing", "sealed"]),
  /** Signing keys in seat order; of the first record once the table has started. */
  seats: z.array(keyField).check(z.maxLength(ROOM_SEATS_MAX)),
  members: z.array(presenceSchema).check(z.maxLength(ROOM_SESSIONS_MAX)),
  draft: z.nullable(draftSchema),
  /** Seats of the draft that have acknowledged it. */
  acknowledged: z.array(seatField).check(z.maxLength(ROOM_SEATS_MAX)),
  records: z.array(recordField).check(z.maxLength(RECORDS_MAX)),
  /** The server's clock, milliseconds since the Unix epoch. */
  nowMs: countField,
});
export type RoomSnapshot = z.output<typeof snapshotSchema>;

/** The content of a genesis file (P36). */
export const pinnedSchema = z.strictObject({ genesis: genesisField, api: z.boolean() });

/**
 * `POST /api/rooms/:code/join`. A signed genesis, if the client has one, restores a room that the server has forgotten.
 * A client with a genesis file and no record sends `pinned`, which creates the room if the client is a founder.
 */
export const joinSchema = z.strictObject({
  stream: streamField,
  presence: presenceSchema,
  record: z.optional(recordField),
  pinned: z.optional(pinnedSchema),
});
export type Join = z.output<typeof joinSchema>;

/** Its response. `seat`: the presence's seat in the lobby or in its network; null for an observer. */
export const joinedSchema = z.strictObject({
  room: snapshotSchema,
  seat: z.nullable(seatField),
  iceServers: iceServersSchema,
});
export type Joined = z.output<typeof joinedSchema>;

export const signalMessageSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("presence"), presence: presenceSchema }),
  z.strictObject({
    type: z.literal("alive"),
    sessions: z.array(sessionField).check(z.minLength(1), z.maxLength(STREAM_SESSIONS_MAX)),
  }),
  z.strictObject({ type: z.literal("leave"), session: sessionField }),
  z.strictObject({ type: z.literal("envelope"), envelope: dialMessageSchema }),
  z.strictObject({ type: z.literal("acknowledge"), acknowledgement: acknowledgementSchema }),
  z.strictObject({ type: z.literal("sealed"), record: recordField }),
  /** Without the secret, the sender must have the seat that may start (starter.ts). */
  z.strictObject({ type: z.literal("start"), starter: z.optional(starterField) }),
  z.strictObject({ type: z.literal("admit"), starter: starterField, seatKey: keyField }),
  /** The session belongs to a page of the table's host (starter.ts). */
  z.strictObject({ type: z.literal("host"), starter: starterField, session: sessionField }),
  linksSchema,
]);
export type SignalMessage = z.output<typeof signalMessageSchema>;

/** `POST /api/rooms/:code/signal`: messages of one browser, handled in order. */
export const signalSchema = z.strictObject({
  stream: streamField,
  messages: z.array(signalMessageSchema).check(z.minLength(1), z.maxLength(BATCH_MAX)),
});
export type Signal = z.output<typeof signalSchema>;

/** Its response: the refused messages, and those sessions of `alive` messages that are not in the room. */
export const signalResponseSchema = z.strictObject({
  refused: z.array(z.strictObject({ index: countField, problem: problemSchema })).check(z.maxLength(BATCH_MAX)),
  unknown: z.array(sessionField).check(z.maxLength(BATCH_MAX * STREAM_SESSIONS_MAX)),
  /** Only if the request reported links and the table has not started. */
  linkage: z.optional(linkageSchema),
});
export type SignalResponse = z.output<typeof signalResponseSchema>;

/** `POST /api/alive`: the sessions of one browser that are there, at all their rooms. The message `alive` is for one room. */
export const aliveSchema = z.strictObject({
  stream: streamField,
  rooms: z
    .array(
      z.strictObject({
        room: roomField,
        sessions: z.array(sessionField).check(z.minLength(1), z.maxLength(STREAM_SESSIONS_MAX)),
      }),
    )
    .check(z.minLength(1), z.maxLength(ALIVE_ROOMS_MAX)),
});

/** Its response: those of the sessions that are not in their room. */
export interface AliveResponse {
  readonly unknown: readonly SessionId[];
}

/** Encodes a value for sending; a decoded genesis or record becomes its canonical encoding. */
export const toJson = <S extends z.core.$ZodType>(schema: S, value: z.core.output<S>): z.core.input<S> =>
  z.encode(schema, value);

/** The endpoint through which pages and tests control a devnet. Other servers do not have it. */
export const CONTROL_PATH = "/api/devnet";
/** Room for the largest transaction that any table accepts, 256 KiB, as hexadecimal digits. */
export const CONTROL_BYTES_MAX = 640 * 1024;
