/** Finds logs. The results and the time are limited, but not the range of blocks, because tools ask from block 0. */
import type { Hex } from "ox/Hex";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { invalidParams, overLimit, pruned, refused } from "./errors";
import { bloomBits, formatLog } from "./format";
import { FILTER_TERMS_MAX, LOGS_MAX, SEARCH_MS_MAX } from "./limits";
import {
  isAbsent,
  isLatest,
  parseAddress,
  parseBlockNumber,
  parseHash,
  parseList,
  parseRecord,
  quantity,
} from "./params";

/** An empty set matches every value. */
export interface LogTerms {
  readonly addresses: ReadonlySet<Hex>;
  readonly topics: readonly ReadonlySet<Hex>[];
}

export interface LogQuery extends LogTerms {
  /** Null stands for the newest block at the time of the search. */
  readonly from: number | null;
  readonly to: number | null;
}

export function parseLogTerms({ address, topics }: Readonly<Record<string, unknown>>): LogTerms {
  const alternatives = (terms: unknown, name: string) =>
    typeof terms === "string" ? [terms] : parseList(terms ?? [], name, FILTER_TERMS_MAX);
  return {
    addresses: new Set(alternatives(address, "address").map((term) => parseAddress(term))),
    topics: parseList(topics ?? [], "topics", 4).map((position) => {
      const list = alternatives(position, "topics");
      return new Set(list.includes(null) ? [] : list.map((term) => parseHash(term, "topics")));
    }),
  };
}

export function parseLogQuery(chain: EvmChain, value: unknown): LogQuery {
  const filter = parseRecord(value, "filter");
  const { fromBlock, toBlock, blockHash } = filter;
  const terms = parseLogTerms(filter);
  if (isAbsent(blockHash)) {
    const bound = (block: unknown) => (isLatest(block) ? null : parseBlockNumber(chain, block));
    const [from, to] = [bound(fromBlock), bound(toBlock)];
    if (from !== null && to !== null && from > to) throw invalidParams("invalid block range params");
    return { ...terms, from, to };
  }
  if (!isAbsent(fromBlock) || !isAbsent(toBlock))
    throw invalidParams("cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other");
  const header = chain.header(parseHash(blockHash, "blockHash"));
  if (header === null) throw refused("unknown block");
  return { ...terms, from: header.number, to: header.number };
}

/** All logs of the query. A single block is exempt from the limit, because a client cannot ask for less. */
export function getLogs(chain: EvmChain, query: LogQuery) {
  const head = chain.head().number;
  const [from, to] = [query.from ?? head, query.to ?? head];
  // A poller that has seen every block asks from the next block to `latest`, and no log is missing from an empty response.
  if (from > to && !(query.to === null && from === head + 1)) throw invalidParams("invalid block range params");
  if (to > head) throw invalidParams("block range extends beyond current head block");
  const { logs, next } = scanLogs(chain, query, from, to);
  const advice = (last: number) => `Try with this block range [${quantity(from)}, ${quantity(Math.max(from, last))}].`;
  if (logs.length > LOGS_MAX && from < to)
    throw overLimit(`query returned more than ${LOGS_MAX} results. ${advice(next - 2)}`);
  if (next <= to) throw overLimit(`query timeout exceeded. ${advice(next - 1)}`);
  return logs;
}

/** Reads whole blocks until the range ends or a limit is exceeded. `next` is the first block that it has not read. */
export function scanLogs(chain: EvmChain, query: LogQuery, from: number, to: number) {
  if (from < chain.firstBlock() && from <= to) throw pruned();
  const deadline = performance.now() + SEARCH_MS_MAX;
  const mayMatch = bloomTest(query);
  const logs: ReturnType<typeof formatLog>[] = [];
  let next = from;
  while (next <= to && logs.length <= LOGS_MAX && (next === from || performance.now() < deadline)) {
    const span = chain.bloomSpan(next);
    if (span !== null && !mayMatch(span.bloom)) {
      next = Math.min(span.until, to + 1);
      continue;
    }
    const number = next++;
    const bloom = chain.header(number)?.logsBloom;
    if (bloom === undefined || !mayMatch(bloom)) continue;
    const block = chain.block(number);
    for (const log of block ? logsIn(block, query) : []) logs.push(log);
  }
  return { logs, next };
}

/** The returned function is false only if a block with this bloom filter has no matching log. */
export function bloomTest({ addresses, topics }: LogTerms): (bloom: Hex) => boolean {
  const groups = [addresses, ...topics].filter((terms) => terms.size > 0).map((terms) => [...terms].map(bloomBits));
  return (bloom) =>
    bloom !== EMPTY_BLOOM && groups.every((terms) => terms.some((bits) => bits.every((bit) => hasBit(bloom, bit))));
}

const EMPTY_BLOOM = `0x${"0".repeat(512)}`;
const hasBit = (bloom: Hex, bit: number) =>
  (Number.parseInt(bloom.charAt(2 + (bit >> 2)), 16) & (8 >> (bit & 3))) !== 0;

export function logsIn(block: EvmBlock, { addresses, topics }: LogTerms) {
  const allows = (terms: ReadonlySet<Hex>, term: Hex | undefined) =>
    term !== undefined && (terms.size === 0 || terms.has(term));
  const found = [];
  let logIndex = 0;
  for (const [index, tx] of block.transactions.entries()) {
    for (const log of tx.logs) {
      if (allows(addresses, log.address) && topics.every((terms, i) => allows(terms, log.topics[i])))
        found.push(formatLog(log, { block, index }, logIndex));
      logIndex++;
    }
  }
  return found;
}
