/**
 * The protocol between the page's mesh and the worker's validator, on a MessagePort of its own. The page forwards
 * message bytes between this port and its data channels without reading them. Messages of one task go as one batch,
 * with their buffers transferred.
 *
 * Both directions have flow control. Towards the worker the windows of lib/network/links apply: a neighbour may send
 * more only after `consumed`. Towards the page `sendCredit` applies. The page's end is lib/network/links/workerPort.ts, the
 * worker's end is here.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { LinkDownCode, LinkStats } from "@/lib/trace/linkFacts";

/** The kinds of messages between validators, most urgent first. */
export type Priority = "control" | "votes" | "blocks" | "sync";

export type MeshToNode =
  /** Transfers a data channel before its link is up: the worker exchanges messages with that neighbour directly. */
  | { readonly type: "channel"; readonly peer: PeerId; readonly channel: DataChannel }
  /**
   * A link is up and authenticated. `seatKey`: the key that the neighbour's signed presence claims; null for an
   * observer. `direct`: messages go over the data channel that the worker was given.
   */
  | {
      readonly type: "linkUp";
      readonly peer: PeerId;
      readonly session: string;
      readonly seatKey: PublicKey | null;
      readonly direct: boolean;
    }
  /** A message to this neighbour and back takes little time. Told once, when it was measured. */
  | { readonly type: "near"; readonly peer: PeerId }
  | { readonly type: "linkDown"; readonly peer: PeerId; readonly reason: LinkDownReason }
  /** A complete message of a neighbour; the worker answers with `consumed`. */
  | { readonly type: "bytes"; readonly peer: PeerId; readonly priority: Priority; readonly bytes: Bytes }
  | { readonly type: "stats"; readonly links: readonly LinkStats[] }
  /** Sent when it changes. A calm mesh needs a pulse only every IDLE_TICK_MS. */
  | { readonly type: "calm"; readonly isIdle: boolean }
  /** The worker may send this many more bytes. */
  | { readonly type: "sendCredit"; readonly bytes: number };

export type NodeToMesh =
  /** To each of these neighbours; those without a link are skipped. */
  | {
      readonly type: "send";
      readonly to: readonly PeerId[];
      readonly priority: Priority;
      readonly bytes: Bytes;
    }
  /** The worker has processed `bytes` of that neighbour's messages of that priority. */
  | { readonly type: "consumed"; readonly peer: PeerId; readonly priority: Priority; readonly bytes: number }
  /** A provable fault of that neighbour: its link is closed and it is banned for a while. */
  | { readonly type: "fault"; readonly peer: PeerId; readonly code: string; readonly detail: string }
  /** The data channel that the worker was given has failed: the link is closed. */
  | { readonly type: "broken"; readonly peer: PeerId; readonly reason: LinkDownReason }
  /** P42: sent when they change. Null if the table has no list of readers. */
  | { readonly type: "readers"; readonly readers: Readers | null }
  /**
   * Sent every TICK_MS or IDLE_TICK_MS while the worker is alive; drives the heartbeats, timeouts and retries of the mesh.
   * `traffic`: of the data channels that the worker was given, where there was any.
   */
  | { readonly type: "pulse"; readonly traffic?: PeersTraffic };

/** The keys with which a node links on a table with `readers`. */
export interface Readers {
  /** Validators, readers and submitters. */
  readonly listed: readonly PublicKey[];
  readonly vouched: readonly PublicKey[];
  /** Former validators that have not shown yet that they know of their removal. */
  readonly former: readonly PublicKey[];
}

/** Whether anything has gone over a data channel since the last pulse. */
export interface Traffic {
  readonly hasReceived: boolean;
  readonly hasSent: boolean;
}

export type PeersTraffic = ReadonlyMap<PeerId, Traffic>;

/** The timer is the worker's because browsers throttle a hidden page's timers to one a second or a minute. */
export const TICK_MS = 500;
/** In a hidden tab in idle mode. A gap of 6 seconds would count as a suspension (lib/network/links/heartbeat.ts). */
export const IDLE_TICK_MS = 4_000;

export interface LinkDownReason {
  readonly code: LinkDownCode;
  /** One sentence; after `fault` of the form "got X, want Y". */
  readonly detail: string;
}

/** The worker's end. */
export interface MeshPort {
  /**
   * Transfers the buffer of `bytes`, which the caller must not use afterwards. A view of a part of a buffer is copied.
   * @returns false if the page does not keep up and the queue is full; nothing is sent then
   */
  send(to: readonly PeerId[], priority: Priority, bytes: Bytes): boolean;
  consumed(peer: PeerId, priority: Priority, bytes: number): void;
  ban(peer: PeerId, code: string, detail: string): void;
  broken(peer: PeerId, reason: LinkDownReason): void;
  restrict(readers: Readers | null): void;
  onTick(traffic?: PeersTraffic): void;
}

/** The members of RTCDataChannel that are used. */
export interface DataChannel extends Pick<EventTarget, "addEventListener"> {
  binaryType: string;
  readonly readyState: string;
  /** Bytes. */
  readonly bufferedAmount: number;
  /** Missing in some implementations: see lib/network/links/drain.ts. */
  bufferedAmountLowThreshold?: number;
  send(frame: Bytes): void;
  close(): void;
  addEventListener(type: "message", handler: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: "open" | "close" | "bufferedamountlow", handler: () => void): void;
}

