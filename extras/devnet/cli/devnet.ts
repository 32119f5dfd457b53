/**
 * Runs a devnet in three processes: this one is the web server, one child is the gateway, and one child runs the
 * validators. The children start at the same time. Next.js is loaded when the first page is requested, because a
 * program needs no page.
 */

import { request as httpRequest, type IncomingMessage } from "node:http";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { evmParamsOf, settledParamsOf } from "@/extras/devnet/ethereum/ethereum";
import { chooseL1, l1UrlOf } from "@/extras/devnet/ethereum/layer1";
import { requestBlocks } from "@/extras/devnet/ethereum/regularBlocks";
import { type GatewayKeeper, keepGateway, type Launch, NO_RESPONSE } from "@/extras/gateway/cli/keepGateway";
import { SHARED_VARIABLE } from "@/extras/gateway/ethereum/sharedExecutor";
import { withoutSecrets } from "@/lib/base/address";
import { isLoopback } from "@/lib/base/loopback";
import { messageOf } from "@/lib/base/messageOf";
import { OWNED_VARIABLE } from "@/lib/base/owned";
import { err, ok, type Result } from "@/lib/base/result";
import { describeBlockedPort } from "@/lib/cli/blockedPorts";
import { giveUp, onUnread, print } from "@/lib/cli/command";
import type { Log } from "@/lib/cli/log";
import { type Listening, listen } from "@/lib/cli/server/listen";
import { buildIfStale, openPages, type Pages, serve } from "@/lib/cli/server/serve";
import { shellEnded } from "@/lib/cli/server/shell";
import { STOP_GRACE_MS } from "@/lib/cli/stopSignals";
import { parse } from "@/lib/network/signaling/fields";
import { CONTROL_PATH, createRoomSchema } from "@/lib/network/signaling/messages";
import { PRESETS, withSealing } from "@/lib/protocol/chain/params";
import type { Handle } from "@/lib/server/front/front";
import { RPC_ALIAS } from "@/lib/server/http/gatewayLink";
import type { Hub } from "@/lib/server/hub";
import { theHub } from "@/lib/server/instance";
import { createRoom } from "@/lib/server/rooms/create";
import { listTables } from "@/lib/server/rooms/listing";
import { listenStun } from "@/lib/server/stun/stunSocket";
import { type Announcement, announcementOf, announcementText, exposureWarning } from "./announcement";
import { createControl } from "./control";
import { type EarlyRequests, holdEarlyRequests } from "./earlyRequests";
import { type DevnetFolder, openDevnetFolder } from "./folder";
import { type FaultKeeper, keepFaults, SPARED_QUERY } from "./keepFaults";
import { keepValidators, type Validators } from "./keepValidators";
import type { KeptTable } from "./keptTable";
import { type CommandOptions, type Environment, readEnvironment } from "./options";
import { STEP_MS_MAX, until } from "./startWaits";

/** With `--json`, standard output has the announcement and nothing else. */
export const logOutputOf = ({ json }: CommandOptions): NodeJS.WriteStream => (json ? process.stderr : process.stdout);

/** Resolves to the exit code. */
export async function runDevnet(options: CommandOptions, log: Log, build = buildIfStale): Promise<number> {
  const environment = readEnvironment(process.env, options.host, options.port);
  if (!environment.ok) return giveUp(environment.error);
  const { hostname, port } = environment.value;
  if (options.evm && options.host === null && !isLoopback(hostname)) return giveUp(publicKeysOn(hostname));
  const blocked = describeBlockedPort(port);
  if (blocked !== null) return giveUp(blocked);
  const listening = await listen(hostname, port, "devnet", options.port !== null);
  if (!listening.ok) return giveUp(listening.error);
  const early = holdEarlyRequests(listening.value.server);
  try {
    if (!(await build(logOutputOf(options)))) return giveUp("The build failed.");
    const stopped = untilStopped(log);
    const folder = await openDevnetFolder(options);
    if (!folder.ok) return giveUp(folder.error);
    const devnet = {
      ...environment.value,
      wanted: options,
      listening: listening.value,
      folder: folder.value,
      early,
      stopped,
      log,
    };
    return await run(devnet).finally(folder.value.close);
  } finally {
    await early.close();
  }
}

const publicKeysOn = (hostname: string): string =>
  `Got HOSTNAME ${hostname}, but a devnet with --evm listens only on loopback, because the keys of its accounts are public. To listen there all the same, pass --host ${hostname}.`;

interface Devnet extends Environment {
  readonly wanted: CommandOptions;
  readonly listening: Listening;
  readonly folder: DevnetFolder;
  readonly early: EarlyRequests;
  /** Resolves to the exit code when the devnet is told to stop. */
  readonly stopped: Promise<number>;
  readonly log: Log;
}

type PlannedTable = Omit<KeptTable, "networkId">;

