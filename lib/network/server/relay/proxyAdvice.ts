/** Notices the two ways in which a proxy can break the relay, and logs the remedy. */
import { fullBucket, takeToken } from "@/lib/base/tokenBucket";
import { createBuckets } from "@/lib/network/http/buckets";
import type { Hub } from "@/lib/network/server/hub";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";

const ANNOUNCEMENTS = { burst: 1, perSecond: 1 / 10, keysMax: 10_000 };
const WARNINGS = { burst: 1, perSecond: 1 / 600 };

// biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
const warn = (what: string): void => console.warn(what);

/** @param hasSockets whether a member of the room has a relay socket at this server */
export function createProxyAdvice({ boot, now, relayNews }: Hub, hasSockets: (room: RoomCode) => boolean) {
  const announcements = createBuckets(ANNOUNCEMENTS);
  const warnings = fullBucket();
  let hasWarnedOfUpgrade = false;

  relayNews?.listen((news) => {
    const [from, room = ""] = news.split(" ");
    if (from === boot || !hasSockets(room) || !takeToken(warnings, WARNINGS, now())) return;
    warn(
      `Members of room ${room} have relay sockets at different servers, so they cannot reach each other. Have the load balancer send all requests for /api/rooms/<code>/relay to one server per code: see "Scale out" in the manual.`,
    );
  });

  return {
    /** The peer's socket may still be opening. Only another server that has sockets of this room can tell the cause. */
    noRoute(room: RoomCode): void {
      if (relayNews !== undefined && announcements.take(room, 1, now()) === 0) relayNews.tell(`${boot} ${room}`);
    },
    /** The refusal of an ordinary request to the relay's path. */
    noUpgrade(): Refusal {
      const remedy = "A proxy in front of this server must pass on the headers Upgrade and Connection";
      if (!hasWarnedOfUpgrade)
        warn(
          `A request for the relay did not open a WebSocket. ${remedy}, or visitors without a direct path cannot connect: see "Deploy a server" in the manual.`,
        );
      hasWarnedOfUpgrade = true;
      return refuse("malformed", `got an ordinary request, want a WebSocket handshake. ${remedy}`);
    },
  };
}
