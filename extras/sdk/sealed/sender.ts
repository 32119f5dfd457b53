/**
 * Seals payloads and submits their envelopes (P37). An envelope that becomes final after the validator set has changed
 * is void, so the sender follows each envelope until it is final, and seals the payload again in that case. New payloads
 * wait meanwhile, so that they do not overtake the replacements.
 */

import { readNamespace } from "@/extras/sdk/blocks";
import type { Calls } from "@/extras/sdk/calls";
import { type CurrentSetDeps, createCurrentSet } from "@/extras/sdk/currentSet";
import { LIST_MAX } from "@/extras/sdk/responses";
import { hasCode, pause, waitAfter } from "@/extras/sdk/retry";
import { type SubmitDeps, submitOne } from "@/extras/sdk/submit";
import type { Transport } from "@/extras/sdk/transport";
import { createLine, createShared, createTurns, type Line } from "@/extras/sdk/turns";
import { remember } from "@/lib/base/recent";
import { throwIfAborted } from "@/lib/client/abort";
import { RoundtableError } from "@/lib/client/error";
import { malformed } from "@/lib/client/refusals";
import type { Submitted } from "@/lib/client/values";
import { CHAIN_ENDED } from "@/lib/protocol/chain/bridgeEnded";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { lastSet } from "@/lib/protocol/lightClient/sets";
import { loadEnvelopes } from "./load";

export interface Sender {
  submit(plain: Transaction, signal?: AbortSignal): Promise<Submitted>;
  /**
   * For an envelope that is final and void: the ID of the envelope that replaces it, or null if this sender has none.
   * @throws RoundtableError if the replacement cannot be submitted
   */
  successorOf(id: string): Promise<string | null>;
  /** Takes the verified header of a block with this transaction. Polling ends with the last envelope that is final. */
  noteFinal(id: string, header: Header): void;
}

export type SenderDeps = CurrentSetDeps & Pick<SubmitDeps, "outbox"> & { readonly calls: Calls };

interface Sealed {
  readonly id: string;
  readonly plain: Transaction;
  readonly envelope: Transaction;
  readonly setHash: ChainConfig["setHash"];
  /** The envelope is in no block below this height. */
  next: number;
  /** The sender polls for the envelope until this time. */
  untilMs: number;
}

interface State {
  readonly deps: SenderDeps;
  readonly currentSet: ReturnType<typeof createCurrentSet>;
  /** Envelopes in the outbox. */
  readonly sending: Set<Sealed>;
  /** Has a place for each of them. */
  readonly sendingLine: Line;
  /** Submitted envelopes that the sender has not seen in a final block, by ID. */
  readonly pending: Map<string, Sealed>;
  /** Envelopes that the gateway may have accepted although the call failed, by the ID of the plain transaction. */
  readonly unsure: Map<string, readonly Sealed[]>;
  /** Void envelopes whose replacement the gateway has not accepted yet, by ID. */
  readonly voided: Map<string, Sealed>;
  readonly successors: Map<string, string>;
  readonly preparing: ReturnType<typeof createShared<ChainConfig>>;
  readonly checking: ReturnType<typeof createShared<void>>;
  polling: AbortController | null;
}

const POLL_MS = 1_000;
/** Payloads in `unsure`, and envelopes in `pending` beyond those for which the sender still polls. */
const KEPT_MAX = 10_000;

export function createSender(deps: SenderDeps): Sender {
  const state: State = {
    deps,
    currentSet: createCurrentSet(deps),
    sending: new Set(),
    sendingLine: createLine(),
    pending: new Map(),
    unsure: new Map(),
    voided: new Map(),
    successors: new Map(),
    preparing: createShared(),
    checking: createShared(),
    polling: null,
  };
  return {
    submit: (plain, signal) =>
      submit(state, plain, null, signal).catch(async (error: unknown) => {
        if (!hasCode(error, "stale") || !(await hasChainEnded(deps, plain))) throw error;
        throw new RoundtableError(CHAIN_ENDED.code, CHAIN_ENDED.detail);
      }),
    async successorOf(id) {
      const isUnsettled = (): boolean => state.pending.has(id) || state.voided.has(id);
      // A check that is already running may have read its blocks before the envelope was final, and may not retry.
      if (isUnsettled()) await check(state, deps.transport).catch(() => undefined);
      if (isUnsettled())
        await check(state, deps.transport).catch((error: unknown) => {
          // The error may be that of another envelope's replacement.
          if (isUnsettled()) throw error;
        });
      return state.successors.get(id) ?? null;
    },
    noteFinal(id, { seatsAfter }) {
      // One place under its own set proves that an envelope needs no replacement. Only `scan` can prove the opposite.
      if (state.pending.get(id)?.setHash !== seatsAfter) return;
      state.pending.delete(id);
      if (followed(state).length > 0) return;
      state.polling?.abort();
      state.polling = null;
    },
  };
}

