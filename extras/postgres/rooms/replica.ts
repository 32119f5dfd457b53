/**
 * The shared rooms that this server holds in memory, and how it applies what other servers have written. A failover or a
 * restore can take the database back in time, so every read also checks that the database still has the room's last input.
 */

import type { ServerEvent } from "@/lib/network/signaling/events";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { snapshotOf } from "@/lib/network/signaling/state";
import type { RoomEntry } from "@/lib/server/rooms/entry";
import type { OnChange } from "@/lib/server/rooms/rooms";
import type { RoomClock } from "./clock";
import { advance, type HeldRoom, heldRoomOf, replay, stateRowOf } from "./heldRoom";
import type { InputRow, RoomLog, Sequel } from "./roomLog";

/** A room is deleted after this long without an input. */
export const FORGET_MS = 48 * 3_600_000;

export interface ReplicaDeps {
  readonly log: RoomLog;
  readonly clock: RoomClock;
  readonly onChange: OnChange;
  /** The events of a room that browsers on this server have missed, because the server loaded the room's state instead of applying each input. */
  backlogOf(entry: RoomEntry): Promise<readonly ServerEvent[]>;
  /** Logs a message for the operator. */
  complain(what: string): void;
  /** Called if the database has lost inputs that this server has applied. */
  onLoss(what: string): void;
}

export interface Replica {
  readonly rooms: ReadonlyMap<RoomCode, HeldRoom>;
  /** This server's copy of the room. Loads the room from the database if there is no copy. */
  hold(code: RoomCode): Promise<HeldRoom | undefined>;
  /** The current state of the room. For `suffices` see Rooms. */
  find(code: RoomCode, suffices?: (entry: RoomEntry) => boolean): Promise<HeldRoom | undefined>;
  /** Reads and applies the room's new inputs. */
  follow(held: HeldRoom): Promise<void>;
  /** If the room is being loaded, waits for that, and then applies its new inputs. */
  followLoading(code: RoomCode): Promise<void>;
  forget(code: RoomCode): void;
}

interface State extends ReplicaDeps {
  readonly rooms: Map<RoomCode, HeldRoom>;
}

export function createReplica(deps: ReplicaDeps): Replica {
  const rooms = new Map<RoomCode, HeldRoom>();
  const state: State = { ...deps, rooms };
  const loading = new Map<RoomCode, Promise<HeldRoom | undefined>>();

  async function load(code: RoomCode): Promise<HeldRoom | undefined> {
    const held = await readRoom(state, code);
    if (held === undefined) return undefined;
    const backlog = await deps.backlogOf(held.entry);
    rooms.set(code, held);
    // The first call sends the snapshot.
    deps.onChange(undefined, held.entry, []);
    deps.onChange(held.entry, held.entry, backlog);
    return held;
  }

  async function hold(code: RoomCode): Promise<HeldRoom | undefined> {
    let held = rooms.get(code);
    if (held === undefined) {
      // Concurrent callers share one load.
      const started = loading.get(code) ?? load(code).finally(() => loading.delete(code));
      loading.set(code, started);
      held = await started;
    }
    if (held !== undefined) held.usedMs = deps.clock.now();
    return held;
  }

  return {
    rooms,
    hold,
    follow: (held) => follow(state, held),
    async find(code, suffices) {
      const isKnown = rooms.has(code);
      const held = await hold(code);
      if (held !== undefined && isKnown && !suffices?.(held.entry)) await follow(state, held);
      return held;
    },
    async followLoading(code) {
      const held = await loading.get(code);
      if (held !== undefined) await follow(state, held);
    },
    forget: (code) => forget(state, code),
  };
}

/** Loads the room's stored state, and replays the later inputs. */
async function readRoom({ log, clock, complain }: State, code: RoomCode): Promise<HeldRoom | undefined> {
  const stored = await log.load(code);
  const held = stored && heldRoomOf(stored, clock.now());
  if (stored !== undefined && held === undefined)
    complain(`Table ${code} was stored by another release and cannot be read.`);
  if (held === undefined) return undefined;
  for (const row of (await log.read({ room: code, seq: held.seq })).rows) replay(held, row);
  return held;
}

async function follow(state: State, held: HeldRoom): Promise<void> {
  const { entry, seq, atMs } = held;
  const { code } = entry.room;
  const sequel = await state.log.read({ room: code, seq });
  const relation = relationOf({ seq, atMs }, sequel);
  // A room that this server has removed or forgotten meanwhile is not written back.
  if (relation !== "continued" && state.rooms.get(code) !== held) return;
  if (relation === "lost") {
    if (state.clock.now() - atMs >= FORGET_MS) return forget(state, code);
    state.onLoss(`it lacks the latest changes of table ${code}, so this server restores them`);
    await state.log.restore(stateRowOf({ entry, seq, atMs }));
  }
  if (relation === "replaced") {
    const other = await readRoom(state, code);
    if (held.seq !== seq || held.atMs !== atMs) return follow(state, held);
    if (other !== undefined) return adopt(state, held, other);
  }
  for (const row of sequel.rows) {
    const before = held.entry;
    const step = replay(held, row);
    if (step === "unknown") return renew(state, held, row);
    if (step !== "applied") state.onChange(before, step.entry, step.events);
  }
}

/**
 * Compares the database with a room in memory. `continued`: the database has the room's last input, and perhaps later
 * ones. `lost`: its log ends before that input. `replaced`: it has a different input with that number, or a later state
 * without the inputs in between.
 */
function relationOf(
  { seq, atMs }: Pick<HeldRoom, "seq" | "atMs">,
  { state, atMs: inputMs, rows }: Sequel,
): "continued" | "lost" | "replaced" {
  if (state === undefined) return "lost";
  const storedMs = state.seq === seq ? state.at_ms : inputMs;
  if (state.seq > seq) return storedMs === atMs && rows[0]?.seq === seq + 1 ? "continued" : "replaced";
  if (storedMs === undefined) return "lost";
  return storedMs === atMs ? "continued" : "replaced";
}

/**
 * Recovers from an input that cannot be applied. Continues from the stored state if that is newer. Otherwise skips the
 * input, which another release wrote without a state, unless a concurrent caller has already moved past it.
 */
async function renew(state: State, held: HeldRoom, row: InputRow): Promise<void> {
  const stored = await state.log.load(row.room);
  const later = stored && heldRoomOf(stored, held.usedMs);
  if (later !== undefined && later.seq > held.seq) {
    await adopt(state, held, later);
  } else if (held.seq < row.seq) {
    state.complain(`Table ${row.room} has an input of the type ${row.kind}, which this release does not know.`);
    advance(held, held.entry, row);
  }
  return follow(state, held);
}

/** Replaces the room. The snapshot also resets the revision from which browsers accept the room's events. */
async function adopt({ onChange, backlogOf }: State, held: HeldRoom, { entry, seq, atMs }: HeldRoom): Promise<void> {
  const before = held.entry;
  advance(held, entry, { seq, at_ms: atMs });
  const snapshot = snapshotOf(entry.room, Date.now());
  onChange(before, entry, snapshot === undefined ? [] : [{ type: "snapshot", snapshot }]);
  const backlog = await backlogOf(entry);
  onChange(held.entry, held.entry, backlog);
}

function forget({ rooms, onChange }: State, code: RoomCode): void {
  const before = rooms.get(code)?.entry;
  rooms.delete(code);
  if (before !== undefined) onChange(before, undefined, []);
}
