/** The JSON-RPC methods that `verifyingTransport` answers from certified states. It loads this file with its first read. */
import type { Hex } from "ox/Hex";
import { chainIdOf } from "@/extras/ethereum/chain/chainId";
import { refused } from "@/extras/ethereum/rpc/errors";
import { FILTERS_MAX } from "@/extras/ethereum/rpc/limits";
import { type LogTerms, parseLogTerms } from "@/extras/ethereum/rpc/logs";
import {
  hexOf,
  isAbsent,
  isLatest,
  parseAddress,
  parseRecord,
  parseSlot,
  quantity,
  randomBytes,
} from "@/extras/ethereum/rpc/params";
import type { ClientOptions } from "@/extras/sdk/api";
import type { Calls } from "@/extras/sdk/calls";
import { connect } from "@/extras/sdk/connection";
import { createCurrentSet } from "@/extras/sdk/currentSet";
import { createTurns, type Turns } from "@/extras/sdk/turns";
import { remember } from "@/lib/base/recent";
import { RoundtableError } from "@/lib/client/error";
import { noEthereum, unverifiable } from "@/lib/client/refusals";
import { createCertified } from "./certified";
import { FILTER_NOT_FOUND, OWN_FILTER } from "./filterIds";
import { createAsk, createAskEach } from "./gateway";
import { createHistory, type History, numberOf } from "./history";
import { historyMethods } from "./historyMethods";
import { getLogs, logMethods, searchLogs } from "./logs";
import { type ProvenBlock, proveAccount, proveAncestor, proveCode, proveSlot } from "./proofs";

const ANY_AGE = Number.POSITIVE_INFINITY;

export type Reader = Awaited<ReturnType<typeof openReader>>;

interface ReaderDeps {
  readonly calls: Calls;
  readonly stateAgeMaxMs: number | null;
  /** Returns the newest block in which the caller has seen a receipt. */
  readonly written: () => number;
}

/** @throws RoundtableError `no-ethereum`, `no-certificates`, and otherwise as `getTable` */
export async function openReader(options: ClientOptions, { calls, stateAgeMaxMs, written }: ReaderDeps) {
  const connection = connect(options, calls);
  const opened = await connection.verifyTable();
  const { evm } = opened.table.params;
  if (evm === undefined) throw noEthereum();
  // E20: an amendment may have given the chain the second rules.
  const rules =
    evm.rules ?? (await createCurrentSet({ ...connection, ...opened, headAgeMaxMs: ANY_AGE })()).params.evm?.rules;
  if (rules === undefined)
    throw new RoundtableError("no-certificates", "this table has no `evm.rules`, so its validators sign no state");
  const chainId = chainIdOf(opened.table.networkId, evm);
  const ask = createAsk(connection);
  const deps = { ...connection, ...opened, ask, chainId, stateAgeMaxMs };
  const certified = createCertified(deps);

  async function blockAt(tag: unknown): Promise<ProvenBlock> {
    if (isAbsent(tag) || tag === "latest") return certified.latest(written());
    if (tag === "safe" || tag === "finalized") return certified.newest(0);
    if (typeof tag !== "string" || !/^0x[0-9a-f]{1,13}$/i.test(tag))
      throw unverifiable(`got block ${JSON.stringify(tag)}, want a number, "latest", "safe" or "finalized"`);
    return proveAncestor(ask, await certified.newest(Number(tag)), Number(tag));
  }

  const accountAt = async (address: Hex, tag: unknown) => proveAccount(ask, await blockAt(tag), address);
  const history = createHistory({ ask, askEach: createAskEach(connection), written, certified });
  return {
    ...historyMethods(history, ask, opened.transport),
    ...logMethods(history),
    ...createFilters(history),
    eth_chainId: async () => quantity(chainId),
    eth_blockNumber: async () => quantity((await blockAt("latest")).number),
    eth_getBalance: async ([address, tag]) => quantity((await accountAt(parseAddress(address), tag)).balance),
    eth_getTransactionCount: async ([address, tag]) => quantity((await accountAt(parseAddress(address), tag)).nonce),
    eth_getCode: async ([address, tag]) => proveCode(ask, await blockAt(tag), parseAddress(address)),
    eth_getStorageAt: async ([address, slot, tag]) =>
      proveSlot(ask, await blockAt(tag), parseAddress(address), parseSlot(slot)),
    async eth_call(params) {
      const [{ proveCall }, block] = await Promise.all([import("./localCall"), blockAt(params[1])]);
      return proveCall(ask, block, rules, params);
    },
  } satisfies Record<string, (params: readonly unknown[]) => Promise<unknown>>;
}

type Params = readonly unknown[];

interface Filter {
  /** Null for a filter of blocks. */
  readonly logs: { readonly given: Readonly<Record<string, unknown>>; readonly terms: LogTerms } | null;
  /** The first block that the caller has not seen, and the last one that the caller wants. */
  next: number;
  readonly last: number;
  /** Two polls at once must not return the same block. */
  readonly queue: Turns;
}

/** A filter that is further behind catches up over several polls. */
const POLL_BLOCKS_MAX = 256;

type FilterMethod = `eth_${"newFilter" | "newBlockFilter" | "getFilterChanges" | "getFilterLogs" | "uninstallFilter"}`;

/** Filters for logs and blocks. Each is a cursor in this process, so the gateway cannot skip or repeat a block. */
function createFilters(history: History): Record<FilterMethod, (params: Params) => Promise<unknown>> {
  /** Beyond the limit, the filter that was polled longest ago is dropped. */
  const filters = new Map<unknown, Filter>();

  async function install(logs: Filter["logs"], first = 0, last = Number.POSITIVE_INFINITY): Promise<Hex> {
    const id: Hex = `${OWN_FILTER}${hexOf(randomBytes(12)).slice(2)}`;
    const next = Math.max(first, (await history.latest()).number + 1);
    remember(filters, id, { logs, next, last, queue: createTurns() }, FILTERS_MAX);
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
