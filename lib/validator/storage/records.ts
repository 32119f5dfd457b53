/**
 * The encodings of all database records except the node's identity (its keys and role). A record is the canonical
 * encoding from lib/protocol/chain, plus a checksum.
 *
 * A certificate's encoding depends on the number of validators, which is unknown until the genesis has been read.
 * Stored certificates are therefore encoded as if the validator set had the maximum size.
 */
import { type Bytes, concatBytes } from "@/lib/base/bytes";
import {
  certificateCodec,
  certificateParts,
  type FinalityCertificate,
  type Fork,
} from "@/lib/protocol/chain/certificate";
import { type Codec, codec, flag, listUpTo, mapped, nullable, struct, u64 } from "@/lib/protocol/chain/codec";
import { evidencePart } from "@/lib/protocol/chain/evidence";
import { type Header, headerPart } from "@/lib/protocol/chain/header";
import {
  type BlockId,
  blockIdPart,
  type Height,
  type NetworkId,
  networkIdPart,
  type TxId,
  txIdPart,
} from "@/lib/protocol/chain/ids";
import { packed } from "@/lib/protocol/chain/packing";
import { PARAMS } from "@/lib/protocol/chain/params";
import { unboundedParamsPart } from "@/lib/protocol/chain/paramsCodec";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { revivalPart } from "@/lib/protocol/chain/standing";
import { type Transaction, transactionPart } from "@/lib/protocol/chain/transaction";
import { SEATS_MAX, type ValidatorSet, validatorSetPart } from "@/lib/protocol/chain/validatorSet";
import { slotMessagePart } from "@/lib/protocol/chain/votes";
import type { Kept, Span } from "@/lib/validator/records/blocks";
import { EXPIRED_MAX } from "@/lib/validator/records/expired";
import type { PoolEntry } from "@/lib/validator/records/writes";
import { guard, unguard } from "./checksum";
import type { Change, Entry, Put, TableName } from "./engine";
import { idsPart } from "./idsRecord";
import { blockKey, numberKey, numberOf } from "./keys";
import { StorageError } from "./store";

const BLOCK_TXS_MAX = PARAMS.maxBlockTxs.max;

/**
 * The maximum number of submitted transactions in one pool record. A node collects submissions for up to about 20 ms,
 * and stores them in one write (P19). If there are more than this number, the write creates several records.
 */
export const POOL_CHUNK_MAX = 4_096;

export interface BlockRecord {
  readonly blockId: BlockId;
  readonly header: Header;
  readonly certified: boolean;
  readonly certificate: FinalityCertificate | null;
}

export interface CandidateRecord {
  readonly blockId: BlockId;
  readonly header: Header;
  /** The concatenated transaction IDs, 32 bytes each. */
  readonly ids: Bytes;
}

/**
 * P25: identifies the genesis that this validator last signed. The first validators may need several numbered attempts
 * to agree on a genesis. `attempt` is the attempt's number, and `network` is the hash of the genesis. The record is
 * ignored once the validator has acknowledged a later attempt.
 */
export interface PromisedNetwork {
  readonly attempt: number;
  readonly network: NetworkId;
}

export const heightRecord: Codec<Height> = codec("height", u64);
/**
 * The first validators may need several numbered attempts to agree on a genesis. This record says which attempt this
 * validator acknowledged last. It stores the attempt's number plus one, so that 0 can mean "none".
 */
export const attemptRecord: Codec<number> = codec("attempt", u64);
export const promisedNetworkRecord = codec(
  "promised network",
  struct<PromisedNetwork>({ attempt: u64, network: networkIdPart }),
);
export const missingRecord = codec("missing blocks", struct<Span>({ from: u64, until: u64 }));
export const keptRecord = codec("kept history", struct<Kept>({ height: u64, logIndex: u64 }));
export const flagRecord: Codec<boolean> = codec("flag", flag);
export const signedGenesisRecord = signedGenesisCodec;
export const slotRecord = codec("slot", slotMessagePart);
export const certificateRecord = certificateCodec(SEATS_MAX);
/** A validator set, followed by the table's parameters if they were amended. */
export const setRecord = codec<ValidatorSet>("validator set", {
  write(writer, set) {
    validatorSetPart.write(writer, set);
    if (set.params !== undefined) unboundedParamsPart.write(writer, set.params);
  },
  read(reader) {
    const set = validatorSetPart.read(reader);
    return reader.at < reader.bytes.length ? { ...set, params: unboundedParamsPart.read(reader) } : set;
  },
});
export const revivalRecord = codec("revival", revivalPart);
export const evidenceRecord = codec("evidence", evidencePart);
const finalityPart = certificateParts(SEATS_MAX).finality;
export const forkRecord = codec<Fork>(
  "fork",
  mapped(
    struct<Record<"held" | "other", FinalityCertificate>>({ held: finalityPart, other: finalityPart }),
    ({ held, other }): Fork => [held, other],
    ([held, other]) => ({ held, other }),
  ),
);
const bodyPart = listUpTo(BLOCK_TXS_MAX, transactionPart);
const bodyRecord = codec("body", bodyPart);
export const candidateRecord = codec(
  "candidate",
  struct<CandidateRecord>({ blockId: blockIdPart, header: headerPart, ids: idsPart }),
);
export const blockRecord = codec(
  "final block",
  struct<BlockRecord>({
    blockId: blockIdPart,
    header: headerPart,
    certified: flag,
    certificate: nullable(finalityPart),
  }),
);
const poolPart = listUpTo(POOL_CHUNK_MAX, struct<PoolEntry>({ id: txIdPart, tx: transactionPart }));
export const poolRecord = codec("pool", poolPart);
export const expiredRecord: Codec<readonly TxId[]> = codec("expired transactions", listUpTo(EXPIRED_MAX, txIdPart));
/** Plain bytes, without an encoding of their own. */
export const plainRecord: Codec<Bytes> = {
  encode: (value) => value,
  decode: (bytes) => ({ ok: true, value: bytes.slice() }),
};