const ENDED_RESPONSE_MS = 2_000;

/** If the validators have left after a freeze, the head is stale for ever, and the gateway gets no envelope to refuse. */
async function hasChainEnded({ table, transport }: SenderDeps, { namespace }: Transaction): Promise<boolean> {
  const { evm } = table.params;
  if (evm?.l1 === undefined || evm.namespace !== namespace) return false;
  const request = { jsonrpc: "2.0", id: 1, method: "roundtable_getBridge", params: [] };
  const response = await transport.post("rpc", request, Date.now() + ENDED_RESPONSE_MS).catch(() => null);
  return Object(response).result?.isFrozen === true;
}

/** @param former the void envelope that the new one replaces */
async function submit(
  state: State,
  plain: Transaction,
  former: Sealed | null,
  signal?: AbortSignal,
): Promise<Submitted> {
  const { deps, sending, pending, unsure } = state;
  const { table } = deps;
  if (plain.namespace >= ANSWERS_NAMESPACE)
    throw malformed(`got the reserved namespace ${plain.namespace}, want at most ${ANSWERS_NAMESPACE - 1} for sealing`);
  const [{ primitives, seal, sealedPayloadMax }, set] = await Promise.all([
    loadEnvelopes(),
    former === null ? setForNewPayloads(state) : state.currentSet(former.setHash),
  ]);
  // An aborted call must not take the envelope that a retry needs.
  throwIfAborted(signal);
  const bytesMax = sealedPayloadMax(lastSet(deps.lineage.sets()).params, set.n, plain.salt.length);
  if (plain.payload.length > bytesMax)
    throw new RoundtableError(
      "oversize",
      `got a payload of ${plain.payload.length} bytes, want at most ${bytesMax} in an envelope for ${set.n} seats`,
    );
  function sealAnew(): Sealed {
    const envelope = seal(primitives, set, plain, crypto.getRandomValues(new Uint8Array(32)));
    const id = txIdOf(table.networkId, envelope);
    return { id, plain, envelope, setHash: set.setHash, next: deps.lineage.height() + 1, untilMs: 0 };
  }
  // After a failed call, a second envelope of the same payload could make the payload count twice. Concurrent calls with
  // equal payloads each leave their own envelope.
  const key = former?.id ?? txIdOf(table.networkId, plain);
  const [earlier, ...others] = unsure.get(key) ?? [];
  if (others.length > 0) unsure.set(key, others);
  else unsure.delete(key);
  let sealed = earlier ?? sealAnew();
  const place = state.sendingLine();
  try {
    // Former validators must not get shares. Unless the envelope was final before the change, it can never open.
    if (sealed.setHash !== set.setHash) {
      if (await isFinalUnderItsSet(deps, sealed)) return { id: sealed.id, duplicate: true };
      sealed = sealAnew();
    }
    sending.add(sealed);
    const submitted = await submitOne(deps, sealed.envelope, signal);
    sealed.untilMs = Date.now() + deps.timeoutMs;
    pending.set(sealed.id, sealed);
    dropExpired(pending);
    // Polling counts as a call, because a replacement needs the shared work.
    void deps.calls.run(undefined, () => poll(state));
    return submitted;
  } catch (error) {
    remember(unsure, key, [...(unsure.get(key) ?? []), sealed], KEPT_MAX);
    throw error;
  } finally {
    sending.delete(sealed);
    place.leave();
  }
}

/**
 * Resolves to the current set once every followed envelope for another set is final and, if it is void, replaced. Concurrent
 * callers wait for the same promise, so they go on in the order of their calls.
 */
function setForNewPayloads(state: State): Promise<ChainConfig> {
  async function run(): Promise<ChainConfig> {
    const { lineage } = state.deps;
    // P40: an amendment can turn sealing on, but never off.
    if (!lastSet(lineage.sets()).params.sealedMax && !(await lineage.amended()).params.sealedMax)
      throw new RoundtableError(
        "sealing-off",
        "the table takes no sealed transactions; set its parameter sealedMax, which needs at least 4 seats, in an amendment or in a new table",
      );
    for (; ; await state.deps.transport.pause(POLL_MS)) {
      const set = await state.currentSet();
      const isFormer = ({ setHash }: Sealed): boolean => setHash !== set.setHash;
      const unsent = [...state.sending].filter(isFormer);
      if (unsent.length === 0 && !followed(state).some(isFormer)) return set;
      // The calls that sealed them may be gone, and with them the polling.
      await createTurns(state.sendingLine)(async () => undefined);
      for (const sealed of unsent) state.sending.delete(sealed);
      await check(state, state.deps.transport).catch(() => undefined);
    }
  }
  return state.preparing(run);
}

