/** Assertions for the checks of the contract; they also work in a browser, without a test runner. */
import { equalBytes } from "@/lib/base/bytes";
import { StorageError } from "@/lib/validator/storage/store";

/** Throws unless `got` and `want` are deeply equal. Byte arrays are compared by content. */
export function same(got: unknown, want: unknown, what: string): void {
  const error = difference(got, want, what);
  if (error !== undefined) throw new Error(error);
}

export function holds(condition: boolean, what: string): void {
  if (!condition) throw new Error(`not so: ${what}`);
}

/** Throws unless the promise rejects with this StorageError. */
export async function rejects(promise: Promise<unknown>, code: StorageError["code"], what: string): Promise<void> {
  const error = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!(error instanceof StorageError)) throw new Error(`${what}: got ${String(error)}, want a StorageError`);
  same(error.code, code, what);
}

function difference(got: unknown, want: unknown, path: string): string | undefined {
  if (Object.is(got, want) || areSameBytes(got, want)) return undefined;
  if (!isObject(got) || !isObject(want)) return `${path}: got ${show(got)}, want ${show(want)}`;
  const keys = new Set([...Object.keys(got), ...Object.keys(want)]);
  const lengths = [got, want].map((value) => (Array.isArray(value) || value instanceof Uint8Array ? value.length : -1));
  if (lengths[0] !== lengths[1]) return `${path}: got ${show(got)}, want ${show(want)}`;
  for (const key of keys) {
    const inner = difference(got[key], want[key], `${path}.${key}`);
    if (inner !== undefined) return inner;
  }
  return undefined;
}

/** A fast path for byte arrays. A block body can have a megabyte, which is too much to compare property by property. */
const areSameBytes = (got: unknown, want: unknown): boolean =>
  got instanceof Uint8Array && want instanceof Uint8Array && equalBytes(got, want);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

const show = (value: unknown): string => (JSON.stringify(value) ?? String(value)).slice(0, 300);
