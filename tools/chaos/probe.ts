/**
 * Reports a process's resource use from inside. `npm run chaos -- soak` preloads this file into each of its processes. The
 * probe writes to a file named after the process ID, which the command reads.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, parse } from "node:path";
import { getHeapCodeStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { isMainThread } from "node:worker_threads";
import { renameWithRetrySync } from "@/lib/base/files/rename";

export interface Usage {
  /** The name of the file that Node.js or lib/cli/run.mjs was started with, without its extension. */
  readonly program: string;
  readonly rssBytes: number;
  /** The resident pages of mapped files, such as Node.js itself. Zero if the operating system does not report them. */
  readonly mappedBytes: number;
  /**
   * The live heap after garbage collection. Compiled code is excluded, because V8 keeps optimizing more functions for
   * hours.
   */
  readonly heapBytes: number;
  /** The memory that V8 has reserved for the heap, whether used or not. */
  readonly heldBytes: number;
  /** Null if the operating system does not report the value. */
  readonly threads: number | null;
  readonly files: number | null;
}

/** Returns a function that measures resource use after a full garbage collection, so that garbage is not counted. */
export function openUsage(): () => Usage {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const [script, command] = process.argv.slice(1).map((path) => parse(path).name);
  const program = (script === "run" ? command : script) ?? "";
  return () => {
    collect();
    const { rss, heapUsed, heapTotal } = process.memoryUsage();
    const { code_and_metadata_size, bytecode_and_metadata_size } = getHeapCodeStatistics();
    return {
      program,
      rssBytes: rss,
      mappedBytes: mappedBytes(),
      heapBytes: heapUsed - code_and_metadata_size - bytecode_and_metadata_size,
      heldBytes: heapTotal,
      threads: countIn("/proc/self/task"),
      files: countIn("/dev/fd"),
    };
  };
}

const countIn = (folder: string): number | null => (existsSync(folder) ? readdirSync(folder).length : null);

function mappedBytes(): number {
  const status = existsSync("/proc/self/status") ? readFileSync("/proc/self/status", "utf8") : "";
  return 1_024 * Number(/^RssFile:\s+(\d+) kB$/m.exec(status)?.[1] ?? 0);
}

const folder = process.env.ROUNDTABLE_PROBE;
if (folder !== undefined && isMainThread) {
  const usage = openUsage();
  const path = join(folder, `${process.pid}.json`);
  const emit = (): void => {
    if (!existsSync(folder)) return;
    writeFileSync(`${path}.new`, JSON.stringify(usage()));
    // Renaming is atomic, so a reader never sees a partial file.
    renameWithRetrySync(`${path}.new`, path);
  };
  emit();
  setInterval(emit, Number(process.env.ROUNDTABLE_PROBE_MS ?? 60_000)).unref();
}