/** The accepted envelopes for which the sender still polls. */
function followed({ pending, voided }: State): Sealed[] {
  const nowMs = Date.now();
  return [...pending.values(), ...voided.values()].filter(({ untilMs }) => nowMs < untilMs);
}

/** A gateway may accept envelopes and never get them ordered. */
function dropExpired(pending: State["pending"]): void {
  for (const { id, untilMs } of pending.values()) {
    if (pending.size <= KEPT_MAX || Date.now() < untilMs) return;
    pending.delete(id);
  }
}

async function isFinalUnderItsSet(deps: SenderDeps, sealed: Sealed): Promise<boolean> {
  let isFinal = false;
  await scan(deps, sealed.plain.namespace, [sealed], (_, isVoid) => {
    isFinal = !isVoid;
  });
  return isFinal;
}

/** The timer keeps a Node program alive on purpose: a payload is lost if the program exits before a needed replacement. */
async function poll(state: State): Promise<void> {
  if (state.polling !== null) return;
  state.polling = new AbortController();
  const { signal } = state.polling;
  const leftMs = (): number => followed(state).reduce((most, { untilMs }) => Math.max(most, untilMs - Date.now()), 0);
  let [failed, waitMs] = [0, 0];
  while (!signal.aborted && leftMs() > 0) {
    await pause(Math.max(POLL_MS, Math.min(waitMs, leftMs())), signal);
    if (signal.aborted) return;
    try {
      await check(state, state.deps.transport.once(signal, Date.now() + Math.max(POLL_MS, leftMs())));
      [failed, waitMs] = [0, 0];
    } catch (error) {
      // No call waits for this check. `waitForOpening` repeats the check, and reports its error.
      waitMs = waitAfter(error, failed++) ?? 0;
    }
  }
  if (!signal.aborted) state.polling = null;
}

/** Only one check runs at a time, so that a void envelope gets only one replacement. */
function check(state: State, transport: Transport): Promise<void> {
  async function run(): Promise<void> {
    const all = [...state.pending.values()];
    for (const namespace of new Set(all.map(({ plain }) => plain.namespace))) {
      const sought = all.filter(({ plain }) => plain.namespace === namespace);
      await scan({ ...state.deps, transport }, namespace, sought, (sealed, isVoid) => {
        if (state.pending.delete(sealed.id) && isVoid) state.voided.set(sealed.id, sealed);
      });
    }
    const replaced = [...state.voided.values()].map((former) => replace(state, former));
    for (const result of await Promise.allSettled(replaced)) if (result.status === "rejected") throw result.reason;
  }
  return state.checking(run);
}

async function replace(state: State, former: Sealed): Promise<void> {
  try {
    state.successors.set(former.id, (await submit(state, former.plain, former)).id);
    state.voided.delete(former.id);
  } catch (error) {
    // For example, the payload does not fit an envelope for a larger set. It must not hold new payloads back.
    if (error instanceof RoundtableError && !error.retryable) former.untilMs = 0;
    throw error;
  }
}

/**
 * Finds the first place of each envelope in the complete, verified namespace. A receipt would not be enough
 * evidence: beyond the deduplication window, an envelope that has been opened can be ordered again under a later set.
 */
async function scan(
  deps: SenderDeps,
  namespace: number,
  envelopes: readonly Sealed[],
  onFound: (sealed: Sealed, isVoid: boolean) => void,
): Promise<void> {
  const sought = new Map(envelopes.map((sealed) => [sealed.id, sealed]));
  while (sought.size > 0) {
    const from = [...sought.values()].reduce((low, { next }) => Math.min(low, next), Number.POSITIVE_INFINITY);
    const known = deps.lineage.height();
    const blocks = await readNamespace(deps, namespace, { from, count: LIST_MAX });
    for (const { header, txIds } of blocks)
      for (const id of txIds) {
        const sealed = sought.get(id);
        // P20: a block with an envelope does not change the set, so `seatsAfter` names the set that decided it.
        if (sealed && sought.delete(id)) onFound(sealed, header.seatsAfter !== sealed.setHash);
      }
    const next = from + blocks.length;
    for (const sealed of sought.values()) sealed.next = Math.max(sealed.next, next);
    if (next > known && blocks.length < LIST_MAX) return;
  }
}
