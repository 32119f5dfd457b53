/**
 * Binds a data folder to the public half of a key file and to one table. The store of such a folder holds no secret key,
 * so the folder must never be opened with another key, or without one.
 */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod/mini";
import type { SeatFolder } from "@/extras/headless/folder";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurably } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import { err, ok, type Result } from "@/lib/base/result";
import { BINDING_FORMAT, documentText, readDocument } from "@/lib/cli/document";
import { rememberedSeat } from "@/lib/client/seatMemory";
import { networkField, parse, roomField } from "@/lib/network/signaling/fields";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { StorageError } from "@/lib/validator/storage/store";
import type { Seats } from "@/lib/validator/worker/seats";
import type { KeyPair } from "./keyFile";

export interface FolderUse {
  readonly folder: string;
  readonly roomCode: string;
  readonly networkId: NetworkId | null;
  readonly identity?: KeyPair | undefined;
}

const bindingSchema = z.object({ identity: z.string(), roomCode: roomField, networkId: z.nullable(networkField) });

const pathIn = (folder: string): string => join(folder, "binding.json");

/** Whether a validator with a key file has used this folder. */
export const isBound = (folder: string): boolean => existsSync(pathIn(folder));

/** Returns the folder with the keys of the key file, or a sentence that says why the two do not belong together. */
export function withKeyFile(opened: SeatFolder, use: FolderUse): Result<SeatFolder, string> {
  const error = isBound(use.folder) ? validateBound(use) : validateUnbound(opened, use);
  if (error !== undefined) return err(`The folder ${use.folder} ${error}.`);
  const { identity } = use;
  if (identity === undefined) return ok(opened);
  const seats: Seats = {
    ...opened.seats,
    keyFile: identity,
    async create(stored, publicKey) {
      // An observer's store has nothing to do with the key file.
      if (stored.purpose !== "observer" && !isBound(use.folder)) await bind(use, identity);
      return opened.seats.create(stored, publicKey);
    },
  };
  return ok({ ...opened, seats });
}

const ANOTHER = "Pass this validator's own folder with --data: if it has run before, only that folder has its votes";

function validateBound({ folder, roomCode, networkId, identity }: FolderUse): string | undefined {
  const document = readDocument(pathIn(folder), BINDING_FORMAT);
  if (!document.ok) return `has an unreadable binding.json: ${document.error}`;
  const parsed = parse(bindingSchema, document.value.json);
  if (!parsed.ok) return `has an unreadable binding.json: ${parsed.error.detail}`;
  const bound = parsed.value;
  if (bound.roomCode !== roomCode) return `belongs to the table ${bound.roomCode}, not to ${roomCode}. ${ANOTHER}`;
  if (bound.networkId !== null && networkId !== null && bound.networkId !== networkId)
    return `belongs to the network ${bound.networkId}, not to ${networkId}. ${ANOTHER}`;
  if (identity === undefined) return `belongs to the key file of ${bound.identity}. Name that file with --key`;
  return bound.identity === identityLine(identity)
    ? undefined
    : `belongs to another key, ${bound.identity}. ${ANOTHER}`;
}

function validateUnbound({ memory }: SeatFolder, { folder, roomCode, identity }: FolderUse): string | undefined {
  if (identity === undefined) return undefined;
  const rooms = readdirSync(folder).flatMap((name) => /^([0-9A-Z]{8})-[0-9a-f]{64}\.db$/.exec(name)?.[1] ?? []);
  const other = rooms.find((room) => room !== roomCode);
  if (other !== undefined) return `belongs to the table ${other}, not to ${roomCode}. ${ANOTHER}`;
  const seatKey = rememberedSeat(memory, roomCode);
  return seatKey === null || seatKey === identity.signingKey
    ? undefined
    : `belongs to another key, ${seatKey}. ${ANOTHER}`;
}

/** The file gets its name only when it is complete, so a crash cannot leave half a binding. */
async function bind({ folder, roomCode, networkId }: FolderUse, identity: KeyPair): Promise<void> {
  const path = pathIn(folder);
  const binding = { format: BINDING_FORMAT, identity: identityLine(identity), roomCode, networkId };
  await writeDurably(path, documentText(binding), { mode: FILE_MODE }).catch((error: unknown) => {
    throw new StorageError("failed", `${path} cannot be written: ${describeFileError(error)}`);
  });
}
