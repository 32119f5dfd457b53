/** A gateway: the archive, the tables that it serves (catalog.ts), and the HTTP server that answers for them. */

import { accessSync, constants, existsSync, rmdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { PRACTICE_L1 } from "@/extras/bridge/format/view";
import type { PeerAddresses } from "@/extras/headless/addresses";
import type { HeadlessEvent } from "@/extras/headless/events";
import { guardOf, holdGuard } from "@/extras/headless/fileLock";
import type { KeyPair } from "@/extras/headless/keys/keyFile";
import { createServerFetch, type ServerFetch } from "@/extras/headless/serverFetch";
import { makeDataFolder } from "@/lib/cli/dataFolder";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { StorageError } from "@/lib/validator/storage/store";
import { ARCHIVE_FILE, type Archive, openArchive, openFormerArchive } from "./archive/archive";
import { createAttendance, OBSERVERS_MAX } from "./attendance";
import { type Catalog, type CatalogDeps, createCatalog } from "./catalog";
import { type DeletionDeps, followDeletions, readDeleted } from "./deletion";
import type { Failing } from "./devnet/failing";
import { type Directory, directoryAt } from "./directory";
import { createCapacity } from "./ethereum/capacity";
import { createL1Service } from "./ethereum/l1/service";
import { createExpiry, EXPIRY_CHECK_MS, type ExpiryDeps } from "./expiry";
import { createMetrics } from "./metrics";
import { openObserverSession } from "./observerSession";
import { createLimits } from "./server/limits";
import { type GatewayServer, listen } from "./server/server";
import { createStandby } from "./server/standby";
import type { Settings } from "./settings";
import { stopServing } from "./stopping";
import { tablesIn } from "./tableFolder";

export interface GatewayOptions extends Pick<CatalogDeps, "validators"> {
  /** The signaling server's origin, without a slash at the end. */
  readonly origin: string;
  /** For requests to that server (extras/headless/serverFetch.ts). */
  readonly fetch?: ServerFetch;
  /** For the archive and the observers; made if it is missing. */
  readonly folder: string;
  /**
   * The rooms of the web server that has started this gateway; null for a standalone gateway. A web server gives its
   * gateway a folder of its own, which is deleted if the gateway closes without any table.
   */
  readonly directory: Directory | null;
  readonly settings: Settings;
  /** For the observer of a gateway that serves a single table. */
  readonly addresses?: PeerAddresses;
  /** The key with which the observers submit to tables that have `submitters` (P19). */
  readonly identity?: KeyPair | undefined;
  /** Lets an observer wait for disk space instead of failing. It must resolve to false before the gateway is closed. */
  readonly awaitSpace?: (() => Promise<boolean>) | undefined;
  /** Only on a devnet. */
  readonly failing?: Failing | undefined;
  /** What happens at a table. */
  readonly emit: (room: string, event: HeadlessEvent) => void;
  /** A fault of the server itself while it answered. */
  readonly report: (error: Error) => void;
}

export interface Gateway extends Pick<Catalog, "add" | "resume"> {
  /** Where its interface is, e.g. `http://127.0.0.1:3001/api/v1`. */
  readonly url: string;
  readonly port: number;
  /** Serves a connection that the web server lends. */
  readonly borrow: GatewayServer["borrow"];
  /** The web server has created a room, or a validator has joined one. Resolves to a refusal if no observer is left. */
  serve(room: string): Promise<Refusal | undefined>;
  /** Answers all open requests. @param graceMs how long pending transactions may take to become final. Default: 0. */
  close(graceMs?: number): Promise<void>;
}

/** How often tables without an observer are checked for validators. */
const POLL_MS = 10_000;

const FULL = refuse("server-full", `the gateway already serves its maximum of ${OBSERVERS_MAX} running tables`, {
  limit: OBSERVERS_MAX,
});

/** @throws where the folder or the port can't be used */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  const folder = resolve(options.folder);
  makeDataFolder(folder);
  // SQLite would only say that it cannot open its file.
  accessSync(folder, constants.W_OK);
  const file = join(folder, ARCHIVE_FILE);
  // Only one process may write a SQLite file (archive/visit.ts).
  const usesFile = options.settings.databaseUrl === undefined || existsSync(file);
  const unlock = usesFile ? await holdGuard(file) : () => undefined;
  if (unlock === null) throw new StorageError("blocked", `another gateway uses the folder ${folder}.`);
  return openLocked(options, folder, unlock).catch((error) => {
    unlock();
    throw error;
  });
}

