/**
 * Structured values as JSON text and back: bytes, maps, sets, what is undefined inside a list, and things that are
 * referred to from several places and must stay one thing. For files that another machine reads.
 */

import { fromHex, isHex, toHex } from "./bytes";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "./json";
import { err, ok, type Result } from "./result";

/** Deeper values are nothing we ever write. */
export const DEPTH_MAX = 64;

/**
 * A reader works through a shared thing once for each reference, and nested references multiply that work. So a text's
 * references may stand for this many times its length. In a validator's state, they stand for about its own length.
 */
const REPEATED_FACTOR_MAX = 16;
/** The same for the longest texts: twice the largest file. */
const REPEATED_SIZE_MAX = 128 * 1024 * 1024;
/** What a value adds to a size, besides the characters of its strings. */
const VALUE_SIZE = 16;

/** @throws AssertionError never; values must be plain data: no functions, no cycles */
export function toText(value: unknown): string {
  const seen = new Map<object, number>();
  count(value, seen);
  const shared = new Map<object, number | null>([...seen].filter(([, times]) => times > 1).map(([it]) => [it, null]));
  let next = 0;
  return JSON.stringify(
    pack(value, (thing) => {
      const known = shared.get(thing);
      if (known === undefined) return null;
      if (known !== null) return { id: known, isFirst: false };
      shared.set(thing, next);
      return { id: next++, isFirst: true };
    }),
  );
}

/**
 * One text for equal values, whatever the order in which their fields were written: what digests are made of. The order
 * in maps and sets counts, because it decides what a machine does next.
 */
export const canonicalText = (value: unknown): string => JSON.stringify(pack(value, () => null, true));

function count(value: unknown, seen: Map<object, number>): void {
  if (typeof value !== "object" || value === null) return;
  const times = (seen.get(value) ?? 0) + 1;
  seen.set(value, times);
  if (times > 1 || value instanceof Uint8Array) return;
  for (const part of partsOf(value)) count(part, seen);
}

function partsOf(value: object): Iterable<unknown> {
  if (value instanceof Map) return [...value.keys(), ...value.values()];
  if (Array.isArray(value) || value instanceof Set) return value;
  return Object.values(value);
}

type Sharing = (thing: object) => { readonly id: number; readonly isFirst: boolean } | null;

function pack(value: unknown, sharing: Sharing, isSorted = false): unknown {
  if (value === undefined) return { $none: 1 };
  if (typeof value === "number" && !Number.isFinite(value)) return { $number: String(value) };
  if (typeof value !== "object" || value === null) return value;
  const shared = sharing(value);
  if (shared !== null && !shared.isFirst) return { $ref: shared.id };
  const packed = packThing(value, (part) => pack(part, sharing, isSorted), isSorted);
  return shared === null ? packed : { $id: shared.id, $is: packed };
}

function packThing(value: object, part: (value: unknown) => unknown, isSorted: boolean): unknown {
  if (value instanceof Uint8Array) return { $bytes: toHex(value) };
  if (value instanceof Map) return { $map: Array.from(value, ([key, held]) => [part(key), part(held)]) };
  if (value instanceof Set) return { $set: Array.from(value, part) };
  if (Array.isArray(value)) return Array.from(value, part);
  const fields = Object.entries(value).filter(([, held]) => held !== undefined);
  if (isSorted) fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([key, held]) => [key, part(held)]));
}

/** The value that `toText` wrote; anything else is refused with what was wanted. */
export function fromText(text: string): Result<unknown, string> {
  let parsed: unknown;
  try {
    parsed = boundedJson(text, JSON_LIMITS.file);
  } catch (error) {
    if (error instanceof JsonOverLimit) return err(error.message);
    return err(`got ${text.trim() === "" ? "an empty line" : text.slice(0, 40)}, want JSON`);
  }
  try {
    const shared: Shared = {
      packed: new Map(),
      things: new Map(),
      size: 0,
      repeatable: Math.min(REPEATED_FACTOR_MAX * text.length, REPEATED_SIZE_MAX),
    };
    // Whoever has sorted the fields since may have put what refers to a thing before the thing.
    if (text.includes('"$ref"')) gather(parsed, shared.packed, 0);
    return ok(unpack(parsed, shared, 0));
  } catch (error) {
    if (error instanceof Refused) return err(error.message);
    throw error;
  }
}

