/** The filters that clients poll. A filter is only a cursor, so one that is never polled collects nothing. */
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import { overLimit, pruned, refused } from "./errors";
import { FILTER_HASHES_MAX, FILTER_IDLE_MS, FILTERS_MAX } from "./limits";
import { getLogs, type LogQuery, parseLogQuery, scanLogs } from "./logs";
import { hexOf, invalid, type Methods, randomBytes } from "./params";

type Kind = { readonly type: "blocks" | "transactions" } | { readonly type: "logs"; readonly query: LogQuery };

interface Filter {
  readonly kind: Kind;
  /** The first block, or the first of the accepted transactions, that the client has not seen. */
  next: number;
  polledAtMs: number;
}

/** The ID of a filter or subscription: a quantity of 16 bytes, which other clients cannot guess. */
export const randomId = (): Hex => `0x1${hexOf(randomBytes(16)).slice(3)}`;

function parseId(value: unknown): string {
  if (typeof value !== "string") throw invalid("filter ID", "a string");
  return value.toLowerCase();
}

export function createFilters(chain: EvmChain): { readonly methods: Methods; onAccepted(hash: Hex): void } {
  const filters = new Map<string, Filter>();
  /** The newest hashes that the pool has accepted, by their serial numbers. */
  const accepted = new Map<number, Hex>();
  let acceptedCount = 0;
  const isExpired = (filter: Filter) => Date.now() - filter.polledAtMs >= FILTER_IDLE_MS;

  function install(kind: Kind): Hex {
    for (const [id, filter] of filters) if (isExpired(filter)) filters.delete(id);
    if (filters.size >= FILTERS_MAX) throw overLimit(`too many filters: the limit is ${FILTERS_MAX}`);
    const id = randomId();
    const next = kind.type === "transactions" ? acceptedCount : chain.head().number + 1;
    filters.set(id, { kind, next, polledAtMs: Date.now() });
    return id;
  }

  function poll(id: unknown): Filter {
    const filter = filters.get(parseId(id));
    if (filter === undefined || isExpired(filter)) throw refused("filter not found");
    filter.polledAtMs = Date.now();
    return filter;
  }

  function changes(filter: Filter): readonly unknown[] {
    const { kind } = filter;
    const head = chain.head().number;
    if (kind.type === "logs") {
      const { query } = kind;
      const found = scanLogs(chain, query, Math.max(filter.next, query.from ?? 0), Math.min(head, query.to ?? head));
      filter.next = found.next;
      return found.logs;
    }
    const ofBlocks = kind.type === "blocks";
    const from = filter.next;
    if (ofBlocks && from < chain.firstBlock()) throw pruned();
    const lost = ofBlocks ? 0 : acceptedCount - accepted.size - from;
    if (lost > 0) {
      filter.next += lost;
      throw overLimit(`the filter has lost its ${lost} oldest transactions; the next poll returns the newer ones`);
    }
    filter.next = Math.min(ofBlocks ? head + 1 : acceptedCount, from + FILTER_HASHES_MAX);
    const hashAt = (at: number) => (ofBlocks ? chain.header(at)?.hash : accepted.get(at));
    return Array.from({ length: filter.next - from }, (_, i) => hashAt(from + i));
  }

  return {
    methods: {
      eth_getLogs: ([query]) => getLogs(chain, parseLogQuery(chain, query)),
      eth_newFilter: ([query]) => install({ type: "logs", query: parseLogQuery(chain, query) }),
      eth_newBlockFilter: () => install({ type: "blocks" }),
      eth_newPendingTransactionFilter: () => install({ type: "transactions" }),
      eth_getFilterChanges: ([id]) => changes(poll(id)),
      eth_getFilterLogs([id]) {
        const { kind } = poll(id);
        if (kind.type !== "logs") throw refused("filter not found");
        return getLogs(chain, kind.query);
      },
      eth_uninstallFilter: ([id]) => filters.delete(parseId(id)),
    },
    onAccepted(hash) {
      accepted.delete(acceptedCount - FILTER_HASHES_MAX);
      accepted.set(acceptedCount++, hash);
    },
  };
}
