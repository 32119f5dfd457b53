/** The first rules of the derivation, for a genesis without `evm.rules`. They must never change a block hash. */
import {
  cutQueue,
  type Derivation,
  type Draft,
  decideRequests,
  queuedOf,
  secondOf,
  TABLE_BLOCK_GAS_MAX,
  takeStep,
} from "./derive";
import type { TableBlock } from "./types";

/** E4 */
export function* applyFirstRules(derivation: Derivation, draft: Draft, source: TableBlock): Iterable<void> {
  draft.queue = draft.queue.concat(source.transactions.flatMap((_, at) => queuedOf(derivation, source, at) ?? []));
  decideRequests(derivation, draft, source);
  const timestamp = secondOf(source.timestampMs);
  const hasWork = () => draft.queue.length > 0 || draft.faucet.unpaid.length > 0;
  const isTime = () => derivation.blockSeconds === 0 || timestamp > draft.head.timestamp;
  let expected = draft.queue.length;
  for (let gas = 0; hasWork() && gas < TABLE_BLOCK_GAS_MAX && isTime(); yield) {
    const { outcomes, gasUsed } = takeStep(derivation, draft, source, { timestamp, expected });
    gas += gasUsed;
    expected = outcomes.length;
  }
  cutQueue(draft);
}
