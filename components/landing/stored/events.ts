/** The recorded events of one table, among those of all pages (lib/trace/archive.ts). */
import { type IDBPDatabase, wrap } from "idb";
import { databases } from "@/lib/page/state/browser/storages";
import { openArchive, PIECES } from "@/lib/trace/archive";

/** The name of a page begins with its room code and a slash, and "0" is the character after the slash. */
const rowsOf = (code: string): IDBKeyRange => IDBKeyRange.bound([`${code}/`], [`${code}0`]);

export const deleteEvents = (code: string): Promise<void> => within((archive) => archive.delete(PIECES, rowsOf(code)));

/** An estimate from the first segment, because all segments have about as many events. */
export async function bytesOfEvents(code: string): Promise<number> {
  const bytes = await within(async (archive) => {
    const first: unknown = await archive.get(PIECES, rowsOf(code));
    return JSON.stringify(first ?? null).length * (await archive.count(PIECES, rowsOf(code)));
  });
  return bytes ?? 0;
}

/** Undefined if the browser forbids storage. */
async function within<T>(act: (archive: IDBPDatabase) => Promise<T>): Promise<T | undefined> {
  const factory = databases();
  const archive = factory && (await openArchive(factory, Date.now()).catch(() => null));
  return archive === null ? undefined : act(wrap(archive)).finally(() => archive.close());
}
