/**
 * Writes a file so that a kill or a power cut leaves either the old or the new content: writes a draft, flushes it, renames
 * it, and flushes the folder. A failed write removes its draft.
 */
import { closeSync, fsyncSync, openSync, statSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { removeFile, removeFileSync, renameWithRetry, renameWithRetrySync } from "./rename";

type Content = string | Uint8Array;

interface Options {
  /** By default, the mode of the file that is replaced. The umask applies. */
  readonly mode?: number;
  /** By default `<path>.new`. Writers that may overlap need a name each. */
  readonly draft?: string;
  /** Receives the complete draft. If this throws, the old file stays. */
  readonly beforeRename?: (draft: string) => Promise<void>;
}

/** Windows opens no folders, keeps names in order by itself, and cannot replace a file that is open. */
const IS_WINDOWS = process.platform === "win32";

export async function writeDurably(path: string, content: Content, options: Options = {}): Promise<void> {
  const { mode = modeOf(path), draft = `${path}.new`, beforeRename } = options;
  await removeFile(draft);
  await createFlushed(draft, content, mode);
  try {
    await beforeRename?.(draft);
    await renameWithRetry(draft, path);
  } finally {
    await removeFile(draft);
  }
  await syncFolder(dirname(path));
}

/** Blocks until the disk has the file, so use it only for rare writes. */
export function writeDurablySync(path: string, content: Content, mode = modeOf(path)): void {
  replaceSync(path, content, { mode, flush: true });
  if (IS_WINDOWS) return;
  const folder = openSync(dirname(path), "r");
  try {
    fsyncSync(folder);
  } catch (error) {
    ignoreUnsupported(error);
  } finally {
    closeSync(folder);
  }
}

const unflushed = new Set<string>();
let flushing = Promise.resolve();

/**
 * For a server that must not wait for the disk. The file survives a kill at once, but a power cut before the flush may damage
 * it. Flushes run one at a time, so that they do not fill Node's thread pool. On Windows, the system flushes in its own time.
 */
export function writeAndFlushLater(path: string, content: Content, mode = modeOf(path)): void {
  replaceSync(path, content, { mode, flush: false });
  if (IS_WINDOWS || unflushed.has(path)) return;
  unflushed.add(path);
  flushing = flushing.then(async () => {
    unflushed.delete(path);
    // The file may have been deleted since.
    for (const each of [path, dirname(path)]) await flush(each).catch(() => undefined);
  });
}

/** Creates a file and flushes its content, but not its folder. A failed write leaves no file. @throws EEXIST */
export async function createFlushed(path: string, content: Content, mode?: number): Promise<void> {
  const file = await open(path, "wx", mode);
  try {
    const written = file.writeFile(content).then(() => file.sync());
    await written.finally(() => file.close());
  } catch (error) {
    await removeFile(path);
    throw error;
  }
}

/** Flushes a folder, so that the names of new or renamed files in it survive a power cut. */
export async function syncFolder(path: string): Promise<void> {
  if (!IS_WINDOWS) await flush(path).catch(ignoreUnsupported);
}

async function flush(path: string): Promise<void> {
  const file = await open(path, "r");
  await file.sync().finally(() => file.close());
}

function replaceSync(path: string, content: Content, options: { mode: number; flush: boolean }): void {
  const draft = `${path}.new`;
  // The draft of a killed process would keep its own mode.
  removeFileSync(draft);
  try {
    writeFileSync(draft, content, options);
    renameWithRetrySync(draft, path);
  } catch (error) {
    removeFileSync(draft);
    throw error;
  }
}

const modeOf = (path: string): number => (statSync(path, { throwIfNoEntry: false })?.mode ?? 0o666) & 0o777;

/** Some network and virtual file systems cannot flush a folder. */
function ignoreUnsupported(error: unknown): void {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== "EINVAL" && code !== "ENOTSUP") throw error;
}
