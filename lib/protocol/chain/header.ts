/**
 * The block header. Its hash is the block ID, which votes sign. The header commits to the parent block, to the round's
 * VRF proof, and, through `logRoot`, to all transactions so far and their order.
 *
 * Version 2 adds the block's namespaces (P27) and the validator set of the next height (P28). Version 3 widens
 * `logSize` to 64 bits. An encoded header of version 2 or 3 starts with its version number. A header of version 1 has
 * no version byte: it starts with the height, whose first byte is always 0.
 */
import type { Bytes } from "@/lib/base/bytes";
import { codec, fixedBytes, type Part, struct, u8, u32, u64 } from "./codec";
import {
  type BlockId,
  blockIdPart,
  type Height,
  idOf,
  type LogRoot,
  logRootPart,
  type NamespaceRoot,
  namespaceRootPart,
  type Round,
  type Seat,
  type Seed,
  type SetHash,
  seedPart,
  setHashPart,
} from "./ids";
import { VRF_PROOF_BYTES } from "./seed";

export interface Header {
  /** Present only in a header of version 3. Headers of versions 1 and 2 omit the field, in JSON too. */
  readonly version?: 3 | undefined;
  readonly height: Height;
  /** The round in which the block was first proposed. It does not change if the block is re-proposed later. */
  readonly round: Round;
  readonly parentId: BlockId;
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs: number;
  readonly proposer: Seat;
  /** VRF proof of (height, round). Its output selects the proposer and updates the seed. */
  readonly commitmentProof: Bytes;
  readonly seedAfter: Seed;
  readonly txCount: number;
  /** The number of transactions in the log after this block, and the log's root at that size (P21). */
  readonly logSize: number;
  readonly logRoot: LogRoot;
  /** The number of namespaces with transactions in this block, and their Merkle root (P27). Null in version 1. */
  readonly namespaceCount: number | null;
  readonly namespaceRoot: NamespaceRoot | null;
  /** The hash of the validator set that decides the next height (P28). Null in version 1. */
  readonly seatsAfter: SetHash | null;
}

/** The header fields that version 1 lacks. */
type Extension = { readonly [K in "namespaceCount" | "namespaceRoot" | "seatsAfter"]: NonNullable<Header[K]> };

/** The values of the {@link Extension} fields in a header of version 1. */
export const NO_EXTENSION = { namespaceCount: null, namespaceRoot: null, seatsAfter: null } as const;

const baseOf = (logSize: Part<number>) =>
  struct<Omit<Header, keyof Extension | "version">>({
    height: u64,
    round: u32,
    parentId: blockIdPart,
    timestampMs: u64,
    proposer: u8,
    commitmentProof: fixedBytes(VRF_PROOF_BYTES),
    seedAfter: seedPart,
    txCount: u32,
    logSize,
    logRoot: logRootPart,
  });

const basePart = baseOf(u32);
const wideBasePart = baseOf(u64);

const extensionPart = struct<Extension>({
  namespaceCount: u32,
  namespaceRoot: namespaceRootPart,
  seatsAfter: setHashPart,
});

/** The version numbers 2 and 3. An encoded header of these versions starts with that number, as one byte. */
const SECOND = 2;
const THIRD = 3;

/** The version of a header, which must be the version of its genesis (P20). */
export const headerVersionOf = ({ version, seatsAfter }: Pick<Header, "version" | "seatsAfter">): number =>
  seatsAfter === null ? 1 : (version ?? SECOND);

export const headerPart: Part<Header> = {
  write(writer, header) {
    const { namespaceCount, namespaceRoot, seatsAfter } = header;
    if (namespaceCount === null || namespaceRoot === null || seatsAfter === null) return basePart.write(writer, header);
    u8.write(writer, header.version ?? SECOND);
    (header.version === THIRD ? wideBasePart : basePart).write(writer, header);
    extensionPart.write(writer, { namespaceCount, namespaceRoot, seatsAfter });
  },
  read(reader) {
    const first = reader.bytes[reader.at];
    if (first !== SECOND && first !== THIRD) return { ...basePart.read(reader), ...NO_EXTENSION };
    u8.read(reader);
    if (first === THIRD) return { version: THIRD, ...wideBasePart.read(reader), ...extensionPart.read(reader) };
    return Object.assign(basePart.read(reader), extensionPart.read(reader));
  },
};

export const headerCodec = codec("block header", headerPart);

export const blockIdOf = (header: Header): BlockId => idOf<BlockId>("rt/block/v1", headerCodec.encode(header));