/** A MessagePort, or its stand-in between two parts of one thread. */
export interface Port extends Pick<MessagePort, "onmessage" | "close"> {
  /** @throws if it cannot transfer one of these objects */
  postMessage(message: unknown, transfer: Transferable[]): void;
}

/** The members of MessagePort that are used, typed for one end. */
interface BatchPort<Sent, Received> {
  postMessage(batch: readonly Sent[], transfer: Transferable[]): void;
  onmessage: ((event: { readonly data: readonly Received[] }) => void) | null;
}
export type NodeBatchPort = BatchPort<NodeToMesh, MeshToNode>;
export type MeshBatchPort = BatchPort<MeshToNode, NodeToMesh>;

/** Types a MessagePort by the batches that one end sends and receives. */
export const batchPort = <Sent, Received>(port: Port) => port as BatchPort<Sent, Received>;

/**
 * Credit for fewer bytes is not worth a batch, in either direction. Every window exceeds its largest message by far more, so
 * withholding it stops no sender.
 */
export const CREDIT_BYTES_MIN = 16 * 1024;
/** Bytes that may be under way to the page before it returns credit: about two of the largest messages. */
export const SEND_WINDOW_BYTES = 8 * 1024 * 1024;
/** Bytes that may be queued for credit while the page is busy. */
export const SEND_QUEUE_BYTES_MAX = 16 * 1024 * 1024;
/** Further bytes for control messages only, because a node does not repeat most of those on the same link. */
const CONTROL_RESERVE_BYTES = 512 * 1024;

/** @param defer runs at the end of the current task */
export function openMeshPort(
  port: NodeBatchPort,
  onMessage: (message: Exclude<MeshToNode, { type: "sendCredit" }>) => void,
  defer: (run: () => void) => void,
): MeshPort {
  const queues: Readonly<Record<Priority, Send[]>> = { control: [], votes: [], blocks: [], sync: [] };
  const { add, post } = createBatcher(port, defer);
  let creditBytes = SEND_WINDOW_BYTES;
  let queuedBytes = 0;
  let consumedBytes = 0;

  /** Posts queued messages, the most urgent first, as far as the credit goes. */
  function release(): void {
    for (;;) {
      const next = queues.control[0] ?? queues.votes[0] ?? queues.blocks[0] ?? queues.sync[0];
      if (next === undefined || next.bytes.length > creditBytes) return;
      queues[next.priority].shift();
      queuedBytes -= next.bytes.length;
      creditBytes -= next.bytes.length;
      post(next, next.bytes.buffer);
    }
  }

  function grant(bytes: number): void {
    creditBytes += bytes;
    release();
  }

  port.onmessage = ({ data }) => {
    for (const message of data) {
      if (message.type === "sendCredit") grant(message.bytes);
      else onMessage(message);
    }
  };
  return {
    send(to, priority, bytes) {
      const reserve = priority === "control" ? CONTROL_RESERVE_BYTES : 0;
      if (queuedBytes + bytes.length > SEND_QUEUE_BYTES_MAX + reserve) return false;
      queuedBytes += bytes.length;
      queues[priority].push({ type: "send", to, priority, bytes: ownBuffer(bytes) });
      release();
      return true;
    },
    consumed(peer, priority, bytes) {
      consumedBytes += bytes;
      if (consumedBytes < CREDIT_BYTES_MIN) return add({ type: "consumed", peer, priority, bytes });
      consumedBytes = 0;
      post({ type: "consumed", peer, priority, bytes });
    },
    ban: (peer, code, detail) => post({ type: "fault", peer, code, detail }),
    broken: (peer, reason) => post({ type: "broken", peer, reason }),
    restrict: (readers) => post({ type: "readers", readers }),
    onTick: (traffic) => post(traffic === undefined ? { type: "pulse" } : { type: "pulse", traffic }),
  };
}

type Send = Extract<NodeToMesh, { type: "send" }>;

/** Collects the messages of one end into batches. */
export function createBatcher<Sent, Received>(port: BatchPort<Sent, Received>, defer: (run: () => void) => void) {
  let next: { batch: Sent[]; transfer: ArrayBuffer[]; isDue: boolean } = { batch: [], transfer: [], isDue: false };
  function flush(): void {
    const { batch, transfer } = next;
    next = { batch: [], transfer: [], isDue: false };
    port.postMessage(batch, transfer);
  }
  return {
    /** The message waits until another one is posted. */
    add: (message: Sent): void => void next.batch.push(message),
    post(message: Sent, transfer?: ArrayBuffer): void {
      next.batch.push(message);
      if (transfer !== undefined) next.transfer.push(transfer);
      if (next.isDue) return;
      next.isDue = true;
      defer(flush);
    },
  };
}

const ownBuffer = (bytes: Bytes): Bytes => (bytes.byteLength === bytes.buffer.byteLength ? bytes : bytes.slice());
