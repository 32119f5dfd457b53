/** Reads, creates and replaces the JSON files of this folder: key files, genesis files and bindings. */

import { randomUUID } from "node:crypto";
import { closeSync, fstatSync, openSync, readFileSync, type Stats } from "node:fs";
import { chmod, chown, realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { describeFileError } from "@/lib/base/fileError";
import { createFlushed, syncFolder, writeDurably } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { codeOf } from "@/lib/base/files/processes";
import { removeFile } from "@/lib/base/files/rename";
import { JSON_LIMITS } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { parseSaved } from "@/lib/protocol/lightClient/savedJson";

export const KEY_FORMAT = "roundtable-key/1";
export const GENESIS_FORMAT = "roundtable-genesis/3";
export const BINDING_FORMAT = "roundtable-binding/1";
type Format = typeof KEY_FORMAT | typeof GENESIS_FORMAT | typeof BINDING_FORMAT;

const KINDS: Readonly<Record<Format, string>> = {
  [KEY_FORMAT]: "a key file",
  [GENESIS_FORMAT]: "a genesis file",
  [BINDING_FORMAT]: "the binding of a data folder",
};

/** A genesis file with the most accounts (E15) has about 40 MB. */
export const FILE_BYTES_MAX = 64 * 1024 * 1024;

export interface Document {
  readonly json: unknown;
  /** Of the file that was read, and not of a symbolic link to it. */
  readonly stats: Stats;
}

/** An error does not repeat the path, and never quotes the file. @param kind what the file should be */
export function readJsonFile(path: string, kind: string): Result<Document, string> {
  const read = readBounded(path);
  if (!read.ok) return read;
  const parsed = parseJson(textOfFile(read.value.bytes), kind);
  return parsed.ok ? ok({ json: parsed.value, stats: read.value.stats }) : parsed;
}

export function parseJson(text: string, kind: string): Result<unknown, string> {
  const parsed = parseSaved(text, FILE_BYTES_MAX, kind, JSON_LIMITS.file);
  // The message of JSON.parse may quote the text around the fault, which could be a secret key.
  return parsed.ok ? parsed : err(parsed.error.replace(/^got invalid JSON \(.*?(position \d+|$).*/s, damaged));
}

/** Reads a file and checks its field `format`. An error does not repeat the path, and never quotes a key file. */
export function readDocument(path: string, format: Format): Result<Document, string> {
  const read = readJsonFile(path, KINDS[format]);
  if (!read.ok) return read;
  const { json } = read.value;
  const got = typeof json === "object" && json !== null && "format" in json ? json.format : undefined;
  if (got === format) return read;
  if (got === KEY_FORMAT || got === GENESIS_FORMAT) return err(`got ${KINDS[got]}, want ${KINDS[format]}`);
  if (typeof got !== "string") return err(`got JSON without the field "format", want ${KINDS[format]}`);
  return err(`got the format ${JSON.stringify(got.slice(0, 40))}, want "${format}"`);
}

const damaged = (_message: string, place: string): string =>
  `the file is damaged or of another kind: got invalid JSON${place === "" ? "" : ` at ${place}`}, want JSON saved as UTF-8`;

export function readBounded(path: string): Result<{ bytes: Uint8Array; stats: Stats }, string> {
  try {
    const file = openSync(path, "r");
    try {
      const stats = fstatSync(file);
      if (stats.size > FILE_BYTES_MAX) return err(`got a file of ${stats.size} bytes, want at most ${FILE_BYTES_MAX}`);
      return ok({ bytes: readFileSync(file), stats });
    } finally {
      closeSync(file);
    }
  } catch (error) {
    return err(describeFileError(error));
  }
}

export const documentText = (json: object): string => `${JSON.stringify(json, null, 2)}\n`;

/** Creates a file durably. An existing file is never overwritten, and a failed write leaves no file behind. */
export async function createDocument(path: string, json: object, mode: number): Promise<Result<null, string>> {
  let isCreated = false;
  try {
    await createFlushed(path, documentText(json), mode);
    isCreated = true;
    await syncFolder(dirname(path));
    return ok(null);
  } catch (error) {
    if (isCreated) await removeFile(path);
    return err(
      codeOf(error) === "EEXIST" ? "the file already exists, and is not overwritten" : describeFileError(error),
    );
  }
}

/**
 * Replaces a file atomically and durably, and keeps its owner, its mode and the symbolic links to it.
 * @param check reads the new file before it replaces the old one
 */
export async function replaceDocument(
  path: string,
  json: object,
  check: (draft: string) => Promise<Result<unknown, string>>,
): Promise<Result<null, string>> {
  try {
    const target = await realpath(path);
    const { uid, gid, mode } = await stat(target);
    const beforeRename = async (draft: string): Promise<void> => {
      const checked = await check(draft);
      if (!checked.ok) throw new Error(checked.error);
      await chown(draft, uid, gid);
      await chmod(draft, mode & 0o777);
    };
    const draft = `${target}.${randomUUID()}.new`;
    await writeDurably(target, documentText(json), { mode: FILE_MODE, draft, beforeRename });
    return ok(null);
  } catch (error) {
    return err(describeFileError(error));
  }
}
