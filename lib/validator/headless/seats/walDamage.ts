/**
 * P17: notices a damaged write-ahead log. SQLite ends recovery at the first damaged frame, because a crash leaves one
 * where it tore the last transaction. But if another transaction follows the torn one, the disk had it whole once, and
 * votes may be missing. Format: https://sqlite.org/fileformat2.html#the_write_ahead_log
 */
import { existsSync, readFileSync } from "node:fs";

const HEAD_BYTES = 32;
const FRAME_HEAD_BYTES = 24;
/** The last bit of the magic number says in which byte order checksums are. */
const MAGIC = 0x377f0682;

/** @param path of the log of a file that is not open */
export function isWalDamaged(path: string): boolean {
  const bytes = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
  if (bytes.length <= HEAD_BYTES) return false;
  const sum = checksum((bytes.readUInt32BE(0) & 1) === 1);
  let before: Sum = sum([0, 0], bytes.subarray(0, 24));
  const isHeadWhole = before[0] === bytes.readUInt32BE(24) && before[1] === bytes.readUInt32BE(28);
  // The head is flushed before the first frame is written. SQLite ignores the whole log if its head is damaged.
  if ((bytes.readUInt32BE(0) & ~1) >>> 0 !== MAGIC || !isHeadWhole) return true;
  const salts = bytes.subarray(16, 24);
  const step = FRAME_HEAD_BYTES + bytes.readUInt32BE(8);
  let isTorn = false;
  let hasEnded = false;
  for (let at = HEAD_BYTES; at + step <= bytes.length; at += step) {
    // Frames with other salts are left from before the log was begun anew, or damaged: then later frames tell.
    if (!bytes.subarray(at + 8, at + 16).equals(salts)) {
      isTorn = true;
      continue;
    }
    if (hasEnded) return true;
    if (!isTorn) {
      before = sum(sum(before, bytes.subarray(at, at + 8)), bytes.subarray(at + FRAME_HEAD_BYTES, at + step));
      isTorn = before[0] !== bytes.readUInt32BE(at + 16) || before[1] !== bytes.readUInt32BE(at + 20);
    }
    // The last frame of a transaction says how large the file is after it.
    hasEnded = isTorn && bytes.readUInt32BE(at + 4) !== 0;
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
