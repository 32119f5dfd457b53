/**
 * Persists the rooms of a single server across restarts, in one small file each. Members, seats and a draft in progress
 * are restored, so tabs continue when they reconnect.
 */

import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { writeAndFlushLater } from "@/lib/base/files/durable";
import { ignoreFolder } from "@/lib/base/files/gitIgnore";
import { removeFileSync, renameWithRetrySync } from "@/lib/base/files/rename";
import { err, ok, type Result } from "@/lib/base/result";
import {
  attemptField,
  networkField,
  parse,
  type RoomCode,
  roomField,
  starterField,
} from "@/lib/network/signaling/fields";
import { ROOM_IDLE_MS } from "@/lib/network/signaling/members";
import { createRoomSchema } from "@/lib/network/signaling/messages";
import { newRoom, type Room } from "@/lib/network/signaling/state";
import { type Params, PRESETS, validateParams } from "@/lib/protocol/chain/params";
import { newEntry, type RoomEntry } from "./entry";
import { entryFromJson, entryToJson } from "./storedRoom";

export interface RoomFiles {
  /** Reads the rooms that were stored by an earlier process. @param nowMs on the hub's clock */
  load(nowMs: number): readonly RoomEntry[];
  /** Stores a room or deletes its file. Call it after every change, before clients are notified. */
  keep(entry: RoomEntry, nowMs: number): void;
  forget(code: RoomCode): void;
}

/** The file of a room with members is rewritten at this interval, so that its age tells when the room was last in use. */
const RENEW_MS = 3_600_000;
/** The file name suffix for a table that has started. */
const STARTED = ".sealed";
const FILE = /^(\d+)-[0-9A-Z]{8}(\.sealed)?\.json$/;

/**
 * @param port this server's port: other servers on this machine have files of their own
 * @param complain called once if files can't be written, and for every file that is not valid
 */
export function createRoomFiles(folder: string, port: number, complain: (what: string) => void): RoomFiles {
  /** A summary of what each room's file contains. The file is rewritten only when the summary changes. */
  const written = new Map<RoomCode, string>();
  let hasFailed = false;
  const pathOf = (code: RoomCode, kind = "") => join(folder, `${port}-${code}${kind}.json`);

  function attempt(change: () => void): void {
    try {
      change();
    } catch (error) {
      if (!hasFailed) complain(`Tables will not survive a restart: ${String(error)}`);
      hasFailed = true;
    }
  }

  function write(path: string, content: unknown): void {
    if (mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined) ignoreFolder(folder);
    // Readable by its owner only: it contains the starter's secret.
    writeAndFlushLater(path, JSON.stringify(content), 0o600);
  }

  function forget(code: RoomCode): void {
    if (!written.delete(code)) return;
    attempt(() => {
      for (const kind of ["", STARTED]) removeFileSync(pathOf(code, kind));
    });
  }

  return {
    load(nowMs) {
      const entries = new Map<RoomCode, RoomEntry>();
      tighten(folder, 0o700);
      ignoreFolder(folder);
      // A started table may still have its lobby file. The started tables' files are read last, and win.
      for (const name of namesIn(folder).toSorted(
        (a, b) => Number(a.includes(STARTED)) - Number(b.includes(STARTED)),
      )) {
        const path = join(folder, name);
        const ageMs = Math.max(0, Date.now() - statSync(path).mtimeMs);
        if (ageMs >= ROOM_IDLE_MS) rmSync(path);
        if (ageMs >= ROOM_IDLE_MS || Number(FILE.exec(name)?.[1]) !== port) continue;
        tighten(path, 0o600);
        const entry = read(path, nowMs, ageMs);
        if (entry.ok) entries.set(entry.value.room.code, entry.value);
        else complain(`${path}: ${entry.error}`);
      }
      for (const [code, { room }] of entries) written.set(code, summaryOf(room));
      return [...entries.values()];
    },
    keep(entry, nowMs) {
      const { room } = entry;
      if (room.phase.type === "closed") return forget(room.code);
      const summary = summaryOf(room);
      if (written.get(room.code) === summary) return;
      written.set(room.code, summary);
      attempt(() => {
        const state = { nowMs, entry: entryToJson(entry) };
        const isStarted = room.phase.type === "sealed";
        // The table that had the room before may have been sealed (P36).
        if (room.isOwned && !isStarted) removeFileSync(pathOf(room.code, STARTED));
        write(pathOf(room.code, isStarted ? STARTED : ""), { version: 1, state });
        if (isStarted) removeFileSync(pathOf(room.code));
      });
    },
    forget,
  };
}

