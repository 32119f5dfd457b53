/** The journals, and the chains of extensions, in the browser's private file system. */

import type { Bytes } from "@/lib/base/bytes";
import type { StoredItems } from "@/lib/page/state/extension";
import { JOURNAL_FOLDER, seatOfFile } from "@/lib/validator/storage/journal/browserFiles";
import { readSeatName, type SeatName } from "@/lib/validator/storage/seats";

export interface StoredFile {
  readonly folder: FileSystemDirectoryHandle;
  readonly entry: FileSystemHandle;
}

/** Empty where the browser has no such file system, as on plain http. */
export async function listFiles(extras: readonly StoredItems[]) {
  const journals: (StoredFile & { readonly seat: SeatName })[] = [];
  const chains: (StoredFile & { readonly networkId: string })[] = [];
  const root = await navigator.storage?.getDirectory?.().catch(() => undefined);
  for (const file of await filesIn(root)) {
    const networkId = extras.map((it) => it.networkOfFile(file.entry.name)).find((id) => id !== undefined);
    if (networkId !== undefined) chains.push({ ...file, networkId });
  }
  for (const file of await filesIn(await root?.getDirectoryHandle(JOURNAL_FOLDER).catch(() => undefined))) {
    const seat = readSeatName(seatOfFile(file.entry.name));
    if (seat !== null) journals.push({ ...file, seat });
  }
  return { journals, chains };
}

export const contentsOf = async ({ folder, entry }: StoredFile): Promise<Bytes> =>
  new Uint8Array(await (await (await folder.getFileHandle(entry.name)).getFile()).arrayBuffer());

export async function bytesOfFile({ entry }: StoredFile): Promise<number> {
  if (entry instanceof FileSystemFileHandle) return (await entry.getFile()).size;
  let bytes = 0;
  for (const file of await filesIn(entry as FileSystemDirectoryHandle)) bytes += await bytesOfFile(file);
  return bytes;
}

async function filesIn(folder: FileSystemDirectoryHandle | undefined): Promise<readonly StoredFile[]> {
  const files: StoredFile[] = [];
  if (folder !== undefined) for await (const entry of folder.values()) files.push({ folder, entry });
  return files;
}
