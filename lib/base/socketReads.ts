/**
 * The messages of a table's socket, which carries a browser's long-lived GET requests to a gateway
 * (docs/reference/http-api.md#the-socket). The client sends JSON, and the gateway sends each response in binary pieces.
 */

/** Starts a request, or cancels it if there is no `path`. */
export interface SocketRead {
  readonly id: number;
  /** Below the table, with the query. */
  readonly path?: string;
  readonly key?: string;
}

export interface Piece {
  readonly id: number;
  /** The HTTP status. {@link END} follows the last piece of a body. */
  readonly status: number;
  readonly bytes: Uint8Array;
}

export const END = 0;
const HEAD_BYTES = 6;

export function encodePiece({ id, status, bytes }: Piece): Uint8Array {
  const message = new Uint8Array(HEAD_BYTES + bytes.length);
  const head = new DataView(message.buffer);
  head.setUint32(0, id);
  head.setUint16(4, status);
  message.set(bytes, HEAD_BYTES);
  return message;
}

/** @throws RangeError if the message is too short */
export function decodePiece(message: ArrayBuffer): Piece {
  const head = new DataView(message);
  return { id: head.getUint32(0), status: head.getUint16(4), bytes: new Uint8Array(message, HEAD_BYTES) };
}
