/** E15: a validator with a genesis file submits the pieces of the Ethereum chain's first state. */
import { setTimeout } from "node:timers/promises";
import type { Bytes } from "@/lib/base/bytes";
import { piecesOf } from "@/lib/protocol/chain/evmAlloc";
import type { HeadlessEvent } from "@/lib/validator/headless/events";
import type { Session } from "@/lib/validator/session/session";
import type { Wanted } from "./options";
import { LATER, refusalOf } from "./submitLines";

const RETRY_MS = 250;

/**
 * Every validator does this at each start, so that the chain needs no particular one. A piece is the same transaction
 * each time, and `retryFrom` keeps it out of a log that has grown beyond the deduplication window.
 */
export async function submitAlloc(
  session: Session,
  { alloc, genesis }: Wanted,
  stopped: AbortSignal,
  tell: (event: HeadlessEvent) => void,
): Promise<void> {
  const namespace = genesis?.genesis.params.evm?.namespace;
  const pieces = alloc && piecesOf(alloc);
  if (namespace === undefined || !pieces?.ok) return;
  const attempt = async (payload: Bytes) => {
    try {
      await session.node().ask({ type: "submit", payload, namespace, salt: new Uint8Array(0), retryFrom: 0 });
      return null;
    } catch (fault) {
      return refusalOf(fault);
    }
  };
  for (const piece of pieces.value) {
    let refusal = await attempt(piece);
    while (refusal !== null && LATER.includes(refusal.code) && !stopped.aborted) {
      await setTimeout(RETRY_MS);
      refusal = await attempt(piece);
    }
    if (stopped.aborted || refusal?.code === "expired" || refusal?.code === "not-submitter") return;
    if (refusal === null) continue;
    const detail = `this validator could not submit the accounts of the genesis file: ${refusal.detail}`;
    return tell({ event: "warning", code: "alloc-refused", detail });
  }
}
