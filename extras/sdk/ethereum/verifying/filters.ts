/** Filters for logs and blocks. Each is a cursor in this process, so the gateway cannot skip or repeat a block. */
import type { Hex } from "ox/Hex";
import { refused } from "@/extras/ethereum/rpc/errors";
import { FILTERS_MAX } from "@/extras/ethereum/rpc/limits";
import { type LogTerms, parseLogTerms } from "@/extras/ethereum/rpc/logs";
import { hexOf, isAbsent, isLatest, parseRecord, randomBytes } from "@/extras/ethereum/rpc/params";
import { remember } from "@/lib/base/recent";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { FILTER_NOT_FOUND, OWN_FILTER } from "./filterIds";
import { type History, numberOf } from "./history";
import { getLogs, searchLogs } from "./logs";

type Params = readonly unknown[];

interface Filter {
  /** Null for a filter of blocks. */
  readonly logs: { readonly given: Readonly<Record<string, unknown>>; readonly terms: LogTerms } | null;
  /** The first block that the caller has not seen, and the last one that the caller wants. */
  next: number;
  readonly last: number;
  /** Two polls at once must not return the same block. */
  readonly queue: ReturnType<typeof createSerialQueue>;
}

/** A filter that is further behind catches up over several polls. */
const POLL_BLOCKS_MAX = 256;

type FilterMethod = `eth_${"newFilter" | "newBlockFilter" | "getFilterChanges" | "getFilterLogs" | "uninstallFilter"}`;

export function createFilters(history: History): Record<FilterMethod, (params: Params) => Promise<unknown>> {
  /** Beyond the limit, the filter that was polled longest ago is dropped. */
  const filters = new Map<unknown, Filter>();

  async function install(logs: Filter["logs"], first = 0, last = Number.POSITIVE_INFINITY): Promise<Hex> {
    const id: Hex = `${OWN_FILTER}${hexOf(randomBytes(12)).slice(2)}`;
    const next = Math.max(first, (await history.latest()).number + 1);
    remember(filters, id, { logs, next, last, queue: createSerialQueue() }, FILTERS_MAX);
    return id;
  }

  function find(id: unknown): Filter {
    const filter = filters.get(id);
    if (filter === undefined) throw refused(FILTER_NOT_FOUND);
    remember(filters, id, filter, FILTERS_MAX);
    return filter;
  }

  return {
    async eth_newFilter([value]: Params) {
      const given = parseRecord(value, "filter");
      const logs = { given, terms: parseLogTerms(given) };
      // A block with a known hash exists already, so the filter never has changes.
      if (!isAbsent(given.blockHash)) return install(logs, 0, 0);
      return install(logs, ...[given.fromBlock, given.toBlock].map((id) => (isLatest(id) ? undefined : numberOf(id))));
    },
    eth_newBlockFilter: () => install(null),
    async eth_getFilterChanges([id]: Params) {
      const filter = find(id);
      return filter.queue(() => provenChanges(history, filter));
    },
    async eth_getFilterLogs([id]: Params) {
      const { logs } = find(id);
      if (logs === null) throw refused(FILTER_NOT_FOUND);
      return getLogs(history, logs.given);
    },
    eth_uninstallFilter: async ([id]: Params) => filters.delete(id),
  };
}

async function provenChanges(history: History, filter: Filter): Promise<readonly unknown[]> {
  const top = await history.latest();
  const to = Math.min(top.number, filter.last, filter.next + POLL_BLOCKS_MAX - 1);
  const headers = history.descend(top, filter.next, to);
  const hashes: Hex[] = [];
  const logs = filter.logs && (await searchLogs(history, filter.logs.terms, headers, Number.POSITIVE_INFINITY));
  if (logs === null) for await (const { hash } of headers) hashes.unshift(hash);
  filter.next = Math.max(filter.next, to + 1);
  return logs ?? hashes;
}
