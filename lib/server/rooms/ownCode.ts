/**
 * P36: the room code that `roundtable genesis` derives from a genesis. From such a code the server can tell which genesis
 * the room belongs to, so another peer cannot keep the founders out.
 */
import { scrypt } from "node:crypto";
import type { RoomCode } from "@/lib/network/signaling/fields";
import { type Genesis, networkIdOf } from "@/lib/protocol/chain/genesis";

/** Stands for the room code while the code is derived. */
export const NO_CODE = "00000000";

/** A code has only 40 bits, so each attempt to match one must be expensive. This cost takes 8 MiB. */
const COST = { N: 2 ** 13, r: 8, p: 1 };

/** The same genesis with the room code that it owns. A table that is named after its code is renamed. */
export async function withOwnCode(genesis: Genesis): Promise<Genesis> {
  const isUnnamed = genesis.name === defaultName(genesis.roomCode);
  const withCode = (roomCode: RoomCode): Genesis => ({
    ...genesis,
    roomCode,
    name: isUnnamed ? defaultName(roomCode) : genesis.name,
  });
  const salt = `roundtable/room-code/${isUnnamed ? "unnamed" : "named"}`;
  const bytes = await new Promise<Uint8Array>((resolve, reject) =>
    scrypt(networkIdOf(withCode(NO_CODE)), salt, 8, COST, (error, key) => (error ? reject(error) : resolve(key))),
  );
  return withCode(codeFrom(bytes));
}

export const ownsCode = async (genesis: Genesis): Promise<boolean> =>
  (await withOwnCode(genesis)).roomCode === genesis.roomCode;

export const defaultName = (code: RoomCode): string => `Table ${code}`;

/** Crockford's base32: no I, L, O, U. */
const DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/** One character for each byte. */
export const codeFrom = (bytes: Uint8Array): RoomCode => Array.from(bytes, (byte) => DIGITS[byte % 32]).join("");
