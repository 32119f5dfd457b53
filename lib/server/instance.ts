/**
 * This process's hub, created on the first request. Next bundles each route separately, which duplicates modules. There
 * must be only one hub, so it is stored on `globalThis`.
 */
import { resolve } from "node:path";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { readIceServers } from "@/lib/network/signaling/ice";
import { momentFiles } from "@/lib/server/moments/momentFiles";
import { createMoments, type MomentStore } from "@/lib/server/moments/moments";
import { createRoomFiles } from "@/lib/server/rooms/roomFiles";
import type { Listeners, OnChange, Rooms } from "@/lib/server/rooms/rooms";
import { createHub, type DatabaseReport, type Hub, type RelayNews, sweep } from "./hub";
import type { Remotes } from "./remotes";
import { createRoutes } from "./routes";

const SWEEP_MS = 1_000;
const SWEEP_MOMENTS_MS = 3_600_000;

/** The signaling API, which app/api exports. */
export const routes = createRoutes(theHub);

declare global {
  var roundtableHub: Hub | undefined;
}

/**
 * Also used by the front of the server, which runs in this process but outside Next's bundles. Only the
 * arguments of the first call are used.
 * @param shared the database that several servers share
 */
export function theHub(
  shared: SharedDatabase | null = null,
  folders: ServerFolders = FOLDERS,
  settings?: HubSettings,
): Hub {
  globalThis.roundtableHub ??= startHub(shared, folders, settings ?? settingsUnderNext());
  return globalThis.roundtableHub;
}

/** The rooms and moments that several servers share. `start` passes them in. */
export interface SharedDatabase {
  openRooms(onChange: OnChange, listeners: Listeners): Rooms;
  readonly moments: MomentStore;
  readonly remotes: Remotes;
  readonly relayNews: RelayNews;
  readonly status: DatabaseReport;
  close(): Promise<void>;
}

interface HubSettings {
  readonly port: number;
  readonly iceServers: ReturnType<typeof readIceServers>;
}

/** Under `next dev` or `next start`, no command has read the settings. */
const settingsUnderNext = (): HubSettings => ({
  port: Number(process.env.PORT || 3000),
  iceServers: readIceServers(process.env.ICE_SERVERS),
});

/** Where a server keeps its data. */
export interface ServerFolders {
  /** Null to keep rooms in memory only. */
  readonly lobbies: string | null;
  readonly moments: string;
}

/** Next to the folders of headless validators. */
export const FOLDERS = { lobbies: resolve(".data", "lobbies"), moments: resolve(".data", "moments") };

function startHub(shared: SharedDatabase | null, folders: ServerFolders, { port, iceServers }: HubSettings): Hub {
  const clock = {
    now: () => performance.now(),
    dateMs: Date.now,
    random: (bytes: number) => crypto.getRandomValues(new Uint8Array(bytes)),
  };
  const moments = createMoments(shared?.moments ?? momentFiles(folders.moments), clock);
  // If the store fails, the next sweep makes up for this one.
  const sweepMoments = (): void => void moments.sweep().catch(() => undefined);
  sweepMoments();
  // biome-ignore lint/suspicious/noConsole: the command directs the console to its log (lib/cli/log.ts).
  const warn = (what: string): void => console.warn(what);
  const hub = createHub({
    ...clock,
    ...(shared === null
      ? {}
      : { openRooms: shared.openRooms, remotes: shared.remotes, relayNews: shared.relayNews, database: shared.status }),
    moments,
    checks: createSignalChecks(crypto.subtle),
    iceServers,
    ...(folders.lobbies === null ? {} : { roomFiles: createRoomFiles(folders.lobbies, port, warn) }),
  });
  // The timers must not keep a stopping process alive.
  setInterval(() => sweep(hub), SWEEP_MS).unref();
  setInterval(sweepMoments, SWEEP_MOMENTS_MS).unref();
  return hub;
}
