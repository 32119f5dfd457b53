/**
 * Backpressure for local submissions (P19). A transaction costs every validator work as soon as it is in a mempool, so
 * a table that accepts far more than it can finalize has less and less time for consensus. If several blocks' worth of
 * transactions are already pending, further submissions wait in a queue, and the client waits for its response.
 */

import type { Submission } from "@/lib/port/port";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import { encodedTxBytes, TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import { LANE_LIMITS, ownBytes, ownSize, poolSize } from "@/lib/protocol/mempool/pool";
import type { NodeInput, SubmitResponse } from "@/lib/validator/machine/state/effect";
import { shareOf } from "@/lib/validator/machine/state/logRoom";
import { maySubmit } from "@/lib/validator/machine/state/submitters";
import { envelopeQuota } from "./envelopeQuota";
import { dispatch } from "./perform";
import { type Outside, STOPPED, type ValidatorRuntime } from "./validatorRuntime";

/**
 * The mempool target: this many blocks of the current size limit (blockSize.ts) for each second of the round timeout,
 * because slow rounds leave time to accept more. All pending transactions count, since the validators share the blocks,
 * but each validator may always fill its own share.
 */
const BLOCKS_AHEAD = 6;
const LOOK_EVERY_MS = 20;
/**
 * How long submissions wait while the local lane is full. If no block frees room in this time, the table has stalled.
 */
const FULL_WAIT_MS = 15_000;

/** The limits on unanswered submissions (P23) equal the limits of the mempool's local lane. */
const { txs: REQUESTS_MAX, bytes: BYTES_MAX } = LANE_LIMITS.own;
const BUSY = reject(
  "pool-full",
  `got a transaction while others wait for a response, want fewer than ${REQUESTS_MAX} and ${BYTES_MAX} bytes of them`,
);
const FULL = reject(
  "pool-full",
  `got a transaction while the mempool is full, want fewer than ${REQUESTS_MAX} and ${BYTES_MAX} bytes pending`,
);
const NO_ROOM = reject("pool-full", "the mempool stayed full for the whole waiting time; submit the transaction again");
const PAUSED = reject("paused", "got a transaction for a validator that is paused, want it running");

export const nobodyOutside = (): Outside => ({ queue: new Map(), bytes: 0, admittedBytes: 0 });

/**
 * @param quota none for a single submission, which comes from the node's own user. That user expects backpressure, and
 * a page that seals a void envelope's payload again would lose the payload after a refusal.
 */
export function submit(
  runtime: ValidatorRuntime,
  tx: Transaction,
  retryFrom?: number,
  quota?: ReturnType<typeof envelopeQuota>,
): Promise<SubmitResponse> {
  const { outside, requests } = runtime;
  const rejection = refusal(runtime, tx) ?? quota?.(tx) ?? null;
  if (rejection !== null) return Promise.resolve({ ok: false, id: null, rejection });
  const request = runtime.nextRequest++;
  const input = { type: "submit", request, tx, ...(retryFrom !== undefined && { retryFrom }) } as const;
  return new Promise((resolve) => {
    requests.set(request, (response) => {
      if (!outside.queue.has(request)) outside.admittedBytes -= encodedTxBytes(tx);
      resolve(response);
    });
    if (outside.queue.size === 0 && hasRoom(runtime, tx)) return admit(runtime, input);
    outside.queue.set(request, input);
    outside.bytes += encodedTxBytes(tx);
    if (outside.queue.size === 1) lookLater(runtime);
  });
}

/**
 * Submits in order. Transactions that still wait for room after `withinMs` are refused together. A gateway's clients
 * share its lane through this function, so it also limits their envelopes.
 */
export function submitAll(
  runtime: ValidatorRuntime,
  submissions: readonly Submission[],
  withinMs?: number,
  client?: string,
): Promise<readonly SubmitResponse[]> {
  const first = runtime.nextRequest;
  const quota = envelopeQuota(runtime, client);
  const responses = submissions.map(({ namespace, salt, payload, retryFrom }) =>
    submit(runtime, { version: TRANSACTION_VERSION, namespace, salt, payload }, retryFrom, quota),
  );
  const end = runtime.nextRequest;
  if (withinMs !== undefined && runtime.outside.queue.size > 0)
    runtime.deps.clock.schedule(withinMs, () => withdraw(runtime, first, end));
  return Promise.all(responses);
}

function withdraw({ outside, requests }: ValidatorRuntime, first: number, end: number): void {
  for (let request = first; request < end; request++) {
    const input = outside.queue.get(request);
    if (input === undefined) continue;
    requests.get(request)?.({ ok: false, id: null, rejection: NO_ROOM });
    requests.delete(request);
    outside.queue.delete(request);
    outside.bytes -= encodedTxBytes(input.tx);
  }
}

function refusal({ alive, pause, requests, outside }: ValidatorRuntime, tx: Transaction): Rejection | null {
  if (!alive) return STOPPED;
  if (pause !== null) return PAUSED;
  return requests.size >= REQUESTS_MAX || outside.bytes + encodedTxBytes(tx) > BYTES_MAX ? BUSY : null;
}

/**
 * Also checks the limits of the local lane and of the log. If the machine refused a submission, a later one would
 * overtake it.
 */
function hasRoom(runtime: ValidatorRuntime, tx: Transaction): boolean {
  const {
    deps: { node },
    requests,
    outside,
  } = runtime;
  const beingStored = requests.size - outside.queue.size;
  const share = shareOf(node);
  // A full log, or a node that may not submit, refuses the submission permanently, so there is nothing to wait for.
  if (share === 0 || !maySubmit(node)) return true;
  if (ownSize(node.pool) + beingStored >= share || isLaneFull(runtime, tx)) return false;
  const { params, validators } = node.table;
  const most = BLOCKS_AHEAD * Math.max(1, params.roundMs / 1_000) * node.blockTxsMax;
  return poolSize(node.pool) + beingStored < most || ownSize(node.pool) + beingStored < most / validators.length;
}

const isLaneFull = ({ deps: { node }, requests, outside }: ValidatorRuntime, tx: Transaction): boolean =>
  ownSize(node.pool) + requests.size - outside.queue.size >= REQUESTS_MAX ||
  ownBytes(node.pool) + outside.admittedBytes + encodedTxBytes(tx) > BYTES_MAX;

/** @param fullMs how long the first waiting submission has found the own lane full */
function lookLater(runtime: ValidatorRuntime, fullMs = 0): void {
  runtime.deps.clock.schedule(LOOK_EVERY_MS, () => letIn(runtime, fullMs));
}

/** Admits waiting submissions in order, as long as the mempool has room. */
function letIn(runtime: ValidatorRuntime, fullMs: number): void {
  const { outside, alive, pause } = runtime;
  if (!alive) return;
  let waitedMs = fullMs + LOOK_EVERY_MS;
  for (const [request, input] of outside.queue) {
    const { tx } = input;
    if (pause !== null) return lookLater(runtime);
    if (!hasRoom(runtime, tx)) {
      if (!isLaneFull(runtime, tx)) return lookLater(runtime);
      return waitedMs < FULL_WAIT_MS ? lookLater(runtime, waitedMs) : refuseWaiting(runtime);
    }
    waitedMs = 0;
    outside.queue.delete(request);
    outside.bytes -= encodedTxBytes(tx);
    admit(runtime, input);
  }
}

/** Refuses all waiting submissions together, so that none overtakes an earlier one that was refused. */
function refuseWaiting({ outside, requests }: ValidatorRuntime): void {
  for (const request of outside.queue.keys()) {
    requests.get(request)?.({ ok: false, id: null, rejection: FULL });
    requests.delete(request);
  }
  outside.queue.clear();
  outside.bytes = 0;
}

function admit(runtime: ValidatorRuntime, input: Extract<NodeInput, { type: "submit" }>): void {
  runtime.outside.admittedBytes += encodedTxBytes(input.tx);
  dispatch(runtime, input);
}
