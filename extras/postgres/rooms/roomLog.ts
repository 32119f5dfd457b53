/** Reads and writes the database tables of shared rooms, batching many rooms into one query. */
import { sql } from "kysely";
import { createBatches } from "@/extras/postgres/client/batches";
import { present } from "@/lib/base/assert";
import type { RoomCode } from "@/lib/network/signaling/fields";
import type { StreamKey } from "@/lib/server/rooms/entry";
import { type Database, failed, type RoomTables } from "./tables";

export type InputRow = RoomTables["room_inputs"];
export type StateRow = RoomTables["room_states"];

/** The channel on which servers announce new inputs, as a comma-separated list of `room seq` or `room seq stream`. */
export const CHANNEL = "room_inputs";
/** Limits a batch so that its announcement fits into the 8,000 bytes of a notification. */
const WRITES_MAX = 140;
const READS_MAX = 1_000;

export interface Place {
  readonly room: RoomCode;
  readonly seq: number;
}

/** Sequence number and time together identify an input. After a failover, the number alone may have been reused. */
export type Stamp = Pick<InputRow, "seq" | "at_ms">;

/** A consistent view of what the database holds for a room from a given place on. */
export interface Sequel {
  /** The stamp of the stored state; undefined if there is no such room. */
  readonly state: Stamp | undefined;
  /** The time of the input at the place; undefined if the database does not have that input. */
  readonly atMs: number | undefined;
  /** The inputs after the place, in order. */
  readonly rows: readonly InputRow[];
}

export interface RoomLog {
  /**
   * Appends an input. Resolves to false if the number is already taken, or if the previous input is missing.
   * @param beforeMs the time of the previous input
   */
  write(row: InputRow, beforeMs: number): Promise<boolean>;
  read(after: Place): Promise<Sequel>;
  /** Stores a state that the database has lost, unless the database has a later one, and tells the other servers. */
  restore(state: StateRow): Promise<void>;
  /** The join inputs of all rooms since `sinceMs`. */
  joins(sinceMs: number): Promise<readonly (Place & { readonly stream: StreamKey })[]>;
  load(room: RoomCode): Promise<StateRow | undefined>;
  /** Stores the state of a new room. Resolves to false if the code is already in use. */
  add(state: StateRow): Promise<boolean>;
  /** Stores a newer state, and deletes the inputs that it covers if they are older than `sinceMs`. */
  save(state: StateRow, sinceMs: number): Promise<void>;
  /** Rooms that sessions of a stream may be in. */
  roomsOf(stream: StreamKey): Promise<readonly RoomCode[]>;
  /** The inputs of one type since `atMs`. @param rooms at least one */
  since(rooms: readonly RoomCode[], kind: string, atMs: number): Promise<readonly InputRow[]>;
  remove(room: RoomCode): Promise<void>;
  /** Deletes rooms that have had no input since `sinceMs`. Resolves to the number of remaining rooms. */
  clean(sinceMs: number): Promise<number>;
}

type Append = InputRow & { readonly before_ms: number };

