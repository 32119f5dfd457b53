/**
 * `npm start`: builds the app if the build is missing or older than the sources, then serves it on PORT (3000) and
 * HOSTNAME (all interfaces) until it is stopped. Event streams stay open for hours, so stopping closes them forcibly.
 */

import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { hostname as machineName, networkInterfaces } from "node:os";
import { resolve } from "node:path";
import { setInterval } from "node:timers/promises";
import { ok } from "@/lib/base/result";
import { addressLines, parsePort } from "@/lib/cli/address";
import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { readOffers } from "@/lib/cli/build/offers";
import { runCommand } from "@/lib/cli/command";
import { isWebRtcInstalled, keepGateway } from "@/lib/cli/gateway/keepGateway";
import { helpText } from "@/lib/cli/help";
import { LOG_VARIABLES, type Log, withLog } from "@/lib/cli/log";
import { QUIET_ENV, ROOT, typed } from "@/lib/cli/tools";
import { readSettings, type Settings } from "@/lib/gateway/settings";
import { answerApi, isForApi } from "@/lib/network/server/front/api";
import { createFiles } from "@/lib/network/server/front/files";
import { createFront, FRONT_OPTIONS } from "@/lib/network/server/front/front";
import { offerPackages } from "@/lib/network/server/front/packages";
import { readHsts } from "@/lib/network/server/http/hsts";
import { isEveryInterface, listenAddress, originOfAddress } from "@/lib/network/server/http/reach";
import { routes, theHub } from "@/lib/network/server/instance";
import { listTables } from "@/lib/network/server/rooms/listing";
import { connectDatabase, type SharedDatabase } from "@/lib/network/server/shared/connect";
import { listenStun, readStunPort } from "@/lib/network/server/stun/stunSocket";
import { readIceServers } from "@/lib/network/signaling/ice";

/** The shell in which npm runs this process; undefined if npm did not start it. */
const SHELL_PID = process.env.npm_lifecycle_event === undefined ? undefined : process.ppid;
/** Short enough that the port is free by the time a user restarts the server by hand. */
const SHELL_CHECK_MS = 500;

