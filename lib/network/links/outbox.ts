/**
 * The sending half of the mux as a pure state machine: messages go into lanes, frames come out, the most urgent first.
 * `mesh`, `control`, `votes` and `forwarded` have strict priority; `blocks` and `sync` share the rest three to one; two messages of
 * `votes` or `sync` are interleaved chunk by chunk. A message is started only when the receiver's window has room for all of it,
 * so every started message can be finished. mux.ts decides when a frame is sent.
 */
import { assert, present } from "@/lib/base/assert";
import { type Frame, NEXT_CHUNK_BYTES, START_CHUNK_BYTES } from "./frames";
import { creditBytes, LANE_NAMES, LANES, type Lane, perLane, windowBytes } from "./lanes";

export interface Outbox {
  readonly lanes: Readonly<Record<Lane, OutLane>>;
  /** The sum over all lanes. */
  waitingBytes: number;
  nextId: number;
  /** Counts chunks of blocks and sync, to share fairly. */
  bulkTurn: number;
}

interface OutLane {
  readonly lane: Lane;
  /** Messages not started yet, oldest first. */
  readonly queue: Uint8Array[];
  readonly started: Started[];
  /** Bytes not yet sent, of queued and of started messages. */
  waitingBytes: number;
  /** Bytes of started messages for which no credit has come back. */
  unackedBytes: number;
  /** The last time that the lane was empty, sent a chunk, or got credit. */
  movedAtMs: number;
}

interface Started {
  readonly id: number;
  readonly bytes: Uint8Array;
  sentBytes: number;
}

export const createOutbox = (): Outbox => ({
  lanes: perLane((lane) => ({ lane, queue: [], started: [], waitingBytes: 0, unackedBytes: 0, movedAtMs: 0 })),
  waitingBytes: 0,
  nextId: 0,
  bulkTurn: 0,
});

/** Queues a message; returns false if the queue is full. The bytes must not change afterwards. */
export function push(outbox: Outbox, lane: Lane, bytes: Uint8Array, nowMs: number): boolean {
  const limits = LANES[lane];
  const out = outbox.lanes[lane];
  assert(bytes.length > 0 && bytes.length <= limits.messageBytesMax, "a message is within its bound");
  if (out.queue.length >= limits.queueMessagesMax) return false;
  if (out.waitingBytes + bytes.length > limits.queueBytesMax) return false;
  if (out.waitingBytes === 0) out.movedAtMs = nowMs;
  out.queue.push(bytes);
  out.waitingBytes += bytes.length;
  outbox.waitingBytes += bytes.length;
  return true;
}

/** The next frame to send, or undefined when nothing waits or every window is full. */
export function nextFrame(outbox: Outbox, nowMs: number): Frame | undefined {
  const { mesh, control, votes, forwarded, blocks, sync } = outbox.lanes;
  const from = (out: OutLane) => (out.waitingBytes > 0 ? chunkOf(outbox, out, nowMs) : undefined);
  const urgent = from(mesh) ?? from(control) ?? from(votes) ?? from(forwarded);
  if (urgent !== undefined) return urgent;
  const frame = outbox.bulkTurn < BLOCKS_SHARE ? (from(blocks) ?? from(sync)) : (from(sync) ?? from(blocks));
  if (frame !== undefined) outbox.bulkTurn = (outbox.bulkTurn + 1) % BULK_CYCLE;
  return frame;
}

/**
 * The receiver has consumed `bytes`. Returns false for more than was sent or less than an honest receiver returns at
 * once: with tiny credits it could keep a link open on which it reads next to nothing.
 */
export function credit(outbox: Outbox, lane: Lane, bytes: number, nowMs: number): boolean {
  const out = outbox.lanes[lane];
  if (bytes > out.unackedBytes || bytes < creditBytes(LANES[lane])) return false;
  out.unackedBytes -= bytes;
  out.movedAtMs = nowMs;
  return true;
}

/** A lane whose messages have waited for credit for at least `stalledMs`, if there is one. */
export function stalledLane(outbox: Outbox, nowMs: number, stalledMs: number): Lane | undefined {
  return LANE_NAMES.find((lane) => {
    const out = outbox.lanes[lane];
    return out.started.length === 0 && isBlocked(lane, out) && nowMs - out.movedAtMs >= stalledMs;
  });
}

/** While both lanes have chunks to send, `blocks` gets three of every four. */
const BULK_CYCLE = 4;
const BLOCKS_SHARE = 3;

function chunkOf(outbox: Outbox, out: OutLane, nowMs: number): Frame | undefined {
  const { lane } = out;
  startNext(outbox, lane, out);
  const message = out.started.shift();
  if (message === undefined) return undefined;
  const at = message.sentBytes;
  const chunk = message.bytes.subarray(at, at + (at === 0 ? START_CHUNK_BYTES : NEXT_CHUNK_BYTES));
  message.sentBytes += chunk.length;
  out.waitingBytes -= chunk.length;
  outbox.waitingBytes -= chunk.length;
  out.movedAtMs = nowMs;
  if (message.sentBytes < message.bytes.length) out.started.push(message);
  const { id, bytes } = message;
  return at === 0 ? { type: "start", lane, id, total: bytes.length, chunk } : { type: "next", id, chunk };
}

function startNext(outbox: Outbox, lane: Lane, out: OutLane): void {
  if (out.queue.length === 0 || out.started.length >= LANES[lane].startedMax || isBlocked(lane, out)) return;
  const bytes = present(out.queue.shift(), "the oldest message");
  out.unackedBytes += bytes.length;
  // In front, so that a small message does not wait for another chunk of a large one.
  out.started.unshift({ id: outbox.nextId, bytes, sentBytes: 0 });
  outbox.nextId = (outbox.nextId + 1) >>> 0;
}

function isBlocked(lane: Lane, out: OutLane): boolean {
  const oldest = out.queue[0];
  return oldest !== undefined && out.unackedBytes + oldest.length > windowBytes(LANES[lane]);
}
