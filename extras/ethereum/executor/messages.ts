/** E18: what the executors of two peers tell each other. Validators carry these bytes without reading them. */

import { type Certificate, certificatePart } from "@/extras/ethereum/certificates/format";
import { PIECE_BYTES_MAX, PIECE_KEY_BYTES_MAX, PIECES_PER_REQUEST_MAX } from "@/extras/ethereum/snapshot/pieces";
import type { Bytes } from "@/lib/base/bytes";
import { bytesUpTo, codec, listUpTo, literal, struct, u32, u64, union } from "@/lib/protocol/chain/codec";

export type PeerMessage =
  /** The sender's own votes, or its response to `wantVotes`. */
  | { readonly type: "votes"; readonly certificate: Certificate }
  /** Asks for the votes for a state of at least this table height. */
  | { readonly type: "wantVotes"; readonly from: number }
  | { readonly type: "wantPieces"; readonly id: number; readonly tableHeight: number; readonly keys: readonly Bytes[] }
  /** For the first of the request's keys. */
  | { readonly type: "pieces"; readonly id: number; readonly values: readonly Bytes[] };

export type MessageOf<T extends PeerMessage["type"]> = Extract<PeerMessage, { type: T }>;

const keys = listUpTo(PIECES_PER_REQUEST_MAX, bytesUpTo(PIECE_KEY_BYTES_MAX));
const values = listUpTo(PIECES_PER_REQUEST_MAX, bytesUpTo(PIECE_BYTES_MAX));

export const peerMessageCodec = codec(
  "message of an executor",
  union<PeerMessage>({
    votes: [1, struct<MessageOf<"votes">>({ type: literal("votes"), certificate: certificatePart })],
    wantVotes: [2, struct<MessageOf<"wantVotes">>({ type: literal("wantVotes"), from: u64 })],
    wantPieces: [3, struct<MessageOf<"wantPieces">>({ type: literal("wantPieces"), id: u32, tableHeight: u64, keys })],
    pieces: [4, struct<MessageOf<"pieces">>({ type: literal("pieces"), id: u32, values })],
  }),
);
