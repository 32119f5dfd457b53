/** Performs a scenario's acts on the market, through the session of a live validator or of a sandbox. */

import type { TxId } from "@/lib/protocol/chain/ids";
import type { MarketAct, Sent } from "@/lib/scenarios/scenario";
import { type ReadBlock, type Reading, readingOf } from "@/lib/scenarios/swaps";
import { MARKET_NAMESPACE, swapPayload } from "@/lib/trace/market";
import type { SealingSession } from "@/lib/validator/session/envelopes";
import { inspect, sealedAt } from "@/lib/validator/session/inspection";

/** After this time a read gives up, so that the step's own time limit applies. The scenario then reads again. */
const OPENING_MS = 1_000;

/** Resolves to null if the validator does not have the blocks yet, or if the envelope still waits for shares. */
export async function performOnMarket(session: SealingSession, act: MarketAct): Promise<Sent | Reading | null> {
  if (act.type === "swap") {
    const plain = { namespace: MARKET_NAMESPACE, salt: new Uint8Array(0), payload: swapPayload(act.swap) };
    const { namespace, salt, payload } = act.sealed ? await sealedAt(session).seal(plain) : plain;
    const { txId, duplicate } = await inspect(session).submit({ namespace, salt, payload });
    return { seat: act.seat, id: txId, duplicate };
  }
  const opened = new Map<string, Uint8Array>();
  if (act.envelope !== null) {
    const signal = AbortSignal.timeout(OPENING_MS);
    try {
      const opening = await sealedAt(session).opening(act.envelope as TxId, { signal });
      if (opening.state === "opened") opened.set(act.envelope, opening.payload);
    } catch (error) {
      if (signal.aborted) return null;
      throw error;
    }
  }
  const read: ReadBlock[] = [];
  for (let from = act.from; from <= act.to; from = act.from + read.length) {
    const blocks = await inspect(session).blocks(from, act.to - from + 1);
    if (blocks.length === 0) return null;
    read.push(...blocks);
  }
  return readingOf(read, opened);
}
