/**
 * E15: the accounts with code and storage in the initial state of an Ethereum chain, like `alloc` in a geth genesis.
 * The accounts are not stored in the table's genesis, which must stay small because every transaction receipt includes
 * a copy of it. Instead, the encoded accounts are split into pieces, and each piece is submitted as a transaction. The
 * genesis lists only the hashes of the pieces.
 */
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { sha256 } from "@/lib/protocol/crypto/hash";
import { bytesUpTo, codec, hexOf, listUpTo, refine, struct, u64 } from "./codec";
import { ALLOC_PIECE_BYTES, ALLOC_PIECES_MAX } from "./evmParams";

/** One account of the Ethereum chain's initial state. All strings are lower-case hexadecimal digits without `0x`. */
export interface AllocAccount {
  /** The account's address: 20 bytes, so 40 digits. */
  readonly address: string;
  /** The balance in wei, as a 32-byte number. */
  readonly balance: string;
  readonly nonce: number;
  readonly code: Bytes;
  /**
   * The account's EVM storage, sorted by storage slot in ascending order. Each slot and each value is 32 bytes long.
   */
  readonly storage: readonly { readonly slot: string; readonly value: string }[];
}

/** The accounts, in ascending order of their addresses. */
export type Alloc = readonly AllocAccount[];

const BYTES_MAX = ALLOC_PIECES_MAX * ALLOC_PIECE_BYTES;
/**
 * The encoded accounts are split into pieces, each the payload of one transaction. Every piece starts with this byte,
 * so that it cannot be mistaken for a sealed transaction or an Ethereum transaction.
 */
const PIECE_TAG = 0x7c;
const CODE_BYTES_MAX = 64 * 1024;
/**
 * The limit on the sum of all balances in an `Alloc`. Ether also comes from `evm.accounts` and from the faucet, and
 * this limit keeps the total below 2²⁵⁶.
 */
const SUPPLY_MAX = 2n ** 255n;

export const supplyOf = (alloc: Alloc): bigint => alloc.reduce((sum, { balance }) => sum + BigInt(`0x${balance}`), 0n);

function validateAlloc(alloc: Alloc): string | undefined {
  for (const [at, { address, code, storage }] of alloc.entries()) {
    if (address <= (alloc[at - 1]?.address ?? "")) return `got the account 0x${address} twice or out of order`;
    if (code.length > CODE_BYTES_MAX)
      return `got ${code.length} bytes of code for 0x${address}, want at most ${CODE_BYTES_MAX}`;
    // Refuse an account that has storage but no code. A contract could later be created at this address and
    // self-destruct. That would require deleting the storage, which the EVM engine cannot do.
    if (code.length === 0 && storage.length > 0)
      return `got storage without code for 0x${address}, want both or only code`;
    const repeated = storage.find(({ slot }, place) => slot <= (storage[place - 1]?.slot ?? ""));
    if (repeated) return `got the slot 0x${repeated.slot} of 0x${address} twice or out of order`;
  }
  if (supplyOf(alloc) <= SUPPLY_MAX) return undefined;
  const richest = alloc.reduce((a, b) => (b.balance > a.balance ? b : a));
  return `got balances of more than 2^255 wei in total; lower the balance of 0x${richest.address}`;
}

const word = hexOf<string>(32);
const accountPart = struct<AllocAccount>({
  address: hexOf<string>(20),
  balance: word,
  nonce: u64,
  code: bytesUpTo(CODE_BYTES_MAX),
  storage: listUpTo(BYTES_MAX, struct({ slot: word, value: word })),
});
const allocCodec = codec("accounts", refine(listUpTo(BYTES_MAX, accountPart), validateAlloc));

/**
 * Encodes the accounts and splits the encoding into transaction payloads ("pieces"). Returns an error if the accounts
 * are invalid or too large.
 */
export function piecesOf(alloc: Alloc): Result<readonly Bytes[], string> {
  const error = validateAlloc(alloc);
  if (error !== undefined) return err(error);
  const bytes = allocCodec.encode(alloc);
  if (bytes.length > BYTES_MAX) return err(`got accounts that take ${bytes.length} bytes, want at most ${BYTES_MAX}`);
  const length = Math.ceil(bytes.length / ALLOC_PIECE_BYTES);
  const partAt = (at: number) => bytes.subarray(at * ALLOC_PIECE_BYTES, (at + 1) * ALLOC_PIECE_BYTES);
  return ok(Array.from({ length }, (_, at) => concatBytes(Uint8Array.of(PIECE_TAG), partAt(at))));
}

export const isPiece = (payload: Bytes): boolean => payload[0] === PIECE_TAG && payload.length <= 1 + ALLOC_PIECE_BYTES;

export const pieceHash = (piece: Bytes): string => toHex(sha256(piece));

/**
 * Joins the transaction payloads ("pieces") that {@link piecesOf} made, and decodes the accounts from the result.
 * Returns an empty list if the encoding is invalid.
 */
export function allocIn(pieces: readonly Bytes[]): Alloc {
  const decoded = allocCodec.decode(concatBytes(...pieces.map((piece) => piece.subarray(1))));
  return decoded.ok ? decoded.value : [];
}
