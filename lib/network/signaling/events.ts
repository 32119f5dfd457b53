/**
 * Schemas of the events that a tab receives: those of the server (`GET /api/events`), and those of other tabs of the
 * same browser through public/stream.js. An event that changes seats holds the whole new list, so that it can be
 * applied without the events before it.
 */
import * as z from "zod/mini";
import { dialMessageSchema } from "./dialMessage";
import {
  attemptField,
  countField,
  keyField,
  ROOM_SEATS_MAX,
  recordField,
  roomField,
  STREAM_SESSIONS_MAX,
  seatField,
  sessionField,
  signatureField,
} from "./fields";
import { draftSchema, snapshotSchema } from "./messages";
import { presenceSchema } from "./presence";

const about = { room: roomField, revision: countField };
const seatKeys = z.array(keyField).check(z.maxLength(ROOM_SEATS_MAX));

const roomEvents = [
  /** A session joined, or changed its presence. */
  z.strictObject({ type: z.literal("presence"), ...about, presence: presenceSchema, seats: seatKeys }),
  z.strictObject({
    type: z.literal("left"),
    ...about,
    session: sessionField,
    /** It left, timed out, or was replaced by a newer session of its seat. */
    reason: z.enum(["left", "expired", "replaced"]),
    seats: seatKeys,
  }),
  z.strictObject({ type: z.literal("draft"), ...about, draft: draftSchema }),
  z.strictObject({
    type: z.literal("acknowledged"),
    ...about,
    attempt: attemptField,
    seat: seatField,
    signature: signatureField,
  }),
  /** The attempt failed: these seats did not acknowledge, or their sessions left. */
  z.strictObject({
    type: z.literal("freed"),
    ...about,
    attempt: attemptField,
    seatKeys,
    reason: z.enum(["silent", "left"]),
    seats: seatKeys,
  }),
  z.strictObject({ type: z.literal("sealed"), ...about, record: recordField }),
] as const;

export const roomEventSchema = z.discriminatedUnion("type", roomEvents);
export type RoomEvent = z.output<typeof roomEventSchema>;

export const serverEventSchema = z.discriminatedUnion("type", [
  ...roomEvents,
  /** The first event of every connection: the id of the server process, and the sessions bound to the stream. */
  z.strictObject({
    type: z.literal("hello"),
    boot: z.string().check(z.regex(/^[0-9a-f]{8}$/)),
    sessions: z.array(sessionField).check(z.maxLength(STREAM_SESSIONS_MAX)),
  }),
  /** Replaces events that were missed. */
  z.strictObject({ type: z.literal("snapshot"), snapshot: snapshotSchema }),
  z.strictObject({ type: z.literal("envelope"), room: roomField, envelope: dialMessageSchema }),
]);
export type ServerEvent = z.output<typeof serverEventSchema>;

/** Events between the tabs of one browser, which need no server. */
export const localEventSchema = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("presence"), room: roomField, presence: presenceSchema }),
  z.strictObject({ type: z.literal("left"), room: roomField, session: sessionField }),
  z.strictObject({ type: z.literal("envelope"), envelope: dialMessageSchema }),
  z.strictObject({ type: z.literal("sealed"), room: roomField, record: recordField }),
]);
export type LocalEvent = z.output<typeof localEventSchema>;
