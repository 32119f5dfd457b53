/**
 * The database tables through which servers share their rooms. `room_inputs` is the ordered log of each room's inputs.
 * `room_states` holds a snapshot of each room after some input; later inputs are replayed on top of it.
 */
import { type Kysely, sql } from "kysely";
import { Unreachable } from "@/extras/postgres/client/health";
import type { Schema } from "@/extras/postgres/client/postgres";
import { messageOf } from "@/lib/base/messageOf";

export interface RoomTables {
  readonly room_inputs: {
    readonly room: string;
    /** From 1, without gaps. */
    readonly seq: number;
    /** On the room clock (clock.ts). Never less than that of the previous input. */
    readonly at_ms: number;
    /** Milliseconds since the Unix epoch. */
    readonly date_ms: number;
    /** The input's type. */
    readonly kind: string;
    /** Set if the input is a session joining: the hash of its stream's ID. */
    readonly stream: string | null;
    readonly input: unknown;
  };
  readonly room_states: {
    readonly room: string;
    /** The number of the last input that the snapshot contains; 0 for a new room. */
    readonly seq: number;
    readonly at_ms: number;
    /** The streams of all members. */
    readonly streams: readonly string[];
    readonly state: unknown;
  };
  /** Shared moments (moments.ts). */
  readonly moments: { readonly id: string; readonly bytes: Buffer; readonly stored_ms: number };
  /** The last message from each side of a pairing (remotes.ts). */
  readonly remotes: {
    readonly id: string;
    readonly side: string;
    readonly number: number;
    readonly word: string;
    readonly said_at: Date;
  };
  /** One row. */
  readonly room_clock: {
    readonly id: number;
    readonly boot: string;
    readonly beat_ms: number;
    readonly paused_ms: number;
  };
}

export type Database = Kysely<RoomTables>;

/** The error handler of every query. It throws `Unreachable`, which tells the caller that it may retry. */
export function failed(cause: unknown): never {
  if (cause instanceof Unreachable) throw cause;
  throw new Unreachable(`The database did not respond: ${messageOf(cause)}`);
}

export const ROOM_SCHEMA: Schema<RoomTables> = {
  relations: [
    "room_inputs",
    "room_states",
    "room_clock",
    "moments",
    "remotes",
    "room_inputs_by_stream",
    "room_states_by_stream",
  ],
  create: createTables,
};

async function createTables(
  { schema }: Pick<Database, "schema">,
  isMissing: (index: string) => boolean,
): Promise<void> {
  await schema
    .createTable("room_inputs")
    .ifNotExists()
    .addColumn("room", "text", (column) => column.notNull())
    .addColumn("seq", "bigint", (column) => column.notNull())
    .addColumn("at_ms", "bigint", (column) => column.notNull())
    .addColumn("date_ms", "bigint", (column) => column.notNull())
    .addColumn("kind", "text", (column) => column.notNull())
    .addColumn("stream", "text")
    .addColumn("input", "json", (column) => column.notNull())
    .addPrimaryKeyConstraint("room_inputs_key", ["room", "seq"])
    .execute();
  await schema
    .createTable("room_states")
    .ifNotExists()
    .addColumn("room", "text", (column) => column.primaryKey())
    .addColumn("seq", "bigint", (column) => column.notNull())
    .addColumn("at_ms", "bigint", (column) => column.notNull())
    .addColumn("streams", sql`text[]`, (column) => column.notNull())
    .addColumn("state", "json", (column) => column.notNull())
    .execute();
  await schema
    .createTable("room_clock")
    .ifNotExists()
    .addColumn("id", "integer", (column) => column.primaryKey())
    .addColumn("boot", "text", (column) => column.notNull())
    .addColumn("beat_ms", "bigint", (column) => column.notNull())
    .addColumn("paused_ms", "bigint", (column) => column.notNull())
    .execute();
  await schema
    .createTable("moments")
    .ifNotExists()
    .addColumn("id", "text", (column) => column.primaryKey())
    .addColumn("bytes", "bytea", (column) => column.notNull())
    .addColumn("stored_ms", "bigint", (column) => column.notNull())
    .execute();
  await schema
    .createTable("remotes")
    .ifNotExists()
    .addColumn("id", "text", (column) => column.notNull())
    .addColumn("side", "text", (column) => column.notNull())
    .addColumn("number", "bigint", (column) => column.notNull())
    .addColumn("word", "text", (column) => column.notNull())
    .addColumn("said_at", "timestamptz", (column) => column.notNull())
    .addPrimaryKeyConstraint("remotes_key", ["id", "side"])
    .execute();
  if (isMissing("room_inputs_by_stream"))
    await schema
      .createIndex("room_inputs_by_stream")
      .ifNotExists()
      .on("room_inputs")
      .column("stream")
      .where(sql.ref("stream"), "is not", null)
      .execute();
  if (isMissing("room_states_by_stream"))
    await schema
      .createIndex("room_states_by_stream")
      .ifNotExists()
      .on("room_states")
      .using("gin")
      .column("streams")
      .execute();
}
