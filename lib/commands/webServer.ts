/** Runs the web server of `npm start` and `npm run dev`: reads its settings, starts its parts, and stops them in order. */

import { networkInterfaces } from "node:os";
import { dirname, resolve } from "node:path";
import { type GatewayFolder, takeGatewayFolder, takeRestoredChains } from "@/extras/gateway/cli/gatewayFolder";
import { readGatewayKey } from "@/extras/gateway/cli/gatewayKey";
import { keepGateway } from "@/extras/gateway/cli/keepGateway";
import { formatAddress } from "@/extras/headless/addresses";
import { connectDatabase } from "@/extras/postgres/rooms/connect";
import { describeFileError } from "@/lib/base/fileError";
import { removeTreeSync } from "@/lib/base/files/rename";
import { messageOf } from "@/lib/base/messageOf";
import { OWNED_FOLDER_VARIABLE } from "@/lib/base/owned";
import { ok } from "@/lib/base/result";
import { addressLines } from "@/lib/cli/address";
import { describeBlockedPort } from "@/lib/cli/blockedPorts";
import { giveUp } from "@/lib/cli/command";
import { requireVolume } from "@/lib/cli/dataFolder";
import { type Log, openLog } from "@/lib/cli/log";
import { readEnvFiles } from "@/lib/cli/server/envFiles";
import { type Listening, listen } from "@/lib/cli/server/listen";
import { buildIfStale, openPages, type Pages, serve } from "@/lib/cli/server/serve";
import { shellEnded } from "@/lib/cli/server/shell";
import { onStopSignal } from "@/lib/cli/stopSignals";
import { EVERY_INTERFACE } from "@/lib/server/http/reach";
import { FOLDERS, type SharedDatabase, theHub } from "@/lib/server/instance";
import { listTables } from "@/lib/server/rooms/listing";
import { moveRoomFiles } from "@/lib/server/rooms/roomFiles";
import type { Environment } from "@/lib/server/settings/read";
import { listenStun } from "@/lib/server/stun/stunSocket";
import { readServerSettings, type ServerSettings } from "./serverSettings";

type OpenPages = (listening: Listening) => Promise<Pages>;

const GATEWAY_ROOT = ".data/gateway";

/** Resolves to the exit code. @param openSources the development server's replacement for the build */
export async function runWebServer(flags: Environment, openSources?: OpenPages): Promise<number> {
  const files = readEnvFiles(process.env, openSources ? "development" : "production");
  if (!files.ok) return giveUp(files.error);
  const settings = readServerSettings(flags, files.value);
  if (!settings.ok) return giveUp(settings.error);
  // For the gateway's process, and for the readers of passphrases and of the variables of Postgres.
  Object.assign(process.env, settings.value.env);
  const log = openLog("server", settings.value.values, process.stdout);
  const { names, overridden } = files.value;
  if (names.length > 0) console.log(`Read settings from ${names.join(", ")}.`);
  if (overridden.length > 0) console.log(`The environment takes precedence for ${overridden.join(", ")}.`);
  for (const warning of settings.value.warnings) console.warn(warning);
  return start(settings.value, log, openSources);
}

async function start(settings: ServerSettings, log: Log, openSources?: OpenPages): Promise<number> {
  const { values } = settings;
  // The server opens its folders only when a visitor needs them, which is too late for a refusal.
  requireVolume(values.GATEWAY_DATA || GATEWAY_ROOT);
  if (values.DATABASE_URL === undefined) for (const folder of Object.values(FOLDERS)) requireVolume(folder);
  // The gateway reads the file again in its own process. This check reports a bad file before the server starts.
  const gatewayKey = await readGatewayKey(values.GATEWAY_KEY_FILE);
  if (!gatewayKey.ok) return giveUp(gatewayKey.error);

  const command = openSources ? "dev" : "start";
  // Listens before building, so that a port that is in use is reported at once.
  const listening = await listen(values.HOSTNAME ?? EVERY_INTERFACE, values.PORT, command, settings.hasPortFlag);
  if (!listening.ok) return giveUp(listening.error);
  const { server } = listening.value;
  // Behind a proxy, the pages work all the same.
  const blocked = describeBlockedPort(listening.value.port);
  if (blocked !== null) log("warn", blocked);

  let database: SharedDatabase | null = null;
  try {
    database = await openDatabase(values.DATABASE_URL);
  } catch (failure) {
    server.close();
    return giveUp(`DATABASE_URL: ${messageOf(failure)}`);
  }

  if (!openSources && !(await buildIfStale())) {
    server.close();
    await database?.close();
    return giveUp("The build failed.");
  }
  await serveUntilStopped(listening.value, settings, database, log, openSources ?? openPages);
  await database?.close();
  removeOwnedFolder();
  return 0;
}

