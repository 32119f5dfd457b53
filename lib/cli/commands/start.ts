/**
 * `npm start`: builds the app if the build is missing or older than the sources, then serves it on PORT (3000) and
 * HOSTNAME (all interfaces) until it is stopped.
 */

import { once } from "node:events";
import { hostname as machineName, networkInterfaces } from "node:os";
import { resolve } from "node:path";
import { fileFault } from "@/lib/base/fileFault";
import { ok } from "@/lib/base/result";
import { addressLines, parsePort } from "@/lib/cli/address";
import { runCommand } from "@/lib/cli/command";
import { type GatewayFolder, takeGatewayFolder, takeRestoredChains } from "@/lib/cli/gateway/gatewayFolder";
import { readGatewayKey } from "@/lib/cli/gateway/gatewayKey";
import { keepGateway } from "@/lib/cli/gateway/keepGateway";
import { helpText } from "@/lib/cli/help";
import { LOG_VARIABLES, type Log, withLog } from "@/lib/cli/log";
import { readTcpOnly } from "@/lib/cli/peerOptions";
import { type Listening, listen } from "@/lib/cli/server/listen";
import { buildIfStale, openPages, serve } from "@/lib/cli/server/serve";
import { shellEnded } from "@/lib/cli/server/shell";
import { withVariable } from "@/lib/cli/shellHints";
import { typed } from "@/lib/cli/tools";
import { readSettings, type Settings } from "@/lib/gateway/settings";
import { readHsts } from "@/lib/network/http/hsts";
import { listenAddress } from "@/lib/network/http/reach";
import { FOLDERS, theHub } from "@/lib/network/server/instance";
import { RELAY_VARIABLE, readRelay } from "@/lib/network/server/relay/limits";
import { listTables } from "@/lib/network/server/rooms/listing";
import { moveRoomFiles } from "@/lib/network/server/rooms/roomFiles";
import { connectDatabase, type SharedDatabase } from "@/lib/network/server/shared/connect";
import { listenStun, readStunPort } from "@/lib/network/server/stun/stunSocket";
import { readIceServers } from "@/lib/network/signaling/ice";
import { formatAddress } from "@/lib/validator/headless/addresses";

const TYPED = typed("start");
const USAGE = helpText(
  "start",
  "",
  [
    ["PORT", "TCP port to listen on (0 to 65535; default 3000)"],
    ["HOSTNAME", "address to listen on (default: all interfaces)"],
    ["TRUST_PROXY", "set to 1 behind a proxy that sets X-Forwarded-For to the client's address"],
    ["HSTS", "value of the Strict-Transport-Security header (default: not sent)"],
    ["L1_URL", "JSON-RPC endpoint from which tabs read the Layer 1 (default: a practice L1)"],
    ["ICE_SERVERS", 'STUN and TURN servers as JSON: [{"urls":"turn:…","username":"…","credential":"…"}]'],
    ["DATABASE_URL", "postgres://… URL; servers that use the same database share their tables"],
    ["STUN_PORT", "UDP port of the built-in STUN server, which runs unless ICE_SERVERS is set (default 3478)"],
    RELAY_VARIABLE,
    ["GATEWAY_DATA", "data folder of the built-in gateway (default .data/gateway/server)"],
    ...LOG_VARIABLES,
  ],
  `These are environment variables. Example:${withVariable("PORT", 8080, TYPED)}\nThe variables listed by \`${typed("gateway", "--help")}\` also apply.`,
);

process.exitCode = await runCommand({ usage: USAGE, read: ok, run: withLog("server", start) });