/** Thrown and caught in this file only. */
class Refused extends Error {}

/** What is referred to from several places, by its number: as it is written, and as it is once somebody needed it. */
interface Shared {
  readonly packed: Map<unknown, unknown>;
  readonly things: Map<unknown, { readonly value: unknown; readonly size: number } | typeof UNPACKING>;
  /** The size of all that is unpacked so far. A thing counts once for each reference to it. */
  size: number;
  /** The size that further references may stand for. */
  repeatable: number;
}

const UNPACKING = Symbol("unpacking");

function gather(value: unknown, packed: Shared["packed"], depth: number): void {
  refuseBelow(depth);
  if (typeof value !== "object" || value === null) return;
  if ("$id" in value && "$is" in value) packed.set(value.$id, value.$is);
  for (const part of Object.values(value)) gather(part, packed, depth + 1);
}

function refuseBelow(depth: number): void {
  if (depth > DEPTH_MAX) throw new Refused(`got values nested more than ${DEPTH_MAX} levels deep`);
}

/** Changes `value` in place, because a copy would double the memory of a large line. */
function unpack(value: unknown, shared: Shared, depth: number): unknown {
  refuseBelow(depth);
  shared.size += VALUE_SIZE + (typeof value === "string" ? value.length : 0);
  if (typeof value !== "object" || value === null) return value;
  const part = (held: unknown): unknown => unpack(held, shared, depth + 1);
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) value[at] = part(value[at]);
    return value;
  }
  const fields = value as Record<string, unknown>;
  const tag = "$id" in fields ? "$id" : Object.keys(fields)[0];
  if (tag?.startsWith("$")) return unpackTagged(tag, fields, part, shared);
  for (const key of Object.keys(fields)) {
    shared.size += key.length;
    fields[key] = part(fields[key]);
  }
  return fields;
}

function unpackTagged(
  tag: string,
  fields: Readonly<Record<string, unknown>>,
  part: (value: unknown) => unknown,
  shared: Shared,
): unknown {
  const held = fields[tag];
  if (typeof held === "string") shared.size += held.length;
  if (tag === "$none") return undefined;
  if (tag === "$number" && typeof held === "string") return Number(held);
  if (tag === "$bytes" && typeof held === "string" && isHex(held, held.length / 2)) return fromHex(held);
  if (tag === "$set" && Array.isArray(held)) return new Set(held.map(part));
  if (tag === "$map" && Array.isArray(held)) return new Map(held.map((entry) => pairOf(part(entry))));
  if (tag === "$ref" && shared.packed.has(held)) return thingOf(held, () => part(shared.packed.get(held)), shared);
  if (tag === "$id" && typeof held === "number" && "$is" in fields)
    return thingOf(held, () => part(fields.$is), shared);
  // A list or an object is not quoted, because it may hold things that are already unpacked.
  const got = typeof held === "object" && held !== null ? "a list or an object" : JSON.stringify(held).slice(0, 40);
  throw new Refused(`got ${tag.slice(0, 40)} with ${got}`);
}

/** Unpacks a thing at its first use, and counts its size again at each later use. */
function thingOf(id: unknown, unpackThing: () => unknown, shared: Shared): unknown {
  const known = shared.things.get(id);
  if (known === UNPACKING) throw new Refused("got a value that contains itself");
  if (known === undefined) {
    const before = shared.size;
    shared.things.set(id, UNPACKING);
    const value = unpackThing();
    shared.things.set(id, { value, size: shared.size - before });
    return value;
  }
  shared.size += known.size;
  shared.repeatable -= known.size;
  if (shared.repeatable < 0)
    throw new Refused(
      `got references that repeat too much, want at most ${REPEATED_FACTOR_MAX} times the line and 128 MiB`,
    );
  return known.value;
}

function pairOf(entry: unknown): [unknown, unknown] {
  if (!Array.isArray(entry) || entry.length !== 2) throw new Refused("got a map entry that is not a key-value pair");
  return [entry[0], entry[1]];
}
