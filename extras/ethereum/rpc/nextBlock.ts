/**
 * The block in which a new transaction will run, as far as a server can know it: after the block's system calls, and after
 * the sender's transactions in the pool. Nothing here is stored.
 */
import { keccak256 } from "ox/Hash";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { BlockContext, SignedTransaction, State } from "@/extras/ethereum/engine/types";
import { overLimit } from "./errors";
import { SEARCH_MS_MAX } from "./limits";
import { createOverlay } from "./rehearsing";

/** About half a second. The deadline is checked only between blocks. */
const BLOCK_WORK_MAX = 30_000_000;

/** What a call sees. */
export interface Setting {
  readonly state: State;
  readonly context: BlockContext;
}

export interface NextBlock extends Setting {
  /** The same place in the order, if the table orders the transaction a second later. */
  later(): Setting;
}

/** @param pending the sender's earlier transactions, in nonce order @throws RpcError */
export function nextBlock(chain: EvmChain, headState: State, pending: readonly SignedTransaction[]): NextBlock {
  const deadline = performance.now() + SEARCH_MS_MAX;
  const overlay = createOverlay(headState);
  const { rules, blockSeconds } = chain.params();
  const metering = rules && { keyless: rules.keyless, workMax: BLOCK_WORK_MAX };
  /** `left` are the transactions that did not fit into the block. */
  function execute({ state, context }: Setting, transactions: readonly SignedTransaction[]) {
    const execution = chain.engine.execute(state, context, transactions, [], metering);
    return { state: overlay(execution), left: transactions.slice(execution.outcomes.length) };
  }
  let context = chain.nextContext(Date.now());
  let { state, left } = execute({ state: headState, context }, pending);
  while (left.length > 0) {
    if (performance.now() > deadline)
      throw overLimit("the sender's pending transactions take too long to execute; try again later");
    context = following(context, blockSeconds);
    ({ state, left } = execute({ state, context }, left));
  }
  return {
    state,
    context,
    later() {
      const delayed = pending.length > 0 ? following(context, 1) : { ...context, timestamp: context.timestamp + 1 };
      return { state: execute({ state, context: delayed }, []).state, context: delayed };
    },
  };
}

/** The hashes of blocks that do not exist yet are unknown, so placeholders stand for them. */
const following = (context: BlockContext, seconds: number): BlockContext => ({
  ...context,
  number: context.number + 1,
  timestamp: context.timestamp + seconds,
  parentHash: keccak256(context.parentHash),
  prevRandao: keccak256(context.prevRandao),
  parentBeaconBlockRoot: keccak256(context.parentBeaconBlockRoot),
});
