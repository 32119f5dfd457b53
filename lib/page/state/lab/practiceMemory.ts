/** Remembers which practice validators a page runs. Their keys and votes are in their seats' own databases. */
import { itemsWith } from "@/lib/page/state/browser/storages";
import type { PublicKey } from "@/lib/protocol/chain/ids";

export interface KeptPractice {
  readonly key: PublicKey;
  readonly name: string;
  /** The signing key of the page's own validator, or `observer`. */
  readonly host: string;
}

export interface PracticeMemory {
  list(): readonly KeptPractice[];
  keep(practice: KeptPractice): void;
  forget(key: PublicKey): void;
  /** Resolves when no other page runs this validator. This page then holds it until `signal` aborts. */
  hold(key: PublicKey, signal: AbortSignal): Promise<void>;
}

type Items = Pick<Storage, "key" | "length" | "getItem" | "setItem" | "removeItem">;

/** One item for each validator, so that two pages never write the same item. */
export const PRACTICE_PREFIX = "roundtable/practice/";
const KEY = /\/([0-9a-f]{64})$/;

/** @param locks undefined on plain http, where only the seat's own lock keeps two pages apart */
export function createPracticeMemory(
  local: Items | null,
  locks: Pick<LockManager, "request"> | undefined,
  roomCode: string,
): PracticeMemory {
  const itemOf = (key: PublicKey): string => `${PRACTICE_PREFIX}${roomCode}/${key}`;
  return {
    list: () => practiceKeys(local, roomCode).flatMap((key) => read(key, local?.getItem(itemOf(key)))),
    keep({ key, name, host }) {
      try {
        local?.setItem(itemOf(key), JSON.stringify({ name, host }));
      } catch {
        // The storage is full, so this validator ends with its page.
      }
    },
    forget: (key) => local?.removeItem(itemOf(key)),
    hold: (key, signal) =>
      new Promise((held) => {
        const onLock = () => {
          held();
          return signal.aborted ? undefined : new Promise((release) => signal.addEventListener("abort", release));
        };
        if (locks === undefined) held();
        else locks.request(itemOf(key), { signal }, onLock).catch(() => held());
      }),
  };
}

const practiceKeys = (local: Items | null, roomCode: string): readonly PublicKey[] =>
  itemsWith(local, `${PRACTICE_PREFIX}${roomCode}/`).flatMap((item) => (KEY.exec(item)?.slice(1) ?? []) as PublicKey[]);

function read(key: PublicKey, text: string | null | undefined): readonly KeptPractice[] {
  try {
    const { name, host } = JSON.parse(text ?? "");
    return typeof name === "string" && typeof host === "string" ? [{ key, name, host }] : [];
  } catch {
    return [];
  }
}
