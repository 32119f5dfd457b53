/** The dependencies and the state of a validator's runtime between start and stop, and the functions that stop it. */
import type { Bytes } from "@/lib/base/bytes";
import type { Calls } from "@/lib/base/calls";
import type { PeerId } from "@/lib/base/peer";
import type { Priority } from "@/lib/network/meshPort";
import { type Rejection, reject } from "@/lib/protocol/chain/rejection";
import type { Wire } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { RequestId, SubmitResponse } from "@/lib/validator/machine/state/admissionState";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { Recorder } from "@/lib/validator/recording/recorder";
import type { Watch } from "@/lib/validator/recording/watch";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { StorageError, Store } from "@/lib/validator/storage/store";
import type { Allowances } from "./allowance";
import type { ExecutorPort } from "./executorPort";
import type { MessageVerifier, SeatKeys } from "./messageVerifier";
import type { Clock, Timers } from "./timers";
import type { Writer } from "./writer";

export interface RunnerDeps {
  readonly node: NodeState;
  readonly store: Store;
  /** Null for an observer. */
  readonly keys: SeatKeys | null;
  /** B2: a former validator has erased its signing key, but the bridge's handover may still need its bridge key. */
  readonly formerVrfSecret?: Bytes | undefined;
  readonly messageVerifier: MessageVerifier;
  readonly clock: Clock;
  readonly link: Link;
  readonly watch: Watch;
  /** Records inputs for a replay. Optional. */
  readonly recorder?: Recorder;
  /** Absent on a table without state certificates. */
  readonly executor?: ExecutorPort;
  readonly onStop: (stop: Stop) => void;
  /** Absent in an honest validator. */
  readonly interference?: Interference;
}

/** Intercepts the effects of a validator that is made to misbehave (lib/validator/faults). */
export interface Interference {
  /** True while effects must be carried out without `intercept`. */
  isIdle(): boolean;
  /** Calls `carryOut` with the effects that replace this effect, now or later, any number of times. */
  intercept(effect: NodeEffect, carryOut: (effect: NodeEffect) => void): void;
  /** True if all messages of this peer except its introduction are dropped. */
  isDeafTo(peer: PeerId): boolean;
}

export interface Link {
  /** The caller must not use `bytes` afterwards. */
  send(to: readonly PeerId[], priority: Priority, bytes: Bytes): void;
  consumed(peer: PeerId, priority: Priority, bytes: number): void;
  ban(peer: PeerId, rejection: Rejection): void;
}

export type Stop =
  /** The host should restart the validator from the store. */
  | { readonly type: "storage"; readonly error: StorageError }
  | Extract<NodeEffect, { type: "halt" | "wrongChain" }>
  /** An internal error. The validator must not vote again before a restart. */
  | { readonly type: "assertion"; readonly error: unknown };

export type ServeRange = Extract<NodeEffect, { type: "serveRange" }>;

export interface ValidatorRuntime {
  readonly deps: RunnerDeps;
  readonly wire: Wire;
  readonly timers: Timers;
  /**
   * Each peer's queue of received messages (inbound.ts). The first message is being processed. The link's flow control
   * bounds the queue: a peer may only send more after earlier bytes were acknowledged as consumed.
   */
  readonly inbox: Map<PeerId, Received[]>;
  readonly allowances: Allowances;
  /**
   * `reconsider` of inbound.ts, which processes a message that arrived too early. perform.ts cannot import that file.
   */
  readonly reconsider: (from: PeerId, message: WireMessage) => void;
  readonly writer: Writer;
  /** The store, with reads that wait for pending final writes. `deps.store` may briefly lack the latest blocks. */
  readonly store: Store;
  /** The peers whose request for blocks is being served, each with its waiting requests (P23). */
  readonly serving: Map<PeerId, ServeRange[]>;
  /** Clients that wait for the history fetcher (wholeStore.ts). A paused or stopped validator gives them no blocks. */
  readonly readers: Calls<readonly FinalBlock[]>;
  /** The submissions that have no response yet. */
  readonly requests: Map<RequestId, OpenRequest>;
  nextRequest: number;
  alive: boolean;
  pause: Pause | null;
}

interface OpenRequest {
  readonly count: number;
  readonly resolve: (responses: readonly SubmitResponse[]) => void;
  /** Cancels the timer that withdraws the request. */
  readonly cancel: (() => void) | null;
}

/** A message as raw bytes from the link, or a message that was decoded earlier. */
export type Received = {
  /** When it entered the queue, on the monotonic clock. */
  readonly queuedMs: number;
} & (
  | { readonly type: "packet"; readonly priority: Priority; readonly bytes: Uint8Array }
  | { readonly type: "decoded"; readonly message: WireMessage }
);

/** See runner.ts. */
interface Pause {
  readonly over: Promise<void>;
  /** Inputs that are dispatched after the pause. */
  readonly waiting: readonly NodeInput[];
  hold(input: NodeInput): void;
  readonly end: () => void;
}

export function respond({ requests }: ValidatorRuntime, request: RequestId, said: readonly SubmitResponse[]): void {
  const open = requests.get(request);
  open?.cancel?.();
  open?.resolve(said);
  requests.delete(request);
}

export function halt(runtime: ValidatorRuntime, stop: Stop): void {
  if (!runtime.alive) return;
  end(runtime);
  runtime.deps.onStop(stop);
}

export const STOPPED = reject("not-started", "got a transaction for a validator that has stopped");

export function end(runtime: ValidatorRuntime): void {
  runtime.alive = false;
  runtime.deps.executor?.update(false);
  runtime.timers.clear();
  runtime.writer.stop();
  runtime.pause?.end();
  runtime.readers.settleAll([]);
  for (const [request, { count }] of runtime.requests) {
    // The first transactions of a request may be durable, or even final.
    const given = runtime.deps.node.admission.requests.get(request)?.responses;
    const responses = refusals(count, STOPPED).map((refusal, at) => given?.[at] ?? refusal);
    respond(runtime, request, responses);
  }
}

export const refusals = (count: number, rejection: Rejection): SubmitResponse[] =>
  Array(count).fill({ ok: false, id: null, rejection });
