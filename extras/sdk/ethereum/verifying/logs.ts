/** Searches the proven headers' bloom filters, and reads every block that may match. So a gateway cannot omit a log. */
import { invalidParams, overLimit, refused } from "@/extras/ethereum/rpc/errors";
import { LOGS_MAX } from "@/extras/ethereum/rpc/limits";
import { bloomTest, type LogTerms, logsIn, parseLogTerms } from "@/extras/ethereum/rpc/logs";
import { isAbsent, isLatest, parseHash, parseRecord } from "@/extras/ethereum/rpc/params";
import { type History, numberOf } from "./history";
import type { ProvenBlock } from "./proofs";

export const logMethods = (history: History) => ({
  eth_getLogs: async ([filter]: readonly unknown[]) => getLogs(history, parseRecord(filter, "filter")),
});

/** The errors are those of the gateway's `eth_getLogs`. */
export async function getLogs(history: History, filter: Readonly<Record<string, unknown>>) {
  const { fromBlock, toBlock, blockHash } = filter;
  const terms = parseLogTerms(filter);
  const isByHash = !isAbsent(blockHash);
  if (isByHash && !(isAbsent(fromBlock) && isAbsent(toBlock)))
    throw invalidParams("cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other");
  const last = await history.find(isByHash ? parseHash(blockHash, "blockHash") : toBlock);
  if (last === null)
    throw isByHash ? refused("unknown block") : invalidParams("block range extends beyond current head block");
  const from = isByHash || (isLatest(fromBlock) && isLatest(toBlock)) ? last.number : await firstOf(history, fromBlock);
  // A poller may know of a block that no certificate covers yet.
  if (from > last.number && !isLatest(toBlock)) throw invalidParams("invalid block range params");
  return searchLogs(history, terms, history.descend(last, from, last.number), LOGS_MAX);
}

const firstOf = async (history: History, id: unknown): Promise<number> =>
  isLatest(id) ? (await history.latest()).number : numberOf(id);

/** @param headers from the newest to the oldest @param logsMax does not apply to the logs of a single block */
export async function searchLogs(
  history: History,
  terms: LogTerms,
  headers: AsyncIterable<ProvenBlock>,
  logsMax: number,
) {
  const mayMatch = bloomTest(terms);
  const found: ReturnType<typeof logsIn>[] = [];
  let count = 0;
  for await (const header of headers) {
    const logs = mayMatch(header.logsBloom) ? logsIn(await history.blockOf(header), terms) : [];
    if (logs.length === 0) continue;
    if (count > 0 && count + logs.length > logsMax)
      throw overLimit(`query returned more than ${logsMax} results. Try with a smaller block range.`);
    count += logs.length;
    found.push(logs);
  }
  return found.reverse().flat();
}