async function openLocked(options: GatewayOptions, folder: string, unlock: () => void): Promise<Gateway> {
  const { origin, directory, settings, emit, report, fetch = createServerFetch({ origin }) } = options;
  const { addresses, identity, awaitSpace, failing } = options;
  const standby = createStandby(settings, folder);
  const archive = await openArchive(folder, settings.databaseUrl, {
    onWait: standby.start,
    isOfServer: directory !== null,
  }).finally(standby.stop);
  const formerArchive = await openFormerArchive(folder, settings.databaseUrl);
  const closeArchives = () => Promise.all([archive.close(), formerArchive?.close()]);
  const giveUp = (error: unknown) => closeArchives().then(() => Promise.reject(error));
  const deleted = new Set<NetworkId>();
  await readDeleted(archive, deleted).catch(giveUp);
  const shared = { folder, archive, formerArchive, deleted, emit, directory: directory ?? directoryAt(origin, fetch) };
  const attendance = createAttendance(() => performance.now());
  // Only a devnet's validators use the executor of a gateway.
  const seatsL1 = { url: settings.l1Url ?? origin + PRACTICE_L1.path, depth: 0 };
  const tables: Catalog = createCatalog({
    origin,
    ...shared,
    attendance,
    isShared: settings.databaseUrl !== undefined,
    evmCapacity: createCapacity(
      { ...settings, l1: settings.devnet && seatsL1, holds: failing?.holds },
      directory === null,
    ),
    validators: options.validators,
    submitter: identity?.signingKey,
    isStandalone: directory === null,
    openSession: (session, handlers) =>
      openObserverSession(
        {
          ...session,
          addresses,
          fetch,
          identity,
          awaitSpace,
          delay: failing?.delay,
          refusedMs: archive.refusals.lastMs,
        },
        handlers,
      ),
    onTable: (table) => metrics.watch(table),
  });
  const limits = createLimits(settings, () => performance.now());
  const metrics = createMetrics(tables, () => limits.open, settings.restarts);
  const l1 = directory === null ? undefined : createL1Service({ folder, settings, report });
  const server = await listen({ tables, folder, l1, settings, limits, metrics, report, failing }).catch(giveUp);
  const stopUpkeep = startUpkeep({ ...shared, tables }, settings);

  return {
    url: server.url,
    port: server.port,
    borrow: server.borrow,
    add: tables.add,
    resume: tables.resume,
    async serve(room) {
      await tables.update(room);
      return attendance.isFull() ? FULL : undefined;
    },
    async close(graceMs = 0) {
      await Promise.all([stopUpkeep(), stopServing({ server, memory: limits.memory, tables, emit }, graceMs)]);
      await l1?.close();
      const isUnused = directory !== null && (await holdsNothing(folder, archive));
      await closeArchives().finally(unlock);
      if (isUnused) removeIfPossible(folder, settings.databaseUrl === undefined);
    },
  };
}

/** Starts the regular work on the tables. Returns a function that stops it. */
function startUpkeep(deps: DeletionDeps & ExpiryDeps & { readonly tables: Catalog }, settings: Settings) {
  const looking = setInterval(() => void deps.tables.look(), POLL_MS);
  const expire = createExpiry(deps, settings);
  // The archive logs its own faults.
  const expiring = setInterval(() => void expire().catch(() => undefined), EXPIRY_CHECK_MS);
  const stopDeletions = followDeletions(deps);
  return (): Promise<void> => {
    clearInterval(looking);
    clearInterval(expiring);
    return stopDeletions();
  };
}

async function holdsNothing(folder: string, archive: Archive): Promise<boolean> {
  try {
    return (
      tablesIn(folder).length === 0 && (await archive.isEmpty()) && (await archive.inventory.deleted()).length === 0
    );
  } catch {
    return false;
  }
}

/** The folder may be one that the operator has chosen, so other files in it stay. */
function removeIfPossible(folder: string, hasArchiveFile: boolean): void {
  try {
    for (const ending of hasArchiveFile ? ["", "-wal", "-shm", guardOf("")] : [])
      rmSync(join(folder, ARCHIVE_FILE + ending), { force: true });
    rmdirSync(folder);
  } catch {
    // The folder is not empty.
  }
}
