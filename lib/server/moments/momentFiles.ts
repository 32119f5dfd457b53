/** Stores each shared moment in its own file. The file's modification time is the time at which it was stored. */

import { mkdir, readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { writeDurably } from "@/lib/base/files/durable";
import { ignoreFolder } from "@/lib/base/files/gitIgnore";
import { removeFile } from "@/lib/base/files/rename";
import type { MomentStore } from "./moments";

const FILE = /^[0-9a-z]{16}$/;

export function momentFiles(folder: string): MomentStore {
  const pathOf = (id: string): string => join(folder, id);
  const dateOf = (id: string) => stat(pathOf(id)).catch(() => null);
  return {
    async list() {
      // The folder does not exist until the first moment is stored.
      const names = (await readdir(folder).catch(() => [])).filter((name) => FILE.test(name));
      const kept = names.map(async (id) => {
        const file = await dateOf(id);
        return file === null ? [] : [{ id, bytes: file.size, storedMs: file.mtimeMs }];
      });
      return (await Promise.all(kept)).flat();
    },
    async write(id, bytes) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      ignoreFolder(folder);
      await writeDurably(pathOf(id), bytes, { mode: 0o600 });
    },
    async read(id) {
      const [file, bytes] = await Promise.all([dateOf(id), readFile(pathOf(id)).catch(() => null)]);
      return file === null || bytes === null ? null : { bytes: new Uint8Array(bytes), storedMs: file.mtimeMs };
    },
    remove: (id) => removeFile(pathOf(id)),
  };
}
