/** The two versions of the derivation. This file is the only place that chooses between them, and that changes from one to the other. */
import type { BlockContext, Engine, Execution } from "@/extras/ethereum/engine/types";
import { startClock } from "./clock";
import {
  addOverrides,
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
import multicall3 from "./multicall3.json" with { type: "json" };
import { applySecondRules, startPacing } from "./secondRules";
import type { EvmGenesis, Pacing, TableBlock } from "./types";

type Contracts = NonNullable<Parameters<Engine["genesis"]>[1]>;

export const SECOND_RULES_CONTRACTS: Contracts = [
  { address: "0xca11bde05977b3631167028862be2a173976ca11", nonce: 1, code: `0x${multicall3.runtime}` },
];

/** Applies the table's next block to the draft. Yields after each step, so that a host can answer reads in between. */
export function* applyRules(derivation: Derivation, draft: Draft, source: TableBlock): Iterable<void> {
  const { rules } = draft.params;
  yield* rules ? applySecondRules(rules, derivation, draft, source) : applyFirstRules(derivation, draft, source);
  if (source.amended === undefined) return;
  // E20
  draft.params = draft.amended = source.amended;
  if (rules !== undefined || draft.params.rules === undefined) return;
  addContracts(derivation, draft, source);
  const nowMs = Math.max(source.timestampMs, 1000 * draft.head.timestamp);
  const waiting = new Set(draft.queue.map(({ tableHeight }) => tableHeight));
  draft.pacing = {
    ...startPacing(draft.params.rules, { tableMs: source.timestampMs, nowMs }),
    arrivals: [...waiting].map((tableHeight) => ({ tableHeight, atMs: nowMs })),
  };
}

/** What the version of the rules adds to block 0 (E2). */
export const startOf = ({
  params: { rules },
  genesisTimeMs,
  settlement,
}: EvmGenesis): { contracts: Contracts; pacing: Pacing | null } =>
  rules === undefined
    ? { contracts: [], pacing: null }
    : {
        contracts: [...SECOND_RULES_CONTRACTS, ...(settlement?.contracts ?? [])],
        pacing: startPacing(rules, startClock(genesisTimeMs)),
      };

/** E20 */
function addContracts(derivation: Derivation, draft: Draft, source: TableBlock): void {
  const timestamp = Math.max(secondOf(source.timestampMs), draft.head.timestamp + draft.params.blockSeconds);
  const contracts = SECOND_RULES_CONTRACTS.map(({ address, nonce, code }) => ({ address, nonce: BigInt(nonce), code }));
  addOverrides(derivation, draft, contextAfter(draft, source, timestamp), contracts);
}

// The first rules of the derivation, for parameters without `evm.rules`. They must never change a block hash.

/** E4 */
function* applyFirstRules(derivation: Derivation, draft: Draft, source: TableBlock): Iterable<void> {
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
