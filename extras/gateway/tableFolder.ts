/**
 * The folder of one table in a gateway's folder. Beside the observer's store it has two notes: the signed genesis, so
 * that the gateway knows the table without server or archive, and the reason why the table is halted.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { acquireLock, guardOf } from "@/extras/headless/fileLock";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurablySync } from "@/lib/base/files/durable";
import { makeFolder } from "@/lib/base/files/privateFiles";
import { removeTree, removeTreeSync } from "@/lib/base/files/rename";
import { parse, recordField } from "@/lib/network/signaling/fields";
import { toJson } from "@/lib/network/signaling/messages";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { ROOM_CODE } from "@/lib/protocol/chain/names";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { isNetworkId } from "./tables";

export interface TableFolder {
  readonly path: string;
  /** Null if the note is missing or damaged. Its signatures are not checked here. */
  signedGenesis(): SignedGenesis | null;
  halted(): string | null;
  keepGenesis(signedGenesis: SignedGenesis): void;
  keepHalted(detail: string): void;
  remove(): void;
}

/**
 * @param name the table's room code or network id
 * @param complain called with a sentence if the folder can't be changed; the table goes on without the change
 */
export function tableFolder(root: string, name: string, complain: (detail: string) => void): TableFolder {
  const path = join(root, name);

  function read(note: string): string | null {
    try {
      return readFileSync(join(path, note), "utf8");
    } catch {
      return null;
    }
  }

  function write(note: string, text: string): void {
    if (read(note) === text) return;
    change(() => {
      makeFolder(path);
      writeDurablySync(join(path, note), text);
    });
  }

  function change(run: () => void): void {
    try {
      run();
    } catch (error) {
      complain(`${path} cannot be written: ${describeFileError(error)}`);
    }
  }

  return {
    path,
    signedGenesis: () => recordIn(read("sealed")),
    halted: () => read("halted"),
    keepGenesis: (signedGenesis) => write("sealed", toJson(recordField, signedGenesis)),
    keepHalted: (detail) => write("halted", detail),
    remove: () => change(() => removeTreeSync(path)),
  };
}

/** Decodes a signed genesis in hexadecimal; null for anything else. */
export function recordIn(text: string | null): SignedGenesis | null {
  const record = parse(recordField, text);
  return record.ok ? record.value : null;
}

/** Names of the tables that have a folder here, the last used first. */
export const tablesIn = (root: string): readonly string[] =>
  readdirSync(root)
    .filter((name) => ROOM_CODE.test(name) || isNetworkId(name))
    .map((name) => ({ name, atMs: statSync(join(root, name), { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .toSorted((a, b) => b.atMs - a.atMs)
    .map(({ name }) => name);

/** The paths of the started tables' folders. Only the note identifies a table, because networks can share a room code. */
export function foldersByNetwork(root: string): ReadonlyMap<NetworkId, readonly string[]> {
  const folders = new Map<NetworkId, readonly string[]>();
  for (const name of existsSync(root) ? tablesIn(root) : []) {
    const { path, signedGenesis } = tableFolder(root, name, () => undefined);
    const record = signedGenesis();
    const id = record && networkIdOf(record.genesis);
    if (id !== null) folders.set(id, [...(folders.get(id) ?? []), path]);
  }
  return folders;
}

/** Removes the note last, so that the folder is found again after a crash. @throws while an observer uses the folder */
export async function eraseFolder(path: string): Promise<void> {
  const lock = await acquireLock(join(path, "lock"));
  try {
    for (const name of readdirSync(path))
      if (!["sealed", "lock", guardOf("lock")].includes(name)) await removeTree(join(path, name));
  } finally {
    await lock.release();
  }
  // Windows cannot remove the guard while it is locked.
  removeTreeSync(path);
}