async function run(devnet: Devnet): Promise<number> {
  const { wanted: options, listening, folder, stunPort, stopped, values } = devnet;
  const { origin, hostname } = listening;
  if ((options.evm || folder.kept?.evm) && !isLoopback(hostname)) {
    if (options.host === null) return giveUp(publicKeysOn(hostname));
    devnet.log("warn", exposureWarning(listening, networkInterfaces()));
  }
  const l1 = await chooseL1(options, folder.kept);
  if (!l1.ok) return giveUp(l1.error);
  // No room files are needed: the validators restore their room from its signed genesis (P25).
  const folders = { lobbies: null, moments: join(folder.path, "moments") };
  const hub = theHub(null, folders, { port: listening.port, iceServers: ok(values.ICE_SERVERS ?? []) });
  hub.origins = devnet.settings.origins;
  const table = folder.kept === null ? await createTable(hub, options, l1.value, origin) : ok(folder.kept);
  if (!table.ok) return giveUp(table.error);
  hub.keptNetwork = folder.kept?.networkId;
  const stun = stunPort === null || options.isTcpOnly ? null : await listenStun(stunPort, hostname, false);
  if (stun?.ok) hub.stun = stun.value;
  if (stun?.ok === false) devnet.log("warn", stun.error);

  const { code, seats, secret, evm: hasEvm = false } = table.value;
  const output = logOutputOf(options);
  const directory = async (room: string) => listTables(await hub.rooms.find(room), hub.keptNetwork);
  const faults = keepFaults(
    options.faults,
    (order) => validators.ask(order),
    (now) => gateway.sendCondition(now),
  );
  const launch: Launch = {
    env: {
      ...devnet.gatewayEnv,
      L1_URL: options.l1?.url ?? "",
      ROUNDTABLE_WEBRTC: options.isTcpOnly ? "0" : "1",
      [SHARED_VARIABLE]: hasEvm ? `${code}/${seats}` : "",
    },
    output,
    faults,
    onExecutor: (message) => validators.fromExecutor(message),
  };
  const gateway = keepGateway(origin, join(folder.path, "gateway"), devnet.settings, directory, launch);
  hub.gateway = gateway;
  const ending = new AbortController();
  const served = refusalOf(gateway, code, ending.signal);
  const place = { origin, folder: folder.path, isTemporary: folder.isTemporary, gatewayPid: gateway.pid };
  const networkId = folder.kept?.networkId ?? null;
  const plan = { ...place, code, seats, hasEvm, networkId, isTcpOnly: options.isTcpOnly };
  const validators = keepValidators(plan, output, gateway.notifyExecutor);
  const stop = serve(listening, {
    hub,
    trustsProxy: values.TRUST_PROXY,
    pages: pagesOnDemand(listening),
    relaying: { isOn: values.RELAY },
    rpcTable: code,
    hasLongTimeouts: true,
    isPrivate: true,
    endpoints: new Map([[CONTROL_PATH, createControl(secret, faults)]]),
  });
  void served.then(devnet.early.openL1);
  try {
    const refused = served.then(async (refusal) =>
      refusal === undefined ? stopped : err(`The devnet cannot start: ${refusal}.`),
    );
    const ready = await Promise.race([stopped, refused, untilReady(devnet, table.value, validators)]);
    if (typeof ready === "number") return ready;
    if (!ready.ok) return giveUp(ready.error);
    if (options.blockMs > 0) requestBlocks(options.blockMs, validators, faults);
    return await whileReady(devnet, ready.value, faults, Promise.race([stopped, validators.failed.then(giveUp)]));
  } finally {
    ending.abort();
    // Pending transactions need the validators.
    if (STOP_GRACE_MS > 0) await gateway.end();
    // The children leave their room first, which needs the server.
    await Promise.all([devnet.early.close(), validators.end(), gateway.end()]);
    await stop();
  }
}

/** Starts the bridge, if there is one, and announces the devnet. @param ended resolves to the exit code */
async function whileReady(
  devnet: Devnet,
  table: KeptTable,
  faults: FaultKeeper,
  ended: Promise<number>,
): Promise<number> {
  const { origin } = devnet.listening;
  const rpc = l1UrlOf(devnet.wanted, origin);
  const bridge =
    table.l1 &&
    (await import("@/extras/devnet/ethereum/bridge")).startBridge(
      { l1: rpc, l2: origin + RPC_ALIAS + SPARED_QUERY },
      devnet.log,
    );
  try {
    const failed = (error: unknown) => giveUp(`The devnet cannot start its bridge. ${messageOf(error)}`);
    const portal = bridge && (await Promise.race([ended, bridge.ready]).catch(failed));
    if (typeof portal === "number") return portal;
    const l1 = table.l1 && portal && { rpc: withoutSecrets(rpc), chainId: table.l1.chainId, portal };
    const code = await Promise.race([ended, faults.start()]);
    if (typeof code === "number") return code;
    devnet.early.open();
    await announce(devnet, table, l1 && { l1 });
    devnet.log.started(`listens at ${origin}`);
    return await ended;
  } finally {
    await bridge?.close();
  }
}

