/**
 * A validator's final blocks for the worker of its Ethereum chain, in a tab or in a process. The validator has verified the
 * blocks, and fetches those that it has not backfilled yet when they are read.
 */

import { type FedBlock, type NextSet, needsNextSet, tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import { present } from "@/lib/base/assert";
import { configOf, withSet } from "@/lib/protocol/chain/genesis";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { TraceEvent } from "@/lib/trace/trace";
import type { NodeResponse, Question } from "@/lib/validator/port/port";
import type { BlockSource, Supply } from "./feed";

/** The part of a `Session` that supplies blocks. That type needs a page's globals, which this folder does not have. */
interface Supplier {
  readonly store: { getState(): Shown; subscribe(listener: (state: Shown, before: Shown) => void): () => void };
  node(): {
    ask<T extends Question["type"]>(
      question: Extract<Question, { type: T }>,
    ): Promise<Extract<NodeResponse, { type: T }>>;
  };
  onEvent(type: "final", handler: (event: TraceEvent) => void): () => void;
}

interface Shown {
  readonly record: SignedGenesis | null;
  readonly view: { readonly tip: { readonly height: number }; readonly behindBy: number };
}

export interface SessionSupply extends Supply {
  /** What the validator threw instead of returning blocks, such as a `NodeError` with the code `pruned`. */
  readonly error?: unknown;
}

export interface SessionBlocks extends BlockSource {
  /** A block that is pruned or unreadable gives an empty supply, so the feed tries again. */
  read(from: number): SessionSupply | Promise<SessionSupply>;
  /** The validator's own newest final height. `tip` adds the blocks by which the validator is behind. */
  height(): number;
}

export function sessionBlocks(
  session: Supplier,
  { params }: Pick<EvmGenesis, "params">,
  wake: () => void,
): SessionBlocks {
  /** The newest final height that an event has announced. The view of a hidden tab is updated later than that. */
  let announced = 0;
  const setAfter = createSetFinder(session);
  const height = (): number => Math.max(announced, session.store.getState().view.tip.height);

  async function readStored(from: number): Promise<SessionSupply> {
    try {
      const stored = await session.node().ask({ type: "blocks", from });
      const blocks: FedBlock[] = [];
      for (const { body, ...block } of stored.blocks) {
        if (block.header.height !== from + blocks.length || body === null) break;
        const set = needsNextSet({ ...block, body }, params) ? await setAfter(block.header) : undefined;
        blocks.push(tableBlockOf({ ...block, body }, params, () => present(set, "the set after the block")));
      }
      return { blocks };
    } catch (error) {
      return { blocks: [], error };
    }
  }

  const stops = [
    session.onEvent("final", (event) => {
      if (event.type === "final") announced = Math.max(announced, event.block.height);
      wake();
    }),
    session.store.subscribe(({ view }, before) => {
      // A validator that restarts may have stored fewer blocks than it had announced.
      if (view.tip.height < before.view.tip.height) announced = 0;
      if (view.tip !== before.view.tip) wake();
    }),
  ];
  return {
    read: (from) => (from > height() ? { blocks: [], willWake: true } : readStored(from)),
    height,
    tip: () => height() + session.store.getState().view.behindBy,
    close() {
      for (const stop of stops) stop();
    },
  };
}

/** The returned function finds the set that decides the block after a header. It rejects if the validator cannot tell at present. */
export function createSetFinder(session: Supplier) {
  let last: NextSet | undefined;
  return async (header: StoredBlock["header"]): Promise<NextSet> => {
    if (last !== undefined && last.setHash === header.seatsAfter) return last;
    const { steps } = await session.node().ask({ type: "seatSteps", from: 1 });
    const first = configOf(present(session.store.getState().record ?? undefined, "the table's record").genesis);
    const step = steps.findLast((each) => each.header.height <= header.height);
    last = step ? withSet(first, setOfStep(step)) : first;
    return last;
  };
}
