/** A signaling server in the test's process, which shares its rooms through a real database. */

import { connectDatabase } from "@/extras/postgres/rooms/connect";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { readIceServers } from "@/lib/network/signaling/ice";
import { createHub, type Hub, sweep } from "@/lib/server/hub";
import { createMoments } from "@/lib/server/moments/moments";
import { createRoutes } from "@/lib/server/routes";
import { type ApiClient, clientOf } from "./serverFixtures";

export interface SharedServer extends ApiClient {
  readonly hub: Hub;
  close(): Promise<void>;
}

export async function startSharedServer(url: string, complain: (what: string) => void): Promise<SharedServer> {
  const random = (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes));
  const database = await connectDatabase(url, "00000000", complain);
  const hub = createHub({
    now: () => performance.now(),
    dateMs: Date.now,
    random,
    checks: createSignalChecks(crypto.subtle),
    iceServers: readIceServers(undefined),
    openRooms: database.openRooms,
    remotes: database.remotes,
    relayNews: database.relayNews,
    moments: createMoments(database.moments, { now: () => performance.now(), dateMs: Date.now, random }),
  });
  const timer = setInterval(() => sweep(hub), 100);
  return {
    ...clientOf(createRoutes(() => hub)),
    hub,
    async close() {
      clearInterval(timer);
      await database.close();
    },
  };
}