/** @param slow the same database, for statements that may take minutes */
export function createRoomLog(database: Database, slow: Database): RoomLog {
  const append = createBatches((rows: readonly Append[]) => write(database, rows), WRITES_MAX);
  return {
    write: (row, beforeMs) => append({ ...row, before_ms: beforeMs }),
    restore: createBatches((states) => restore(database, states), WRITES_MAX),
    async joins(sinceMs) {
      const { rows } = await sql<Place & { readonly stream: StreamKey }>`
        select room, seq, stream from room_inputs where stream is not null and at_ms >= ${sinceMs}`
        .execute(database)
        .catch(failed);
      return rows;
    },
    read: createBatches((places) => read(database, places), READS_MAX),
    load: createBatches((rooms) => load(database, rooms), READS_MAX),
    add: createBatches((states) => add(database, states), WRITES_MAX),
    async save({ room, seq, at_ms, streams, state }, sinceMs) {
      await sql`
        update room_states set seq = ${seq}, at_ms = ${at_ms}, streams = ${streams}, state = ${asciiJson(state)}
        where room = ${room} and seq < ${seq}`
        .execute(database)
        .catch(failed);
      await sql`delete from room_inputs where room = ${room} and seq <= ${seq} and at_ms < ${sinceMs}`
        .execute(database)
        .catch(failed);
    },
    async roomsOf(stream) {
      const { rows } = await sql<{ readonly room: RoomCode }>`
        select room from room_inputs where stream = ${stream}
        union select room from room_states where streams @> array[${stream}::text]`
        .execute(database)
        .catch(failed);
      return rows.map(({ room }) => room);
    },
    since: (rooms, kind, atMs) =>
      database
        .selectFrom("room_inputs")
        .selectAll()
        .where("room", "in", [...rooms])
        .where("kind", "=", kind)
        .where("at_ms", ">=", atMs)
        .orderBy("room")
        .orderBy("seq")
        .execute()
        .catch(failed),
    async remove(room) {
      await database.deleteFrom("room_states").where("room", "=", room).execute().catch(failed);
      await database.deleteFrom("room_inputs").where("room", "=", room).execute().catch(failed);
    },
    clean: (sinceMs) => clean(slow, sinceMs),
  };
}

function insertStates(states: readonly StateRow[]) {
  const column = <K extends keyof StateRow>(key: K) => states.map((state) => state[key]);
  return sql`
    insert into room_states (room, seq, at_ms, streams, state)
    select room, seq, at_ms, string_to_array(streams, ' '), state::json
    from unnest(
      ${column("room")}::text[], ${column("seq")}::bigint[], ${column("at_ms")}::bigint[],
      ${states.map(({ streams }) => streams.join(" "))}::text[], ${states.map(({ state }) => asciiJson(state))}::text[]
    ) as given(room, seq, at_ms, streams, state)
    order by room`;
}

async function add(database: Database, states: readonly StateRow[]): Promise<readonly boolean[]> {
  const { rows } = await sql<
    Pick<StateRow, "room">
  >`${insertStates(states)} on conflict (room) do nothing returning room`
    .execute(database)
    .catch(failed);
  const added = new Set(rows.map(({ room }) => room));
  // If the batch has several states for one room, only the first was inserted.
  return states.map(({ room }) => added.delete(room));
}

async function restore(database: Database, states: readonly StateRow[]): Promise<readonly undefined[]> {
  // One statement cannot update a row twice.
  const latest = new Map(states.toSorted((a, b) => a.seq - b.seq).map((state) => [state.room, state]));
  await sql`
    with restored as (
      ${insertStates([...latest.values()])}
      on conflict (room) do update
        set seq = excluded.seq, at_ms = excluded.at_ms, streams = excluded.streams, state = excluded.state
        where room_states.seq < excluded.seq
      returning room, seq
    )
    select pg_notify(${CHANNEL}, string_agg(concat_ws(' ', room, seq), ',')) from restored having count(*) > 0`
    .execute(database)
    .catch(failed);
  return states.map(() => undefined);
}

