/**
 * P42: when a table's validators last turned a gateway away. Such a gateway may never get the block that adds the list of readers,
 * so the refusal has to close the table (server/access.ts). A database row keeps its time across restarts, and tells the other
 * gateways on that database.
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { bytesOf, query, type Storage } from "./database";

export interface Refusals {
  /**
   * Whether a refusal is more recent than the archive's last block. A later block ends that, because the archive then has every
   * amendment that can have caused the refusal.
   * @param tipTimeMs the time of that block
   */
  isAfter(networkId: NetworkId, tipTimeMs: number): boolean;
  /** The Unix time of the last refusal. */
  lastMs(networkId: NetworkId): number | undefined;
  /** Notes a refusal, which counts at once. If the write fails, the next refusal repeats it. */
  note(networkId: NetworkId, tipTimeMs: number): Promise<void>;
  /** Reads the stored refusals. From then on, those of other gateways count within {@link POLL_MS}. */
  follow(): Promise<void>;
  close(): void;
}

const POLL_MS = 1_000;

export function createRefusals({ database, isPrivate, persist }: Storage): Refusals {
  /** At most one Unix time for each table of the archive. */
  const times = new Map<NetworkId, number>();
  const unstored = new Set<NetworkId>();
  let revision = "";
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isClosed = false;

  const isAfter: Refusals["isAfter"] = (networkId, tipTimeMs) => (times.get(networkId) ?? -1) >= tipTimeMs;

  async function read(): Promise<void> {
    const current = JSON.stringify((await query(database, "select count(*), sum(refused_ms) from refusals", [])).rows);
    if (current === revision) return;
    for (const { network_id, refused_ms } of await database.selectFrom("refusals").selectAll().execute()) {
      const networkId = toHex(bytesOf(network_id)) as NetworkId;
      times.set(networkId, Math.max(times.get(networkId) ?? 0, Number(refused_ms)));
    }
    revision = current;
  }

  function pollLater(): void {
    // The archive logs its own faults.
    if (!isClosed) timer = setTimeout(() => read().then(pollLater, pollLater), POLL_MS).unref();
  }

  return {
    isAfter,
    lastMs: (networkId) => times.get(networkId),
    async note(networkId, tipTimeMs) {
      if (!isAfter(networkId, tipTimeMs)) {
        // This machine's clock may be behind the table's.
        times.set(networkId, Math.max(Date.now(), tipTimeMs));
        unstored.add(networkId);
      }
      if (!unstored.has(networkId)) return;
      const text = `insert into refusals (network_id, refused_ms) values ($1, $2) on conflict (network_id)
        do update set refused_ms = excluded.refused_ms where refusals.refused_ms < excluded.refused_ms`;
      await query(database, text, [fromHex(networkId), times.get(networkId)]);
      unstored.delete(networkId);
      await persist();
    },
    async follow() {
      await read();
      if (!isPrivate && timer === undefined) pollLater();
    },
    close() {
      isClosed = true;
      clearTimeout(timer);
    },
  };
}
