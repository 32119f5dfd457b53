/** The file of `follow --checkpoint`: the SDK's checkpoint as JSON. A file that cannot be used is never overwritten. */
import { existsSync, lstatSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { CheckpointStore } from "@/extras/sdk/api";
import { checkpointOf } from "@/extras/sdk/arguments";
import { read } from "@/extras/sdk/responses";
import { describeFileError } from "@/lib/base/fileError";
import { createFlushed } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { removeFileSync } from "@/lib/base/files/rename";
import { err, ok, type Result } from "@/lib/base/result";
import { documentText, readJsonFile, replaceDocument } from "@/lib/cli/document";
import { createWhole } from "@/lib/cli/wholeFile";
import { RoundtableError } from "@/lib/client/error";
import type { Checkpoint } from "@/lib/client/values";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { headerForm } from "@/lib/protocol/lightClient/chainForms";

export class CheckpointFileError extends Error {}

/** What `createWhole` and `replaceDocument` append to the name of a file while they write it. */
const DRAFT = /^\.(\d+\.partial|[0-9a-f-]{36}\.new)$/;
/** A younger draft may be in use: the command of a killed reader runs on until it prints its next line. */
const DRAFT_AGE_MS = 60_000;

/** @throws CheckpointFileError, as does the store's `save` */
export function openCheckpointFile(path: string, networkId: string): CheckpointStore {
  const loaded = load(path, networkId);
  if (!loaded.ok) throw new CheckpointFileError(`cannot use the checkpoint file ${path}: ${loaded.error}`);
  let newest = loaded.value;
  return {
    load: () => newest,
    async save(point) {
      const saved = await write(path, point);
      if (!saved.ok) throw new CheckpointFileError(`cannot write the checkpoint file ${path}: ${saved.error}`);
      newest = point;
    },
  };
}

function load(path: string, networkId: string): Result<Checkpoint | null, string> {
  try {
    // A symbolic link without a target, as to a volume that is not mounted, does not count as a first start.
    const isNew = lstatSync(path, { throwIfNoEntry: false }) === undefined;
    const loaded = isNew ? ok(null) : readCheckpoint(path, networkId);
    if (loaded.ok) removeDrafts(isNew ? path : realpathSync(path));
    return loaded;
  } catch (error) {
    return err(
      error instanceof RoundtableError
        ? `the file is damaged or of another kind: ${error.detail}`
        : describeFileError(error),
    );
  }
}

function readCheckpoint(path: string, networkId: string): Result<Checkpoint, string> {
  const file = readJsonFile(path, "a checkpoint");
  if (!file.ok) return file;
  const point = checkpointOf(file.value.json as Checkpoint | null);
  if (point === null) return err("got null, want a checkpoint");
  if (point.networkId !== networkId)
    return err(
      `the file belongs to another table: got network ID ${point.networkId}, want ${networkId}. Any state that your program derived with this file belongs to that table too. Use that table's link, or delete the state together with the file.`,
    );
  return fitsProof(point) ? ok(point) : err("the file is damaged: its fields do not match the header in its proof");
}

/** Without this check, a changed digit in the file would be reported as false data from the server. */
function fitsProof({ proof, height, blockId, logSize, logRoot, seats }: Checkpoint): boolean {
  if (!proof) return true;
  const header = read(headerForm, proof.headers?.[0]);
  const isSameLog = header.logSize === logSize && header.logRoot === logRoot;
  return blockIdOf(header) === blockId && header.height === height && header.seatsAfter === seats && isSameLog;
}

/** A process that is killed during a write leaves its draft behind. */
function removeDrafts(path: string): void {
  const [folder, own] = [dirname(path), basename(path)];
  for (const name of readdirSync(folder)) {
    if (!name.startsWith(own) || !DRAFT.test(name.slice(own.length))) continue;
    const stats = lstatSync(join(folder, name), { throwIfNoEntry: false });
    if (stats !== undefined && Date.now() - stats.mtimeMs > DRAFT_AGE_MS) removeFileSync(join(folder, name));
  }
}

async function write(path: string, point: Checkpoint): Promise<Result<null, string>> {
  // Another process may have put a file there since the start.
  if (existsSync(path)) return replaceDocument(path, point, async () => readCheckpoint(path, point.networkId));
  try {
    await createWhole(path, (partial) => createFlushed(partial, documentText(point), FILE_MODE));
    return ok(null);
  } catch (error) {
    return existsSync(path) ? write(path, point) : err(describeFileError(error));
  }
}
