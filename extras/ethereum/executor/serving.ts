/** E18: answers requests for pieces. Peers take turns, and all of them together get a bounded share of the node's time. */

import { isStored, PIECES_PER_REQUEST_MAX, RESPONSE_BYTES } from "@/extras/ethereum/snapshot/pieces";
import { readPiece } from "@/extras/ethereum/snapshot/store";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { type Context, send } from "./context";
import type { MessageOf } from "./messages";
import type { OwnStates } from "./ownStates";

export interface Serving {
  /** The newest request of each peer, in the order of the peers' turns. */
  readonly requests: Map<string, MessageOf<"wantPieces">>;
  spentUntilMs: number;
}

/** A node sends 25 full responses a second, which take less than half of a CPU, and twice as many at once. */
const RESPONSE_MS = { full: 40, least: 4 };
const BURST_MS = 2_000;
/** A node keeps a state for this long after a request for it. */
const LEASE_MS = 30_000;

/** Answers one request, and returns false if it could not. */
export function serveNext(context: Context, serving: Serving, states: OwnStates | undefined): boolean {
  const [next] = serving.requests;
  if (next === undefined || serving.spentUntilMs > context.nowMs + BURST_MS) return false;
  const [peer, { id, tableHeight, keys }] = next;
  serving.requests.delete(peer);
  const values = piecesOf(context, states, tableHeight, keys);
  send(context, [peer], { type: "pieces", id, values });
  const fullness = Math.max(values.length / PIECES_PER_REQUEST_MAX, sizeOf(values) / RESPONSE_BYTES);
  const costMs = Math.max(RESPONSE_MS.least, fullness * RESPONSE_MS.full);
  serving.spentUntilMs = Math.max(serving.spentUntilMs, context.nowMs) + costMs;
  return true;
}

/** Ends before the first piece that the node lacks. Most pieces belong to many states, so it need not have this very state. */
export function piecesOf(context: Context, states: OwnStates | undefined, tableHeight: number, keys: readonly Bytes[]) {
  const own = states?.get(tableHeight);
  if (own !== undefined) own.leasedUntilMs = Math.max(own.leasedUntilMs, context.nowMs + LEASE_MS);
  const values: Bytes[] = [];
  let bytes = 0;
  for (const key of keys) {
    const value = isStored(key) ? readPiece(context.deps.storage, key) : own?.remainder?.pieces.get(toHex(key));
    if (value === undefined) break;
    values.push(value);
    bytes += value.length;
    if (bytes >= RESPONSE_BYTES) break;
  }
  return values;
}

export const sizeOf = (values: readonly Bytes[]): number => values.reduce((sum, { length }) => sum + length, 0);