/** A test's server deletes its working directory itself, because the test may have been killed. */
function removeOwnedFolder(): void {
  const owned = process.env[OWNED_FOLDER_VARIABLE];
  if (!owned) return;
  // Windows cannot remove the working directory.
  process.chdir(dirname(owned));
  removeTreeSync(owned);
}

/** Opens the database that this server shares with others; null without DATABASE_URL. Waits while it is down. */
async function openDatabase(url: string | undefined): Promise<SharedDatabase | null> {
  if (url === undefined) return null;
  const boot = Buffer.from(crypto.getRandomValues(new Uint8Array(4))).toString("hex");
  const waiting = new AbortController();
  // The wait has no timeout, so it must notice when npm is killed.
  shellEnded(waiting.signal).then(
    () => process.exit(1),
    () => undefined,
  );
  return connectDatabase(url, boot, (what) => console.warn(what)).finally(() => waiting.abort());
}

async function serveUntilStopped(
  listening: Listening,
  settings: ServerSettings,
  database: SharedDatabase | null,
  log: Log,
  open: OpenPages,
): Promise<void> {
  const { values, stunPort } = settings;
  const { HSTS: hsts, TRUST_PROXY: trustsProxy } = values;
  const { hostname, port, origin } = listening;
  // Before the hub reads the rooms' files.
  const folder = await gatewayFolder(values.GATEWAY_DATA, port, log);
  const pages = await open(listening);
  // The same hub as in Next's routes, which find it in this process's globals.
  const hub = theHub(database, FOLDERS, { port: values.PORT, iceServers: ok(values.ICE_SERVERS ?? []) });
  hub.origins = values.API_ORIGINS;
  const stun = stunPort === null ? null : await listenStun(stunPort, hostname, trustsProxy);
  if (stun?.ok) hub.stun = stun.value;
  const gateway = keepGateway(origin, folder.path, settings.gateway, async (room) =>
    listTables(await hub.rooms.find(room)),
  );
  hub.gateway = gateway;
  const { handle, hotReload } = pages;
  const stop = serve(listening, { hub, trustsProxy, hsts, relaying: { isOn: values.RELAY }, pages: handle, hotReload });
  console.log(["Roundtable is ready:", ...addressLines(hostname, port, networkInterfaces())].join("\n"));
  log.started(`listens at ${formatAddress({ host: hostname, port })}`);
  if (stun?.ok === false) log("warn", stun.error);

  await Promise.race([new Promise<void>(onStopSignal), shellEnded()]);
  await gateway.end();
  await stop();
  await pages.close();
  await folder.release();
}

/** The note beside the gateway's folder has the server's last port, so the rooms follow the server as that folder does. */
async function gatewayFolder(chosen: string, port: number, log: Log): Promise<GatewayFolder> {
  const warn = (text: string): void => log("warn", text);
  function moveRooms(lastPort: number): void {
    try {
      moveRoomFiles(FOLDERS.lobbies, lastPort, port);
    } catch (error) {
      warn(`The rooms of port ${lastPort} cannot be moved to port ${port}: ${describeFileError(error)}`);
    }
  }
  // The parent of a chosen folder may be read-only, so the lock and the note are inside the folder.
  if (chosen)
    return { ...(await takeGatewayFolder(resolve(chosen), port, () => undefined, moveRooms)), path: resolve(chosen) };
  const root = resolve(GATEWAY_ROOT);
  const folder = await takeGatewayFolder(root, port, warn, moveRooms);
  try {
    takeRestoredChains(root, folder.path);
  } catch (error) {
    warn(`A restored Ethereum chain cannot be moved to ${folder.path}: ${describeFileError(error)}`);
  }
  return folder;
}