export const put = <T>(table: TableName, key: string, record: Codec<T>, value: T): Put => ({
  type: "put",
  table,
  key,
  value: guard(`${table}/${key}`, record.encode(value)),
});

/** Gives the same result as {@link put} with a {@link poolRecord}, but avoids one copy of the transactions. */
export const putPool = (key: string, entries: readonly PoolEntry[]): Put =>
  packed(poolPart, entries, (bytes) => put("pool", key, plainRecord, bytes));

/** Thrown when a record that a read needs fails its checksum. rebuild.ts can rebuild some kinds of record. */
export class DamagedRecord extends StorageError {
  readonly table: TableName;
  readonly key: string;
  constructor(table: TableName, key: string) {
    super("failed", `record ${table}/${key} is damaged`);
    this.table = table;
    this.key = key;
  }
}

/** Decodes a record. Returns `damaged` if its checksum or encoding is wrong, and undefined if there is no record. */
export function open<T>(
  table: TableName,
  key: string,
  record: Codec<T>,
  guarded: Bytes | undefined,
): T | "damaged" | undefined {
  if (guarded === undefined) return undefined;
  const bytes = unguard(`${table}/${key}`, guarded);
  const opened = bytes && record.decode(bytes);
  return opened?.ok ? opened.value : "damaged";
}

/**
 * Like {@link open}, but throws if the record is damaged. Use it for two kinds of record:
 * - A record that no vote depends on. The error fails only the read that needs the record.
 * - A record without which the validator must not run. The error keeps the store from opening.
 * @throws StorageError `failed`
 */
export function openWhole<T>(
  table: TableName,
  key: string,
  record: Codec<T>,
  guarded: Bytes | undefined,
): T | undefined {
  const value = open(table, key, record, guarded);
  if (value === "damaged") throw new DamagedRecord(table, key);
  return value as T | undefined;
}

/**
 * The size of the pieces in which a block's body is stored. Chromium stores a value above 64 KiB in a separate file,
 * which takes as long as a second database commit (4.1 ms instead of 2.4 ms for 120 KB). A body that would need more
 * than four pieces is stored whole, because the separate file is then faster than the pieces.
 */
const PIECE_BYTES = 60 * 1024;
const PIECES_MAX = 4;

export const putBody = (height: Height, blockId: BlockId, body: readonly Transaction[]): Change[] =>
  packed(bodyPart, body, (bytes) => {
    const size = bytes.length > PIECES_MAX * PIECE_BYTES ? bytes.length : PIECE_BYTES;
    return Array.from({ length: Math.ceil(bytes.length / size) }, (_, number) => {
      const piece = bytes.subarray(number * size, (number + 1) * size);
      // The key includes the piece's size, so that the size of a body can be computed from its keys, without reading
      // the body.
      const key = `${blockKey(height, blockId)}/${number}/${numberKey(piece.length)}`;
      return put("bodies", key, plainRecord, piece);
    });
  });

/** Returns the size in bytes of a body's transactions, given the keys of the body's pieces. */
export const bodyBytes = (pieceKeys: readonly string[]): number =>
  pieceKeys.reduce((sum, key) => sum + numberOf(key.slice(key.lastIndexOf("/") + 1)), -BODY_COUNT_BYTES);

/** The size in bytes of the transaction count with which an encoded body begins. */
const BODY_COUNT_BYTES = 4;

/**
 * Decodes a body from its pieces, which must be in key order.
 * @throws StorageError `failed` if a piece is damaged or missing
 */
export function openBody(pieces: readonly Entry[]): readonly Transaction[] {
  const bytes = pieces.map(({ key, value }) => {
    const piece = unguard(`bodies/${key}`, value);
    if (piece === undefined) throw new DamagedRecord("bodies", key);
    return piece;
  });
  const body = bodyRecord.decode(bytes.length === 1 ? (bytes[0] as Bytes) : concatBytes(...bytes));
  if (body.ok) return body.value;
  throw new StorageError("failed", `body ${pieces[0]?.key} is damaged: ${body.error.detail}`);
}
