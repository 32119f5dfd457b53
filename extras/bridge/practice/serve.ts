/**
 * The worker's loop of the practice L1: an Ethereum chain without a table. This loop makes the table's blocks itself, one for
 * each submission. A request makes one too if the newest is a second old, so the time advances only while a client sends requests.
 */

import { openChain } from "@/extras/ethereum/chain/chain";
import type { TableBlock } from "@/extras/ethereum/chain/types";
import type { ServeDeps, Served } from "@/extras/ethereum/host/serve";
import { randomBytes } from "@/extras/ethereum/rpc/params";
import { createRpc } from "@/extras/ethereum/rpc/rpc";
import { toHex } from "@/lib/base/bytes";

/** More than two days of blocks while tabs poll without a pause, and about 300 MiB if they are empty. */
const KEPT_HEIGHTS = 200_000;
/** The chain's `idleSeconds`. */
const IDLE_MS = 1_000;
/** The pause between blocks while transactions wait for the allowance (E11). */
const BUSY_MS = 100;

const randomId = (): string => toHex(randomBytes(32));

/** @throws as `openChain` */
export function servePracticeL1(deps: ServeDeps): Served {
  const chain = openChain(deps.engine, deps.storage, deps.genesis, deps.policy.stateSeconds);
  let busy: ReturnType<typeof setTimeout> | undefined;
  const rpc = createRpc({
    ...deps,
    chain,
    async submit(txs) {
      // The pool must finish its own turn before it learns the outcome.
      queueMicrotask(() => order(txs.map(({ payload }) => ({ id: randomId(), payload }))));
      return txs.map(() => null);
    },
    tableReceipt: async () => null,
    tableTip: chain.tableHeight,
    isCurrent: () => true,
  });

  function order(transactions: TableBlock["transactions"]): void {
    const height = chain.tableHeight() + 1;
    const block = { height, blockId: randomId(), seed: randomId(), timestampMs: Date.now(), transactions };
    chain.retain({ tableFirst: height - KEPT_HEIGHTS });
    const derived = chain.append([{ ...block, isEmpty: false }]);
    // No log could bring a lost block back, and seats take every block for final.
    if (derived.blocks.some((it) => it.transactions.length > 0)) chain.storeDurably([]);
    rpc.onDerived(derived);
    deps.onGrown?.();
    clearTimeout(busy);
    const { queue, faucet } = chain.tip();
    if (queue.length + faucet.unpaid.length + chain.steering().owedBlocks > 0) busy = setTimeout(order, BUSY_MS, []);
  }

  let lookedMs = 0;
  return {
    take(message) {
      if (message.type !== "request") return;
      if (Math.abs(Date.now() - lookedMs) >= IDLE_MS) {
        order([]);
        lookedMs = Date.now();
      }
      void rpc.handle(message.text).then((text) => deps.say({ type: "response", id: message.id, text }));
    },
    close() {
      clearTimeout(busy);
      rpc.close();
    },
  };
}
