/**
 * The interface between a running validator and its host. The validator stops after an internal error or a failed
 * write, and the host restarts it from the store (P16).
 */

import { present } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import type { PeerId } from "@/lib/base/peer";
import type { Priority } from "@/lib/network/meshPort";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { reject } from "@/lib/protocol/chain/rejection";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import { wireOf } from "@/lib/protocol/wire/codec";
import { validateRequest } from "@/lib/validator/machine/requests/requests";
import type { RequestId, SubmitResponse } from "@/lib/validator/machine/state/admissionState";
import type { NodeEffect, NodeInput, OperatorRequest } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Submission, SubmitTerms } from "@/lib/validator/port/port";
import type { Recorder } from "@/lib/validator/recording/recorder";
import type { Store } from "@/lib/validator/storage/store";
import { createAllowances } from "./allowance";
import { type ExecutorCalls, executorCalls } from "./executorCalls";
import { dropInbox, receive, reconsider } from "./inbound";
import type { MessageVerifier } from "./messageVerifier";
import { dispatch, onStorageFailed, perform, reportDamage, wholeStoreOf } from "./perform";
import { withFinalBlocks, withLatest, withRestoring } from "./storedReads";
import { createTimers } from "./timers";
import { end, type RunnerDeps, refusals, STOPPED, type ValidatorRuntime } from "./validatorRuntime";
import { createWriter } from "./writer";

export interface Runner {
  readonly node: NodeState;
  readonly store: Store;
  /** The store for clients: a read fetches a missing block or certificate from a peer (P22). */
  readonly whole: Store;
  readonly messageVerifier: MessageVerifier;
  readonly recorder: Recorder | null;
  readonly executor: ExecutorCalls;
  begin(effects: readonly NodeEffect[]): void;
  /**
   * @param signedGenesis the peer's hello, if it arrived on this link before a restart, because a peer sends it only once
   * @param key the signing key of a peer that has no seat but may get one
   * @param session the peer's session key
   */
  linkUp(
    peer: PeerId,
    seat: number | null,
    signedGenesis?: SignedGenesis | null,
    key?: PublicKey | null,
    session?: string,
  ): void;
  /** Reports that the link to this peer has low latency (P35). */
  linkNear(peer: PeerId): void;
  linkDown(peer: PeerId): void;
  /** P42: a known validator has turned this node away, at this Unix time or else just now. */
  turnedAway(atMs?: number): void;
  packet(peer: PeerId, priority: Priority, bytes: Uint8Array): void;
  /** @param retryFrom for a retry of a submission that got no response: the log size before the first attempt (P19) */
  submit(tx: Submission, retryFrom?: number): Promise<SubmitResponse>;
  submitAll(txs: readonly Submission[], terms?: SubmitTerms): Promise<readonly SubmitResponse[]>;
  /** Refuses the transactions of this request that wait for room in the mempool. */
  withdraw(request: RequestId): void;
  pause(): void;
  resume(): void;
  /** Leaves idle mode for a while: rounds follow each other without transactions (P14). */
  exitIdle(): void;
  /** An injected fault has ended: leaves idle mode, and repeats the requests that the fault may have dropped (P22). */
  wake(): void;
  /** P31: the user vouches for the newcomer with this key. */
  vouch(key: PublicKey, seat: VouchScope): void;
  /** P31: the user gives up this validator's seat: to this newcomer, or for removal if `successor` is null. */
  handOver(successor: PublicKey | null): void;
  /** P41, P43: the user asks for an amendment, a removal or a revival. Returns why the validator refuses, or undefined. */
  request(request: OperatorRequest): string | undefined;
  /** P41: the user withdraws the request with this ID. */
  retract(id: string): void;
  /** Resolves when the requests made so far are durable, which a pause delays; to false if the validator stops first. */
  requestsStored(): Promise<boolean>;
  /** @param prune from now on the node keeps only the deduplication window (P22) */
  storageFull(full: boolean, prune?: boolean): void;
  stop(): void;
  /** Resolves when all blocks finalized so far are durable, or when the disk has failed. */
  stored(): Promise<void>;
}

export function createRunner(deps: RunnerDeps): Runner {
  const runtime = createRuntime(deps);
  return {
    node: deps.node,
    store: deps.store,
    whole: withLatest(
      withRestoring(wholeStoreOf(runtime), (height) => reportDamage(runtime, height)),
      runtime.writer.latest,
      () => deps.node.core.tip.height,
    ),
    messageVerifier: deps.messageVerifier,
    recorder: deps.recorder ?? null,
    executor: executorCalls(runtime, (tx, terms) => void submit(runtime, [tx], terms)),
    begin(effects) {
      for (const effect of effects) perform(runtime, effect);
      dispatch(runtime, { type: "history", input: { type: "start" } });
    },
    linkUp(peer, seat, signedGenesis = null, key = null, session: string | null = null) {
      dispatch(runtime, { type: "peerUp", peer, seat, key, session });
      if (signedGenesis !== null) reconsider(runtime, peer, { type: "hello", sealed: signedGenesis });
    },
    linkNear: (peer) => dispatch(runtime, { type: "near", peer }),
    linkDown(peer) {
      dropInbox(runtime, peer);
      dispatch(runtime, { type: "peerDown", peer });
    },
    turnedAway: (atMs) => dispatch(runtime, { type: "turnedAway", atMs }),
    packet: (peer, priority, bytes) => receive(runtime, peer, priority, bytes),
    submit: (tx, retryFrom) => submit(runtime, [tx], { retryFrom }).then(([only]) => present(only, "a response")),
    submitAll: (txs, terms = {}) => submit(runtime, txs, terms),
    withdraw: (request) => dispatch(runtime, { type: "withdraw", request }),
    pause: () => pause(runtime),
    resume: () => resume(runtime),
    exitIdle: () => dispatch(runtime, { type: "exitIdle" }),
    wake: () => dispatch(runtime, { type: "woke" }),
    vouch: (key, seat) => dispatch(runtime, { type: "vouch", key, seat }),
    handOver: (successor) => dispatch(runtime, { type: "leave", successor }),
    request(request) {
      const error = validateRequest(runtime.deps.node, request);
      if (error === undefined) dispatch(runtime, { type: "operatorRequest", request });
      return error;
    },
    retract: (id) => dispatch(runtime, { type: "retract", id }),
    requestsStored: () => requestsStored(runtime),
    storageFull: (full, prune) => dispatch(runtime, { type: "storageFull", full, ...(prune && { prune }) }),
    stop: () => end(runtime),
    stored: runtime.writer.stored,
  };
}

