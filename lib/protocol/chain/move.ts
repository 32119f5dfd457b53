/**
 * The format of a move: an application's action, such as a move in a game, written as JSON and signed with a
 * validator's key. Applications submit moves through the SDK's `replicate` (docs/specification/moves.md). To consensus,
 * a move is an ordinary transaction payload. The payload is text, so that the dashboard can display it.
 */
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import type { NetworkId, PublicKey } from "./ids";

const MOVE_FORMAT = "roundtable-move/1";
export const NONCE_BYTES = 16;
/**
 * The limits on a move's JSON. Without a fixed depth limit, deeply nested JSON could overflow the stack in one
 * JavaScript engine but not in another. All engines must accept the same moves, so the limits are part of the format.
 */
export const MOVE_JSON_LIMITS = { depthMax: 64, valuesMax: Number.POSITIVE_INFINITY };

export interface UnsignedMove {
  readonly namespace: number;
  readonly nonce: Bytes;
  /** The move's JSON text in UTF-8. */
  readonly json: Uint8Array;
}

export interface SignedMove extends UnsignedMove {
  readonly author: PublicKey;
  readonly signature: Bytes;
}

const TAG = ascii("rt/move/v1");
const TRAILER = new RegExp(`^\n${MOVE_FORMAT} ([0-9a-f]{64}) ([0-9a-f]{32}) ([0-9a-f]{128})$`);
const TRAILER_BYTES = 245;

/** The bytes that a move's author signs. */
export function moveBytes(networkId: NetworkId, { namespace, nonce, json }: UnsignedMove): Bytes {
  const namespaceBytes = new Uint8Array(4);
  new DataView(namespaceBytes.buffer).setUint32(0, namespace);
  return concatBytes(TAG, fromHex(networkId), namespaceBytes, nonce, json);
}

export const movePayload = ({ json, author, nonce, signature }: SignedMove): Bytes =>
  concatBytes(json, ascii(`\n${MOVE_FORMAT} ${author} ${toHex(nonce)} ${toHex(signature)}`));

/** Parses a payload, or returns null if it is not a move of this version. Checks neither the signature nor the JSON. */
export function moveIn(namespace: number, payload: Uint8Array): SignedMove | null {
  const jsonBytes = payload.length - TRAILER_BYTES;
  const [, author, nonce, signature] = TRAILER.exec(String.fromCharCode(...payload.subarray(-TRAILER_BYTES))) ?? [];
  if (author === undefined || nonce === undefined || signature === undefined) return null;
  const json = payload.subarray(0, jsonBytes);
  return { namespace, json, author: author as PublicKey, nonce: fromHex(nonce), signature: fromHex(signature) };
}
