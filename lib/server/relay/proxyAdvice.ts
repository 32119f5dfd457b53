/** Notices the ways in which a proxy can break the relay, and logs the remedy. */

import type { RoomCode } from "@/lib/network/signaling/fields";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { createBuckets } from "@/lib/server/http/buckets";

/** For each kind of warning. */
const WARNINGS = { burst: 1, perSecond: 1 / 600, keysMax: 3 };
const PASS_UPGRADE = "A proxy in front of this server must pass on the headers Upgrade and Connection";
const OTHERWISE = 'or visitors without a direct path cannot connect: see "Deploy a server" in the manual.';

export function createProxyAdvice(now: () => number) {
  const warnings = createBuckets(WARNINGS);
  function warn(kind: string, what: string): void {
    // biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
    if (warnings.take(kind, 1, now()) === 0) console.warn(what);
  }
  return {
    /** The refusal of an ordinary request to the relay's path. */
    noUpgrade(): Refusal {
      warn("upgrade", `A request for the relay did not open a WebSocket. ${PASS_UPGRADE}, ${OTHERWISE}`);
      return refuse("malformed", `got an ordinary request, want a WebSocket handshake. ${PASS_UPGRADE}`);
    },
    /** Call this function if a session that was allowed to join opens its socket from a foreign origin. */
    foreignOrigin: (): void =>
      warn(
        "origin",
        `The relay refused a member of a room as cross-site. A proxy in front of this server must set X-Forwarded-Host to the public host and port, ${OTHERWISE}`,
      ),
    split: (room: RoomCode): void =>
      warn(
        "split",
        `Members of room ${room} have relay sockets at different servers, so they cannot reach each other. Have the load balancer send all requests for /api/rooms/<code>/relay to one server per code: see "Scale out" in the manual.`,
      ),
  };
}
