/**
 * Proposers that abuse their choice of a block's contents, order and time. They break no rule: each signs one valid
 * block per round, so no evidence exists against them. Each discards the block that the wrapped validator is about to
 * sign, and makes the validator build another.
 */
import { toHex } from "@/lib/base/bytes";
import { TRANSACTION_VERSION, type Transaction, txIdOf, validateTransaction } from "@/lib/protocol/chain/transaction";
import { deadlineMs } from "@/lib/protocol/consensus/clock";
import { type Assembled, assembled } from "@/lib/protocol/gossip/assembly";
import { addToPool, createPool, isOwn } from "@/lib/protocol/mempool/pool";
import { MARKET_NAMESPACE, type Swap, swapIn, swapPayload } from "@/lib/trace/market";
import { buildBlock } from "@/lib/validator/machine/blocks/blocks";
import { drive } from "@/lib/validator/machine/drive";
import { createAnswering } from "@/lib/validator/machine/state/answeringState";
import type { Context } from "@/lib/validator/machine/state/context";
import type { NodeEffect } from "@/lib/validator/machine/state/effect";
import type { Build } from "@/lib/validator/machine/state/state";
import type { Behaviour, Liar } from "./behaviour";
import { sandwichAround } from "./sandwich";

/** The share of the deadline that a late proposer uses. The rest must suffice to fetch and attest the block. */
const LATE_SHARE = 0.8;

/** Builds the block at the last moment, so that the block has every transaction that arrived during the wait. */
export const proposeLate: Behaviour = {
  what: "proposes just inside the deadline",
  alter(effect, liar) {
    const fresh = freshBlock(effect, liar);
    if (fresh === null) return [effect];
    const { node, now } = liar;
    const { current } = node.core;
    const dueMs = current.enteredAtMs + LATE_SHARE * deadlineMs(node.table, current, current.round);
    const delayMs = Math.floor(dueMs - now.monotonicMs);
    if (delayMs <= 0) return [effect];
    node.blocks.gathering = fresh.build;
    return [fresh.unsigned, { type: "schedule", timer: { type: "gather" }, delayMs }];
  },
};

/** Reads every payload in the same way. It passes over an envelope only because it finds no swap in the ciphertext. */
export const frontRun = choosing("puts its own swaps before and after each swap that it can read", (block, liar) => {
  const { height, round, proposer } = block.header;
  const own = (swap: Swap, index: number): Transaction => ({
    version: TRANSACTION_VERSION,
    namespace: MARKET_NAMESPACE,
    salt: new Uint8Array(Uint32Array.of(height, round, index).buffer),
    payload: swapPayload(swap),
  });
  return (liar.frontRun?.(block.body) ?? block.body).flatMap((tx, index) => {
    const victim = swapIn(tx);
    if (victim === null || victim.trader === attackerName(proposer)) return [tx];
    const [front, back] = sandwichAround(victim, attackerName(proposer));
    const three = [own(front, index), tx, own(back, index)];
    return three.some((each) => validateTransaction(each, liar.node.table.params) !== undefined) ? [tx] : three;
  });
});

const attackerName = (seat: number): string => `seat-${seat}`;

/** Omits the transactions of one namespace or, without a namespace, all that were submitted to other nodes. */
export const censoring = (namespace?: number, address?: string): Behaviour =>
  choosing("omits the transactions of other validators", ({ txIds, body }, { node: { pool } }) => {
    if (namespace !== undefined)
      return body.filter((tx) => tx.namespace !== namespace || (address !== undefined && !names(tx, address)));
    const foreign = txIds.map((id) => pool.laneOf.has(id) && !isOwn(pool, id));
    return body.filter((_, index) => !foreign[index]);
  });

/** EIP-2718: an Ethereum transaction begins with a small type, or is an RLP list. A bridge's messages are neither. */
function names({ payload }: Transaction, address: string): boolean {
  const first = payload[0] ?? 0;
  return (first <= 4 || first >= 0xc0) && toHex(payload).includes(address.slice(2));
}

function choosing(what: string, choose: (block: Assembled, liar: Liar) => readonly Transaction[]): Behaviour {
  return {
    what,
    alter(effect, liar) {
      const fresh = freshBlock(effect, liar);
      if (fresh === null) return [effect];
      const { body } = fresh.block;
      const chosen = choose(fresh.block, liar);
      if (chosen.length === body.length && chosen.every((tx, index) => tx === body[index])) return [effect];
      return [fresh.unsigned, ...rebuild(liar, fresh.build, chosen)];
    },
  };
}

/**
 * Runs the honest builder on a mempool that holds only `chosen`. The block is therefore valid and within the limits, and
 * the validator serves its transactions to peers.
 */
function rebuild({ node, now }: Liar, build: Build, chosen: readonly Transaction[]): NodeEffect[] {
  const pool = createPool();
  for (const tx of chosen) addToPool(pool, "own", txIdOf(node.table.networkId, tx), tx);
  // With owed answers the builder would wait for them (P38), and then build the discarded block again, without end.
  const context: Context = {
    node: { ...node, pool, answering: createAnswering() },
    now,
    out: [],
    queue: [],
    features: [],
  };
  buildBlock(context, build);
  // The builder may wait for the signature check of a validator set change.
  node.blocks.gathering = context.node.blocks.gathering;
  drive({ ...context, node });
  return context.out;
}

interface FreshBlock {
  readonly block: Assembled;
  /** The request that builds the block again. */
  readonly build: Build;
  /** The write without the proposal. It still stores the certificates (P16). */
  readonly unsigned: NodeEffect;
}

/** Returns the block if this effect would sign the proposal of a new block in the current round, otherwise null. */
function freshBlock(effect: NodeEffect, { node, now }: Liar): FreshBlock | null {
  if (effect.type !== "write" || effect.vote?.type !== "propose" || effect.vote.carriedFrom !== null) return null;
  const { height, round, blockId } = effect.vote;
  const { current } = node.core;
  const commitment = current.rounds.get(round)?.commitment ?? null;
  const block = assembled(node.blocks.assembly, blockId);
  if (height !== current.height || round !== current.round || commitment === null || block === null) return null;
  return {
    block,
    build: { type: "build", height, round, commitment, wallMs: now.wallMs },
    unsigned: { ...effect, vote: null, purpose: { type: "nothing" } },
  };
}
