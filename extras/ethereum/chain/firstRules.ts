/** The first rules of the derivation, for parameters without `evm.rules`. They must never change a block hash. */
import type { BlockContext, Execution } from "@/extras/ethereum/engine/types";
import {
  applyStep,
  candidatesOf,
  contextAfter,
  cutQueue,
  type Derivation,
  type Draft,
  decideRequests,
  executeStep,
  queuedOf,
  secondOf,
  TABLE_BLOCK_GAS_MAX,
} from "./derive";
import type { TableBlock } from "./types";

/** E4 */
export function* applyFirstRules(derivation: Derivation, draft: Draft, source: TableBlock): Iterable<void> {
  draft.queue = draft.queue.concat(source.transactions.flatMap((_, at) => queuedOf(derivation, source, at) ?? []));
  decideRequests(draft, source);
  const timestamp = secondOf(source.timestampMs);
  const hasWork = () => draft.queue.length > 0 || draft.faucet.unpaid.length > 0;
  const isTime = () => draft.params.blockSeconds === 0 || timestamp > draft.head.timestamp;
  let expected = draft.queue.length;
  for (let gas = 0; hasWork() && gas < TABLE_BLOCK_GAS_MAX && isTime(); yield) {
    const context = contextAfter(draft, source, timestamp);
    const execution = executeAll(derivation, draft, context, 2 * expected);
    applyStep(derivation, draft, context, execution);
    gas += execution.gasUsed;
    expected = execution.outcomes.length;
  }
  cutQueue(draft);
}

/**
 * Has the result of executing all candidates of E5. Copying them all to the engine for each block would take quadratic
 * time, so the engine gets only the first `count`, and starts again with more if these do not fill the block.
 */
function executeAll(derivation: Derivation, draft: Draft, context: BlockContext, count: number): Execution {
  const execution = executeStep(derivation, draft, context, candidatesOf(draft, count));
  const isComplete = execution.outcomes.length < count || count >= draft.queue.length;
  return isComplete ? execution : executeAll(derivation, draft, context, 8 * count);
}
