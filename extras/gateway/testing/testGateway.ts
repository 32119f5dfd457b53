/**
 * Test support: the gateway's real interface and archive over a table of four running validators in this process. The
 * first of them stands for the observer.
 */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Archive, openArchive } from "@/extras/gateway/archive/archive";
import { createCapacity } from "@/extras/gateway/ethereum/capacity";
import { createMetrics } from "@/extras/gateway/metrics";
import type { Observer } from "@/extras/gateway/observer";
import type { AppDeps } from "@/extras/gateway/server/admission";
import { createLimits } from "@/extras/gateway/server/limits";
import { listen } from "@/extras/gateway/server/server";
import { readSettings } from "@/extras/gateway/settings";
import { createTable, type GatewayTable } from "@/extras/gateway/table";
import { QUICK } from "@/extras/postgres/testing/postgres";
import { removeTreeSync } from "@/lib/base/files/rename";
import { err } from "@/lib/base/result";
import { NodeError } from "@/lib/client/nodeError";
import type { TxId } from "@/lib/protocol/chain/ids";
import { AWAY_MS, DEDUP_WINDOW, type Params, UNBOUNDED_LOG_SIZE } from "@/lib/protocol/chain/params";
import type { TraceEvent } from "@/lib/trace/trace";
import { createTestNetwork, type TestHost, type TestNetwork } from "@/lib/validator/runtime/testing/testNetwork";
import { respondTo } from "@/lib/validator/worker/responses";
import { NO_LINK } from "./noLink";

/** A test may replace the global function with one that calls `ask`. */
const { fetch } = globalThis;

export interface TestGateway {
  readonly network: TestNetwork;
  readonly table: GatewayTable;
  readonly archive: Archive;
  /** Contains `archive.db`. */
  readonly folder: string;
  readonly warnings: readonly string[];
  /** Of its interface, to serve it with other limits too. */
  readonly deps: AppDeps;
  /** A request below `/api/v1`; a body makes it a POST: text and bytes as they are, all else as JSON. */
  ask(path: string, body?: unknown, headers?: Record<string, string>): Promise<Response>;
  /** Asks for the headers alone. */
  head(path: string): Promise<Response>;
  /** The response's JSON of a table's own path. @throws if it is a problem */
  emit<T>(path: string, body?: unknown): Promise<T>;
  /** Resolves when the archive has a transaction. */
  archived(id: string): Promise<void>;
  close(): Promise<void>;
}

const VERSION_3 = { maxLogSize: UNBOUNDED_LOG_SIZE, dedupWindow: DEDUP_WINDOW, awayMs: AWAY_MS };

/**
 * @param env as the operator sets it
 * @param params with `maxLogSize`, they also decide the genesis version, which is otherwise 3
 */
export async function startTestGateway(
  env: Readonly<Record<string, string>> = {},
  params: Partial<Params> = {},
): Promise<TestGateway> {
  const network = await createTestNetwork(4, "maxLogSize" in params ? params : { ...VERSION_3, ...params });
  const folder = mkdtempSync(join(tmpdir(), "roundtable-gateway-"));
  const warnings: string[] = [];
  const log = (line: string) => void warnings.push(`database: ${line}`);
  const archive = await openArchive(folder, env.DATABASE_URL, { log, timing: QUICK });
  const observer = observerOf(network, network.hosts[0] as TestHost);
  const room = network.signedGenesis.genesis.roomCode;
  const warn = (code: string, detail: string) => void warnings.push(`${code}: ${detail}`);
  const settings = readSettings(env, 3001);
  if (!settings.ok) throw new Error(settings.error);
  const evm = { folder, capacity: createCapacity(settings.value, false) };
  const table = createTable({
    room,
    evm,
    observer,
    archive,
    isShared: false,
    wasHalted: false,
    warn,
    hasSeat: () => false,
  });
  await network.until(() => table.archive !== null);
  const tables = {
    isStandalone: true,
    database: archive.status,
    all: () => [table],
    isDeserted: () => false,
    reach: async () => undefined,
  };
  // No time passes for them: what was spent does not come back.
  const limits = createLimits(settings.value, () => 0);
  const metrics = createMetrics(tables, () => limits.open, 0);
  metrics.watch(table);
  const report = (error: Error) => void warnings.push(String(error.stack));
  const deps = { tables, folder, settings: settings.value, limits, metrics, report };
  const server = await listen({ ...deps, settings: { ...deps.settings, host: "127.0.0.1", port: 0 } });
  const urlOf = (path: string): string => `${path === "/metrics" ? new URL(server.url).origin : server.url}${path}`;
  const gateway: TestGateway = {
    network,
    table,
    archive,
    folder,
    warnings,
    deps,
    async ask(path, body, headers = {}) {
      const isRaw = typeof body === "string" || body instanceof Uint8Array;
      const init = body === undefined ? {} : { method: "POST", body: isRaw ? body : JSON.stringify(body) };
      return fetch(urlOf(path), { ...(init as RequestInit), headers });
    },
    head: (path) => fetch(urlOf(path), { method: "HEAD" }),
    async emit(path, body) {
      const response = await gateway.ask(`/tables/${room}${path}`, body);
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    async archived(id) {
      // A block that comes while this looks is followed by others.
      while ((await table.archive?.find(id as TxId)) === null)
        await new Promise<void>((next) => {
          const stop = table.grown.add(() => {
            stop();
            next();
          });
        });
    },
    async close() {
      server.close();
      await table.close();
      network.stop();
      await archive.close();
      removeTreeSync(folder);
    },
  };
  return gateway;
}

const NO_FAULTS = { inject: () => err({ code: "no-seat", detail: "" } as const), heal: () => 0 };

function observerOf({ signedGenesis }: TestNetwork, host: TestHost): Observer {
  const { tracer } = host;
  const handlers: ((event: TraceEvent) => void)[] = [];
  tracer.onEvent = (event) => {
    for (const handle of handlers) handle(event);
  };
  return {
    status: () => {
      throw new Error("a validator without a session has no status");
    },
    view: () => tracer.view,
    on(type, handler) {
      handlers.push((event) => (event.type === type ? handler(event as Parameters<typeof handler>[0]) : undefined));
      return () => undefined;
    },
    async ask(question) {
      const response = await respondTo(question, { runner: host.runner, tracer, injector: NO_FAULTS });
      if (response.type === "error") throw new NodeError(response.code, response.detail);
      return response as never;
    },
    link: NO_LINK,
    isInRoom: () => true,
    isRunning: () => true,
    error: () => null,
    isDurable: () => true,
    isTurnedAway: () => false,
    isInWrongRoom: () => false,
    onRefusal: () => () => undefined,
    onGenesis: (run) => queueMicrotask(() => run(signedGenesis)),
    close: async () => undefined,
  };
}
