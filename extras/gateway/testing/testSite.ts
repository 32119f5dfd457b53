/**
 * Test support: a web server, its gateways and headless validators, all real and in this process, talking over loopback.
 * Only the channel between server and gateway is a function call instead of IPC.
 */

import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Gateway, openGateway } from "@/extras/gateway/gateway";
import { readSettings } from "@/extras/gateway/settings";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { readIceServers } from "@/lib/network/signaling/ice";
import type { Params } from "@/lib/protocol/chain/params";
import { serveApi } from "@/lib/server/front/api";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createHub, type Hub, sweep } from "@/lib/server/hub";
import { listTables } from "@/lib/server/rooms/listing";
import { createRoutes } from "@/lib/server/routes";
import type { Environment } from "@/lib/server/settings/read";
import { type ApiClient, clientOf } from "@/lib/server/testing/serverFixtures";

export interface TestSite {
  /** Holds the folders of gateways and validators, by their names. */
  readonly home: string;
  /** The web server's origin. */
  readonly origin: string;
  readonly server: ApiClient;
  /** Starts a gateway. The server tells the one named `gateway` of new tables and validators. */
  gateway(name?: string, databaseUrl?: string, env?: Environment): Promise<SiteGateway>;
  /** Creates a table of one seat, open to programs unless `about` says otherwise. Resolves to its code. */
  room(about?: Readonly<Record<string, unknown>> & { readonly params?: object }): Promise<string>;
  /** The rooms that the server has at present. */
  rooms(): Hub["rooms"];
  /** Starts a validator; the same name takes the same seat again. */
  validator(code: string, name?: string): Promise<Headless>;
  /** The server restarts without any of its rooms. */
  loseRooms(): void;
  /** The web server stops for good. Gateways and validators keep running. */
  stopServer(): void;
  close(): Promise<void>;
}

export interface SiteGateway {
  readonly url: string;
  /** Warnings and failures, as `table code`. */
  readonly log: readonly string[];
  /** A request below `/api/v1`; a body makes it a POST. The HTTP status is added to the response's JSON as `http`. */
  ask(path: string, body?: object): Promise<Readonly<Record<string, unknown>>>;
  metrics(): Promise<string>;
  close(): Promise<void>;
}

const newHub = (): Hub =>
  createHub({
    now: () => performance.now(),
    dateMs: Date.now,
    random: (bytes) => crypto.getRandomValues(new Uint8Array(bytes)),
    checks: createSignalChecks(crypto.subtle),
    iceServers: readIceServers("[]"),
  });

/** @param pace parameters that replace those of the preset `fast` in each new table */
export async function startSite(pace: Partial<Params> = {}): Promise<TestSite> {
  const home = mkdtempSync(join(tmpdir(), "roundtable-site-"));
  const running = new Set<{ close(): Promise<void> }>();
  let [hub, told] = [newHub(), null as Gateway | null];
  const door = { place: null, knows: () => false, serve: async (room: string) => told?.serve(room) };
  hub.gateway = door;
  const routes = createRoutes(() => hub);
  const web = createServer(FRONT_OPTIONS).listen(0, "127.0.0.1");
  const receive = createFront(web, { hub, trustsProxy: false })((asked, response) => serveApi(routes, asked, response));
  web.on("request", (request, response) => void receive(request, response));
  await once(web, "listening");
  const origin = `http://127.0.0.1:${(web.address() as AddressInfo).port}`;
  const sweeping = setInterval(() => sweep(hub), 1_000);
  const server = clientOf(routes);

  function track<T extends { close(): Promise<void> }>(part: T): T {
    running.add(part);
    return { ...part, close: async () => (running.delete(part) ? part.close() : undefined) };
  }

  return {
    home,
    origin,
    server,
    async gateway(name = "gateway", databaseUrl = undefined, env = {}) {
      const [gateway, client] = await startGateway(origin, join(home, name), () => hub, {
        ...env,
        DATABASE_URL: databaseUrl,
      });
      if (name === "gateway") told = gateway;
      return track(client);
    },
    async room({ params, ...about } = {}) {
      return (await server.room({ seats: 1, preset: "fast", api: true, ...about, params: { ...pace, ...params } }))
        .code;
    },
    rooms: () => hub.rooms,
    async validator(roomCode, name = roomCode) {
      const folder = join(home, name);
      const opened = await openHeadless({ roomCode, networkId: null, origin, folder, name: "node", watch: false });
      if (!opened.ok) throw new Error(opened.error);
      await opened.value.session.start();
      return track(opened.value);
    },
    loseRooms() {
      hub = newHub();
      hub.gateway = door;
      web.closeAllConnections();
    },
    stopServer: () => web.close().closeAllConnections(),
    async close() {
      await Promise.all(Array.from(running, (part) => part.close()));
      clearInterval(sweeping);
      web.close().closeAllConnections();
      rmSync(home, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

async function startGateway(
  origin: string,
  folder: string,
  hubOf: () => Hub,
  env: Environment,
): Promise<readonly [Gateway, SiteGateway]> {
  const settings = readSettings({ GATEWAY_PORT: "0", ...env }, 0);
  if (!settings.ok) throw new Error(settings.error);
  const log: string[] = [];
  const gateway = await openGateway({
    origin,
    folder,
    settings: settings.value,
    directory: async (room) => listTables(await hubOf().rooms.find(room)),
    emit: (room, event) => void ("code" in event && "detail" in event && log.push(`${room} ${event.code}`)),
    report: (error) => void log.push(String(error.stack)),
  });
  await gateway.resume();
  async function ask(path: string, body?: object) {
    const init = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
    const response = await fetch(`${gateway.url}${path}`, init);
    return { ...((await response.json()) as object), http: response.status };
  }
  const metrics = async () => (await fetch(new URL("/metrics", gateway.url))).text();
  return [gateway, { url: gateway.url, log, ask, metrics, close: gateway.close }];
}