/** Renames the files of a server that has changed its port. A file that the new port already has is kept. */
export function moveRoomFiles(folder: string, fromPort: number, toPort: number): void {
  for (const name of namesIn(folder).filter((each) => each.startsWith(`${fromPort}-`))) {
    const path = join(folder, name.replace(/^\d+/, String(toPort)));
    if (!existsSync(path)) renameWithRetrySync(join(folder, name), path);
  }
}

const summaryOf = ({ attempt, revision, starting, hostSessions, aliveMs }: Room): string =>
  [attempt, revision, starting, hostSessions, Math.floor(aliveMs / RENEW_MS)].join(" ");

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => FILE.test(name));
  } catch {
    return []; // The folder does not exist until the first room is stored.
  }
}

type Stored = Partial<Record<"version" | "code" | "asked" | "starter" | "attempt" | "drafted" | "state", unknown>>;

function read(path: string, nowMs: number, ageMs: number): Result<RoomEntry, string> {
  const text = readFileSync(path, "utf8");
  try {
    const stored = JSON.parse(text) as Stored;
    if (stored.version !== 1) return err(`got version ${JSON.stringify(stored.version)}, want 1`);
    return stored.state === undefined ? readLobby(stored, nowMs - ageMs) : readState(stored.state, nowMs, ageMs);
  } catch {
    return err(`got ${text.length} characters that are not JSON`);
  }
}

/**
 * Members could not send anything while the server was down, so the downtime counts towards no member or draft timeout.
 */
function readState(state: unknown, nowMs: number, ageMs: number): Result<RoomEntry, string> {
  const { nowMs: storedMs, entry: json } = state as { readonly nowMs: number; readonly entry: unknown };
  const entry = entryFromJson(json);
  if (entry === undefined || !Number.isFinite(storedMs)) return err("got an invalid room state");
  const { room } = entry;
  const { phase } = room;
  const members = new Map(Array.from(room.members, ([session, member]) => [session, { ...member, seenMs: nowMs }]));
  const passedMs = nowMs - storedMs;
  return ok({
    ...entry,
    room: {
      ...room,
      members,
      aliveMs: members.size > 0 ? nowMs : nowMs - ageMs,
      phase: phase.type === "sealing" ? { ...phase, untilMs: phase.untilMs + passedMs } : phase,
    },
  });
}

/** Reads a file of release 0.1.0: a table that has not started, without its members. They rejoin with their seat keys. */
function readLobby(stored: Stored, aliveMs: number): Result<RoomEntry, string> {
  const code = parse(roomField, stored.code);
  const asked = parse(createRoomSchema, stored.asked);
  const starter = parse(starterField, stored.starter);
  const attempt = parse(attemptField, stored.attempt);
  const drafted = (Array.isArray(stored.drafted) ? stored.drafted : [null]).map((id) => parse(networkField, id));
  if (!code.ok) return err(code.error.detail);
  if (!asked.ok) return err(asked.error.detail);
  if (!starter.ok) return err(starter.error.detail);
  if (!attempt.ok) return err(attempt.error.detail);
  const { name = code.value, seats, params: given = {} } = asked.value;
  const params = { ...PRESETS.live, ...given } as Params;
  const error = validateParams(params, seats) ?? drafted.find((id) => !id.ok)?.error.detail;
  if (error !== undefined) return err(error);
  const room = newRoom({ code: code.value, name, params, seatsMax: seats }, aliveMs);
  const networks = drafted.flatMap((id) => (id.ok ? [id.value] : []));
  return ok(newEntry({ ...room, attempt: attempt.value, drafted: networks }, starter.value));
}

/** Restricts the permissions of a folder from an earlier release, or of files restored from a backup. */
function tighten(path: string, mode: number): void {
  try {
    chmodSync(path, mode);
  } catch {
    // The path does not exist yet, belongs to another user, or is on a file system without permissions.
  }
}
