/**
 * Checks the arguments of `window.roundtable`: a wrong one throws a TypeError that names what is wanted, before
 * anything reaches the validator. Ids and numbers may have the spaces, quotes and prefixes that people copy along.
 */
import { type Bytes, isBytes } from "@/lib/base/bytes";
import { hashIn, numberIn } from "@/lib/base/pasted";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import type { Height, PublicKey, Seat, TxId } from "@/lib/protocol/chain/ids";
import { SALT_BYTES_MAX } from "@/lib/protocol/chain/transaction";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { TraceEvent } from "@/lib/trace/trace";

/** Has a `code` as a NodeError does, so that scripts can tell refusals apart in one way. */
export class WrongArgument extends TypeError {
  readonly code = "malformed";
}

export function parsePayload(payload: unknown): Bytes {
  if (typeof payload === "string" && hasHalfCharacter(payload)) throw new WrongArgument(HALF_CHARACTER);
  if (typeof payload === "string") return new TextEncoder().encode(payload);
  // A copy: it is sent at the end of the task, and the program may use its buffer again before.
  if (isBytes(payload)) return new Uint8Array(payload);
  if (Object.prototype.toString.call(payload) === "[object ArrayBuffer]")
    return new Uint8Array((payload as ArrayBuffer).slice(0));
  throw wrong(payload, "a payload: a text (string) or bytes (Uint8Array)");
}

export function parseSalt(salt: unknown = new Uint8Array(0)): Bytes {
  const bytes = isBytes(salt) ? new Uint8Array(salt) : null;
  if (bytes !== null && bytes.length <= SALT_BYTES_MAX) return bytes;
  throw wrong(salt, `a salt: a Uint8Array of at most ${SALT_BYTES_MAX} bytes`);
}

export const parseNamespace = (namespace: unknown): number =>
  wholeNumber(namespace, 0xffff_ffff) ?? fail(namespace, "a namespace: an integer from 0 to 2^32 - 1");

export const parseHeight = (height: unknown): Height =>
  wholeNumber(height, Number.MAX_SAFE_INTEGER) ?? fail(height, "a height: a whole number, 0 or more");

export function parseTxId(id: unknown): TxId {
  const digits = typeof id === "string" ? hashIn(id) : null;
  return digits !== null ? (digits as TxId) : fail(id, "64 hexadecimal digits");
}

export function parseKey(key: unknown): PublicKey {
  const digits = typeof key === "string" ? hashIn(key) : null;
  return digits !== null ? (digits as PublicKey) : fail(key, "a signing key: 64 hexadecimal digits");
}

export function parseEventType(type: unknown): TraceEvent["type"] {
  const isKnown = typeof type === "string" && Object.hasOwn(EVENT_TYPES, type);
  return isKnown ? (type as TraceEvent["type"]) : fail(type, `one of ${Object.keys(EVENT_TYPES).join(", ")}`);
}

export const checkHandler = <H extends (event: never) => void>(handler: H): H =>
  typeof handler === "function" ? handler : fail(handler, "a function that takes the event");

/** Checks the type only; the validator checks the fields (`validateFault`). */
export function checkFault(fault: Fault): Fault {
  const { type, seats } = (fault ?? {}) as { readonly type?: unknown; readonly seats?: unknown };
  const isFault = typeof type === "string" && (type !== "cut" || Array.isArray(seats));
  return isFault ? fault : fail(fault, 'a fault, such as { type: "pause" } or { type: "cut", seats: [1] }');
}

export const parseSeat = (seat: unknown): Seat =>
  wholeNumber(seat, Number.MAX_SAFE_INTEGER) ?? fail(seat, "a seat's number");

/** One of `faults.list()`. */
export function checkActiveFault<F extends Pick<ActiveFault, "id" | "seat">>(fault: F): F {
  const { id, seat } = (fault ?? {}) as { readonly id?: unknown; readonly seat?: unknown };
  return Number.isInteger(id) && Number.isInteger(seat) ? fault : fail(fault, "a fault that faults.list() names");
}

/** A number, or a text with one in it; null for anything else, or if it is larger. */
function wholeNumber(given: unknown, max: number): number | null {
  const number = typeof given === "string" ? numberIn(given) : given;
  return typeof number === "number" && Number.isInteger(number) && number >= 0 && number <= max ? number : null;
}

const fail = (got: unknown, want: string): never => {
  throw wrong(got, want);
};

const wrong = (got: unknown, want: string) => new WrongArgument(`got ${described(got)}, want ${want}`);

/** Short enough to be part of a sentence. */
function described(got: unknown): string {
  if (typeof got === "string") return got === "" ? "an empty text" : got.slice(0, 80);
  if (typeof got === "object" && got !== null) return Array.isArray(got) ? "a list" : "an object";
  return typeof got === "function" ? "a function" : String(got);
}

/** Every event type; the compiler reports a missing one. */
export const EVENT_TYPES: Readonly<Record<TraceEvent["type"], true>> = {
  accused: true,
  agenda: true,
  began: true,
  behind: true,
  blamed: true,
  certified: true,
  counted: true,
  drawn: true,
  entered: true,
  fault: true,
  final: true,
  halted: true,
  disputed: true,
  healed: true,
  heardAgain: true,
  silent: true,
  skipped: true,
  limited: true,
  links: true,
  message: true,
  mode: true,
  newest: true,
  peerDown: true,
  peerUp: true,
  pool: true,
  pooled: true,
  proposed: true,
  refused: true,
  seated: true,
  sets: true,
  standIns: true,
  storage: true,
  tx: true,
  unserved: true,
  pruned: true,
  kept: true,
  checkpoint: true,
  missing: true,
  expired: true,
  unsendable: true,
};
