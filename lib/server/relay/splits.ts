/**
 * Reunites a room whose sockets are at several servers. While a server restarts, the load balancer sends its rooms to another
 * server, and afterwards it sends only new sockets back. The newest socket shows the balancer's current choice, so the other
 * servers close their sockets of that room, and the clients reconnect. If they come straight back, although the other server
 * has not restarted, the balancer is at fault.
 */
import { remember } from "@/lib/base/recent";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { createBuckets } from "@/lib/server/http/buckets";
import type { Hub } from "@/lib/server/hub";

/** For each room. */
const ANNOUNCEMENTS = { burst: 1, perSecond: 1 / 10, keysMax: 10_000 };
/** A moved client reconnects within this time. A later socket can result from another outage. */
const RECONNECT_MS = 30_000;
/** Behind a faulty balancer, a move only interrupts the links that work, so the next one waits this long. */
const PAUSE_MS = 300_000;

export interface SplitsDeps {
  /** The age of the room's newest socket that the balancer has sent to this server; null if there is none. */
  newestAgeMs(room: RoomCode): number | null;
  /** Closes those sockets of the room. */
  move(room: RoomCode): void;
  onLastingSplit(room: RoomCode): void;
}

/** @returns a function to call when a packet has no route. Its receiver may be at another server, or still be connecting. */
export function watchSplits({ boot, now, relayNews }: Hub, deps: SplitsDeps): (room: RoomCode) => void {
  const announcements = createBuckets(ANNOUNCEMENTS);
  /** When a room was last moved to a server process. A restarted server has a new `boot`. */
  const moves = new Map<string, number>();

  function announce(room: RoomCode): void {
    if (relayNews === undefined || announcements.take(room, 1, now()) > 0) return;
    const ageMs = deps.newestAgeMs(room);
    if (ageMs !== null) relayNews.emit(`${boot} ${room} ${ageMs}`);
  }

  relayNews?.listen((news) => {
    const [from, room = "", theirAgeMs] = news.split(" ");
    const ourAgeMs = deps.newestAgeMs(room);
    if (from === boot || ourAgeMs === null) return;
    if (ourAgeMs < Number(theirAgeMs)) return announce(room);
    const key = `${room} ${from}`;
    const sinceMoveMs = now() - (moves.get(key) ?? Number.NEGATIVE_INFINITY);
    const cameBack = sinceMoveMs - ourAgeMs < RECONNECT_MS;
    if (cameBack && sinceMoveMs < PAUSE_MS) return deps.onLastingSplit(room);
    remember(moves, key, now(), ANNOUNCEMENTS.keysMax);
    deps.move(room);
  });
  return announce;
}
