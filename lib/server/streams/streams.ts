/**
 * The event streams of the browsers that listen to this server, their limits, and the sessions whose events go to each.
 * A stream's id is 128 random bits made by its browser; a session is bound to the stream with which it joined.
 */

import { err, ok, type Result } from "@/lib/base/result";
import type { RoomCode, SessionId, StreamId } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { forStrangers } from "@/lib/server/http/strangers";
import { keyOf, type RoomEntry, type StreamKey } from "@/lib/server/rooms/entry";
import { createRing, type RingPool } from "./ring";
import { createStream, type Stream } from "./stream";

/** One per browser. An idle stream takes about 20 KiB, and the total size of all buffers is bounded (ring.ts). */
const STREAMS_MAX = 32_768;
/** Enough for a lecture hall behind one address. */
export const STREAMS_PER_ADDRESS_MAX = forStrangers(512);
/** A stream without a reader is deleted after this time. A browser that reconnects later starts with snapshots. */
export const STREAM_IDLE_MS = 45_000;
/**
 * Events are kept for between one and two times this long. A browser notices a dead connection after 45 seconds. A
 * browser that was away for longer than its events are kept, for example during sleep, starts with snapshots.
 */
export const EVENTS_KEPT_MS = 300_000;

export interface Streams {
  readonly byId: ReadonlyMap<StreamId, Stream>;
  get(key: StreamKey): Stream | undefined;
  /**
   * Returns the stream, creating it if necessary. Refuses with `server-full` or `rate-limited` if there are too many.
   */
  take(id: StreamId, address: string, nowMs: number): Result<Stream, Refusal>;
  /** Ends a stream; its browser opens it again. */
  drop(stream: Stream): void;
  /** The sessions bound to a stream, and their rooms. */
  sessionsOf(key: StreamKey): ReadonlyMap<SessionId, RoomCode>;
  /** Updates the bindings of sessions to streams after a room has changed. */
  rebind(before: RoomEntry | undefined, after: RoomEntry | undefined): void;
  /** Deletes streams that have had no reader for STREAM_IDLE_MS, and drops expired events. */
  sweep(nowMs: number): void;
}

const NOBODY: ReadonlyMap<SessionId, RoomCode> = new Map();

export function createStreams(): Streams {
  const byId = new Map<StreamId, Stream>();
  const byKey = new Map<StreamKey, Stream>();
  const sessions = new Map<StreamKey, Map<SessionId, RoomCode>>();
  const pool: RingPool = { chars: 0 };
  /** How many streams each address has. */
  const counts = new Map<string, number>();
  /** Greater than all event numbers of deleted streams, so that a stream made again with the same id repeats none. */
  let unusedSeq = 1;
  let agedMs = 0;

  function unbind(key: StreamKey, session: SessionId, room: RoomCode): void {
    const bound = sessions.get(key);
    // The session may have joined another room since.
    if (bound?.get(session) === room) bound.delete(session);
    if (bound?.size === 0) sessions.delete(key);
  }

  function drop({ id, key, address, ring }: Stream): void {
    unusedSeq = Math.max(unusedSeq, ring.nextSeq);
    ring.drop();
    byId.delete(id);
    byKey.delete(key);
    const left = (counts.get(address) ?? 1) - 1;
    if (left === 0) counts.delete(address);
    else counts.set(address, left);
  }

  return {
    byId,
    get: (key) => byKey.get(key),
    drop,
    take(id, address, nowMs) {
      const known = byId.get(id);
      if (known !== undefined) return ok(known);
      const here = counts.get(address) ?? 0;
      const full = fullness(byId.size, here);
      if (full !== undefined) return err(full);
      const stream = createStream({ id, key: keyOf(id), address, ring: createRing(unusedSeq, pool) }, nowMs);
      byId.set(id, stream);
      byKey.set(stream.key, stream);
      counts.set(address, here + 1);
      return ok(stream);
    },
    sessionsOf: (key) => sessions.get(key) ?? NOBODY,
    rebind(before, after) {
      if (before?.streams === after?.streams) return;
      if (before !== undefined)
        for (const [session, key] of before.streams)
          if (after?.streams.get(session) !== key) unbind(key, session, before.room.code);
      if (after !== undefined)
        for (const [session, key] of after.streams)
          if (before?.streams.get(session) !== key)
            sessions.set(key, (sessions.get(key) ?? new Map()).set(session, after.room.code));
    },
    sweep(nowMs) {
      for (const stream of byId.values())
        if (stream.reader === null && nowMs - stream.idleSinceMs >= STREAM_IDLE_MS) drop(stream);
      if (nowMs - agedMs < EVENTS_KEPT_MS) return;
      agedMs = nowMs;
      for (const { ring } of byId.values()) ring.age();
    },
  };
}

/** @param all the total number of streams @param here the number of streams of the client's address */
function fullness(all: number, here: number): Refusal | undefined {
  if (all >= STREAMS_MAX)
    return refuse("server-full", `the server has reached its limit of ${STREAMS_MAX} event streams`, {
      limit: STREAMS_MAX,
    });
  if (here < STREAMS_PER_ADDRESS_MAX) return undefined;
  return refuse("rate-limited", `this address has reached its limit of ${STREAMS_PER_ADDRESS_MAX} event streams`, {
    limit: STREAMS_PER_ADDRESS_MAX,
  });
}