/** Resolves to the exit code. */
async function start(args: readonly string[], log: Log): Promise<number> {
  if (args.length > 0) console.warn(`${USAGE}\n\nThis command takes no arguments. Ignoring: ${args.join(" ")}`);
  const port = parsePort(process.env.PORT);
  if (!port.ok) return giveUp(port.error);
  const iceServers = readIceServers(process.env.ICE_SERVERS);
  if (!iceServers.ok) return giveUp(iceServers.error.detail);
  const hsts = readHsts(process.env.HSTS);
  if (!hsts.ok) return giveUp(hsts.error);
  const stunPort = readStunPort(process.env.ICE_SERVERS, process.env.STUN_PORT);
  if (!stunPort.ok) return giveUp(stunPort.error);
  const relay = readRelay(process.env.RELAY);
  if (!relay.ok) return giveUp(relay.error);
  const settings = readSettings(process.env, port.value + 1);
  if (!settings.ok) return giveUp(settings.error);
  const tcpOnly = readTcpOnly(process.env);
  if (!tcpOnly.ok) return giveUp(tcpOnly.error);
  // The gateway reads the file again in its own process. This check reports a bad file before the server starts.
  const gatewayKey = await readGatewayKey();
  if (!gatewayKey.ok) return giveUp(gatewayKey.error);
  const hostname = listenAddress(process.env.HOSTNAME, machineName());

  // Listens before building, so that a port that is in use is reported at once.
  const listening = await listen(hostname, port.value, "start");
  if (!listening.ok) return giveUp(listening.error);
  const { server } = listening.value;

  let database: SharedDatabase | null = null;
  try {
    database = await openDatabase(settings.value.databaseUrl);
  } catch (failure) {
    server.close();
    return giveUp(`DATABASE_URL: ${(failure as Error).message}`);
  }

  if (!(await buildIfStale())) {
    server.close();
    await database?.close();
    return giveUp("The build failed.");
  }
  await serveUntilStopped(listening.value, {
    hsts: hsts.value,
    stunPort: stunPort.value,
    isRelayOn: relay.value,
    settings: settings.value,
    database,
    log,
  });
  await database?.close();
  return 0;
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

interface Served {
  readonly hsts: string | null;
  readonly stunPort: number | null;
  readonly isRelayOn: boolean;
  readonly settings: Settings;
  readonly database: SharedDatabase | null;
  readonly log: Log;
}

async function serveUntilStopped(listening: Listening, served: Served): Promise<void> {
  const { hsts, stunPort, settings, database, log } = served;
  const { hostname, port, origin } = listening;
  // Before the hub reads the rooms' files.
  const folder = await gatewayFolder(port, log);
  const pages = await openPages(listening);
  // The same hub as in Next's routes, which find it in this process's globals.
  const [hub, trustsProxy] = [theHub(database), process.env.TRUST_PROXY === "1"];
  const stun = stunPort === null ? null : await listenStun(stunPort, hostname, trustsProxy);
  if (stun?.ok) hub.stun = stun.value;
  const gateway = keepGateway(origin, folder.path, settings, async (room) => listTables(await hub.rooms.find(room)));
  hub.gateway = gateway;
  const stop = serve(listening, { hub, trustsProxy, hsts, relaying: { isOn: served.isRelayOn }, pages: pages.handle });
  console.log(["Roundtable is ready:", ...addressLines(hostname, port, networkInterfaces())].join("\n"));
  log.started(`listens at ${formatAddress({ host: hostname, port })}`);
  if (stun?.ok === false) log("warn", stun.error);

  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM"), shellEnded()]);
  const ended = gateway.end();
  stop();
  await Promise.all([pages.close(), ended]);
  await folder.release();
}

/** The note beside the gateway's folder has the server's last port, so the rooms follow the server as that folder does. */
async function gatewayFolder(port: number, log: Log): Promise<GatewayFolder> {
  const chosen = process.env.GATEWAY_DATA;
  const warn = (text: string): void => log("warn", text);
  function moveRooms(lastPort: number): void {
    try {
      moveRoomFiles(FOLDERS.lobbies, lastPort, port);
    } catch (fault) {
      warn(`The rooms of port ${lastPort} cannot be moved to port ${port}: ${fileFault(fault)}`);
    }
  }
  // The parent of a chosen folder may be read-only, so the lock and the note are inside the folder.
  if (chosen)
    return { ...(await takeGatewayFolder(resolve(chosen), port, () => undefined, moveRooms)), path: resolve(chosen) };
  const root = resolve(".data", "gateway");
  const folder = await takeGatewayFolder(root, port, warn, moveRooms);
  try {
    takeRestoredChains(root, folder.path);
  } catch (fault) {
    warn(`A restored Ethereum chain cannot be moved to ${folder.path}: ${fileFault(fault)}`);
  }
  return folder;
}

function giveUp(reason: string): number {
  console.error(reason);
  return 1;
}