/** Requests are rare, so polling is enough. */
const STORED_POLL_MS = 20;

async function requestsStored(runtime: ValidatorRuntime): Promise<boolean> {
  const { node, clock } = runtime.deps;
  const { requests } = node.seating;
  while (runtime.alive && (runtime.pause !== null || requests.writes > 0 || requests.isChanged))
    await new Promise<void>((resolve) => clock.schedule(STORED_POLL_MS, resolve));
  return runtime.alive;
}

const PAUSED = reject("paused", "got a transaction for a validator that is paused, want it running");

function submit(
  runtime: ValidatorRuntime,
  given: readonly Submission[],
  { request: name, client, retryFrom, withinMs }: SubmitTerms,
): Promise<readonly SubmitResponse[]> {
  const { alive, pause, requests, deps } = runtime;
  if (!alive || pause !== null) return Promise.resolve(refusals(given.length, alive ? PAUSED : STOPPED));
  const request = name ?? runtime.nextRequest++;
  const txs = given.map(({ namespace, salt, payload }) => ({ version: TRANSACTION_VERSION, namespace, salt, payload }));
  const withdraw = (): void => dispatch(runtime, { type: "withdraw", request });
  const cancel = withinMs === undefined ? null : deps.clock.schedule(withinMs, withdraw);
  return new Promise((resolve) => {
    requests.set(request, { count: txs.length, resolve, cancel });
    dispatch(runtime, { type: "submit", request, txs, client, retryFrom });
  });
}

/** Creates the runtime state of a validator that has not handled any input yet. */
export function createRuntime(deps: RunnerDeps): ValidatorRuntime {
  const { node, store, keys, clock, watch } = deps;
  const writer = createWriter({
    store,
    keys,
    networkId: node.table.networkId,
    clock,
    onWritten: ({ purpose }, slot) => dispatch(runtime, { type: "written", purpose, slot }),
    onFailed: ({ purpose }, error) => onStorageFailed(runtime, error, purpose),
  });
  const readable = withFinalBlocks(store, writer.stored);
  const runtime: ValidatorRuntime = {
    deps,
    wire: wireOf(node.table),
    timers: createTimers(clock, (timer, dueMs) =>
      dispatch(runtime, { type: "timer", timer, lateMs: clock.now().monotonicMs - dueMs }),
    ),
    inbox: new Map(),
    allowances: createAllowances(clock, watch.limited),
    reconsider: (from, message) => reconsider(runtime, from, message),
    writer,
    store: readable,
    serving: new Map(),
    readers: createCalls(),
    requests: new Map(),
    nextRequest: 0,
    alive: true,
    pause: null,
  };
  return runtime;
}

// Pauses a validator, as if its tab were suspended. Received messages wait in inbound.ts, timers in timers.ts, and all
// other inputs here, including results from the store. A write in progress completes, but its vote is sent, and the
// next vote is signed, only after the pause (P14, P16).

/** Pauses the validator. Its links stay open, but it sends nothing. */
export function pause(runtime: ValidatorRuntime): void {
  if (runtime.pause !== null) return;
  dispatch(runtime, { type: "exitIdle" }); // Leaves idle mode, so that the other validators notice the silence.
  runtime.readers.settleAll([]);
  const letTimersGo = runtime.timers.hold();
  let open = () => {};
  const over = new Promise<void>((resolve) => {
    open = resolve;
  });
  const waiting: NodeInput[] = [];
  runtime.pause = {
    over,
    waiting,
    hold: (input) => wait(waiting, input),
    end() {
      open();
      letTimersGo();
    },
  };
  runtime.deps.executor?.update(false);
}

/**
 * P14: handles the held inputs, sends a Status, and then processes received messages. Each late timer reports its
 * delay.
 */
export function resume(runtime: ValidatorRuntime): void {
  const { pause: paused } = runtime;
  if (paused === null) return;
  runtime.pause = null;
  for (const input of paused.waiting) dispatch(runtime, input);
  dispatch(runtime, { type: "woke" });
  paused.end();
}

/**
 * P23: holds an input until the pause ends. The list is bounded: a paused validator starts no I/O, so the only inputs
 * are results of earlier effects, one message per peer that was being verified, and changes of links, disk and
 * executor. Of those changes only the latest is kept.
 */
function wait(waiting: NodeInput[], input: NodeInput): void {
  const stale = waiting.findIndex((it) => isOvertaken(it, input));
  if (stale >= 0) waiting.splice(stale, 1);
  // A peer that connected and disconnected during the pause leaves no input at all.
  if (stale < 0 || input.type !== "peerDown") waiting.push(input);
}

const isOvertaken = (earlier: NodeInput, input: NodeInput): boolean =>
  (earlier.type === "peerUp" && input.type === "peerDown" && earlier.peer === input.peer) ||
  (earlier.type === input.type && (input.type === "storageFull" || input.type === "executed"));
