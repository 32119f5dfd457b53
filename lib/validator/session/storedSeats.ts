/** The seats that this browser stores, for a page that lists or deletes them while their validators do not run. */
import type { Bytes } from "@/lib/base/bytes";
import { JOURNAL_FOLDER, removeWhenFree, seatOfFile } from "@/lib/validator/storage/journal/browserFiles";
import { deleteSeat, listSeats, readSeatName, type SeatName } from "@/lib/validator/storage/seats";
import { measureSeat, surveySeat } from "@/lib/validator/storage/survey";
import { browserSeats } from "@/lib/validator/worker/browserSeats";

export interface StoredFile {
  readonly folder: FileSystemDirectoryHandle;
  readonly entry: FileSystemHandle;
}

export type Journal = StoredFile & { readonly seat: SeatName };

/** The workers of a page that has just closed can live for two more seconds. */
const CLOSING_MS = 3_000;

export const storedSeats = {
  list: listSeats,
  /** Empty where the browser has no private file system, as on plain http. */
  async journals(): Promise<readonly Journal[]> {
    const folder = await (await privateRoot())?.getDirectoryHandle(JOURNAL_FOLDER).catch(() => undefined);
    return (await filesIn(folder)).flatMap((file) => {
      const seat = readSeatName(seatOfFile(file.entry.name));
      return seat === null ? [] : [{ ...file, seat }];
    });
  },
  /** Null if the seat's database has no identity. */
  survey: (seat: SeatName, journals: readonly Journal[]) =>
    surveySeat(seat, () => Promise.all(journals.filter((it) => it.seat.name === seat.name).map(contentsOf))),
  measure: measureSeat,
  /** Takes the lock of a seat or a chain. Resolves to what releases it, or to null if a tab keeps it. */
  hold: (name: string) => browserSeats(navigator.locks, undefined).hold(name, CLOSING_MS),
  /** The caller holds their locks. */
  async erase(seats: readonly SeatName[], files: readonly StoredFile[]): Promise<void> {
    // P17: a key must not outlive the votes in its journal.
    for (const { name } of seats) await deleteSeat(name);
    for (const { folder, entry } of files) await removeWhenFree(folder, entry.name);
  },
};

export const privateRoot = async () => navigator.storage?.getDirectory?.().catch(() => undefined);

const contentsOf = async ({ folder, entry }: StoredFile): Promise<Bytes> =>
  new Uint8Array(await (await (await folder.getFileHandle(entry.name)).getFile()).arrayBuffer());

export async function filesIn(folder: FileSystemDirectoryHandle | undefined): Promise<readonly StoredFile[]> {
  const files: StoredFile[] = [];
  if (folder !== undefined) for await (const entry of folder.values()) files.push({ folder, entry });
  return files;
}
