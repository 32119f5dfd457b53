/** Lists the transactions that wait at a validator, and its newest final ones. */
import { toHex } from "@/lib/base/bytes";
import { NodeError } from "@/lib/client/nodeError";
import { isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { ListedTransaction, RecentTransactions } from "@/lib/trace/recent";
import type { View } from "@/lib/trace/view";
import { envelopeStatusOf, type SealingSession } from "./envelopes";
import type { NodeClient } from "./node";

type Node = Pick<NodeClient, "ask">;

interface Found {
  readonly id: TxId;
  readonly height: Height;
  readonly tx: Transaction;
}

/** About a screen each. */
const LISTED_MAX = { waiting: 50, final: 20 };
/** Bounds the search through the empty blocks of an idle table. */
const SEARCHED_BLOCKS_MAX = 1_024;
/** On a busy machine, each round trip to the validator is slow. */
const BLOCKS_AT_ONCE = 16;

export async function recentTransactions(session: SealingSession): Promise<RecentTransactions> {
  const node = session.node();
  const { view } = await node.ask({ type: "view" });
  const [pooled, logged] = await Promise.all([waitingAt(node, view), finalAt(node, view)]);
  const waiting = pooled.map((found) => entryOf(found, view));
  const pool = await node.ask({ type: "pool" });
  const final = await Promise.all(logged.map((found) => withOpening(session, found, entryOf(found, view))));
  return { waiting, waitingCount: Math.max(pool.transactions, waiting.length), final, finalCount: view.final };
}

async function waitingAt(node: Node, view: View): Promise<readonly Found[]> {
  const found = view.pool.shown.map(async ({ id }) => {
    const [{ content }, { status }] = await Promise.all([
      node.ask({ type: "content", txId: id }),
      node.ask({ type: "transaction", txId: id }),
    ]);
    // The view may still list a transaction that has left the mempool.
    return content === null || status.type === "final" ? [] : [{ id, ...content }];
  });
  return newestOf((await Promise.all(found)).flat(), view, LISTED_MAX.waiting);
}

async function finalAt(node: Node, view: View): Promise<readonly Found[]> {
  const lowest = Math.max(view.firstKept ?? 1, view.tip.height - SEARCHED_BLOCKS_MAX + 1);
  let found: readonly Found[] = [];
  let unseen = view.final;
  for (
    let top = view.tip.height;
    top >= lowest && unseen > 0 && found.length < LISTED_MAX.final;
    top -= BLOCKS_AT_ONCE
  ) {
    const older = await allIn(node, Math.max(lowest, top - BLOCKS_AT_ONCE + 1), top + 1);
    unseen -= older.length;
    found = newestOf([...older, ...found], view, LISTED_MAX.final);
  }
  return found;
}

/** Omits the blocks that the validator has skipped. Asks for ranges, because a single block comes with its parent and proofs. */
async function allIn(node: Node, from: Height, until: Height): Promise<readonly Found[]> {
  if (from >= until) return [];
  const { blocks } = await node.ask({ type: "blocks", from, count: until - from });
  const found = blocks.flatMap(
    ({ header: { height }, txIds, body }) => body?.map((tx, at) => ({ id: txIds[at] as TxId, height, tx })) ?? [],
  );
  // A response ends early at its size limit, and at a skipped block.
  return found.concat(await allIn(node, from + Math.max(1, blocks.length), until));
}

/** Every validator answers each block that has an envelope, so the answers would crowd out an app's transactions. */
const newestOf = (found: readonly Found[], { table }: View, count: number): readonly Found[] =>
  found.filter(({ tx }) => !isAnswer(table?.params ?? {}, tx)).slice(-count);

const entryOf = ({ id, height, tx }: Found, { table }: View): ListedTransaction => ({
  id,
  height,
  namespace: tx.namespace,
  payload: toHex(tx.payload),
  ...(isEnvelope(table?.params ?? {}, tx) && { sealed: "unopened" }),
});

async function withOpening(
  session: SealingSession,
  { id, height }: Found,
  entry: ListedTransaction,
): Promise<ListedTransaction> {
  if (entry.sealed === undefined) return entry;
  const status = await envelopeStatusOf(session, id, height).catch((error: unknown) => {
    // One envelope that the validator cannot open must not cost the whole list.
    if (error instanceof NodeError) return null;
    throw error;
  });
  if (status?.type !== "resolved") return entry;
  const { opening } = status;
  return { ...entry, sealed: opening.state, ...(opening.state === "opened" && { payload: toHex(opening.payload) }) };
}
