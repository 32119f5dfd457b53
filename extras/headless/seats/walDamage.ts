/**
 * P17: notices a damaged write-ahead log. SQLite ends recovery at the first damaged frame, because a crash leaves one
 * where it tore the last transaction. But if another transaction follows the torn one, the disk had it whole once, and
 * votes may be missing. Format: https://sqlite.org/fileformat2.html#the_write_ahead_log
 */
import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";

const HEAD_BYTES = 32;
const FRAME_HEAD_BYTES = 24;
/** The last bit of the magic number says in which byte order checksums are. */
const MAGIC = 0x377f0682;

/** @param path of the log of a file that is not open */
export function isWalDamaged(path: string): boolean {
  if (!existsSync(path)) return false;
  const file = openSync(path, "r");
  try {
    return isDamaged(file);
  } finally {
    closeSync(file);
  }
}

/** Reads one frame at a time, because a kill during a rewrite (freePages.ts) leaves a log as large as all the records. */
function isDamaged(file: number): boolean {
  const { size } = fstatSync(file);
  if (size <= HEAD_BYTES) return false;
  const head = Buffer.alloc(HEAD_BYTES);
  readSync(file, head, { position: 0 });
  const sum = checksum((head.readUInt32BE(0) & 1) === 1);
  let before: Sum = sum([0, 0], head.subarray(0, 24));
  const isHeadWhole = before[0] === head.readUInt32BE(24) && before[1] === head.readUInt32BE(28);
  // The head is flushed before the first frame is written. SQLite ignores the whole log if its head is damaged.
  if ((head.readUInt32BE(0) & ~1) >>> 0 !== MAGIC || !isHeadWhole) return true;
  const salts = head.subarray(16, 24);
  const frame = Buffer.alloc(FRAME_HEAD_BYTES + head.readUInt32BE(8));
  let isTorn = false;
  let hasEnded = false;
  for (let at = HEAD_BYTES; at + frame.length <= size; at += frame.length) {
    readSync(file, frame, { position: at });
    // Frames with other salts are left from before the log was begun anew, or damaged: then later frames tell.
    if (!frame.subarray(8, 16).equals(salts)) {
      isTorn = true;
      continue;
    }
    if (hasEnded) return true;
    if (!isTorn) {
      before = sum(sum(before, frame.subarray(0, 8)), frame.subarray(FRAME_HEAD_BYTES));
      isTorn = before[0] !== frame.readUInt32BE(16) || before[1] !== frame.readUInt32BE(20);
    }
    // The last frame of a transaction says how large the file is after it.
    hasEnded = isTorn && frame.readUInt32BE(4) !== 0;
  }
  return false;
}

type Sum = readonly [number, number];

const checksum =
  (isBigEndian: boolean) =>
  ([first, second]: Sum, bytes: Buffer): Sum => {
    let [a, b] = [first, second];
    for (let at = 0; at < bytes.length; at += 8) {
      a = (a + (isBigEndian ? bytes.readUInt32BE(at) : bytes.readUInt32LE(at)) + b) >>> 0;
      b = (b + (isBigEndian ? bytes.readUInt32BE(at + 4) : bytes.readUInt32LE(at + 4)) + a) >>> 0;
    }
    return [a, b];
  };
