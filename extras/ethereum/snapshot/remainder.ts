/** E16: all that the derivation needs besides the trie, and the pieces into which it is cut. */
import type { Hex } from "ox/Hex";
import { QUEUE_LENGTH_MAX, type Tip } from "@/extras/ethereum/chain/derive";
import { AMENDED, BODY, FAUCET, HEADER, OPENED, PACING, QUEUED, record } from "@/extras/ethereum/chain/records";
import type { EvmBody, EvmChain, EvmHeader, Pacing } from "@/extras/ethereum/chain/types";
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, toHex } from "@/lib/base/bytes";
import { bytesUpTo, listUpTo, nullable, type Part, struct } from "@/lib/protocol/chain/codec";
import { sha256 } from "@/lib/protocol/crypto/hash";
import { keyOf, PIECE, PIECE_BYTES_MAX } from "./pieces";

export interface Remainder extends Pick<Tip, "head" | "queue" | "faucet" | "opened" | "amended" | "bridge"> {
  /** Block 0, by which tools recognize a chain. It has no body. */
  readonly first: EvmHeader;
  readonly pacing: Pacing;
  /** Of the head, so that a node can serve its newest block at once. */
  readonly body: EvmBody;
}

const anyBytes = bytesUpTo(2 ** 32 - 1);

/** The last field, which only a chain with a Layer 1 has. */
const bridge: Part<Bytes | null> = {
  write: (writer, value) => void (value === null || anyBytes.write(writer, value)),
  read: (reader) => (reader.at < reader.bytes.length ? anyBytes.read(reader) : null),
};

export const REMAINDER = record(
  "remainder",
  struct<Remainder>({
    first: HEADER.part,
    head: HEADER.part,
    body: BODY.part,
    queue: listUpTo(QUEUE_LENGTH_MAX, QUEUED.part),
    faucet: FAUCET.part,
    pacing: PACING.part,
    opened: OPENED.part,
    amended: nullable(AMENDED.part),
    bridge,
  }),
);

export const encodeRemainder = (chain: EvmChain, tip: Tip): Bytes =>
  REMAINDER.encode({
    ...tip,
    first: present(chain.header(0), "block 0"),
    body: present(chain.block(tip.head.number), "the head"),
    pacing: present(tip.pacing, "the pacing of the second rules"),
  });

export interface CutRemainder {
  readonly bytes: Bytes;
  /** Of the index, which is the hashes of the parts. */
  readonly hash: Hex;
  /** The index and the parts, by their keys in hexadecimal. */
  readonly pieces: ReadonlyMap<string, Bytes>;
}

export function cutRemainder(bytes: Bytes): CutRemainder {
  const pieces = new Map<string, Bytes>();
  function add(kind: number, value: Bytes): Bytes {
    const hash = sha256(value);
    pieces.set(toHex(keyOf(kind, hash)), value);
    return hash;
  }
  const index = concatBytes(...slicesOf(bytes, PIECE_BYTES_MAX).map((part) => add(PIECE.part, part)));
  return { bytes, hash: `0x${toHex(add(PIECE.index, index))}`, pieces };
}

export const slicesOf = (bytes: Bytes, length: number): Bytes[] =>
  Array.from({ length: Math.ceil(bytes.length / length) }, (_, at) => bytes.subarray(at * length, (at + 1) * length));
