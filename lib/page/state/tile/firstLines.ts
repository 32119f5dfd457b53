/** The first transaction of each block in the row, read once from the store of the tab's own validator, or from a recording. */

import { createStore, type StoreApi } from "zustand/vanilla";
import { dropOldest } from "@/lib/base/recent";
import { ROW_PLACES, type TxLine, txLine } from "@/lib/page/selectors/blockRow";
import { sealingAt } from "@/lib/page/selectors/envelopeWords";
import type { Replay } from "@/lib/page/state/tab";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { BlockSummary } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";

export type Wanted = Pick<BlockSummary, "height" | "id" | "txCount" | "txIds">;

export interface FirstLines {
  /** By block ID, because a rewound sandbox has other blocks at the same heights. */
  readonly store: StoreApi<ReadonlyMap<string, TxLine>>;
  /** Reads the block, unless it is empty, known or being read. */
  read(block: Wanted): Promise<void>;
}

/** The row, and the blocks that are about to enter it. */
const LINES_MAX = 2 * ROW_PLACES;

/** By the session's store, because components get a copy of the session (history/liveActions.ts). */
const bySession = new WeakMap<Session["store"], FirstLines>();

/** The lines that the page has read from that validator. */
export function firstLinesOf(session: Session, replay?: Replay): FirstLines {
  async function ask({ height, id, txIds: [first] }: Wanted) {
    if (replay !== undefined) return first && replay.transactionOf(first);
    const [block] = (await session.node().ask({ type: "blocks", from: height, count: 1 })).blocks;
    return block?.blockId === id ? block.body?.[0] : undefined;
  }
  const lines = bySession.get(session.store) ?? createFirstLines(ask, () => session.store.getState().view);
  bySession.set(session.store, lines);
  return lines;
}

function createFirstLines(
  ask: (block: Wanted) => Promise<Transaction | undefined>,
  view: () => Pick<View, "table" | "sealedFrom">,
): FirstLines {
  const store = createStore<ReadonlyMap<string, TxLine>>(() => new Map());
  const reading = new Set<string>();
  return {
    store,
    async read(block) {
      const { height, id, txCount } = block;
      if (txCount === 0 || reading.has(id) || store.getState().has(id)) return;
      reading.add(id);
      // A block may be pruned. The row then shows the number of transactions.
      const tx = await ask(block).catch(() => undefined);
      reading.delete(id);
      if (tx === undefined) return;
      const lines = new Map(store.getState()).set(id, txLine(sealingAt(view(), height), tx));
      dropOldest(lines, LINES_MAX);
      store.setState(lines, true);
    },
  };
}
