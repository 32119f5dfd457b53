/**
 * A ring buffer with the last events of one stream, numbered in order, for readers that are slow or reconnect. A reader
 * that needs an older event gets a snapshot instead.
 */
import { assert } from "@/lib/base/assert";

/** Enough for the events that a tab receives while 63 others join and dial it: presences, SDP and late candidates. */
export const RING_EVENTS_MAX = 256;
/** Maximum characters per stream. At a table of 64, a presence event takes 5 KB, because it lists all seats. */
export const RING_CHARS_MAX = 512 * 1_024;
/** Maximum characters per stream while the total exceeds POOL_CHARS_MAX: enough for one maximum-size dial message. */
const SCARCE_CHARS_MAX = 20 * 1_024;
const POOL_CHARS_MAX = 256 * 1_024 * 1_024;

/** The total size of the buffers of all streams. */
export interface RingPool {
  chars: number;
}

export interface Ring {
  /** The number of the stream's first event. */
  readonly beganAtSeq: number;
  /** The oldest event in the buffer; equal to `nextSeq` if it is empty. */
  readonly firstSeq: number;
  readonly nextSeq: number;
  push(text: string): void;
  /** @param seq firstSeq … nextSeq − 1 */
  at(seq: number): string;
  /**
   * Drops the events that were present at the previous call. If called regularly, events live for one to two intervals.
   */
  age(): void;
  /** Returns the buffer's space to the pool. */
  drop(): void;
}

export function createRing(beganAtSeq: number, pool: RingPool = { chars: 0 }): Ring {
  const texts: string[] = [];
  let firstSeq = beganAtSeq;
  /** Events before this number were present at the last call of `age`. */
  let agedSeq = beganAtSeq;
  let chars = 0;
  function forget(): void {
    const { length } = texts.shift() ?? "";
    chars -= length;
    pool.chars -= length;
    firstSeq += 1;
  }
  const charsMax = (): number => (pool.chars > POOL_CHARS_MAX ? SCARCE_CHARS_MAX : RING_CHARS_MAX);
  return {
    beganAtSeq,
    get firstSeq() {
      return firstSeq;
    },
    get nextSeq() {
      return firstSeq + texts.length;
    },
    push(text) {
      texts.push(text);
      chars += text.length;
      pool.chars += text.length;
      while (texts.length > RING_EVENTS_MAX || chars > charsMax()) forget();
    },
    age() {
      while (firstSeq < agedSeq) forget();
      agedSeq = firstSeq + texts.length;
    },
    drop() {
      pool.chars -= chars;
    },
    at(seq) {
      const text = texts[seq - firstSeq];
      assert(text !== undefined, "the ring holds the event asked for");
      return text;
    },
  };
}
