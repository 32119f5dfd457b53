/** E15: a validator with a genesis file submits the pieces of the Ethereum chain's first state. */
import { setTimeout } from "node:timers/promises";
import type { CommandOptions } from "@/extras/headless/cli/validator/options";
import { LATER, refusalOf } from "@/extras/headless/cli/validator/submitLines";
import type { HeadlessEvent } from "@/extras/headless/events";
import { piecesOf } from "@/lib/protocol/chain/evmAlloc";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { TRANSACTION_VERSION, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import type { Session } from "@/lib/validator/session/session";

const RETRY_MS = 250;

/** Every validator does this at each start, so that the chain needs no particular one. A piece is always the same transaction. */
export async function submitAlloc(
  session: Session,
  { alloc, genesis: pinned }: CommandOptions,
  stopped: AbortSignal,
  emit: (event: HeadlessEvent) => void,
): Promise<void> {
  const pieces = alloc && piecesOf(alloc);
  if (pinned?.genesis.params.evm === undefined || !pieces?.ok) return;
  const { namespace } = pinned.genesis.params.evm;
  const networkId = networkIdOf(pinned.genesis);
  async function attempt(tx: Transaction) {
    try {
      // The mempool recognizes a repeated transaction only within the deduplication window.
      const { status } = await session.node().ask({ type: "transaction", txId: txIdOf(networkId, tx) });
      if (status.type !== "final" && status.first === undefined) await session.node().ask({ type: "submit", ...tx });
      return null;
    } catch (error) {
      return refusalOf(error);
    }
  }
  for (const payload of pieces.value) {
    const tx: Transaction = { version: TRANSACTION_VERSION, namespace, salt: new Uint8Array(0), payload };
    let refusal = await attempt(tx);
    while (refusal !== null && LATER.includes(refusal.code) && !stopped.aborted) {
      await setTimeout(RETRY_MS);
      refusal = await attempt(tx);
    }
    if (stopped.aborted || refusal?.code === "not-submitter") return;
    if (refusal === null) continue;
    const detail = `this validator could not submit the accounts of the genesis file: ${refusal.detail}`;
    return emit({ event: "warning", code: "alloc-refused", detail });
  }
}
