/** The texts of each block in the row, read once from the store of the tab's own validator, or from a recording. */

import { createStore, type StoreApi } from "zustand/vanilla";
import { ROW_BLOCKS } from "@/components/tile/selectors/rowPlan";
import { dropOldest } from "@/lib/base/recent";
import { lineParams } from "@/lib/page/selectors/blockRow";
import { type BlockText, blockTexts, TEXTS_MAX } from "@/lib/page/selectors/blockTexts";
import type { Replay } from "@/lib/page/state/tab";
import { type OpenedBody, openedBody } from "@/lib/page/state/transactions/openedBody";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { BlockSummary } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";

export type Wanted = Pick<BlockSummary, "height" | "id" | "txCount" | "txIds">;

export interface RowTexts {
  /** By block ID, because a rewound sandbox has other blocks at the same heights. */
  readonly store: StoreApi<ReadonlyMap<string, readonly BlockText[]>>;
  /** Reads the block, unless it is empty, known or being read. A block with a sealed transaction is read again until that opens. */
  read(block: Wanted): Promise<void>;
}

/** The row, and the blocks that are about to enter it. */
const BLOCKS_MAX = 2 * ROW_BLOCKS;

/**
 * The cached texts of each session. The key is the session's store, because components get a copy of the session
 * (lib/page/state/liveActions.ts).
 */
const bySession = new WeakMap<Session["store"], RowTexts>();

/** The texts that the page has read from that validator. */
export function rowTextsOf(session: Session, replay?: Replay): RowTexts {
  async function ask({ height, id, txIds }: Wanted): Promise<Read | undefined> {
    if (replay !== undefined)
      return { body: await Promise.all(txIds.map((it) => replay.transactionOf(it))), isSettled: true };
    const [block] = await inspect(session).blocks(height, 1);
    if (block?.blockId !== id) return undefined;
    return openedBody(session, block, TEXTS_MAX).catch(() => ({ body: block.body, isSettled: false }));
  }
  const lines = bySession.get(session.store) ?? createRowTexts(ask, () => session.store.getState().view);
  bySession.set(session.store, lines);
  return lines;
}

interface Read extends Omit<OpenedBody, "body"> {
  readonly body: readonly (Transaction | undefined)[] | null;
}

function createRowTexts(
  ask: (block: Wanted) => Promise<Read | undefined>,
  view: () => Pick<View, "table" | "sealedFrom" | "tip">,
): RowTexts {
  const store = createStore<ReadonlyMap<string, readonly BlockText[]>>(() => new Map());
  const reading = new Set<string>();
  /** For a block with an envelope that may still open, the validator's height when the block was read. */
  const unsettled = new Map<string, number>();
  return {
    store,
    async read(block) {
      const { height, id, txCount } = block;
      const tip = view().tip.height;
      if (txCount === 0 || reading.has(id) || (store.getState().has(id) && (unsettled.get(id) ?? tip) === tip)) return;
      reading.add(id);
      // A block may be pruned. The row then shows the number of transactions.
      const { body, isSettled, openedAt } = (await ask(block).catch(() => undefined)) ?? {};
      reading.delete(id);
      if (!body) return;
      if (isSettled) unsettled.delete(id);
      else dropOldest(unsettled.set(id, tip), BLOCKS_MAX);
      const texts = blockTexts(lineParams(view(), height), height, body);
      const dated = texts.map((it) => ({ ...it, openedAt: openedAt?.get(it.position - 1) }));
      const known = new Map(store.getState()).set(id, dated);
      dropOldest(known, BLOCKS_MAX);
      store.setState(known, true);
    },
  };
}
