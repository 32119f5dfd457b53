/**
 * The secret of a table's host, which starts the table early and admits joiners. The tab that created a table keeps its
 * secret. The browser also keeps the newest ones, for the host's other tabs and for a tab that is opened again.
 */
import { localMemory, sharedSessionMemory } from "@/lib/page/state/browser/storages";

const KEY = "roundtable/starter";
/** As many as the start page lists. */
const KEPT_MAX = 256;

/** Each is `<code>/<secret>`, the newest first. */
const kept = (): readonly string[] => localMemory()?.getItem(KEY)?.split(" ") ?? [];

function keepOthers(roomCode: string, ...newest: readonly string[]): void {
  const all = [...newest, ...kept().filter((it) => !it.startsWith(`${roomCode}/`))].slice(0, KEPT_MAX);
  if (all.length === 0) localMemory()?.removeItem(KEY);
  else localMemory()?.setItem(KEY, all.join(" "));
}

export function starterOf(roomCode: string): string | null {
  try {
    const starter = kept()
      .find((it) => it.startsWith(`${roomCode}/`))
      ?.split("/")[1];
    return starter ?? sharedSessionMemory()?.getItem(`${KEY}/${roomCode}`) ?? null;
  } catch {
    return null;
  }
}

/** Whether a secret can be kept. Otherwise the creator would be a guest at a table that no page can start. */
export const canHost = (): boolean => sharedSessionMemory() !== null;

export const forgetStarter = (roomCode: string): void => keepOthers(roomCode);

export function rememberStarter(roomCode: string, starter: string): void {
  try {
    sharedSessionMemory()?.setItem(`${KEY}/${roomCode}`, starter);
    keepOthers(roomCode, `${roomCode}/${starter}`);
  } catch {
    // The table still starts when all seats are taken.
  }
}
