/**
 * How a gateway stops: it refuses new requests, lets its pending transactions become final, names those that remain,
 * and answers every open request.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { HeadlessEvent } from "@/extras/headless/events";
import { waitUpTo } from "@/lib/server/http/openResponses";
import { endWaits, type Memory } from "./server/memory";
import type { GatewayServer } from "./server/server";
import type { GatewayTable } from "./table";
import type { Tables } from "./tables";

export interface StopDeps {
  readonly server: GatewayServer;
  readonly memory: Memory;
  readonly tables: Pick<Tables, "all" | "isDeserted"> & { close(): Promise<unknown> };
  readonly emit: (room: string, event: HeadlessEvent) => void;
}

const POLL_MS = 50;
/** Keeps the log line under 8 kB. */
const NAMED_MAX = 100;
/** For an observer that does not respond, the last view counts. */
const ASK_MS = 500;

/** Closes the tables and the server. The archive must stay open until then. */
export async function stopServing({ server, memory, tables, emit }: StopDeps, graceMs: number): Promise<void> {
  const untilMs = performance.now() + graceMs;
  server.refuseNew();
  await waitUpTo(graceMs, server.isIdle);
  await Promise.all(
    tables.all().map(async (table) => {
      let pending = await pendingAt(table);
      const mayFinalize = () => !tables.isDeserted(table) && !table.failures().halted;
      for (; pending > 0 && mayFinalize() && performance.now() < untilMs; pending = await pendingAt(table))
        await sleep(POLL_MS);
      if (pending > 0) emit(table.room, { event: "warning", code: "pending", detail: remainder(table, pending) });
    }),
  );
  // A long queue would outlast the server, which would then cut its requests.
  endWaits(memory);
  // A closed table ends its streams, and the requests that wait for it respond with what is known.
  await Promise.all([tables.close(), server.finish()]);
}

async function pendingAt({ observer }: GatewayTable): Promise<number> {
  if (!observer.isRunning()) return 0;
  const asked = observer.ask({ type: "pool" }).catch(() => null);
  return ((await Promise.race([asked, sleep(ASK_MS, null, { ref: false })])) ?? observer.view().pool).own;
}

function remainder({ pendingIds }: GatewayTable, count: number): string {
  const ids = [...pendingIds].slice(-Math.min(count, NAMED_MAX));
  const named = ids.length === 0 ? "" : `${ids.length < count ? ", among them" : ":"} ${ids.join(", ")}`;
  const amount = count === 1 ? "1 accepted transaction" : `${count} accepted transactions`;
  return `the gateway stops with ${amount} not yet final, and resumes sending when it starts again with the same folder${named}`;
}
