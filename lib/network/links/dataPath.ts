/**
 * Carries the validator's messages on a data channel of their own. The link's first channel keeps handshake, heartbeat
 * and the lanes of the pages. This code runs where the channel is: in the worker if the browser can transfer the channel, so
 * that votes do not wait for a page that renders; else in the page. The handshake on the first channel authenticates
 * the peer; frames that arrive before it is done are held here.
 */
import type { Bytes } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import type { DataChannel, LinkDownReason, Priority, Traffic } from "@/lib/network/meshPort";
import type { LinkDownCode, LinkStats } from "@/lib/trace/linkFacts";
import { type After, watchBuffer } from "./drain";
import { decodeFrame, FRAME_BYTES_MAX, type Frame } from "./frames";
import { isOfPages } from "./lanes";
import { createMux, type Mux } from "./mux";
import type { ConnectionId } from "./ports";

/** The other side may finish the handshake first and send already. */
export const HELD_BYTES_MAX = 1024 * 1024;
/** A held message counts as at least this, which is about what its objects take. */
const HELD_BYTES_MIN = 256;

export interface DataPath {
  /** The peer is authenticated: held frames are read, and sending begins. */
  open(): void;
  /** Returns false if the queue is full and the message was dropped. `bytes` must not change afterwards. */
  send(lane: Priority, bytes: Uint8Array): boolean;
  consumed(lane: Priority, bytes: number): void;
  /** Checks timeouts, and says what has happened since the last call. */
  tick(): Traffic;
  close(): void;
  stats(): Pick<LinkStats, "bytesIn" | "bytesOut" | "queuedBytes" | "dropped">;
}

/** Takes over the second channel of a connection, in the task that made it. Null if the channel went to the worker. */
export type OpenData = (connectionId: ConnectionId, channel: DataChannel, events: DataPathEvents) => DataPath | null;

export interface DataPathDeps {
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  readonly after: After;
}

export interface DataPathEvents {
  message(lane: Priority, bytes: Bytes): void;
  /** At most once, and the last event: the whole link must be closed, and this path with it. */
  broken(reason: LinkDownReason): void;
}

export function createDataPath(channel: DataChannel, deps: DataPathDeps, events: DataPathEvents): DataPath {
  const path: Path = { channel, events, mux: null, held: [], heldBytes: 0, bytesIn: 0, bytesOut: 0, ended: false };
  const buffer = watchBuffer(channel, deps.after, () => path.ended, pump);
  let isOpen = false;
  let ticked = { bytesIn: 0, bytesOut: 0 };
  function send(message: Bytes): void {
    path.bytesOut += message.length;
    trySend(path, message);
    buffer.sent(message.length);
  }
  const link = {
    send,
    get bufferedBytes() {
      // A channel that is not open yet cannot send.
      isOpen ||= channel.readyState === "open";
      return isOpen ? buffer.bytes : Number.POSITIVE_INFINITY;
    },
  };
  const mux = createMux(link, deps, {
    // `isForPath` lets no frame of the pages' lanes through.
    message: (lane, bytes) => events.message(lane as Priority, bytes),
    broken: ({ code, detail }) => end(path, code, detail),
  });
  function pump(): void {
    if (path.mux !== null) mux.pump();
  }
  listen(path, pump);
  return {
    open() {
      if (path.ended) return;
      link.send = createBundler(send);
      path.mux = mux;
      for (const message of path.held.splice(0)) onMessage(path, message);
      if (!path.ended) pump();
    },
    send: (lane, bytes) => !path.ended && mux.send(lane, bytes),
    consumed(lane, bytes) {
      if (!path.ended) mux.consumed(lane, bytes);
    },
    tick() {
      if (!path.ended && path.mux !== null) mux.tick();
      const [before, { bytesIn, bytesOut }] = [ticked, path];
      ticked = { bytesIn, bytesOut };
      return { hasReceived: bytesIn > before.bytesIn, hasSent: bytesOut > before.bytesOut };
    },
    close() {
      path.ended = true;
      channel.close();
    },
    stats: () => ({
      bytesIn: path.bytesIn,
      bytesOut: path.bytesOut,
      queuedBytes: mux.queuedBytes,
      dropped: mux.dropped,
    }),
  };
}

interface Path {
  readonly channel: DataChannel;
  readonly events: DataPathEvents;
  /** Null until the peer is authenticated. */
  mux: Mux | null;
  readonly held: Bytes[];
  heldBytes: number;
  bytesIn: number;
  bytesOut: number;
  ended: boolean;
}