/**
 * Empty blocks take most of a waiting devnet's CPU time. Both values exceed the preset's by 300 ms, so that a slow validator
 * has the same time for voting.
 */
const FEWER_EMPTY_BLOCKS = { roundMs: 1_300, idleMs: 550 };

async function createTable(
  hub: Hub,
  { seats, preset, evm, sealing, workPerSecond, ...wanted }: CommandOptions,
  l1: KeptTable["l1"],
  origin: string,
): Promise<Result<PlannedTable, string>> {
  const { sealedMax } = withSealing(PRESETS.live, seats);
  // anvil has the devnet's default chain ID too.
  const isTaken = wanted.chainId === l1?.chainId && !wanted.given.some(({ field }) => field === "chainId");
  const chainId = wanted.chainId + (isTaken ? 1 : 0);
  const chain = l1 ? settledParamsOf({ chainId, workPerSecond }, l1) : evm && evmParamsOf({ chainId, workPerSecond });
  const asked = parse(createRoomSchema, {
    name: "Devnet",
    seats,
    preset,
    api: true,
    params: { ...(preset === "fast" && FEWER_EMPTY_BLOCKS), ...chain, ...(sealing && { sealedMax }) },
  });
  const created = asked.ok ? await createRoom(hub, asked.value, origin) : asked;
  if (!created.ok) return err(`The table cannot be created: ${created.error.detail}.`);
  return ok({
    code: created.value.code,
    seats,
    preset,
    secret: created.value.starter,
    ...(evm && { evm, chainId, workPerSecond }),
    ...(l1 && { l1 }),
  });
}

function pagesOnDemand(listening: Listening): Handle {
  let pages: Promise<Pages> | undefined;
  return async (request, response) => {
    pages ??= openPages(listening);
    return (await pages).handle(request, response);
  };
}

/** Resolves when a block is final and the gateway serves the chain. */
async function untilReady(
  { folder, listening }: Devnet,
  planned: PlannedTable,
  validators: Validators,
): Promise<Result<KeptTable, string>> {
  const networkId = await validators.final;
  if (networkId === null) return err("The devnet cannot start, because its validators have ended.");
  const table = { ...planned, networkId };
  if (folder.kept === null) folder.keep(table);
  const { api, rpc } = announcementOf(listening.origin, table);
  const signal = AbortSignal.timeout(STEP_MS_MAX);
  async function isServed(): Promise<boolean> {
    if ((await probe(`${api}/blocks/1`, signal)) === null) return false;
    const call = { jsonrpc: "2.0", id: 1, method: "eth_blockNumber" };
    return rpc === undefined || "result" in JSON.parse((await probe(rpc, signal, call)) ?? "{}");
  }
  return until(`its gateway's first ${table.evm ? "Ethereum block" : "block"}`, isServed, signal).then(
    () => ok(table),
    (error) => err(`The devnet cannot start. ${messageOf(error)}`),
  );
}

/** Resolves to the reason if the gateway does not serve the table. A gateway that is only slow is asked again. */
async function refusalOf(gateway: GatewayKeeper, code: string, signal: AbortSignal): Promise<string | undefined> {
  const ask = async () => {
    const refusal = await gateway.serve(code);
    return refusal !== NO_RESPONSE && { refusal };
  };
  const { refusal } = await until("its gateway", ask, signal).catch(() => ({ refusal: NO_RESPONSE }));
  return refusal?.detail;
}

/** Resolves to the body; null unless the status is 200. Compiling the HTTP parser of `fetch` would delay the start. */
async function probe(url: string, signal: AbortSignal, call?: object): Promise<string | null> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { method: call ? "POST" : "GET", signal, agent: false };
    httpRequest(url + SPARED_QUERY, options, resolve)
      .on("error", reject)
      .end(call && JSON.stringify(call));
  });
  const body = await text(response);
  return response.statusCode === 200 ? body : null;
}

/** The announcement is the command's result and not part of its log, so LOG_LEVEL does not drop it. */
function announce(
  { wanted: options, listening, values }: Devnet,
  table: KeptTable,
  more?: Pick<Announcement, "l1">,
): Promise<boolean> {
  const announcement = { ...announcementOf(listening.origin, table), ...more };
  const isJson = options.json || values.LOG_FORMAT === "json";
  return print(`${isJson ? JSON.stringify(announcement) : announcementText(announcement, table, options.folder)}\n`);
}

/** The handlers stay installed, so that a second Ctrl+C does not interrupt the cleanup. */
const untilStopped = (log: Log): Promise<number> =>
  new Promise((resolve) => {
    let isStopping = false;
    function stop(code: number): void {
      isStopping = true;
      resolve(code);
    }
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => stop(0));
    onUnread(stop);
    void shellEnded().then(() => {
      // Ctrl+C ends npm's shell too, and a test stops its devnet in this way.
      if (!isStopping && process.env[OWNED_VARIABLE] === undefined)
        log("warn", "The devnet stops, because the process that started it has ended.");
      stop(0);
    });
  });
