/**
 * P36: founders that have all lost their stores could sign their genesis again, and start a second chain under its network
 * ID. A founder therefore leaves a marker file outside its store, and signs no genesis for which it finds one. Only local
 * files count, so no peer can prevent a first founding.
 */
import { existsSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { chainFileIn } from "@/lib/gateway/evm/plan";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { HeadlessEvent } from "@/lib/validator/headless/events";
import { FILE_MODE } from "@/lib/validator/headless/privateFiles";
import type { TabStore } from "@/lib/validator/session/store";
import type { Wanted } from "./options";

export interface Founding {
  /** Why this validator does not sign the genesis, and how to recover; null if it may sign. */
  readonly refusal: string | null;
  /** Writes the marker files as soon as the session has the signed genesis. */
  watch(store: Pick<TabStore, "subscribe">): void;
}

type Founder = Pick<Wanted, "genesis" | "genesisPath" | "identity" | "keyPath" | "folder" | "foundAgain">;

export function checkFounding(founder: Founder, tell: (event: HeadlessEvent) => void): Founding {
  const { identity, folder, keyPath, genesisPath, foundAgain } = founder;
  const genesis = founder.genesis?.genesis;
  if (!genesis?.validators.some(({ signingKey }) => signingKey === identity?.signingKey))
    return { refusal: null, watch: () => undefined };
  const warn = (code: string, detail: string) => tell({ event: "warning", code, detail });
  const networkId = networkIdOf(genesis);
  const name = `${networkId}.founded`;
  const inFolder = join(folder, name);
  const beside = [keyPath, genesisPath].flatMap(folderOf).map((place) => join(place, name));
  // A chain that continues another one has its file before the founding (E21).
  const chainFiles = genesis.params.evm?.carriedFrom === undefined ? [chainFileIn(folder, networkId)] : [];
  const sign = [...beside, inFolder, ...chainFiles].find((path) => existsSync(path));
  if (foundAgain)
    warn("found-again", "with --found-again, a loss of all stores starts a second chain: remove it after the founding");
  const text = `The table ${genesis.roomCode} has been founded. Keep this file with its key files and its genesis file.\n`;
  return {
    refusal: sign === undefined || foundAgain ? null : refusalOf(sign, genesis.params.evm?.l1 !== undefined),
    watch(store) {
      const stop = store.subscribe(({ record }) => {
        if (record === null) return;
        stop();
        mark(inFolder, text);
        if (genesisPath === undefined || beside.filter((path) => mark(path, text)).length > 0) return;
        warn(
          "founding-unmarked",
          `the folders of the key file and the genesis file are not writable: copy ${inFolder} into one of them, so that a loss of all stores cannot start a second chain`,
        );
      });
    },
  };
}

/** Empty for a pipe, which has no folder. */
function folderOf(path: string | undefined): readonly string[] {
  try {
    return path !== undefined && statSync(path).isFile() ? [dirname(realpathSync(path))] : [];
  } catch {
    return [];
  }
}

/** Whether the file exists afterwards. Only its name counts, so an empty file on a full disk will do. */
function mark(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { flag: "wx", mode: FILE_MODE, flush: true });
    return true;
  } catch {
    return existsSync(path);
  }
}

const refusalOf = (sign: string, hasL1: boolean): string =>
  [
    `this table has been founded before, as ${sign} shows, so this validator does not sign its genesis again`,
    `That would start a second chain under the same network ID${hasL1 ? ", against the same portal" : ""}`,
    "Start a validator or a gateway that has the chain, if necessary from a backup, and run `roundtable revive` if the table is then stuck",
    "If no copy is left, write a new genesis file. To start a second chain anyway, add --found-again",
  ].join(". ");