const TYPED = typed("start");
const USAGE = helpText(
  "start",
  "",
  [
    ["PORT", "TCP port to listen on (0 to 65535; default 3000)"],
    ["HOSTNAME", "address to listen on (default: all interfaces)"],
    ["TRUST_PROXY", "set to 1 behind a proxy that sets X-Forwarded-For, -Host and -Proto"],
    ["HSTS", "value of the Strict-Transport-Security header (default: not sent)"],
    ["ICE_SERVERS", 'STUN and TURN servers as JSON: [{"urls":"turn:…","username":"…","credential":"…"}]'],
    ["DATABASE_URL", "postgres://… URL; servers that use the same database share their tables"],
    ["STUN_PORT", "UDP port of the built-in STUN server, which runs unless ICE_SERVERS is set (default 3478)"],
    ...LOG_VARIABLES,
  ],
  `These are environment variables. Example: PORT=8080 ${TYPED}\nThe variables listed by \`${typed("gateway", "--help")}\` also apply.`,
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
  const settings = readSettings(process.env, port.value + 1);
  if (!settings.ok) return giveUp(settings.error);
  const hostname = listenAddress(process.env.HOSTNAME, machineName());

  const server = createServer(FRONT_OPTIONS, answerNotYet);
  try {
    // Listens before building, so that a port that is in use is reported at once.
    server.listen(port.value, hostname);
    await once(server, "listening");
  } catch (failure) {
    return giveUp(listenFailure(failure as NodeJS.ErrnoException, hostname, port.value));
  }

  let database: SharedDatabase | null = null;
  try {
    database = await openDatabase(settings.value.databaseUrl);
  } catch (failure) {
    server.close();
    return giveUp(`DATABASE_URL: ${(failure as Error).message}`);
  }

  if (!isBundleFresh()) {
    console.log("The build is missing or older than the sources. Building now, which takes about a minute.");
    const code = await buildBundle();
    if (code !== 0) {
      server.close();
      await database?.close();
      return giveUp("The build failed.");
    }
  }
  await serve(server, {
    hostname,
    hsts: hsts.value,
    stunPort: stunPort.value,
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
  readonly hostname: string;
  readonly hsts: string | null;
  readonly stunPort: number | null;
  readonly settings: Settings;
  readonly database: SharedDatabase | null;
  readonly log: Log;
}

async function serve(server: Server, { hostname, hsts, stunPort, settings, database, log }: Served): Promise<void> {
  Object.assign(process.env, QUIET_ENV, { NODE_ENV: "production" });
  // Imported after NODE_ENV is set: Next and React choose their production code when they are loaded.
  const { default: next } = await import("next");
  const address = server.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  const app = next({ dev: false, dir: ROOT, hostname, port });
  await app.prepare();
  // The same hub as in Next's routes, which find it in this process's globals.
  const [hub, trustsProxy] = [theHub(database), process.env.TRUST_PROXY === "1"];
  const stun = stunPort === null ? null : await listenStun(stunPort, hostname, trustsProxy);
  if (stun?.ok) hub.stun = stun.value;
  // The folder includes the port, because servers started in the same folder on other ports have other tables.
  const gateway = isWebRtcInstalled()
    ? keepGateway(originHere(hostname, port), resolve(".data", "gateway", String(port)), settings, async (room) =>
        listTables(await hub.rooms.find(room)),
      )
    : null;
  hub.gateway = gateway;
  const files = createFiles(resolve(ROOT, ".next", "static"));
  const packages = offerPackages(readOffers(), (line) => console.error(line));
  const front = createFront(server, {
    hub,
    trustsProxy,
    hsts,
    answerFile: (request, response) => files(request, response) || packages(request, response),
  });
  const pages = app.getRequestHandler();
  const receive = front((request, response) =>
    isForApi(request.url ?? "") ? answerApi(routes, request, response) : pages(request, response),
  );
  server.off("request", answerNotYet);
  server.on("request", (request, response) => {
    // Next skips proxy.ts if this header contains the build's key, and the key of a published package is not secret.
    delete request.headers["x-prerender-revalidate"];
    void receive(request, response);
  });
  console.log(["Roundtable is ready:", ...addressLines(hostname, port, networkInterfaces())].join("\n"));
  if (stun?.ok === false) log("warn", stun.error);
  if (gateway === null)
    log("warn", "The HTTP API for programs is disabled because the package @roamhq/wrtc is not installed.");

  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM"), shellEnded()]);
  gateway?.end();
  server.close();
  server.closeAllConnections();
  await app.close();
}

/** The origin at which a process on the same machine reaches this server. */
function originHere(hostname: string, port: number): string {
  return originOfAddress(isEveryInterface(hostname) ? "127.0.0.1" : hostname, port);
}

/**
 * Resolves when npm's shell has exited. A killed shell does not kill its children, so the server would keep the port.
 */
async function shellEnded(signal?: AbortSignal): Promise<void> {
  if (SHELL_PID === undefined) return new Promise(() => {});
  for await (const _ of setInterval(SHELL_CHECK_MS, undefined, { ref: false, signal })) {
    if (process.ppid !== SHELL_PID) return;
  }
}

/** Until the build is ready, tells browsers to retry. */
function answerNotYet(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(503, { "content-type": "text/plain; charset=utf-8", refresh: "2", "retry-after": "2" });
  response.end("Roundtable is starting. This page reloads automatically.");
}

function listenFailure(failure: NodeJS.ErrnoException, hostname: string, port: number): string {
  if (failure.code === "EADDRINUSE")
    return `Port ${port} is already in use. Choose another: PORT=${port < 65_535 ? port + 1 : 3_000} ${TYPED}`;
  if (failure.code === "EACCES") return `This user is not permitted to listen on port ${port}. Try PORT=3000 ${TYPED}`;
  return `Cannot listen on ${originOfAddress(hostname, port)}: ${failure.message}`;
}

function giveUp(reason: string): number {
  console.error(reason);
  return 1;
}
