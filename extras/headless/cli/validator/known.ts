/** The options of a validator with a key file and a genesis file (P36), and the checks that they belong together. */

import * as z from "zod/mini";
import type { HeadlessOptions } from "@/extras/headless/headless";
import { isBound } from "@/extras/headless/keys/binding";
import { readGenesisFile } from "@/extras/headless/keys/genesisFile";
import type { KeyPair } from "@/extras/headless/keys/keyFile";
import { openKeyFile } from "@/extras/headless/keys/keyFile";
import { serverIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import type { OptionSpec } from "@/lib/cli/arguments";
import { readTable, type TableOptions } from "@/lib/cli/tableOptions";
import type { Alloc } from "@/lib/protocol/chain/evmAlloc";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import { identityLine } from "@/lib/protocol/chain/identityLine";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";

export const KNOWN_OPTIONS = {
  genesis: { type: "text", what: "genesis file of the table; the validator signs no other genesis", default: "" },
  from: {
    type: "text",
    what: "snapshot file that the genesis was made from; one founder needs it, and only until it has the chain",
    default: "",
  },
  key: { type: "text", what: "key file to use instead of keys in the data folder", default: "" },
  "found-by": {
    type: "text",
    what: "the table has never run: sign a genesis that is older than a day, until the end of this date (YYYY-MM-DD, UTC)",
    default: "",
  },
  "found-again": {
    type: "flag",
    what: "sign a genesis that has been founded before; starts a second chain under the same network ID",
  },
  "stand-in": { type: "flag", what: "join a running table as a newcomer that waits for a seat" },
} as const satisfies Record<string, OptionSpec>;

export interface KnownTable extends TableOptions {
  readonly genesis?: PinnedGenesis;
  readonly alloc?: Alloc;
  /** The operator has given a genesis file and has named no server (seat.ts). */
  readonly isServerOptional?: boolean;
}

/** The table that --room or --genesis selects. With both, a link can add the server and a checkpoint. */
export function readKnownTable(
  path: string,
  { room, server }: { readonly room: string; readonly server: string },
): Result<KnownTable, string> {
  if (path === "")
    return room === "" ? err("missing required option --room or --genesis") : readTable({ room, server });
  const pinned = readGenesisFile(path);
  if (!pinned.ok) return pinned;
  const { genesis, api, alloc } = pinned.value;
  const networkId = networkIdOf(genesis);
  const table = readTable({ room: room === "" ? genesis.roomCode : room, server });
  if (!table.ok) return table;
  if (table.value.roomCode !== genesis.roomCode || (table.value.networkId ?? networkId) !== networkId)
    return err(`got --room for another table than the genesis file ${path}, whose room code is ${genesis.roomCode}`);
  const isServerOptional = server === "" && !serverIn(room);
  return ok({ ...table.value, networkId, genesis: { genesis, api }, ...(alloc && { alloc }), isServerOptional });
}

/** Reads the key file, and refuses a key that would wait for a seat although its operator has not asked for that. */
export async function readIdentity(
  wanted: HeadlessOptions & { readonly keyPath?: string },
): Promise<Result<KeyPair | undefined, string>> {
  const { keyPath, genesis, watch, standIn, folder } = wanted;
  if (keyPath === undefined)
    return genesis === undefined || watch
      ? ok(undefined)
      : err("A validator with --genesis needs its key file: add --key FILE, or --watch to join as an observer.");
  const keys = await openKeyFile(keyPath);
  // A child process has no use for the passphrase.
  delete process.env.ROUNDTABLE_PASSPHRASE;
  // The key of a bound folder may have got its seat after the genesis. Opening the folder checks that it is this key.
  if (!keys.ok || watch || standIn || isBound(folder)) return keys;
  const line = identityLine(keys.value);
  if (genesis?.genesis.validators.some((validator) => identityLine(validator) === line)) return keys;
  return err(
    genesis === undefined
      ? "A key file founds a table only together with --genesis FILE. To join a running table as a newcomer, add --stand-in."
      : `The key in ${keyPath} is not in the genesis file: its identity is ${line}. To join as a newcomer, or if this key got its seat after the genesis, add --stand-in.`,
  );
}

/** The end of the day that --found-by names. A date expires, so the option is harmless if it stays in a service file. */
export function readFoundBy(day: string): Result<number, string> {
  return z.iso.date().safeParse(day).success
    ? ok(Date.parse(`${day}T24:00:00Z`))
    : err(`got --found-by ${day}, want a date as YYYY-MM-DD`);
}