/** Rows are inserted in a fixed order, so that servers that write to the same rooms cannot deadlock. */
async function write(database: Database, rows: readonly Append[]): Promise<readonly boolean[]> {
  const column = <K extends keyof Append>(key: K) => rows.map((row) => row[key]);
  const added = await sql<Place>`
    with added as (
      insert into room_inputs (room, seq, at_ms, date_ms, kind, stream, input)
      select room, seq, at_ms, date_ms, kind, stream, input::json
      from unnest(
        ${column("room")}::text[], ${column("seq")}::bigint[], ${column("at_ms")}::bigint[], ${column("date_ms")}::bigint[],
        ${column("kind")}::text[], ${column("stream")}::text[], ${rows.map(({ input }) => asciiJson(input))}::text[],
        ${column("before_ms")}::bigint[]
      ) as given(room, seq, at_ms, date_ms, kind, stream, input, before_ms)
      where before_ms = (
        select case when stored.seq = given.seq - 1 then stored.at_ms else
          (select at_ms from room_inputs as before where before.room = given.room and before.seq = given.seq - 1) end
        from room_states as stored where stored.room = given.room and stored.seq < given.seq)
      order by room, seq on conflict (room, seq) do nothing
      returning room, seq, stream
    ), told as (
      select pg_notify(${CHANNEL}, string_agg(concat_ws(' ', room, seq, stream), ',')) from added having count(*) > 0
    )
    select room, seq from added, told`
    .execute(database)
    .catch(failed);
  const written = new Set(added.rows.map(({ room }) => room));
  return rows.map(({ room }) => written.has(room));
}

/** A place without later inputs gives one row, whose input columns are null. */
type SequelRow = (InputRow | { readonly seq: null }) & {
  readonly place: string;
  readonly state_seq: number | null;
  readonly state_ms: number;
  readonly place_ms: number | null;
};

async function read(database: Database, places: readonly Place[]): Promise<readonly Sequel[]> {
  const nameOf = ({ room, seq }: Place): string => `${room} ${seq}`;
  const distinct = [...new Map(places.map((place) => [nameOf(place), place])).values()];
  const { rows } = await sql<SequelRow>`
    select concat_ws(' ', known.room, known.seq) as place, stored.seq as state_seq, stored.at_ms as state_ms,
      (select at_ms from room_inputs as own where own.room = known.room and own.seq = known.seq) as place_ms, later.*
    from unnest(${distinct.map(({ room }) => room)}::text[], ${distinct.map(({ seq }) => seq)}::bigint[]) as known(room, seq)
    left join room_states as stored on stored.room = known.room
    left join room_inputs as later on later.room = known.room and later.seq > known.seq
    order by later.seq`
    .execute(database)
    .catch(failed);
  const sequels = new Map<string, Sequel & { readonly rows: InputRow[] }>();
  for (const { place, state_seq, state_ms, place_ms, ...input } of rows) {
    const state = state_seq === null ? undefined : { seq: state_seq, at_ms: state_ms };
    const sequel = sequels.get(place) ?? { state, atMs: place_ms ?? undefined, rows: [] };
    if (input.seq !== null) sequel.rows.push(input);
    sequels.set(place, sequel);
  }
  return places.map((place) => present(sequels.get(nameOf(place)), "a row for each place"));
}

async function load(database: Database, rooms: readonly RoomCode[]): Promise<readonly (StateRow | undefined)[]> {
  const states = await database
    .selectFrom("room_states")
    .selectAll()
    .where("room", "in", [...new Set(rooms)])
    .execute()
    .catch(failed);
  const byRoom = new Map(states.map((state) => [state.room, state]));
  return rooms.map((room) => byRoom.get(room));
}

async function clean(database: Database, sinceMs: number): Promise<number> {
  await sql`
    delete from room_states where at_ms < ${sinceMs} and not exists (
      select from room_inputs where room_inputs.room = room_states.room and room_inputs.at_ms >= ${sinceMs})`
    .execute(database)
    .catch(failed);
  await sql`
    delete from room_inputs where at_ms < ${sinceMs} and not exists (
      select from room_states where room_states.room = room_inputs.room)`
    .execute(database)
    .catch(failed);
  await sql`delete from remotes where said_at < now() - interval '1 day'`.execute(database).catch(failed);
  const { rows } = await sql<{ readonly count: number }>`select count(*) from room_states`
    .execute(database)
    .catch(failed);
  return rows[0]?.count ?? 0;
}

/** A database in any encoding, such as LATIN1, can store every name in this form. */
const asciiJson = (value: unknown): string =>
  JSON.stringify(value).replace(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
