/** The rooms of a single server. They are held in memory, and persisted in files across restarts (roomFiles.ts). */
import { err, ok, type Result } from "@/lib/base/result";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { type EntryInput, entryStep, owns, type RoomEntry } from "./entry";
import type { RoomFiles } from "./roomFiles";
import { type OnChange, type Rooms, unknownRoom } from "./rooms";

/** A full room with its presences is about 100 KB. */
export const ROOMS_MAX = 2_000;
/** A room is deleted this long after its last activity. For the second half of this time it is reported as closed. */
const FORGET_MS = 48 * 3_600_000;

export interface MemoryRoomsDeps {
  now(): number;
  dateMs(): number;
  /** Persists rooms across restarts; optional. */
  readonly roomFiles?: RoomFiles | undefined;
}

export function createMemoryRooms({ now, dateMs, roomFiles }: MemoryRoomsDeps, onChange: OnChange): Rooms {
  const entries = new Map<RoomCode, RoomEntry>();
  for (const entry of roomFiles?.load(now()) ?? []) put(entry);

  function put(entry: RoomEntry): void {
    entries.set(entry.room.code, entry);
    onChange(undefined, entry, []);
  }

  function remove(code: RoomCode): void {
    const entry = entries.get(code);
    entries.delete(code);
    roomFiles?.forget(code);
    onChange(entry, undefined, []);
  }

  function apply(before: RoomEntry, input: EntryInput): Result<RoomEntry, Refusal> {
    const step = entryStep(before, input, now(), dateMs());
    entries.set(before.room.code, step.entry);
    if (step.entry !== before) roomFiles?.keep(step.entry, now());
    onChange(before, step.entry, step.events);
    return step.refused === null ? ok(step.entry) : err(step.refused);
  }

  /** At ROOMS_MAX, evicts an empty room: closed rooms first, then the least recently used. Refuses if none is empty. */
  function makeSpace(): Refusal | undefined {
    if (entries.size < ROOMS_MAX) return undefined;
    const empty = Array.from(entries.values(), ({ room }) => room).filter((room) => room.members.size === 0);
    const [oldest] = empty.toSorted((a, b) => order(a.phase.type) - order(b.phase.type) || a.aliveMs - b.aliveMs);
    if (oldest === undefined)
      return refuse("server-full", `the server has reached its limit of ${ROOMS_MAX} rooms`, { limit: ROOMS_MAX });
    remove(oldest.code);
    return undefined;
  }

  return {
    isShared: false,
    boot: null,
    get size() {
      return entries.size;
    },
    now,
    get: (code) => entries.get(code),
    find: async (code) => entries.get(code),
    async add(entry): Promise<Result<boolean, Refusal>> {
      if (entries.has(entry.room.code)) return ok(false);
      const full = makeSpace();
      if (full !== undefined) return err(full);
      put(entry);
      roomFiles?.keep(entry, now());
      return ok(true);
    },
    async see(code, stream, sessions) {
      const entry = entries.get(code);
      if (entry === undefined) return sessions;
      const here = sessions.filter((session) => owns(entry, stream, session));
      if (here.length > 0) apply(entry, { type: "alive", sessions: here });
      return here.length === sessions.length ? [] : sessions.filter((session) => !here.includes(session));
    },
    async apply(code, input) {
      const entry = entries.get(code);
      return entry === undefined ? err(unknownRoom(code)) : apply(entry, input);
    },
    remove: async (code) => remove(code),
    missed: async () => [],
    sweep() {
      for (const [code, entry] of entries) {
        if (entry.room.phase.type === "closed" && now() - entry.room.aliveMs >= FORGET_MS) remove(code);
        else apply(entry, { type: "tick" });
      }
    },
  };
}

const order = (phase: string): number => (phase === "closed" ? 0 : 1);
