/**
 * Sealed transactions of one tab: seals a payload, and follows an envelope until it is opened or void. The cryptography
 * (envelopeReader.ts) is loaded at the first use, so that a page's first scripts do not contain it.
 */

import { NodeError } from "@/lib/client/nodeError";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import type { Plain } from "@/lib/protocol/envelope/envelope";
import type { Opening } from "@/lib/protocol/envelope/opener";
import type { EnvelopeReader, EnvelopeStatus } from "@/lib/validator/port/envelopes";
import type { Session } from "./session";
import { ignoring, until } from "./until";

export type SealingSession = Pick<Session, "store" | "node" | "onEvent" | "envelopes">;

/**
 * Returns the envelope of a payload for the current validator set. It does not submit the envelope.
 * @throws NodeError `sealing-off`, `stale`, `oversize`, `malformed`, `not-loaded`, or the code of a failed request
 */
export const sealFor = async (session: SealingSession, plain: Plain): Promise<Transaction> =>
  (await readerOf(session)).seal(plain);

/** Like {@link sealFor}, but waits for a recent block instead of failing with `stale`. */
export const sealWhenCurrent = (session: SealingSession, plain: Plain): Promise<Transaction> =>
  until(session, undefined, () => sealFor(session, plain).catch(ignoring("stale", ...TRANSIENT)));

/** The status of an envelope in the final block at `height`, without waiting for further answers. */
export const envelopeStatusOf = async (session: SealingSession, txId: TxId, height: Height): Promise<EnvelopeStatus> =>
  (await readerOf(session)).look(txId, height);

export interface Following {
  /** The height of the envelope's block, if the caller knows it. */
  readonly height?: Height | undefined;
  /** Ends the wait: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/**
 * Resolves when the envelope is opened or void. It also waits for a transaction that this tab has not received yet.
 * @param onProgress called with each new status, the last one included
 * @throws NodeError `sealing-off`, `not-sealed`, `pruned`, `left`, `not-loaded`, or the code of a refused transaction
 */
export async function openingOf(
  session: SealingSession,
  txId: TxId,
  onProgress?: (status: EnvelopeStatus) => void,
  { height, signal }: Following = {},
): Promise<Opening> {
  const reader = await readerOf(session);
  let told = "";
  return until(session, signal, async () => {
    const status = await reader.look(txId, height).catch(ignoring(...TRANSIENT));
    signal?.throwIfAborted();
    const summary = status?.type === "waiting" ? `${status.shares}/${status.answered}` : status?.type;
    if (status !== undefined && summary !== told) onProgress?.(status);
    told = summary ?? told;
    return status?.type === "resolved" ? status.opening : undefined;
  });
}

const TRANSIENT: readonly string[] = ["busy", "not-started", "paused"];

const readers = new WeakMap<SealingSession["store"], Promise<EnvelopeReader>>();

function readerOf(session: SealingSession): Promise<EnvelopeReader> {
  const { view, record } = session.store.getState();
  const params = view.table?.params ?? record?.genesis.params;
  if (params === undefined)
    return Promise.reject(new NodeError("not-started", "this call is not available before the table has begun"));
  if (!params.sealedMax)
    return Promise.reject(new NodeError("sealing-off", "got a table without sealedMax, want one that allows sealing"));
  const reader = readers.get(session.store) ?? loadReader(session);
  readers.set(session.store, reader);
  return reader;
}

async function loadReader(session: SealingSession): Promise<EnvelopeReader> {
  if (session.envelopes !== undefined) return session.envelopes;
  try {
    const [{ createEnvelopeReader }, { loadPrimitives }] = await Promise.all([
      import("./envelopeReader"),
      import("@/lib/protocol/envelope/primitives"),
    ]);
    return createEnvelopeReader(session, await loadPrimitives());
  } catch (error) {
    // The next call tries again.
    readers.delete(session.store);
    throw new NodeError("not-loaded", `could not load the code for sealed transactions: ${String(error)}`);
  }
}
