/** Reads and creates the JSON files of this folder: key files, genesis files and bindings. */
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { fileFault } from "@/lib/base/fileFault";
import { err, ok, type Result } from "@/lib/base/result";
import { parseSaved, textOfFile } from "@/lib/protocol/lightClient/savedJson";
import { codeOf } from "@/lib/validator/headless/processes";
import { syncFolder } from "@/lib/validator/headless/syncFolder";

export const KEY_FORMAT = "roundtable-key/1";
export const GENESIS_FORMAT = "roundtable-genesis/3";
export const BINDING_FORMAT = "roundtable-binding/1";
type Format = typeof KEY_FORMAT | typeof GENESIS_FORMAT | typeof BINDING_FORMAT;

const KINDS: Readonly<Record<Format, string>> = {
  [KEY_FORMAT]: "a key file",
  [GENESIS_FORMAT]: "a genesis file",
  [BINDING_FORMAT]: "the binding of a data folder",
};

/** A genesis file with the most validators and submitters has about 50 KB. */
const FILE_BYTES_MAX = 1024 * 1024;

export interface Document {
  readonly json: unknown;
  /** The file's permission bits. */
  readonly mode: number;
}

/** Reads a file and checks its field `format`. An error does not repeat the path, and never quotes a key file. */
export function readDocument(path: string, format: Format): Result<Document, string> {
  const read = readBounded(path);
  if (!read.ok) return read;
  const parsed = parseSaved(textOfFile(read.value.bytes), FILE_BYTES_MAX, KINDS[format]);
  // The message of JSON.parse may quote the text around the fault, which could be a secret key.
  if (!parsed.ok) return err(parsed.error.replace(/^got invalid JSON \(.*?(position \d+|$).*/s, damaged));
  const json = parsed.value;
  const got = typeof json === "object" && json !== null && "format" in json ? json.format : undefined;
  if (got === format) return ok({ json, mode: read.value.mode });
  if (got === KEY_FORMAT || got === GENESIS_FORMAT) return err(`got ${KINDS[got]}, want ${KINDS[format]}`);
  if (typeof got !== "string") return err(`got JSON without the field "format", want ${KINDS[format]}`);
  return err(`got the format ${JSON.stringify(got.slice(0, 40))}, want "${format}"`);
}

const damaged = (_message: string, place: string): string =>
  `the file is damaged or of another kind: got invalid JSON${place === "" ? "" : ` at ${place}`}`;

function readBounded(path: string): Result<{ bytes: Uint8Array; mode: number }, string> {
  try {
    const file = openSync(path, "r");
    try {
      const { size, mode } = fstatSync(file);
      if (size > FILE_BYTES_MAX) return err(`got a file of ${size} bytes, want at most ${FILE_BYTES_MAX}`);
      return ok({ bytes: readFileSync(file), mode });
    } finally {
      closeSync(file);
    }
  } catch (fault) {
    return err(fileFault(fault));
  }
}

/** Creates a file durably. An existing file is never overwritten, and a failed write leaves no file behind. */
export async function createDocument(path: string, json: object, mode: number): Promise<Result<null, string>> {
  let isCreated = false;
  try {
    const file = await open(path, "wx", mode);
    isCreated = true;
    try {
      await file.writeFile(`${JSON.stringify(json, null, 2)}\n`);
      await file.sync();
    } finally {
      await file.close();
    }
    await syncFolder(dirname(path));
    return ok(null);
  } catch (fault) {
    if (isCreated) await rm(path, { force: true });
    return err(codeOf(fault) === "EEXIST" ? "the file already exists, and is not overwritten" : fileFault(fault));
  }
}
