/**
 * Rooms and their inputs as JSON, for files and databases. Servers of two releases may share a database, so unknown
 * fields are ignored. To change what an input does, add a new input type: a server that does not know the type loads
 * the state that the writer stored with the input (extras/postgres/rooms/sharedRooms.ts).
 */

import * as z from "zod/mini";
import type { ProvenRecord } from "@/lib/network/signaling/checks";
import { dialMessageSchema } from "@/lib/network/signaling/dialMessage";
import {
  attemptField,
  countField,
  keyField,
  nameField,
  networkField,
  recordField,
  roomField,
  seatField,
  sessionField,
  signatureField,
  starterField,
} from "@/lib/network/signaling/fields";
import {
  acknowledgementSchema,
  draftSchema,
  pinnedSchema,
  snapshotSchema,
  toJson,
} from "@/lib/network/signaling/messages";
import { offerSchema } from "@/lib/network/signaling/offer";
import { presenceSchema } from "@/lib/network/signaling/presence";
import type { Verified } from "@/lib/protocol/chain/messages";
import type { EntryInput, RoomEntry, StreamKey } from "./entry";

const streamKey = z.custom<StreamKey>((value) => typeof value === "string" && /^[0-9a-f]{32}$/.test(value));
/** It was verified before it was stored. */
const provenRecord = z.custom<Verified<ProvenRecord>>();
const record = z.pipe(z.object({ record: recordField, networkId: networkField }), provenRecord);

const phase = z.discriminatedUnion("type", [
  z.object({ type: z.literal("open") }),
  z.object({
    type: z.literal("sealing"),
    draft: draftSchema,
    untilMs: z.number(),
    networkId: networkField,
    signatures: z.array(z.tuple([seatField, signatureField])),
  }),
  z.object({ type: z.literal("sealed"), records: z.array(record).check(z.minLength(1)) }),
  z.object({ type: z.literal("closed") }),
]);

const stored = z.object({
  starter: z.nullable(starterField),
  api: z._default(z.boolean(), false),
  streams: z.array(z.tuple([sessionField, streamKey])),
  code: roomField,
  name: nameField,
  params: snapshotSchema.shape.params,
  seatsMax: snapshotSchema.shape.seatsMax,
  revision: countField,
  aliveMs: z.number(),
  members: z.array(z.object({ presence: presenceSchema, seenMs: z.number(), links: z.nullable(z.array(keyField)) })),
  departed: z.array(z.tuple([sessionField, countField])),
  seats: z.array(keyField),
  admitted: z.optional(z.readonly(z.array(keyField))),
  isHosted: z.optional(z.boolean()),
  hostSessions: z.optional(z.readonly(z.array(sessionField))),
  starting: z.boolean(),
  attempt: attemptField,
  drafted: z.array(networkField),
  pinned: z.optional(pinnedSchema),
  isOwned: z.optional(z.boolean()),
  offers: z.optional(z.readonly(z.array(offerSchema))),
  phase,
});
type Stored = z.output<typeof stored>;

export function entryToJson({ room, starter, api, streams }: RoomEntry): unknown {
  const { phase } = room;
  return toJson(stored, {
    ...room,
    starter,
    api,
    streams: [...streams],
    members: Array.from(room.members.values(), (member) => ({ ...member, links: member.links && [...member.links] })),
    departed: [...room.departed],
    seats: [...room.seats],
    drafted: [...room.drafted],
    phase: (phase.type === "sealing" ? { ...phase, signatures: [...phase.signatures] } : phase) as Stored["phase"],
  });
}

/** Returns undefined if the JSON is not a stored room. */
export function entryFromJson(json: unknown): RoomEntry | undefined {
  const read = z.safeParse(stored, json);
  if (!read.success) return undefined;
  const { starter, api, streams, phase, ...room } = read.data;
  return {
    starter,
    api,
    streams: new Map(streams),
    room: {
      ...room,
      members: new Map(room.members.map((member) => [member.presence.session, member])),
      departed: new Map(room.departed),
      phase: (phase.type === "sealing"
        ? { ...phase, signatures: new Map(phase.signatures) }
        : phase) as RoomEntry["room"]["phase"],
    },
  };
}

const inputSchema = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("presence"),
    presence: presenceSchema,
    stream: z.optional(streamKey),
    reports: z.optional(z.boolean()),
  }),
  z.object({ type: z.literal("links"), session: sessionField, seats: z.array(keyField) }),
  z.object({ type: z.literal("alive"), sessions: z.array(sessionField) }),
  z.object({ type: z.literal("leave"), session: sessionField }),
  z.object({ type: z.literal("start") }),
  z.object({ type: z.literal("admit"), seatKey: keyField }),
  z.object({ type: z.literal("host"), session: sessionField }),
  z.object({ type: z.literal("acknowledge"), acknowledgement: acknowledgementSchema }),
  z.object({ type: z.literal("record"), proven: record }),
  z.object({ type: z.literal("claim"), pinned: pinnedSchema }),
  z.object({ type: z.literal("offer"), offer: offerSchema }),
  z.object({ type: z.literal("tick") }),
  z.object({ type: z.literal("expire"), sessions: z.array(sessionField) }),
  z.object({ type: z.literal("envelopes"), envelopes: z.array(dialMessageSchema) }),
]);

export const inputToJson = (input: EntryInput): unknown => toJson(inputSchema, input as z.output<typeof inputSchema>);

/** Undefined for an input that this release does not know. */
export function inputFromJson(json: unknown): EntryInput | undefined {
  const read = z.safeParse(inputSchema, json);
  return read.success ? (read.data as EntryInput) : undefined;
}
