/**
 * `npm run gateway -- --room <code> --server <url>`: observes a table and serves it to programs over HTTP. It runs
 * until it is stopped, and resumes where it left off if restarted in the same folder.
 * The web server starts one gateway for all tables that are open to programs (extras/gateway/cli/keepGateway.ts). A
 * standalone gateway supervises a child process that does the work (extras/gateway/cli/superviseGateway.ts).
 */

import { setTimeout } from "node:timers/promises";
import { devnetFaults } from "@/extras/gateway/cli/devnetFaults";
import { readGatewayKey } from "@/extras/gateway/cli/gatewayKey";
import { takeLoans } from "@/extras/gateway/cli/loans";
import type { FromGateway, ToGateway } from "@/extras/gateway/cli/messages";
import { type Listening, superviseGateway } from "@/extras/gateway/cli/superviseGateway";
import type { Directory } from "@/extras/gateway/directory";
import { receiveLinks, SHARED_VARIABLE } from "@/extras/gateway/ethereum/sharedExecutor";
import type { Gateway, GatewayOptions } from "@/extras/gateway/gateway";
import { readSettings, type Settings } from "@/extras/gateway/settings";
import type { PeerAddresses } from "@/extras/headless/addresses";
import { awaitingSpace } from "@/extras/headless/cli/awaitSpace";
import { PEER_OPTIONS, readPeerAddresses } from "@/extras/headless/cli/peerOptions";
import { EARLIER_RUNS, isSupervisor, joinSupervisor } from "@/extras/headless/cli/supervise";
import { levelOf } from "@/extras/headless/cli/validator/levels";
import { lineOf } from "@/extras/headless/cli/validator/lines";
import { type HeadlessEvent, REFUSED } from "@/extras/headless/events";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { describeFileError } from "@/lib/base/fileError";
import { codeOf } from "@/lib/base/files/processes";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { type OptionSpec, optionRows, parseOptions } from "@/lib/cli/arguments";
import { EXIT_USAGE, giveUp, onUnread, runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { joinParent, type ParentLink } from "@/lib/cli/keepChild";
import { type Log, withLog } from "@/lib/cli/log";
import { PASSPHRASE_VARIABLES } from "@/lib/cli/passphrase";
import { exemptFromProxy } from "@/lib/cli/proxyAgent";
import { withVariable } from "@/lib/cli/shellHints";
import { onStopSignal, STOP_GRACE_MS } from "@/lib/cli/stopSignals";
import {
  ALLOW_UNKNOWN,
  NO_NETWORK_ID,
  passwordIn,
  readClientTable,
  readServer,
  TABLE_OPTIONS,
  type TableOptions,
} from "@/lib/cli/tableOptions";
import { createTimedCalls } from "@/lib/cli/timedCalls";
import { typed } from "@/lib/cli/tools";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { readVariables, variableRows } from "@/lib/server/settings/read";
import { GATEWAY, LOG, SERVER, SUPERVISE, WEBRTC } from "@/lib/server/settings/variables";

const OPTIONS = {
  room: {
    type: "text",
    what: "room code or link of the table (default: all tables served from this folder before)",
    default: "",
  },
  server: TABLE_OPTIONS.server,
  [ALLOW_UNKNOWN]: TABLE_OPTIONS[ALLOW_UNKNOWN],
  data: { type: "text", what: "folder for the archive and the observers' data", default: ".data/gateway" },
  key: { type: "text", what: "key file of a submitter, for tables that list their submitters", default: "" },
  ...PEER_OPTIONS,
} as const satisfies Record<string, OptionSpec>;

const TRIES = 10;
const RETRY_MS = 500;

const USAGE = helpText(
  "gateway",
  "[options]",
  [...optionRows(OPTIONS), ...variableRows(GATEWAY, LOG, SUPERVISE, WEBRTC), ...PASSPHRASE_VARIABLES],
  `Upper-case names are environment variables. Example:${withVariable("GATEWAY_PORT", 8081, typed("gateway", "--room 7QK4MZ2X"))}`,
);

/** All other events are logged at the level `debug`, because some of them occur many times a second. */
const TOLD: readonly HeadlessEvent["event"][] = [
  "joined",
  "sealed",
  "validators",
  "amended",
  "unsendable",
  "online",
  "offline",
  "snapshot",
  "snapshot-loaded",
  "certificates-resumed",
  "warning",
  "failed",
];

/** Timeout for the web server's list of tables, for which it may have to query its database. */
const LISTED_MS = 5_000;

interface CommandOptions {
  /** Null to serve all tables that were served from this folder before. */
  readonly table: TableOptions | null;
  readonly origin: string;
  readonly authorization?: string | undefined;
  readonly folder: string;
  readonly settings: Settings;
  readonly addresses: PeerAddresses;
  readonly warnings: readonly string[];
  /** Empty if the gateway has no key. */
  readonly keyFile: string;
}

const IS_OF_SERVER = process.send !== undefined && EARLIER_RUNS === null;

// Exit explicitly, because WebRTC's threads would keep the process alive.
process.exit(
  await runCommand({
    usage: USAGE,
    read: readOptions,
    run: withLog("gateway", start),
  }),
);

function readOptions(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = parseOptions(OPTIONS, args);
  if (!parsed.ok) return parsed;
  const { room, server, data: folder, key } = parsed.value;
  const table = room === "" ? null : readClientTable(parsed.value);
  if (table?.ok === false) return table;
  const origin = table === null ? readServer(server) : ok(table.value.origin);
  if (!origin.ok) return origin;
  const addresses = readPeerAddresses(parsed.value);
  if (!addresses.ok) return addresses;
  if (table === null && (addresses.value.listen !== undefined || addresses.value.peers?.length))
    return err("--listen, --advertise and --peer apply to one table, so they need --room");
  const warnings: string[] = [];
  const web = readVariables({ PORT: SERVER.PORT }, process.env);
  const settings = readSettings(process.env, web.ok ? web.value.PORT + 1 : 0, (sentence) => warnings.push(sentence));
  if (!settings.ok) return settings;
  if (!web.ok && !settings.value.isPortChosen) warnings.push(`${web.error}. The gateway takes a free port.`);
  if (settings.value.expireDays > 0 && !IS_OF_SERVER)
    warnings.push("GATEWAY_EXPIRE_DAYS has no effect on a standalone gateway.");
  const { authorization } = table?.value ?? passwordIn(server);
  return ok({
    table: table?.value ?? null,
    origin: origin.value,
    authorization,
    folder,
    keyFile: key || settings.value.keyFile,
    warnings,
    addresses: addresses.value,
    settings: settings.value,
  });
}

async function start(options: CommandOptions, log: Log): Promise<number> {
  // A parent process has already warned of the same settings.
  if (IS_OF_SERVER || EARLIER_RUNS !== null) return serve(options, log);
  for (const warning of options.warnings) console.warn(warning);
  const supervises = isSupervisor();
  if (!supervises.ok) return giveUp(supervises.error);
  return (supervises.value ? superviseGateway : serve)(options, log);
}

/** Resolves to the exit code. */
async function serve({ table, authorization, keyFile, ...options }: CommandOptions, log: Log): Promise<number> {
  const { ended, end } = untilEnd();
  const supervisor = EARLIER_RUNS === null ? null : joinSupervisor<Listening, never>(() => end(0));
  const server = IS_OF_SERVER ? joinParent<FromGateway, ToGateway>(() => end(0)) : null;
  const keys = await readGatewayKey(keyFile);
  if (!keys.ok) return giveUp(keys.error);
  const emit = (room: string, event: HeadlessEvent): void => {
    if (event.event === "block") (supervisor ?? server)?.progressed();
    const level = TOLD.includes(event.event) ? levelOf(event) : "debug";
    log(level, `${table === null ? `${room}: ` : ""}${lineOf(event)}`, { table: room, ...event });
    if (table?.networkId === null && event.event === "sealed" && !EARLIER_RUNS)
      log("warn", NO_NETWORK_ID, { table: room });
    if (table !== null && event.event === "failed" && REFUSED.includes(event.code)) end(1);
  };
  const directory = server && parentDirectory(server);
  // A proxy's refusal is not fatal after a restart, because the URL is then known to be correct.
  const onRefused = IS_OF_SERVER || EARLIER_RUNS ? undefined : (detail: string) => end(giveUp(`failed: ${detail}`));
  if (IS_OF_SERVER) exemptFromProxy(options.origin);
  const fetch = createServerFetch({ origin: options.origin, authorization, onRefused });
  // The web server may have been killed while this process was loading.
  if (IS_OF_SERVER && !process.connected) return 0;
  // Opening waits for as long as the database is down.
  const opening = open({
    ...options,
    identity: keys.value,
    fetch,
    directory,
    // Without --room, a table that fails does not end the gateway, which retries it.
    awaitSpace: table === null ? undefined : awaitingSpace(ended, (detail) => log("warn", detail)),
    validators: server === null ? undefined : devnetValidators(server),
    failing: server === null ? undefined : devnetFaults(server),
    emit,
    report: (error) => console.error(error),
  });
  const opened = await Promise.race([opening, ended]);
  if (typeof opened === "number") return opened;
  if (!opened.ok) return giveUp(opened.error);
  const gateway = opened.value;
  if (table !== null) {
    const added = await gateway.add(table.roomCode, identityOf(table));
    if (!added.ok) return giveUp(added.error);
  } else if ((await gateway.resume()) === 0 && !IS_OF_SERVER) {
    await gateway.close();
    console.error(`No table has been served from ${options.folder} before. Specify one with --room.`);
    return EXIT_USAGE;
  }
  if (server !== null) serveParent(server, gateway, options);
  else if (process.env.ROUNDTABLE_GATEWAY_ANNOUNCED === undefined)
    console.log(`The gateway is ready: ${gateway.url}${table === null ? "" : `/tables/${table.roomCode}`}`);
  log.started(`listens at ${gateway.url}`);
  void supervisor?.send({ port: gateway.port });
  const code = await ended;
  await gateway.close(STOP_GRACE_MS);
  return code;
}

function identityOf({ networkId, checkpoint }: TableOptions): LinkIdentity | null {
  return networkId === null ? null : { networkId, checkpoint };
}

type WebServer = ParentLink<FromGateway, ToGateway>;

/** Looks up tables by asking the web server that started this process. */
function parentDirectory(server: WebServer): Directory {
  const requests = createTimedCalls<Awaited<ReturnType<Directory>>>(LISTED_MS, null);
  server.onMessage((message) => {
    if (message.type === "listed") requests.settle(message.id, message.tables);
  });
  return (room) => requests.ask((id) => server.send({ type: "list", id, room }));
}

function devnetValidators(server: WebServer): GatewayOptions["validators"] {
  const [code, count] = process.env[SHARED_VARIABLE]?.split("/") ?? [];
  if (!code) return undefined;
  const { links, take } = receiveLinks(Number(count), (message) => void server.send({ type: "executor", message }));
  server.onMessage((said) => said.type === "executor" && take(said.message));
  return new Map([[code, links]]);
}

/** Serves the tables that the parent web server requests, and the connections that it lends. */
function serveParent(
  server: WebServer,
  gateway: Gateway,
  { origin, settings }: Pick<CommandOptions, "origin" | "settings">,
): void {
  const serveRoom = async (id: number, room: string): Promise<void> =>
    server.send({ type: "served", id, refusal: (await gateway.serve(room)) ?? null });
  server.onMessage((message) => void (message.type === "serve" && serveRoom(message.id, message.room)));
  takeLoans(server, gateway, origin, settings.frontPass ?? "");
  void server.send({ type: "ready", host: settings.host, port: gateway.port });
}

async function open(options: GatewayOptions, tries = TRIES): Promise<Result<Gateway, string>> {
  // Loaded here, so that a supervisor stays small.
  const { openGateway } = await import("@/extras/gateway/gateway");
  try {
    return ok(await openGateway(options));
  } catch (error) {
    const { settings } = options;
    // The web server's previous gateway may still have the folder or the port, so retry. Unless GATEWAY_PORT is set, fall back to any
    // free port, which is then reported to the web server.
    const mayRetry = tries > 0 || !settings.isPortChosen;
    if (IS_OF_SERVER && codeOf(error) === "EADDRINUSE" && settings.port !== 0 && mayRetry) {
      await setTimeout(RETRY_MS);
      return open(tries > 0 ? options : { ...options, settings: { ...settings, port: 0 } }, tries - 1);
    }
    if (IS_OF_SERVER && codeOf(error) === "blocked" && tries > 0)
      return setTimeout(RETRY_MS).then(() => open(options, tries - 1));
    return err(`The gateway cannot start: ${describeStartError(error, options)}`);
  }
}

function describeStartError(error: unknown, { settings: { host, port, databaseUrl }, folder }: GatewayOptions): string {
  if (codeOf(error) === "EADDRINUSE") return `port ${port} is already in use. Choose another with GATEWAY_PORT.`;
  if (codeOf(error) === "EADDRNOTAVAIL")
    return `${host} is not an address of this machine. Choose another with GATEWAY_HOST.`;
  if (error instanceof DatabaseFailure)
    return `${databaseUrl === undefined ? folder : "DATABASE_URL"}: ${error.message}`;
  const way = IS_OF_SERVER ? "" : " Choose another with --data.";
  if (codeOf(error) === "blocked") return `${messageOf(error)}${way}`;
  const isOfFile = error instanceof Error && "path" in error;
  return isOfFile
    ? `the folder ${folder} cannot be used: ${describeFileError(error)}.${way}`
    : describeFileError(error);
}

/** `ended` resolves on a signal, when the output is closed, or when `end` is called. */
function untilEnd(): { readonly ended: Promise<number>; readonly end: (code: number) => void } {
  let end = (_code: number): void => undefined;
  const ended = new Promise<number>((resolve) => {
    end = resolve;
  });
  onStopSignal(() => end(0));
  onUnread(() => end(0));
  return { ended, end: (code) => end(code) };
}
