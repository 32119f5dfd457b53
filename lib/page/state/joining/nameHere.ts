/**
 * The name of this tab at its table. All tabs of a person start with the same remembered name, but at one table they
 * must differ: each tab holds a lock for its name, and a tab that finds it taken chooses another. The words of a given
 * name have locks too, so that tabs that start at once get no similar names. A reload restores the tab's name.
 */
import { friendlyName, isGivenName } from "@/lib/trace/selectors/names";

export interface NamesHere {
  /** Returns the name for this tab: `wanted`, unless another tab of this browser uses it, or a word of a given name, at this table. */
  take(wanted: string): Promise<string>;
  /** Uses a typed name, even if another tab has it. */
  keep(name: string): void;
  /** Releases the name. */
  free(): void;
}

export type NameLocks = Pick<LockManager, "request">;
type Memory = Pick<Storage, "getItem" | "setItem">;

/** Hundreds of tabs would be needed to use up all generated names. */
const TRIES_MAX = 100;
/** A tab that has not found two unused words by then is one of about twenty, and takes any free name. */
const UNLIKE_TRIES_MAX = 50;

/**
 * @param locks undefined on plain http, where two tabs may end up with the same name
 * @param memory storage that is private to this tab
 */
export function createNamesHere(
  roomCode: string,
  locks: NameLocks | undefined,
  memory: Memory | null,
  random: () => number,
): NamesHere {
  const key = keyOf(roomCode);
  let free = (): void => undefined;
  /** Counts the calls of `free`, so that a lock that is granted after one is not kept. */
  let freed = 0;

  /** Resolves to a function that releases the lock, or to null if another tab holds it. */
  const lock = (what: string): Promise<(() => void) | null> =>
    new Promise((emit) => {
      const unlocked = () => emit(() => undefined);
      const onLock = (held: Lock | null) => (held === null ? emit(null) : new Promise<void>((done) => emit(done)));
      if (locks === undefined) unlocked();
      else locks.request(`${key}/${what}`, { ifAvailable: true }, onLock).catch(unlocked);
    });

  /** Takes the locks for the name and its words, in place of the previous name's. Resolves to false if the name is not free. */
  async function hold(name: string, mayShareWord: boolean): Promise<boolean> {
    const freedBefore = freed;
    const whole = await lock(name);
    if (whole === null) return false;
    const words = await Promise.all((isGivenName(name) ? name.split(" ") : []).map((word) => lock(`word/${word}`)));
    const release = (): void => {
      for (const unlock of [whole, ...words]) unlock?.();
    };
    if (!mayShareWord && words.includes(null)) {
      release();
      return false;
    }
    free();
    free = release;
    if (freed !== freedBefore) release();
    return true;
  }

  const remember = (name: string): void => rememberName(memory, roomCode, name);

  return {
    async take(wanted) {
      const known = memory?.getItem(key);
      let name = known ?? wanted;
      for (let tries = 0; tries < TRIES_MAX; tries++) {
        if (await hold(name, name === known || tries >= UNLIKE_TRIES_MAX)) break;
        name = friendlyName(random);
      }
      remember(name);
      return name;
    },
    keep(name) {
      remember(name);
      void hold(name, true);
    },
    free() {
      freed++;
      free();
    },
  };
}

const keyOf = (roomCode: string): string => `roundtable/name/${roomCode}`;

/** The name that this tab has had at that table, or has brought from the table before it. */
export const rememberedName = (memory: Memory | null, roomCode: string): string | null =>
  memory?.getItem(keyOf(roomCode)) ?? null;

/** Sets the name that this tab has when it opens that table. */
export function rememberName(memory: Memory | null, roomCode: string, name: string): void {
  try {
    memory?.setItem(keyOf(roomCode), name);
  } catch {
    // Without storage the name is lost at the next reload.
  }
}
