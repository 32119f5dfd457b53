/**
 * Describes what a value from outside must look like, field by field like the type it stands for. A shape says what is
 * wrong with a value, and where; it changes nothing and fills nothing in.
 */
import { err, ok, type Result } from "@/lib/base/result";

export interface Shape<T> {
  /** Returns the fault, of the form "got X, want Y"; null if the value is a T. @param path where the value stands */
  (value: unknown, path: string): string | null;
  /** Never set: it carries the type, so that the shape of one type cannot stand for another's. */
  readonly of?: T;
}

/** A shape for each field of the type; a missing or a wrong one is a type error. */
export type Fields<T> = { readonly [F in keyof T]-?: Shape<T[F]> };

/** The fields of each member of a union. */
export type Variants<T extends Typed> = {
  readonly [K in T["type"]]: Fields<Omit<Extract<T, { readonly type: K }>, "type">>;
};
/** The type that a shape stands for. */
type Value<S> = S extends { readonly of?: unknown } ? Exclude<S["of"], undefined> : never;
/** The union that a table of shapes declares: a member for each row, whose `type` is the row's name. */
export type UnionOf<Table> = {
  [K in keyof Table]: { readonly type: K } & { readonly [F in keyof Table[K]]: Value<Table[K][F]> };
}[keyof Table];

interface Typed {
  readonly type: string;
}

export function parse<T>(shape: Shape<T>, value: unknown, path: string): Result<T, string> {
  const error = shape(value, path);
  return error === null ? ok(value as T) : err(error);
}

/** @param want what is wanted, for the error */
export const kind =
  <T>(want: string, holds: (value: unknown) => boolean): Shape<T> =>
  (value, path) =>
    holds(value) ? null : gotWant(value, path, want);

/** Exactly these fields: unknown ones are refused, because nothing has checked them. */
export const record =
  <T extends object>(fields: Fields<T>): Shape<T> =>
  (value, path) =>
    isRecord(value) ? validateFields(value, fields, path) : gotWant(value, path, "its fields");

/** One member of a union, by its type. */
export const oneOf =
  <T extends Typed>(table: Variants<T>): Shape<T> =>
  (value, path) => {
    if (!isRecord(value)) return gotWant(value, path, "its fields");
    const { type, ...rest } = value;
    return among<T["type"]>(table)(type, `${path}.type`) ?? validateFields(rest, table[type as T["type"]], path);
  };

/** One of the keys of the table. */
export const among = <Word extends string>(table: Readonly<Record<Word, unknown>>): Shape<Word> =>
  kind(`one of ${Object.keys(table).join(", ")}`, (value) => typeof value === "string" && Object.hasOwn(table, value));

export const list =
  <T>(item: Shape<T>): Shape<readonly T[]> =>
  (value, path) => {
    if (!Array.isArray(value)) return gotWant(value, path, "a list");
    for (let at = 0; at < value.length; at++) {
      const error = item(value[at], `${path}.${at}`);
      if (error !== null) return error;
    }
    return null;
  };

export const orNull =
  <T>(shape: Shape<T>): Shape<T | null> =>
  (value, path) =>
    value === null ? null : shape(value, path);

/** A field that may be absent. */
export const maybe =
  <T>(shape: Shape<T>): Shape<T | undefined> =>
  (value, path) =>
    value === undefined ? null : shape(value, path);

/** Adds a check of the whole value. @param rest returns what is wrong, undefined if nothing is */
export const and =
  <T>(shape: Shape<T>, rest: (value: T) => string | undefined): Shape<T> =>
  (value, path) => {
    const parsed = parse(shape, value, path);
    if (!parsed.ok) return parsed.error;
    const error = rest(parsed.value);
    return error === undefined ? null : `${path}: ${error}`;
  };

function validateFields<T>(value: Readonly<Record<string, unknown>>, fields: Fields<T>, path: string): string | null {
  for (const field of Object.keys(fields) as (keyof T & string)[]) {
    const error = fields[field](value[field], `${path}.${field}`);
    if (error !== null) return error;
  }
  const unknown = Object.keys(value).find((field) => !Object.hasOwn(fields, field));
  if (unknown === undefined) return null;
  const known = Object.keys(fields).join(", ") || "the type";
  return `got ${path}.${unknown.slice(0, BRIEF)}, want only ${known}`;
}

const BRIEF = 40;
const gotWant = (value: unknown, path: string, want: string): string => `got ${path} ${brief(value)}, want ${want}`;

/** Names only the kind of large values: an error must stay short. */
export function brief(value: unknown): string {
  if (value === undefined) return "nothing";
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value === "object" && value !== null) return "fields";
  return JSON.stringify(value).slice(0, BRIEF);
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  Object.getPrototypeOf(value) === Object.prototype;

export const text = kind<string>("a text", (value) => typeof value === "string");
export const flag = kind<boolean>("true or false", (value) => typeof value === "boolean");
/** Larger numbers are not exact. */
export const number = kind<number>("a number", (value) => isNumber(value, Number.MAX_SAFE_INTEGER));
export const whole = kind<number>("a whole number", (value) => isWhole(value, Number.MAX_SAFE_INTEGER));
export const upTo = (max: number): Shape<number> => kind(`a whole number up to ${max}`, (value) => isWhole(value, max));
const isWhole = (value: unknown, max: number): boolean => isNumber(value, max) && Number.isInteger(value) && value >= 0;

/** What a Date can hold: ECMA-262, time values and time range. */
const MOMENT_MAX = 8.64e15;
export const moment = kind<number>("milliseconds since the Unix epoch", (value) => isNumber(value, MOMENT_MAX));

const isNumber = (value: unknown, max: number): value is number =>
  typeof value === "number" && Number.isFinite(value) && Math.abs(value) <= max;
