/** Follows the newest logs of one contract. The node has no index by address, so the search is bounded. */
import type { Hex } from "ox/Hex";
import { ask, firstOf, headOf, type Log, type Provider, quantity } from "@/extras/ethereum/page/explorer/rpc";
import { failureOf } from "@/extras/ethereum/page/wallet/responses";

export interface Recent {
  /** Newest first. */
  readonly logs: readonly Log[];
  /** False if the contract may have older logs. */
  readonly isAll: boolean;
}

export const LOGS_MAX = 50;
/** Of one search. The node reads about this many headers in a second. */
const SEARCHED_BLOCKS_MAX = 10_000;
/** Of one `eth_getLogs`, so that the node can execute blocks in between. */
const STEP_BLOCKS_MAX = 500;
/** EIP-1474 */
const LIMIT_EXCEEDED = -32005;

const NOTHING: Recent & Readonly<Record<"first" | "head", number>> = { logs: [], isAll: true, first: 0, head: 0 };

/** Returns a search that reads only the blocks that are new since its last run. */
export function createLogSearch(address: Hex): (provider: Provider) => Promise<Recent> {
  let known = NOTHING;
  return async (provider) => {
    const [first, head] = await Promise.all([firstOf(provider), headOf(provider)]);
    // The node has loaded older blocks, or a snapshot.
    const before = first < known.first || first > known.head ? NOTHING : known;
    if (head <= before.head) return before;
    const oldest = Math.max(first, before.head + 1, head - SEARCHED_BLOCKS_MAX + 1);
    const found = await searchBack(provider, address, oldest, head);
    const hasGap = oldest > before.head + 1;
    const logs = hasGap ? found : [...found, ...before.logs];
    known = { logs: logs.slice(0, LOGS_MAX), isAll: before.isAll && !hasGap && logs.length <= LOGS_MAX, first, head };
    return known;
  };
}

/** Newest first. Ends early when it has more than {@link LOGS_MAX} logs. */
async function searchBack(provider: Provider, address: Hex, oldest: number, newest: number): Promise<readonly Log[]> {
  let logs: readonly Log[] = [];
  for (let to = newest, step = STEP_BLOCKS_MAX; to >= oldest && logs.length <= LOGS_MAX; ) {
    const from = Math.max(oldest, to - step + 1);
    try {
      const found = await ask(provider, "eth_getLogs", { address, fromBlock: quantity(from), toBlock: quantity(to) });
      logs = [...logs, ...found.toReversed()];
      to = from - 1;
    } catch (cause) {
      // The node's limits do not apply to a single block.
      if (from === to || failureOf(cause).code !== LIMIT_EXCEEDED) throw cause;
      step = Math.ceil((to - from + 1) / 4);
    }
  }
  return logs;
}
