/**
 * Transactions are opaque bytes in a namespace (P19). The salt gives transactions with equal payloads different ids.
 * The web UI picks a random salt. A program can leave the salt empty, so that submitting the same payload twice makes
 * only one transaction.
 */
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { ascii, sha256Hex } from "@/lib/protocol/crypto/hash";
import { bytesUpTo, codec, type Part, u8, u32, writeBytes } from "./codec";
import type { NetworkId, TxId } from "./ids";
import { packed, type Writer } from "./packing";
import { PARAMS, type Params } from "./params";
import { type Rejection, reject } from "./rejection";

export const TRANSACTION_VERSION = 1;
export const SALT_BYTES_MAX = 16;

export interface Transaction {
  readonly version: number;
  readonly namespace: number;
  readonly salt: Bytes;
  readonly payload: Bytes;
}

const salt = bytesUpTo(SALT_BYTES_MAX);
const payload = bytesUpTo(PARAMS.maxTxBytes.max);

/**
 * Encodes and decodes a transaction. The code is written by hand because the generic `struct` helper looks fields up by
 * name, which is too slow for thousands of transactions a second.
 */
export const transactionPart: Part<Transaction> = {
  write(writer, tx) {
    u8.write(writer, wellFormed(tx).version);
    u32.write(writer, tx.namespace);
    salt.write(writer, tx.salt);
    payload.write(writer, tx.payload);
  },
  read: (from) =>
    wellFormed({
      version: u8.read(from),
      namespace: u32.read(from),
      salt: salt.read(from),
      payload: payload.read(from),
    }),
};

function wellFormed(tx: Transaction): Transaction {
  if (tx.version !== TRANSACTION_VERSION)
    throw new RangeError(`got transaction version ${tx.version}, want ${TRANSACTION_VERSION}`);
  if (tx.payload.length === 0) throw new RangeError("got an empty payload, want at least 1 byte");
  return tx;
}

export const transactionCodec = codec("transaction", transactionPart);

/** The bytes of an encoded transaction besides its salt and payload: the version, the namespace and two lengths. */
const OVERHEAD_BYTES = 1 + 4 + 4 + 4;

export const encodedTxBytes = (tx: Transaction): number => OVERHEAD_BYTES + tx.salt.length + tx.payload.length;

/** Creates the function that computes the transaction ids of one network, and a cache for those ids. */
function createNamer(networkId: NetworkId) {
  const head = concatBytes(ascii("rt/tx/v1"), fromHex(networkId));
  const hashed = {
    write(writer: Writer, tx: Transaction) {
      writeBytes(writer, head);
      transactionPart.write(writer, tx);
    },
  };
  const idOf = (tx: Transaction) => packed(hashed, tx, sha256Hex) as TxId;
  return { networkId, idOf, known: new WeakMap<Transaction, TxId>() };
}

/** The id function and id cache of the most recently used network. A process rarely uses more than one network. */
let namer: ReturnType<typeof createNamer> | null = null;

/**
 * The id of a transaction. The id is cached for each transaction object, because hashing costs as much as all other
 * work on a small transaction. Caching is safe because a transaction is never modified.
 */
export function txIdOf(networkId: NetworkId, tx: Transaction): TxId {
  const { idOf, known } = namerOf(networkId);
  const before = known.get(tx);
  if (before !== undefined) return before;
  const id = idOf(tx);
  known.set(tx, id);
  return id;
}

function namerOf(networkId: NetworkId) {
  if (namer?.networkId !== networkId) namer = createNamer(networkId);
  return namer;
}

/**
 * Like {@link txIdOf}, but without the cache. Use it for transactions whose ids are needed only once, because caching
 * an id costs as much as computing it.
 */
export const txIdsOf = (networkId: NetworkId, body: readonly Transaction[]): TxId[] =>
  body.map(namerOf(networkId).idOf);

/** Why a transaction can never be valid on a chain with these parameters, or undefined. */
export function validateTransaction(tx: Transaction, params: Params): Rejection | undefined {
  const size = encodedTxBytes(tx);
  if (tx.payload.length === 0) return reject("malformed", "got an empty payload, want at least 1 byte");
  if (size > params.maxTxBytes)
    return reject("oversize", `got a transaction of ${size} bytes, want at most ${params.maxTxBytes}`);
  return undefined;
}
