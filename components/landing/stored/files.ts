/** The journals, and the chains of extensions, in the browser's private file system. */

import type { StoredItems } from "@/lib/page/state/extension";
import { filesIn, privateRoot, type StoredFile, storedSeats } from "@/lib/validator/session/storedSeats";

/** Empty where the browser has no such file system, as on plain http. */
export async function listFiles(extras: readonly StoredItems[]) {
  const chains: (StoredFile & { readonly networkId: string })[] = [];
  for (const file of await filesIn(await privateRoot())) {
    const networkId = extras.map((it) => it.networkOfFile(file.entry.name)).find((id) => id !== undefined);
    if (networkId !== undefined) chains.push({ ...file, networkId });
  }
  return { journals: await storedSeats.journals(), chains };
}

export async function bytesOfFile({ entry }: StoredFile): Promise<number> {
  if (entry instanceof FileSystemFileHandle) return (await entry.getFile()).size;
  let bytes = 0;
  for (const file of await filesIn(entry as FileSystemDirectoryHandle)) bytes += await bytesOfFile(file);
  return bytes;
}
