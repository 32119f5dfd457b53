/**
 * Writes inputs of shared rooms, with optimistic concurrency. A server applies an input to its copy of the room and
 * writes the input under the next sequence number. If another server has taken that number, it reads the new inputs and
 * retries. So no decision rests on a stale state, and every change confirmed to a client is in the database.
 */

import { Unreachable } from "@/extras/postgres/client/health";
import { err, ok, type Result } from "@/lib/base/result";
import type { RoomCode } from "@/lib/network/signaling/fields";
import type { Refusal } from "@/lib/network/signaling/problem";
import { type EntryInput, entryStep, type RoomEntry } from "@/lib/server/rooms/entry";
import type { OnChange } from "@/lib/server/rooms/rooms";
import { inputToJson } from "@/lib/server/rooms/storedRoom";
import type { RoomClock } from "./clock";
import { advance, type HeldRoom, stateRowOf } from "./heldRoom";
import type { InputRow, RoomLog } from "./roomLog";

/** A snapshot is stored once in this many inputs. A server that loads the room replays only the inputs after it. */
const STATE_EVERY = 100;
/** Inputs are kept for this long, for browsers that reconnect from another server. */
const KEPT_MS = 10 * 60_000;

/** Maximum number of attempts that find no new input, for example because the room first had to be restored. */
const IDLE_TRIES_MAX = 5;

export interface WriterDeps {
  readonly log: RoomLog;
  readonly clock: RoomClock;
  readonly onChange: OnChange;
  follow(held: HeldRoom): Promise<void>;
}

/** Resolves to the room's next state once the input is stored, or to the room's refusal. */
export type Write = (held: HeldRoom, input: EntryInput) => Promise<Result<RoomEntry, Refusal>>;

export function createWriter({ log, clock, onChange, follow }: WriterDeps): Write {
  async function write(held: HeldRoom, input: EntryInput): Promise<Result<RoomEntry, Refusal>> {
    for (let idle = 0; idle < IDLE_TRIES_MAX; ) {
      const nowMs = await clock.fresh();
      const { entry, seq, atMs: beforeMs } = held;
      const [atMs, dateMs] = [Math.max(held.atMs, nowMs), Date.now()];
      const step = entryStep(entry, input, atMs, dateMs);
      if (step.refused === null) {
        if (step.entry === entry && step.events.length === 0) return ok(entry);
        const row = rowOf(entry.room.code, input, { seq: seq + 1, at_ms: atMs, date_ms: dateMs });
        if (await log.write(row, beforeMs)) {
          // Skip this if the input was already read back from the database before the write returned.
          if (held.seq === seq) {
            advance(held, step.entry, row);
            onChange(entry, step.entry, step.events);
          }
          if (row.seq % STATE_EVERY === 0) save({ entry: step.entry, seq: row.seq, atMs });
          return ok(step.entry);
        }
      }
      await follow(held);
      // A refusal is final only if this server's copy of the room was up to date.
      if (step.refused !== null && held.seq === seq && held.entry === entry) return err(step.refused);
      if (held.seq === seq) idle += 1;
    }
    throw new Unreachable(`The database accepts no writes for table ${held.entry.room.code}`);
  }

  /** A failure is ignored, because the next snapshot makes up for it. */
  function save(state: Pick<HeldRoom, "entry" | "seq" | "atMs">): void {
    log.save(stateRowOf(state), state.atMs - KEPT_MS).catch(() => undefined);
  }

  return (held, input) => held.inTurn(() => write(held, input));
}

function rowOf(room: RoomCode, input: EntryInput, place: Pick<InputRow, "seq" | "at_ms" | "date_ms">): InputRow {
  const { type: kind, ...content } = inputToJson(input) as EntryInput;
  const stream = input.type === "presence" ? (input.stream ?? null) : null;
  return { room, ...place, kind, stream, input: content };
}
