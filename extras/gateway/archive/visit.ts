/**
 * A SQLite archive as a command uses it, whether or not its gateway runs. Only one process may write or checkpoint the file,
 * because SQLite before 3.51.3 can lose commits otherwise (https://sqlite.org/wal.html#walresetbug). So the command writes only
 * while no other process has the file open. Otherwise it reads, and leaves the changes to the gateway (markRequests.ts).
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { TIMING } from "@/extras/postgres/client/postgres";
import type { Access } from "@/lib/base/files/sqliteFile";
import { ARCHIVE_FILE } from "./archive";
import { openSqlite, type StorageOptions } from "./database";
import { createInventory, type Inventory } from "./inventory";
import { type MarkRequest, makeMark, requestMark } from "./markRequests";

const POLL_MS = 200;
/** Erasing a small table takes less time, and needs no message. */
const QUIET_POLLS = 25;
/** A gateway looks for requests once a second, but not before it has started. */
const MARK_MS = 30_000;

/** Every call opens the file anew, so that a gateway can start between two calls. */
export function visitArchive(folder: string, log: StorageOptions["log"]): Inventory {
  async function using<T>(access: Access, work: (inventory: Inventory) => Promise<T>): Promise<T> {
    const storage = await openSqlite(join(folder, ARCHIVE_FILE), { log, timing: TIMING, access });
    return work(createInventory(storage)).finally(storage.close);
  }
  /** Null if another process has the file open. */
  const alone = <T>(work: (inventory: Inventory) => Promise<T>) =>
    using("exclusive", async (inventory) => ({ result: await work(inventory) })).catch((error) => {
      if (error instanceof DatabaseFailure && error.kind === "busy") return null;
      throw error;
    });
  // Exclusive access adds the database tables that an older archive lacks.
  const read = async <T>(work: (inventory: Inventory) => Promise<T>): Promise<T> =>
    ((await alone(work)) ?? { result: await using("read", work) }).result;

  async function mark(wanted: MarkRequest): Promise<void> {
    const make = () => alone((inventory) => makeMark(inventory, wanted));
    if (await make()) return;
    const request = requestMark(folder, wanted);
    try {
      for (const untilMs = performance.now() + MARK_MS; request.isOpen() && !(await make()); await sleep(POLL_MS))
        if (performance.now() > untilMs) throw NOT_MARKED;
    } finally {
      request.withdraw();
    }
  }

  return {
    tables: () => read((it) => it.tables()),
    bytes: (networkId) => read((it) => it.bytes(networkId)),
    isHosted: (networkId) => read((it) => it.isHosted(networkId)),
    markHosted: (networkId) => read((it) => it.markHosted(networkId)),
    deleted: () => read((it) => it.deleted()),
    isDeleted: (networkId) => read((it) => it.isDeleted(networkId)),
    revision: () => read((it) => it.revision()),
    markDeleted: ({ room, networkId }) => mark({ type: "delete", room, networkId }),
    unmarkDeleted: (networkId) => mark({ type: "allow", networkId }),
    async erase(networkId, isWanted) {
      const remains = async () => (await read((it) => it.tables())).some((table) => table.networkId === networkId);
      for (let looks = 1; (await isWanted()) && (await remains()); looks++) {
        // `isWanted` may need the file, which no other process can change during exclusive access.
        if (await alone((it) => it.erase(networkId, async () => true))) return;
        if (looks === QUIET_POLLS) log(`Waiting for the gateway that has ${ARCHIVE_FILE} open to erase the table.`);
        await sleep(POLL_MS);
      }
    },
  };
}

const NOT_MARKED = new DatabaseFailure(
  "busy",
  `another process has ${ARCHIVE_FILE} open, and has not made the change within ${MARK_MS / 1_000} s. Stop the gateway, and run the command again`,
);
