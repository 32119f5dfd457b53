/** Lists the transactions that wait at a validator, and its newest final ones. */
import { toHex } from "@/lib/base/bytes";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { RecentTransactions } from "@/lib/trace/recent";
import type { View } from "@/lib/trace/view";
import type { NodeClient } from "./node";

type Node = Pick<NodeClient, "ask">;

/** About a screen each. */
const LISTED_MAX = { waiting: 50, final: 20 };
/** Bounds the search through the empty blocks of an idle table. */
const SEARCHED_BLOCKS_MAX = 1_024;
/** On a busy machine, each round trip to the validator is slow. */
const BLOCKS_AT_ONCE = 16;

export async function recentTransactions(node: Node): Promise<RecentTransactions> {
  const { view } = await node.ask({ type: "view" });
  const [waiting, final] = await Promise.all([waitingAt(node, view), finalAt(node, view)]);
  const pool = await node.ask({ type: "pool" });
  return { waiting, waitingCount: Math.max(pool.transactions, waiting.length), final, finalCount: view.final };
}

async function waitingAt(node: Node, { pool }: View): Promise<RecentTransactions["waiting"]> {
  const found = pool.shown.slice(-LISTED_MAX.waiting).map(async ({ id }) => {
    const [{ content }, { status }] = await Promise.all([
      node.ask({ type: "content", txId: id }),
      node.ask({ type: "transaction", txId: id }),
    ]);
    // The view may still list a transaction that has left the mempool.
    return content === null || status.type === "final" ? [] : [entryOf(id, content.height, content.tx)];
  });
  return (await Promise.all(found)).flat();
}

async function finalAt(node: Node, { tip, final, firstKept = 1 }: View): Promise<RecentTransactions["final"]> {
  const wanted = Math.min(final, LISTED_MAX.final);
  const lowest = Math.max(firstKept, tip.height - SEARCHED_BLOCKS_MAX + 1);
  let found: RecentTransactions["final"] = [];
  for (let top = tip.height; top >= lowest && found.length < wanted; top -= BLOCKS_AT_ONCE) {
    const from = Math.max(lowest, top - BLOCKS_AT_ONCE + 1);
    const blocks = Array.from({ length: top - from + 1 }, (_, more) => lastIn(node, from + more));
    found = [...(await Promise.all(blocks)).flat(), ...found];
  }
  return found.slice(-LISTED_MAX.final);
}

/** Empty for a block that the validator has skipped. */
async function lastIn(node: Node, height: Height): Promise<RecentTransactions["final"]> {
  const { block } = await node.ask({ type: "block", height });
  const ids = block?.txIds.slice(-LISTED_MAX.final) ?? [];
  return (block?.body?.slice(-LISTED_MAX.final) ?? []).map((tx, at) => entryOf(ids[at] as TxId, height, tx));
}

const entryOf = (id: TxId, height: Height, { namespace, payload }: Transaction) => ({
  id,
  height,
  namespace,
  payload: toHex(payload),
});
