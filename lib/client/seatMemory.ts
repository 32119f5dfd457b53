/**
 * Remembers which seat this tab had, so that a reload opens it again. Its keys and votes are in the seat's own
 * database.
 */
import { isHex } from "@/lib/base/bytes";
import type { PublicKey } from "@/lib/protocol/chain/ids";

export type TabMemory = Pick<Storage, "getItem" | "setItem" | "removeItem">;

const keyOf = (roomCode: string) => `roundtable/seat/${roomCode}`;

export function rememberedSeat(memory: TabMemory | null, roomCode: string): PublicKey | null {
  const key = read(memory, keyOf(roomCode));
  return key !== null && isHex(key, 32) ? (key as PublicKey) : null;
}

export function rememberSeat(memory: TabMemory | null, roomCode: string, signingKey: PublicKey | null): void {
  try {
    if (signingKey === null) memory?.removeItem(keyOf(roomCode));
    else memory?.setItem(keyOf(roomCode), signingKey);
  } catch {
    // Storage may be forbidden. Locks and databases still keep the seats of this browser apart.
  }
}

function read(memory: TabMemory | null, key: string): string | null {
  try {
    return memory?.getItem(key) ?? null;
  } catch {
    return null;
  }
}
