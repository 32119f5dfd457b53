/**
 * Compiles a script with V8's code cache, so that a later start need not parse and compile the same functions again.
 * Node 20 has no such cache, and its API for one takes only scripts. The cache is optional: a file that is missing, damaged, or
 * from another build or Node.js is replaced, and a folder that cannot be written only costs time.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

export interface Compiled {
  readonly script: Script;
  /** Stores the code of all functions that have run so far. Null if the script came from the cache. */
  readonly save: (() => void) | null;
}

const SUM_BYTES = 4;

export function compile(filename: string, cacheFile: string): Compiled {
  const source = readFileSync(filename);
  // V8 checks its own version and flags, but only the length of the source, and it crashes on damaged data.
  const ofSource = crc32(source);
  const cachedData = read(cacheFile, ofSource);
  const script = new Script(source.toString(), { filename, cachedData });
  const isCached = cachedData !== undefined && !script.cachedDataRejected;
  return { script, save: isCached ? null : () => write(cacheFile, script, ofSource) };
}

function read(file: string, ofSource: number): Buffer | undefined {
  try {
    const stored = readFileSync(file);
    const data = stored.subarray(0, -SUM_BYTES);
    return stored.readUInt32BE(data.length) === crc32(data, ofSource) ? data : undefined;
  } catch {
    return undefined;
  }
}

function write(file: string, script: Script, ofSource: number): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    const [data, sum] = [script.createCachedData(), Buffer.alloc(SUM_BYTES)];
    sum.writeUInt32BE(crc32(data, ofSource));
    // Parallel test workers write at the same time.
    const own = `${file}.${process.pid}`;
    writeFileSync(own, Buffer.concat([data, sum]));
    renameSync(own, file);
  } catch {
    // The next start compiles again.
  }
}
