/** E18: the pieces of a snapshot. A piece's key ends with the hash of its value, and its value names further pieces. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { toBytes as decodeRlp } from "ox/Rlp";
import { EMPTY_ROOT } from "@/extras/ethereum/chain/header";
import { STATE_KEY } from "@/extras/ethereum/chain/records";
import { type Bytes, concatBytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { HASH_BYTES, sha256 } from "@/lib/protocol/crypto/hash";

/** A part of the remainder has this size. Contract code has at most half of it. */
export const PIECE_BYTES_MAX = 128 * 1024;
/** The kind, an address, a path and a hash. */
export const PIECE_KEY_BYTES_MAX = 1 + 20 + 64 + HASH_BYTES;
export const PIECES_PER_REQUEST_MAX = 1_024;
/** A response ends with the piece at which its values reach this size. */
export const RESPONSE_BYTES = 160 * 1024;

/** The first byte of a piece's key. The last two kinds are not in the storage table `state`. */
export const PIECE = { ...STATE_KEY, index: 5, part: 6 } as const;

export interface Wanted {
  readonly key: Bytes;
  /** For an address: the root of its storage trie, whose keys begin with the address. */
  readonly storageRoot?: Uint8Array;
}

export const keyOf = (kind: number, hash: Hex | Uint8Array): Bytes =>
  concatBytes(Uint8Array.of(kind), typeof hash === "string" ? fromHex(hash.slice(2)) : hash);

export const isStored = ([kind = PIECE.index]: Bytes): boolean => kind < PIECE.index;

export function isPieceOf(key: Bytes, value: Bytes): boolean {
  const hash = (key[0] ?? 0) <= PIECE.address ? keccak256(value, { as: "Bytes" }) : sha256(value);
  return equalBytes(hash, key.slice(-HASH_BYTES));
}

/** @param value has passed {@link isPieceOf}, so an honest node has made it */
export function childrenOf({ key, storageRoot }: Wanted, value: Bytes): Wanted[] {
  if (storageRoot !== undefined) return [{ key: concatBytes(Uint8Array.of(PIECE.storageNode), value, storageRoot) }];
  if (key[0] !== PIECE.accountNode && key[0] !== PIECE.storageNode) return [];
  const place = key.slice(0, -HASH_BYTES);
  const items = itemsOf(value);
  // A node below 32 bytes stands in its parent, and is too small to name a piece.
  const child = (path: readonly number[], hash: Uint8Array | undefined): Wanted[] =>
    hash?.length === HASH_BYTES ? [{ key: concatBytes(place, Uint8Array.from(path), hash) }] : [];
  if (items.length > 2) return items.flatMap((hash, nibble) => child([nibble], hash));
  // Yellow Paper, appendix C: the first nibble says whether the node is a leaf, and whether its path has an odd length.
  const [packed = NONE, content = NONE] = items;
  const flags = (packed[0] ?? 0) >> 4;
  const path = () => [...packed].flatMap((byte) => [byte >> 4, byte & 15]).slice(flags & 1 ? 1 : 2);
  if (flags < 2) return child(path(), content);
  return key[0] === PIECE.accountNode ? piecesOfAccount(content, () => [...place.slice(1), ...path()]) : [];
}

function piecesOfAccount(account: Uint8Array, path: () => readonly number[]): Wanted[] {
  // An account's encoding ends with these two hashes, each after a prefix of one byte.
  const [storageRoot, codeHash] = [account.slice(-65, -33), account.slice(-32)];
  const code = equalBytes(codeHash, NO_CODE) ? [] : [{ key: keyOf(PIECE.code, codeHash) }];
  if (equalBytes(storageRoot, NO_STORAGE)) return code;
  const digits = path().map((nibble) => nibble.toString(16));
  return [...code, { key: keyOf(PIECE.address, `0x${digits.join("")}`), storageRoot }];
}

/** An item that is a list becomes empty. */
const itemsOf = (node: Bytes): Uint8Array[] =>
  [...decodeRlp(node)].map((item) => (item instanceof Uint8Array ? item : NONE));

const NONE = new Uint8Array(0);
const NO_STORAGE = fromHex(EMPTY_ROOT.slice(2));
const NO_CODE = keccak256(NONE, { as: "Bytes" });
