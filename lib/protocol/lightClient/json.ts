/**
 * The JSON representation of protocol values. A value keeps its fields and their order, and its bytes become lower-case
 * hexadecimal. The schemas of extras/gateway describe the same shapes.
 */
import { toHex } from "@/lib/base/bytes";

/** A value with every byte string replaced by a hexadecimal string. */
export type Json<T> = T extends string | number | boolean | null | undefined
  ? T
  : T extends Uint8Array
    ? string
    : { readonly [K in keyof T]: Json<T[K]> };

export function toJson<T>(value: T): Json<T> {
  if (typeof value !== "object" || value === null) return value as Json<T>;
  if (value instanceof Uint8Array) return toHex(value) as Json<T>;
  if (Array.isArray(value)) return value.map(toJson) as Json<T>;
  const json = { ...value } as Record<string, unknown>;
  for (const name of Object.keys(json)) json[name] = toJson(json[name]);
  return json as Json<T>;
}
