/**
 * The name of this tab at its table. All tabs of a person start with the same remembered name, but at one table they
 * must differ: each tab holds a lock for its name, and a tab that finds it taken chooses another. A reload restores the
 * tab's name.
 */
import { friendlyName } from "@/lib/page/selectors/names";

export interface NamesHere {
  /** Returns the name for this tab: `wanted`, unless another tab of this browser uses it at this table. */
  take(wanted: string): Promise<string>;
  /** Uses a typed name, even if another tab has it. */
  keep(name: string): void;
  /** Releases the name. */
  free(): void;
}

export type NameLocks = Pick<LockManager, "request">;
type Memory = Pick<Storage, "getItem" | "setItem">;

/** Hundreds of tabs would be needed to use up all generated names. */
const TRIES_MAX = 50;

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

  /** Takes the lock for the name. Resolves to false if another tab holds it. */
  function hold(name: string): Promise<boolean> {
    return new Promise((tell) => {
      const onLock = (lock: Lock | null): Promise<void> | undefined => {
        tell(lock !== null);
        if (lock === null) return undefined;
        free();
        return new Promise((done) => {
          free = done;
        });
      };
      if (locks === undefined) tell(true);
      else locks.request(`${key}/${name}`, { ifAvailable: true }, onLock).catch(() => tell(true));
    });
  }

  const remember = (name: string): void => rememberName(memory, roomCode, name);

  return {
    async take(wanted) {
      let name = memory?.getItem(key) ?? wanted;
      for (let tries = 0; tries < TRIES_MAX && !(await hold(name)); tries++) name = friendlyName(random);
      remember(name);
      return name;
    },
    keep(name) {
      remember(name);
      void hold(name);
    },
    free: () => free(),
  };
}

const keyOf = (roomCode: string): string => `roundtable/name/${roomCode}`;

export const hasNameAt = (memory: Memory | null, roomCode: string): boolean => memory?.getItem(keyOf(roomCode)) != null;

/** Sets the name that this tab has when it opens that table. */
export function rememberName(memory: Memory | null, roomCode: string, name: string): void {
  try {
    memory?.setItem(keyOf(roomCode), name);
  } catch {
    // Without storage the name is lost at the next reload.
  }
}
