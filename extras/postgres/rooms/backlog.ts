/** Reads the dial messages that a browser has missed from the database. A browser ignores those that it gets twice. */

import type { ServerEvent } from "@/lib/network/signaling/events";
import type { RoomCode } from "@/lib/network/signaling/fields";
import type { EntryInput, RoomEntry, StreamKey } from "@/lib/server/rooms/entry";
import type { Listeners } from "@/lib/server/rooms/rooms";
import { UNUSED_MS } from "./attendance";
import type { RoomClock } from "./clock";
import type { RoomLog } from "./roomLog";

/**
 * How far to look back beyond a given time, because two servers may deliver simultaneous events in different orders.
 */
export const OVERLAP_MS = 10_000;

interface BacklogDeps {
  readonly log: RoomLog;
  readonly clock: RoomClock;
  readonly listeners: Listeners;
}

type Events = Promise<readonly ServerEvent[]>;

interface Backlog {
  /** The recent dial messages of a room, for all browsers on this server. */
  ofRoom(entry: RoomEntry): Events;
  /** The dial messages since `sinceMs` for a browser that connects. @param find brings a room up to date */
  ofStream(stream: StreamKey, sinceMs: number, find: (code: RoomCode) => Promise<RoomEntry | undefined>): Events;
}

export function createBacklog({ log, clock, listeners }: BacklogDeps): Backlog {
  /** The rooms that `ofStream` is finding. `ofRoom` leaves them out, or a large backlog would overflow the stream's buffer. */
  const connecting = new Map<StreamKey, readonly RoomCode[]>();
  return {
    ofRoom(entry) {
      const isWanted = (it: StreamKey) => listeners.isHere(it) && !connecting.get(it)?.includes(entry.room.code);
      return dialMessagesIn(log, [entry], isWanted, clock.now() - UNUSED_MS);
    },
    async ofStream(stream, sinceMs, find) {
      // Set before the query, so that a later attempt of the browser replaces this one.
      const codes: RoomCode[] = [];
      connecting.set(stream, codes);
      try {
        codes.push(...(await log.roomsOf(stream)));
        const entries = (await Promise.all(codes.map(find))).filter((entry) => entry !== undefined);
        return await dialMessagesIn(log, entries, (it) => it === stream, sinceMs);
      } finally {
        if (connecting.get(stream) === codes) connecting.delete(stream);
      }
    },
  };
}

async function dialMessagesIn(
  log: RoomLog,
  entries: readonly RoomEntry[],
  isWanted: (stream: StreamKey) => boolean,
  sinceMs: number,
): Events {
  const wanted = entries.filter(({ streams }) => Array.from(streams.values()).some(isWanted));
  if (wanted.length === 0) return [];
  const streamsIn = new Map(wanted.map(({ room, streams }) => [room.code, streams]));
  const rows = await log.since([...streamsIn.keys()], "envelopes", sinceMs - OVERLAP_MS);
  return rows.flatMap(({ room, input }) =>
    (input as Extract<EntryInput, { type: "envelopes" }>).envelopes.flatMap((dial) => {
      const stream = streamsIn.get(room)?.get(dial.to);
      return stream !== undefined && isWanted(stream) ? [{ type: "envelope", room, envelope: dial } as const] : [];
    }),
  );
}
