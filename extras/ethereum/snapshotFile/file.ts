/**
 * The snapshot file (E18): a first line, a head that proves the state, and all pieces. Each piece follows the piece that names
 * it, so the reader checks the file as it goes, in little memory.
 */
import { readSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { type Certificate, certificatePart } from "@/extras/ethereum/certificates/format";
import {
  PIECE_BYTES_MAX,
  PIECE_KEY_BYTES_MAX,
  PIECES_PER_REQUEST_MAX,
  type Wanted,
} from "@/extras/ethereum/snapshot/pieces";
import { createTraversal, type Traversal } from "@/extras/ethereum/snapshot/traversal";
import { type Bytes, concatBytes, equalBytes, toHex } from "@/lib/base/bytes";
import { bytesUpTo, codec, listUpTo, type Part, struct, u32 } from "@/lib/protocol/chain/codec";
import { type Header, headerPart } from "@/lib/protocol/chain/header";
import { pack, unpack } from "@/lib/protocol/chain/packing";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { seatStepsPart } from "@/lib/protocol/chain/seatStep";
import { type SignedGenesis, signedGenesisPart } from "@/lib/protocol/chain/signedGenesis";
import { ascii } from "@/lib/protocol/crypto/hash";
import { SnapshotError } from "./error";

const SNAPSHOT_VERSION = 1;
const MAGIC = ascii("roundtable snapshot\n");
/** The head of a table of 64 seats has room for 5,000 changes of the validator set. Other frames are far smaller. */
const FRAME_BYTES_MAX = 64 * 2 ** 20;

export interface SnapshotHead {
  readonly signedGenesis: SignedGenesis;
  /** Up to the validator set that has signed the certificate. */
  readonly steps: readonly SeatStep[];
  readonly certificate: Certificate;
  /** Of the certified state's table block. It has the log root. */
  readonly header: Header;
}

export interface Piece {
  readonly key: Bytes;
  readonly value: Bytes;
}

const headPart = struct<SnapshotHead>({
  signedGenesis: signedGenesisPart,
  steps: seatStepsPart,
  certificate: certificatePart,
  header: headerPart,
});
const piecesPart = listUpTo(
  PIECES_PER_REQUEST_MAX,
  struct<Piece>({ key: bytesUpTo(PIECE_KEY_BYTES_MAX), value: bytesUpTo(PIECE_BYTES_MAX) }),
);

const frameOf = <T>(part: Part<T>, value: T): Bytes => pack(bytesUpTo(FRAME_BYTES_MAX), pack(part, value));

export const encodeHead = (head: SnapshotHead): Bytes =>
  concatBytes(MAGIC, pack(u32, SNAPSHOT_VERSION), frameOf(headPart, head));
export const encodePieces = (pieces: readonly Piece[]): Bytes => frameOf(piecesPart, pieces);

/** Checks no signature. @throws SnapshotError */
export function readHead(file: number): SnapshotHead {
  if (!equalBytes(readUpTo(file, MAGIC.length), MAGIC))
    throw new SnapshotError("This is no snapshot file. If the file is compressed, unpack it first.");
  const version = unpack(u32, readExactly(file, 4));
  if (version !== SNAPSHOT_VERSION)
    throw new SnapshotError(
      `The snapshot has format version ${version}, and this release reads version ${SNAPSHOT_VERSION}.`,
    );
  return readFrame(file, headPart);
}

/**
 * Reads the rest of the file, and returns the complete walk.
 * @param take gets only checked pieces
 * @throws SnapshotError
 */
export async function readPieces(
  file: number,
  { state }: Certificate,
  take: (pieces: readonly Piece[]) => void,
): Promise<Traversal> {
  const traversal = createTraversal(state);
  const named = new Map<string, Wanted>();
  while (traversal.progress.missing > 0) {
    const pieces = readFrame(file, piecesPart);
    if (pieces.length === 0) throw damaged("a frame is empty");
    for (const { key, value } of pieces) {
      for (const each of traversal.next(Number.POSITIVE_INFINITY)) named.set(toHex(each.key), each);
      const wanted = named.get(toHex(key));
      if (wanted === undefined || !traversal.accept(wanted, value))
        throw damaged(`piece ${traversal.progress.pieces + 1} is not part of the certified state`);
      named.delete(toHex(key));
    }
    take(pieces);
    // A large file takes minutes, during which a validator must answer health checks and signals.
    await setImmediate();
  }
  if (readUpTo(file, 1).length > 0) throw damaged("the file goes on after the last piece");
  return traversal;
}

function readFrame<T>(file: number, part: Part<T>): T {
  const length = unpack(u32, readExactly(file, 4));
  if (length > FRAME_BYTES_MAX) throw damaged(`got a frame of ${length} bytes, want at most ${FRAME_BYTES_MAX}`);
  const decoded = codec("frame", part).decode(readExactly(file, length));
  if (!decoded.ok) throw damaged(decoded.error.detail);
  return decoded.value;
}

function readExactly(file: number, length: number): Bytes {
  const bytes = readUpTo(file, length);
  if (bytes.length < length) throw damaged("the file is cut short");
  return bytes;
}

function readUpTo(file: number, length: number): Bytes {
  const bytes = new Uint8Array(length);
  let got = 0;
  for (let more = 1; more > 0 && got < length; got += more) more = readSync(file, bytes, got, length - got, null);
  return bytes.subarray(0, got);
}

const damaged = (detail: string) => new SnapshotError(`The snapshot is damaged: ${detail}.`);