function listen(path: Path, pump: () => void): void {
  const { channel } = path;
  channel.binaryType = "arraybuffer";
  channel.addEventListener("open", pump);
  channel.addEventListener("close", () => end(path, "closed", "closed by the peer or the browser"));
  channel.addEventListener("message", ({ data }) => {
    if (path.ended) return;
    if (data instanceof ArrayBuffer) onBytes(path, new Uint8Array(data));
    else end(path, "fault", "got a text message, want bytes");
  });
}

function onBytes(path: Path, message: Bytes): void {
  path.bytesIn += message.length;
  if (path.mux !== null) return onMessage(path, message);
  path.heldBytes += Math.max(message.length, HELD_BYTES_MIN);
  if (path.heldBytes > HELD_BYTES_MAX)
    return end(path, "handshake", `got more than ${HELD_BYTES_MAX} bytes before the handshake completed`);
  path.held.push(message);
}

function onMessage(path: Path, message: Bytes): void {
  const frames = framesIn(message);
  if (!frames.ok) return end(path, "fault", frames.error);
  for (const frame of frames.value) onFrame(path, frame);
}

function onFrame(path: Path, bytes: Bytes): void {
  if (path.ended) return;
  const decoded = decodeFrame(bytes);
  if (!decoded.ok) return end(path, "fault", decoded.error);
  const frame = decoded.value;
  if (isForPath(frame)) path.mux?.receive(frame);
  else end(path, "fault", `got ${frame.type} on the validators' data channel`);
}

type PathFrame = Extract<Frame, { type: "start" | "next" | "credit" }>;

const isForPath = (frame: Frame): frame is PathFrame =>
  frame.type === "next" || ((frame.type === "start" || frame.type === "credit") && !isOfPages(frame.lane));

function trySend(path: Path, frame: Bytes): void {
  if (path.ended) return;
  try {
    path.channel.send(frame);
  } catch (cause) {
    // The channel closed before its `close` event was delivered.
    end(path, "closed", messageOf(cause));
  }
}

function end(path: Path, code: LinkDownCode, detail: string): void {
  if (path.ended) return;
  path.ended = true;
  path.events.broken({ code, detail });
}

// Several frames in one message of a data channel. A message passes through three threads of each browser and is
// acknowledged, which takes far more time than its bytes do. A bundle is the byte 64, which is no kind of frame, and then
// each frame after its length in two bytes. It goes only to who has said in its description that it reads bundles (sdp.ts).

const BUNDLE = 64;
const LENGTH_BYTES = 2;
/** Bounds the work that one message makes (P23). */
export const BUNDLE_FRAMES_MAX = 16;

/** Sends the frames that it is given before the next microtask together, in their order. It copies what it keeps. */
export function createBundler(send: (message: Bytes) => void): (frame: Bytes) => void {
  let frames: Bytes[] = [];
  let size = 1;
  function flush(): void {
    const message = frames.length > 1 ? bundleOf(frames, size) : frames[0];
    frames = [];
    size = 1;
    if (message !== undefined) send(message);
  }
  return (frame) => {
    if (frames.length === 0 && frame.length === FRAME_BYTES_MAX) return send(frame);
    const copy = frame.slice();
    if (size + LENGTH_BYTES + frame.length > FRAME_BYTES_MAX || frames.length === BUNDLE_FRAMES_MAX) flush();
    size += LENGTH_BYTES + frame.length;
    if (frames.push(copy) === 1) void Promise.resolve().then(flush);
  };
}

function bundleOf(frames: readonly Bytes[], size: number): Bytes {
  const bundle = new Uint8Array(size).fill(BUNDLE, 0, 1);
  let at = 1;
  for (const frame of frames) {
    bundle.set([frame.length >> 8, frame.length], at);
    bundle.set(frame, at + LENGTH_BYTES);
    at += LENGTH_BYTES + frame.length;
  }
  return bundle;
}

/** The frames of a bundle, or the one that the message is. They are not decoded yet. */
export function framesIn(message: Bytes): Result<readonly Bytes[], string> {
  if (message[0] !== BUNDLE) return ok([message]);
  if (message.length > FRAME_BYTES_MAX)
    return err(`got a bundle of ${message.length} bytes, want at most ${FRAME_BYTES_MAX}`);
  const frames: Bytes[] = [];
  let at = 1;
  while (at < message.length && frames.length < BUNDLE_FRAMES_MAX) {
    const start = at + LENGTH_BYTES;
    at = start + 256 * (message[at] ?? 0) + (message[at + 1] ?? 0);
    frames.push(message.subarray(start, at));
  }
  return at === message.length && frames.length > 1
    ? ok(frames)
    : err(`got a malformed bundle, want 2 to ${BUNDLE_FRAMES_MAX} whole frames`);
}
