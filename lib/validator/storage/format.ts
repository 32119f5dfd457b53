/**
 * The format version of a store. Software refuses to open a store whose version is higher than it knows, because it
 * could misread or wrongly ignore the newer records. If you add a kind of record that older software must not ignore,
 * raise {@link STORE_FORMAT}, and write {@link needsFormat} in the same database transaction as the record.
 *
 * A store's version rises only when such a record is written. Opening a store writes no version, so that a store can be
 * opened even on a full disk. extras/headless/seats/sqliteEngine.ts copies the version to SQLite's `user_version`.
 */
import type { Change, Put, Reader } from "./engine";
import { numberKey, numberOf, within } from "./keys";
import { flagRecord, put } from "./records";
import { StorageError } from "./store";

/** The highest format version that this software release can read. */
export const STORE_FORMAT = 1;
/** The format version that a store needs once it holds the record of a fork (P24). */
export const FORK_FORMAT = 1;

/**
 * The key prefix of the version records. Each version is written under its own key, and the highest key counts, so no
 * write can lower the version.
 */
const MARKS = "format";

export const needsFormat = (version: number): Put => put("marks", `${MARKS}/${numberKey(version)}`, flagRecord, true);

const versionIn = (key = ""): number => (key.startsWith(`${MARKS}/`) ? numberOf(key.slice(MARKS.length + 1)) : 0);

/** Returns the highest format version that these changes write (see {@link needsFormat}), or 0 if they write none. */
export const formatAfter = (changes: readonly Change[]): number =>
  changes.reduce(
    (most, one) => (one.type === "put" && one.table === "marks" ? Math.max(most, versionIn(one.key)) : most),
    0,
  );

export const readFormat = async (reader: Reader): Promise<number> =>
  versionIn(await reader.lastKey("marks", within(MARKS)));

/**
 * Refuses a store whose format version is above `highest`, because this software could misread its records.
 * @throws StorageError `newer`
 */
export function refuseNewer(version: number, highest = STORE_FORMAT): void {
  if (version > highest)
    throw new StorageError("newer", `got storage format ${version} from a newer release, want at most ${highest}`);
}
