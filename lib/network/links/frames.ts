/**
 * Encodes and decodes the frames of a link: handshake, heartbeat, chunks of messages, credit. One frame is one `send`
 * on the channel, or part of a bundle (dataPath.ts), and has exactly one encoding. Which frames are allowed when is decided
 * by handshake.ts, peerLink.ts and mux.ts.
 */
import { assert } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { LANE_BY_CODE, LANES, type Lane } from "./lanes";

/** Browsers interoperate up to this size; above 256 KiB Chromium closes both sides without an error. */
export const FRAME_BYTES_MAX = 16 * 1024;

/** A channel is filled up to this level. A vote waits behind these bytes: 64 KiB take 64 ms at 1 MB/s. */
export const BUFFER_HIGH_BYTES = 64 * 1024;
/** A full channel is refilled below this level, so that it still has bytes to send while the page wakes up. */
export const BUFFER_LOW_BYTES = 32 * 1024;

const LINK_VERSION = 3;
export const NONCE_BYTES = 32;
const SIGNATURE_BYTES = 64;

export type Frame =
  | { readonly type: "hello"; readonly nonce: Bytes }
  | { readonly type: "proof"; readonly signature: Bytes }
  | { readonly type: "ready" }
  | { readonly type: "ping"; readonly id: number }
  | { readonly type: "pong"; readonly id: number }
  /** The first chunk of a message of `total` bytes. */
  | {
      readonly type: "start";
      readonly lane: Lane;
      readonly id: number;
      readonly total: number;
      readonly chunk: Uint8Array;
    }
  | { readonly type: "next"; readonly id: number; readonly chunk: Uint8Array }
  /** Frees this many bytes of the lane's window. */
  | { readonly type: "credit"; readonly lane: Lane; readonly bytes: number };

const KIND = { hello: 1, proof: 2, ready: 3, ping: 16, pong: 17, start: 32, next: 33, credit: 48 } as const;
const START_HEADER = 10;
const NEXT_HEADER = 5;

/** Bytes of a message in its first chunk and in each further one but the last, which holds the rest. */
export const START_CHUNK_BYTES = FRAME_BYTES_MAX - START_HEADER;
export const NEXT_CHUNK_BYTES = FRAME_BYTES_MAX - NEXT_HEADER;

export const encodeFrame = (frame: Frame): Bytes => borrowFrame(frame).slice();

const scratch = new Uint8Array(FRAME_BYTES_MAX);

/** Encodes a frame in a shared buffer, which the next frame overwrites. */
export function borrowFrame(frame: Frame): Bytes {
  scratch[0] = KIND[frame.type];
  switch (frame.type) {
    case "start":
      scratch[1] = LANES[frame.lane].code;
      writeU32(scratch, 2, frame.id);
      writeU32(scratch, 6, frame.total);
      return withPayload(START_HEADER, frame.chunk);
    case "next":
      writeU32(scratch, 1, frame.id);
      return withPayload(NEXT_HEADER, frame.chunk);
    case "credit":
      scratch[1] = LANES[frame.lane].code;
      writeU32(scratch, 2, frame.bytes);
      return scratch.subarray(0, 6);
    case "ping":
    case "pong":
      writeU32(scratch, 1, frame.id);
      return scratch.subarray(0, 5);
    case "hello":
      scratch[1] = LINK_VERSION;
      return withPayload(2, frame.nonce);
    case "proof":
      return withPayload(1, frame.signature);
    case "ready":
      return scratch.subarray(0, 1);
  }
}

function withPayload(at: number, payload: Uint8Array): Bytes {
  assert(at + payload.length <= FRAME_BYTES_MAX, "a frame is within its bound");
  scratch.set(payload, at);
  return scratch.subarray(0, at + payload.length);
}

/** Never throws: an error says what was got and what is wanted. */
export function decodeFrame(bytes: Bytes): Result<Frame, string> {
  if (bytes.length === 0 || bytes.length > FRAME_BYTES_MAX)
    return err(`got a frame of ${bytes.length} bytes, want 1 to ${FRAME_BYTES_MAX}`);
  const kind = bytes[0];
  const parse = PARSERS.get(kind);
  if (parse === undefined) return err(`got unknown frame kind ${kind}`);
  const { sizeMin, sizeMax, read } = parse;
  if (bytes.length < sizeMin || bytes.length > sizeMax)
    return err(`got ${bytes.length} bytes of frame kind ${kind}, want ${sizeMin} to ${sizeMax}`);
  const frame = read(bytes);
  return typeof frame === "string" ? err(frame) : ok(frame);
}

const parser = (sizeMin: number, read: (bytes: Bytes) => Frame | string, sizeMax = sizeMin) => ({
  sizeMin,
  sizeMax,
  read,
});

const PARSERS = new Map<number | undefined, ReturnType<typeof parser>>([
  [KIND.hello, parser(2 + NONCE_BYTES, readHello)],
  [KIND.proof, parser(1 + SIGNATURE_BYTES, (bytes) => ({ type: "proof", signature: bytes.slice(1) }))],
  [KIND.ready, parser(1, () => ({ type: "ready" }))],
  [KIND.ping, parser(5, (bytes) => ({ type: "ping", id: readU32(bytes, 1) }))],
  [KIND.pong, parser(5, (bytes) => ({ type: "pong", id: readU32(bytes, 1) }))],
  [KIND.start, parser(START_HEADER + 1, readStart, FRAME_BYTES_MAX)],
  [KIND.next, parser(NEXT_HEADER + 1, readNext, FRAME_BYTES_MAX)],
  [KIND.credit, parser(6, readCredit)],
]);

function readHello(bytes: Bytes): Frame | string {
  if (bytes[1] !== LINK_VERSION) return `got link version ${bytes[1]}, want ${LINK_VERSION}`;
  return { type: "hello", nonce: bytes.slice(2) };
}

function readStart(bytes: Bytes): Frame | string {
  const lane = LANE_BY_CODE.get(bytes[1]);
  if (lane === undefined) return `got unknown lane ${bytes[1]}`;
  return { type: "start", lane, id: readU32(bytes, 2), total: readU32(bytes, 6), chunk: bytes.subarray(START_HEADER) };
}

function readNext(bytes: Bytes): Frame {
  return { type: "next", id: readU32(bytes, 1), chunk: bytes.subarray(NEXT_HEADER) };
}

function readCredit(bytes: Bytes): Frame | string {
  const lane = LANE_BY_CODE.get(bytes[1]);
  return lane === undefined ? `got unknown lane ${bytes[1]}` : { type: "credit", lane, bytes: readU32(bytes, 2) };
}

/** Big-endian. A DataView for each frame would cost more than the rest of its decoding. */
export const readU32 = (from: Bytes, at: number): number =>
  (((from[at] ?? 0) << 24) | ((from[at + 1] ?? 0) << 16) | ((from[at + 2] ?? 0) << 8) | (from[at + 3] ?? 0)) >>> 0;

export function writeU32(into: Bytes, at: number, value: number): void {
  assert(value >>> 0 === value, "a u32 is one");
  for (let i = 0; i < 4; i++) into[at + i] = value >>> (24 - 8 * i);
}
