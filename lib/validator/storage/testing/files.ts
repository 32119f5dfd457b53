/** The journal's files in memory, for tests. Bytes that were not flushed are lost in a simulated crash. */
import type { JournalFile, JournalFiles } from "@/lib/validator/storage/journal/journal";

export interface MemoryFile extends JournalFile {
  /** The flushed bytes, which survive a simulated crash. */
  durable: Uint8Array<ArrayBuffer>;
  /** Maximum file size. A write beyond it is cut short, as on a full disk. */
  bytesMax: number;
}

export function createMemoryFile(durable = new Uint8Array(0)): MemoryFile {
  let bytes = durable.slice();
  const file: MemoryFile = {
    durable,
    bytesMax: Number.POSITIVE_INFINITY,
    getSize: () => bytes.length,
    read(into, { at }) {
      const part = bytes.subarray(at, at + into.length);
      into.set(part);
      return part.length;
    },
    write(given, { at }) {
      const written = given.subarray(0, Math.max(0, file.bytesMax - at));
      if (at + written.length > bytes.length) {
        const longer = new Uint8Array(at + written.length);
        longer.set(bytes);
        bytes = longer;
      }
      bytes.set(written, at);
      return written.length;
    },
    flush() {
      file.durable = bytes.slice();
    },
    close() {},
  };
  return file;
}

/**
 * Returns a function that opens a seat's journal files by the seat's name. Reopened files hold only the flushed bytes.
 */
export function createMemoryFiles(): (seat: string) => Promise<JournalFiles> {
  const kept = new Map<string, readonly [MemoryFile, MemoryFile]>();
  return async (seat) => {
    const [one, other] = kept.get(seat) ?? [];
    const files = [createMemoryFile(one?.durable), createMemoryFile(other?.durable)] as const;
    kept.set(seat, files);
    return files;
  };
}
